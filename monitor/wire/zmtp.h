/* zmtp.h: parses and writes ZMTP 3, the wire protocol of libzmq: the greeting, the handshake of the
 * NULL mechanism, commands and message frames. Each of these units is called a piece. Pure. */
#ifndef DMONITOR_ZMTP_H
#define DMONITOR_ZMTP_H

#include <stddef.h>
#include <stdint.h>

enum {
	ZMTP_GREETING_BYTES = 64,
	ZMTP_LIMIT_FLAG = 63,     /* offset of the greeting byte that is 1 if the server is full */
	ZMTP_HEAD_BYTES = 9,      /* the maximum size of a frame header */
	ZMTP_COMMAND_BYTES = 512, /* enough for any command written here, or an error reason */
	ZMTP_PONG_BYTES = 32      /* enough for any PONG */
};

enum zmtp_kind {
	ZMTP_NONE, /* the piece is incomplete */
	ZMTP_GREETING,
	ZMTP_READY,
	ZMTP_PING,
	ZMTP_ERROR,   /* the peer refuses the connection for good */
	ZMTP_COMMAND, /* any other command; it needs no reply */
	ZMTP_FRAME,   /* a message frame */
	ZMTP_JUNK     /* not ZMTP 3, a mechanism other than NULL, or too large */
};

struct zmtp_piece {
	enum zmtp_kind kind;
	size_t length; /* the total size, even if the piece is incomplete; 0: not known yet */
	const unsigned char *body; /* a frame's payload, or the data after a command's name */
	size_t body_bytes;
	bool more; /* ZMTP_FRAME: another frame of the same message follows */
};

/* Parse the first piece of ${bytes}: the greeting unless ${greeted}, and otherwise a frame or
 * command of at most ${frame_bytes_max}. Commands up to ZMTP_COMMAND_BYTES are always accepted. */
struct zmtp_piece zmtp_cut(const unsigned char *bytes, size_t size_bytes, bool greeted,
                           size_t frame_bytes_max);

/* Whether ${bytes} begin with a greeting that names the CURVE mechanism. */
bool zmtp_wants_keys(const unsigned char *bytes, size_t size_bytes);

/* Write a greeting with the mechanism "TLS", with which a TLS endpoint refuses a plain peer. */
size_t zmtp_write_tls_greeting(unsigned char to[ZMTP_GREETING_BYTES]);

/* Whether the peer has sent a greeting with the mechanism "TLS", or begun a TLS handshake. */
bool zmtp_is_tls(const unsigned char *bytes, size_t size_bytes);

/* Whether ${bytes} begin as a greeting of ZMTP 3 or later does, whatever its mechanism. */
bool zmtp_version_fits(const unsigned char *bytes, size_t size_bytes);

/* Whether the READY command ${ready} names the socket type ${type}, or names no type. */
bool zmtp_is_socket(const struct zmtp_piece *ready, const char *type);

/* The time after ${ping} within which its sender must send more, or count as gone; 0: no limit. */
int64_t zmtp_ping_ttl_ns(const struct zmtp_piece *ping);

/* Write the reason of the ERROR ${error} to ${reason}, as printable text that is never empty. */
void zmtp_read_error(const struct zmtp_piece *error, char reason[ZMTP_COMMAND_BYTES]);

/* The following functions write to ${to}, and return the number of bytes written. */
size_t zmtp_write_greeting(unsigned char to[ZMTP_GREETING_BYTES]);
size_t zmtp_write_ready(unsigned char to[ZMTP_COMMAND_BYTES], const char *socket_type);
/* Write an ERROR, after which libzmq does not reconnect. RFC 37 allows no spaces in ${reason}. */
size_t zmtp_write_error(unsigned char to[ZMTP_COMMAND_BYTES], const char *reason);
size_t zmtp_write_pong(unsigned char to[ZMTP_PONG_BYTES], const struct zmtp_piece *ping);
size_t zmtp_write_head(unsigned char to[ZMTP_HEAD_BYTES], size_t size_bytes, bool more);

#endif
