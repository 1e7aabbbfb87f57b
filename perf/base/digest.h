/* digest.h: FNV-1a: short, well spread, and the same on every machine. It names what is the same;
 * it does not stand against forgers. */
#ifndef PERF_DIGEST_H
#define PERF_DIGEST_H

#include <stdbool.h>

#include "monitor/base/fnv.h"

enum { DIGEST_TEXT_BYTES = 17 };

/* 16 hexadecimal digits. */
void digest_print(uint64_t digest, char text[DIGEST_TEXT_BYTES]);

/* Whether the printed ${digest} has only decimal digits, so that a spreadsheet reads it as a
 * number. */
bool digest_is_decimal(const char *digest);

/* Whether two printed digests are equal, except that a spreadsheet may have rounded the last digit.
 */
bool digest_agree(const char *a, const char *b);

#endif
