/* digest.h: FNV-1a: short, well spread, and the same on every machine. It names what is the same;
 * it does not stand against forgers. */
#ifndef PERF_DIGEST_H
#define PERF_DIGEST_H

#include "monitor/base/fnv.h"

enum { DIGEST_TEXT_BYTES = 17 };

/* 16 hexadecimal digits. */
void digest_print(uint64_t digest, char text[DIGEST_TEXT_BYTES]);

#endif
