/* sha256.h: SHA-256 (FIPS 180-4), for name_map.c. Using a library for it would break the link
 * commands of existing programs that use libdmonitor.a. */
#ifndef DMONITOR_SHA256_H
#define DMONITOR_SHA256_H

#include <stdint.h>

/* The digest of ${text} without its NUL, as eight words, the most significant first. */
void dmonitor_sha256(const char *text, uint32_t digest[8]);

#endif
