/* sha256.c: the SHA-256 digest of a string. */
#include "sha256.h"

#include <string.h>

enum { BLOCK_BYTES = 64, ROUNDS = 64 };

static const uint32_t initial[8] = { 0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a,
	                             0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19 };

static const uint32_t constants[ROUNDS] = {
	0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4,
	0xab1c5ed5, 0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe,
	0x9bdc06a7, 0xc19bf174, 0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f,
	0x4a7484aa, 0x5cb0a9dc, 0x76f988da, 0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7,
	0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967, 0x27b70a85, 0x2e1b2138, 0x4d2c6dfc,
	0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85, 0xa2bfe8a1, 0xa81a664b,
	0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070, 0x19a4c116,
	0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
	0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7,
	0xc67178f2
};

static uint32_t rotate(uint32_t word, int bits)
{
	return word >> bits | word << (32 - bits);
}

/* The first 16 words of ${w} are the block; the rest is space for the message schedule. */
static void compress(uint32_t digest[8], uint32_t w[ROUNDS])
{
	uint32_t v[8];

	for (int i = 16; i < ROUNDS; i++) {
		const uint32_t x = w[i - 15], y = w[i - 2];

		w[i] = w[i - 16] + (rotate(x, 7) ^ rotate(x, 18) ^ x >> 3) + w[i - 7] +
		       (rotate(y, 17) ^ rotate(y, 19) ^ y >> 10);
	}
	memcpy(v, digest, sizeof(v));
	for (int i = 0; i < ROUNDS; i++) {
		const uint32_t a = v[0], e = v[4];
		const uint32_t t1 = v[7] + (rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25)) +
		                    ((e & v[5]) ^ (~e & v[6])) + constants[i] + w[i];
		const uint32_t t2 = (rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22)) +
		                    ((a & v[1]) ^ (a & v[2]) ^ (v[1] & v[2]));

		memmove(v + 1, v, 7 * sizeof(*v));
		v[4] += t1;
		v[0] = t1 + t2;
	}
	for (int i = 0; i < 8; i++)
		digest[i] += v[i];
}

void dmonitor_sha256(const char *text, uint32_t digest[8])
{
	/* The padding is the byte 0x80, zeros, and eight bytes with the length in bits. */
	const uint64_t length = strlen(text), last = (length + 8) / BLOCK_BYTES * BLOCK_BYTES;

	memcpy(digest, initial, sizeof(initial));
	for (uint64_t start = 0; start <= last; start += BLOCK_BYTES) {
		uint32_t w[ROUNDS] = { 0 };

		for (unsigned i = 0; i < BLOCK_BYTES && start + i <= length; i++) {
			const uint32_t byte =
			    start + i < length ? (unsigned char)text[start + i] : 0x80;

			w[i / 4] |= byte << (24 - i % 4 * 8);
		}
		if (start == last) {
			w[14] = (uint32_t)(length >> 29);
			w[15] = (uint32_t)(length << 3);
		}
		compress(digest, w);
	}
}
