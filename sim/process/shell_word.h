/* shell_word.h: shell quoting, for commands that a program prints for the user to paste. */
#ifndef SIM_SHELL_WORD_H
#define SIM_SHELL_WORD_H

#include <stdio.h>

/* Print ${word}, quoted if necessary, so that a POSIX shell reads it as one literal word. */
void shell_word_print(FILE *out, const char *word);

/* Print the word that starts this program. A relative path is kept, because a checkout's build is
 * usually not on PATH. An absolute path, as from a wrapper, may not exist on other machines. */
void shell_word_print_program(FILE *out);

#endif
