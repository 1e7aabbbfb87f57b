/* digest.c: formats a digest. */
#include "digest.h"

#include <inttypes.h>
#include <stdio.h>

void digest_print(uint64_t digest, char text[DIGEST_TEXT_BYTES])
{
	snprintf(text, DIGEST_TEXT_BYTES, "%016" PRIx64, digest);
}
