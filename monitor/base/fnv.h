/* fnv.h: the 64-bit FNV-1a hash. Point IDs, state files and the names of shared memory segments
 * depend on its values. It is inline, so that the library exports no further symbol. */
#ifndef DMONITOR_FNV_H
#define DMONITOR_FNV_H

#include <stddef.h>
#include <stdint.h>
#include <string.h>

#define DIGEST_START UINT64_C(14695981039346656037)

/* Add ${bytes} to ${digest}, which starts as DIGEST_START. */
static inline uint64_t digest_bytes(uint64_t digest, const void *bytes, size_t size_bytes)
{
	const unsigned char *at = bytes;
	for (size_t i = 0; i < size_bytes; i++)
		digest = (digest ^ at[i]) * UINT64_C(1099511628211);
	return digest;
}

/* Add ${text} with its NUL, so that "a" "bc" and "ab" "c" differ. */
static inline uint64_t digest_text(uint64_t digest, const char *text)
{
	return digest_bytes(digest, text, strlen(text) + 1);
}

#endif
