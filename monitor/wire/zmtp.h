/*
 * zmtp.h: ZMTP 3, which lies below the messages: a greeting, a handshake without secrets (NULL),
 * and frames, as libzmq speaks it. One end of a connection cuts what has come into pieces, and
 * writes pieces of its own. Pure.
 */
#ifndef DMONITOR_ZMTP_H
#define DMONITOR_ZMTP_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

enum {
	ZMTP_GREETING_BYTES = 64,
	ZMTP_LIMIT_FLAG = 63,     /* this byte of the greeting is 1 at the connection limit */
	ZMTP_HEAD_BYTES = 9,      /* of a frame, at most */
	ZMTP_COMMAND_BYTES = 512, /* room for any command that is written here, or for a reason */
	ZMTP_PONG_BYTES = 32      /* room for any answer to a PING */
};

enum zmtp_kind {
	ZMTP_NONE, /* it is not complete */
	ZMTP_GREETING,
	ZMTP_READY,
	ZMTP_PING,
	ZMTP_ERROR,   /* the peer refuses the connection for good */
	ZMTP_COMMAND, /* another one, which asks for nothing */
	ZMTP_FRAME,   /* of a message */
	ZMTP_JUNK     /* no ZMTP 3, another mechanism than NULL, or larger than it may be */
};

struct zmtp_piece {
	enum zmtp_kind kind;
	size_t length; /* of all of it; of one that is not complete as far as it is known, or 0 */
	const unsigned char *body; /* of a frame or command, behind its name */
	size_t body_bytes;
	bool more; /* ZMTP_FRAME: another frame of the same message follows */
};

/* The piece with which ${bytes} begin: a greeting, if that has not come yet, and afterwards frames
 * of at most ${frame_bytes_max}. Commands may be as large, and ZMTP_COMMAND_BYTES in any case. */
struct zmtp_piece zmtp_cut(const unsigned char *bytes, size_t size_bytes, bool greeted,
                           size_t frame_bytes_max);

/* Whether ${bytes}, which are no greeting that can be answered, are one that asks for keys. */
bool zmtp_wants_keys(const unsigned char *bytes, size_t size_bytes);

/* A TLS endpoint refuses a peer without TLS with a greeting that names the mechanism "TLS". */
size_t zmtp_write_tls_greeting(unsigned char to[ZMTP_GREETING_BYTES]);

/* Whether the peer has sent that greeting, or begun a TLS handshake. */
bool zmtp_is_tls(const unsigned char *bytes, size_t size_bytes);

/* Whether ${bytes} begin as a greeting of ZMTP 3 or later does, whatever its mechanism. */
bool zmtp_version_fits(const unsigned char *bytes, size_t size_bytes);

/* Whether the sender of the READY ${ready} may be a socket of ${type}: it names that type or none.
 */
bool zmtp_is_socket(const struct zmtp_piece *ready, const char *type);

/* The time after ${ping} within which its sender must send more, or count as gone; 0: no limit. */
int64_t zmtp_ping_ttl_ns(const struct zmtp_piece *ping);

/* Write the reason of the ERROR ${error} to ${reason}, as printable text that is never empty. */
void zmtp_read_error(const struct zmtp_piece *error, char reason[ZMTP_COMMAND_BYTES]);

/* These write to ${to} and return how much. */
size_t zmtp_write_greeting(unsigned char to[ZMTP_GREETING_BYTES]);
size_t zmtp_write_ready(unsigned char to[ZMTP_COMMAND_BYTES], const char *socket_type);
/* After it libzmq does not connect again. RFC 37 allows no spaces in ${reason}. */
size_t zmtp_write_error(unsigned char to[ZMTP_COMMAND_BYTES], const char *reason);
size_t zmtp_write_pong(unsigned char to[ZMTP_PONG_BYTES], const struct zmtp_piece *ping);
/* What stands before the ${size_bytes} of a message's frame. */
size_t zmtp_write_head(unsigned char to[ZMTP_HEAD_BYTES], size_t size_bytes, bool more);

#endif
