/* shell_word.h: words of the commands that programs print for people to paste into a shell. */
#ifndef SIM_SHELL_WORD_H
#define SIM_SHELL_WORD_H

#include <stdio.h>

/* Print ${word} so that a POSIX shell reads this one word again, whatever is in it: in quotes where
 * it needs any. */
void shell_word_print(FILE *out, const char *word);

#endif
