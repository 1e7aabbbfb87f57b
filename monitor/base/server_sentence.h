/* server_sentence.h: what is wrong and what to do, in a sentence for who started the server. */
#ifndef DMONITOR_SERVER_SENTENCE_H
#define DMONITOR_SERVER_SENTENCE_H

/* Room for any of them. */
enum { SERVER_SENTENCE_BYTES = 1024 };

/* Write it into ${sentence}, and return ${error}. */
__attribute__((format(printf, 3, 4))) int server_say(char *sentence, int error, const char *format,
                                                     ...);

#endif
