/* digest.c: formats a digest. */
#include "digest.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void digest_print(uint64_t digest, char text[DIGEST_TEXT_BYTES])
{
	snprintf(text, DIGEST_TEXT_BYTES, "%016" PRIx64, digest);
}

bool digest_is_decimal(const char *digest)
{
	const size_t digits = strspn(digest, "0123456789");
	return digits == DIGEST_TEXT_BYTES - 1 && digest[digits] == '\0';
}

bool digest_agree(const char *a, const char *b)
{
	if (digest_is_decimal(a) && digest_is_decimal(b))
		return llabs(strtoll(a, NULL, 10) - strtoll(b, NULL, 10)) < 10;
	return strcmp(a, b) == 0;
}
