/* client_link_plain.c: a ZMTP DEALER connection over a socket, with or without TLS. The thread that
 * holds the session's lock performs the I/O. A link never reconnects. */
#include "client_link.h"

#include <errno.h>
#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "monitor/base/clock.h"
#include "monitor/wire/bytes.h"
#include "monitor/wire/socket_address.h"
#include "monitor/wire/zmtp.h"

enum phase { RESOLVING, CONNECTING, GREETING, OPEN };

struct plain {
	struct dmonitor_link link;
	enum phase phase;
	struct dmonitor_address *where;
	struct dmonitor_socket socket;
	struct dmonitor_tls *tls; /* NULL: the connection does not use TLS */
	bool greeted;
	bool splits_greeting; /* send only VERSION_BYTES of the greeting at first */
	bool just_opened;     /* receive() has yet to report that sending is possible */
	bool grown;           /* bytes have been read since the last search for a reply */
	bool error_recorded;  /* the cause of the failure is already stored in ${where} */
	bool ended;           /* the connection has closed or failed */
	int64_t alive_ns;     /* when the connection was last known to be alive */
	/* the server's last PING says to give up if it is silent until then; 0: no limit */
	int64_t expires_ns;
	struct dmonitor_bytes in, out;
	size_t scanned; /* the bytes of an incomplete reply that have been parsed */
};

/* The minimum read size: normally, and while a long message is arriving in parts. */
enum { READ_BYTES = 4096, PARTS_READ_BYTES = 128 << 10 };

/* The timeout of a blocking recv(2). */
enum { WAIT_S = 1 };

/* ----- Connecting ----- */

/* A server that requires CURVE encryption hangs up on our unencrypted greeting. Its own greeting,
 * which would tell us why, may then be lost. So the next connection first sends only this many
 * bytes, which do not yet reveal the lack of encryption, and waits for the server's greeting. */
enum { VERSION_BYTES = 11 };

/* Return the outcome of a non-blocking connect(2). A socket that connects to an unused local port
 * can be assigned that port and connect to itself, which counts as a refusal. */
static int connect_error(int fd)
{
	struct sockaddr_storage near = { .ss_family = AF_UNSPEC }, far = { .ss_family = AF_UNSPEC };
	socklen_t near_bytes = sizeof(near), far_bytes = sizeof(far);
	int error = 0;

	getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &(socklen_t){ sizeof(error) });
	if (error == 0 && getsockname(fd, (struct sockaddr *)&near, &near_bytes) == 0 &&
	    getpeername(fd, (struct sockaddr *)&far, &far_bytes) == 0 &&
	    near.ss_family != AF_UNIX && near_bytes == far_bytes &&
	    memcmp(&near, &far, near_bytes) == 0)
		return ECONNREFUSED;
	return error;
}

/* Queue the greeting's bytes ${from} to ${to}. Append READY if they complete the greeting. */
static void queue_greeting(struct plain *plain, size_t from, size_t to)
{
	unsigned char hello[ZMTP_GREETING_BYTES + ZMTP_COMMAND_BYTES];
	size_t size_bytes = zmtp_write_greeting(hello);

	plain->phase = GREETING;
	if (to == size_bytes)
		to += zmtp_write_ready(hello + size_bytes, "DEALER");
	plain->ended = plain->ended || !dmonitor_bytes_make_room(&plain->out, to - from);
	if (!plain->ended)
		dmonitor_bytes_put(&plain->out, hello + from, to - from);
}

static void finish_connect(struct plain *plain, int error)
{
	if (error != 0) {
		dmonitor_address_failed(plain->where, error);
		dmonitor_socket_close(&plain->socket);
		plain->ended = true;
		return;
	}
	plain->ended = !dmonitor_address_begin_tls(plain->where, &plain->tls);
	plain->splits_greeting = plain->tls == NULL && dmonitor_address_was_cut(plain->where);
	queue_greeting(plain, 0, plain->splits_greeting ? VERSION_BYTES : ZMTP_GREETING_BYTES);
}

/* Start to connect to ${address}. Return an error only if a retry would also fail. */
static int connect_to(struct plain *plain, const struct addrinfo *address)
{
	static const int one = 1;
	int result = dmonitor_socket_open(&plain->socket, address->ai_family);

	if (result != 0)
		return result;
	if (address->ai_family != AF_UNIX) {
		setsockopt(plain->socket.fd, IPPROTO_TCP, TCP_NODELAY, &one, sizeof(one));
		setsockopt(plain->socket.fd, SOL_SOCKET, SO_KEEPALIVE, &one, sizeof(one));
	} else {
		dmonitor_socket_autobind(plain->socket.fd);
	}
	plain->phase = CONNECTING;
	result = connect(plain->socket.fd, address->ai_addr, address->ai_addrlen) == 0 ? 0 : errno;
	if (result != EINPROGRESS)
		finish_connect(plain, result);
	return result == EACCES || result == EPERM ? result : 0;
}

static void close_plain(struct dmonitor_link *link)
{
	struct plain *plain = (struct plain *)link;

	if (plain->ended && !plain->greeted && plain->phase == GREETING && !plain->error_recorded)
		dmonitor_address_failed(plain->where, ENOKEY);
	dmonitor_socket_close(&plain->socket);
	dmonitor_tls_close(&plain->tls);
	dmonitor_bytes_forget(&plain->in);
	dmonitor_bytes_forget(&plain->out);
	free(plain);
}

static int open_plain(struct dmonitor_address *where, struct dmonitor_link **link)
{
	struct plain *made = calloc(1, sizeof(*made));
	int result;

	if (made == NULL)
		return ENOMEM;
	made->link.way = &dmonitor_way_plain;
	made->alive_ns = dmonitor_clock_now_ns();
	made->where = where;
	made->socket.fd = -1;
	result = dmonitor_address_refresh(where);
	const struct addrinfo *address = dmonitor_address_current(where);
	if (result == 0 && address != NULL)
		result = connect_to(made, address);
	if (result != 0) {
		close_plain(&made->link);
		return result;
	}
	*link = &made->link;
	return 0;
}

/* ----- Sending ----- */

static bool can_write(const struct plain *plain)
{
	const size_t size_bytes = dmonitor_bytes_size(&plain->out);

	return plain->tls == NULL ? size_bytes > 0
	                          : dmonitor_tls_has_output(plain->tls, size_bytes);
}

static void flush(struct dmonitor_link *link)
{
	struct plain *plain = (struct plain *)link;

	while (!plain->ended && can_write(plain)) {
		const unsigned char *bytes = plain->out.bytes + plain->out.at;
		const size_t size_bytes = dmonitor_bytes_size(&plain->out);
		const int fd = plain->socket.fd;
		const ssize_t length =
		    plain->tls == NULL ? send(fd, bytes, size_bytes, MSG_NOSIGNAL | MSG_DONTWAIT)
		                       : dmonitor_tls_send(plain->tls, fd, bytes, size_bytes);

		if (length >= 0)
			plain->out.at += (size_t)length;
		else if (errno == EAGAIN ||
		         (plain->phase == GREETING && (errno == EPIPE || errno == ECONNRESET)))
			return; /* keep the link: the server's ERROR may still be unread */
		else if (errno != EINTR)
			plain->ended = true;
	}
}

static int send_plain(struct dmonitor_link *link, const char *text,
                      const struct dmonitor_variable *variables)
{
	struct plain *plain = (struct plain *)link;
	unsigned char delimiter[ZMTP_HEAD_BYTES];

	if (plain->phase != OPEN || plain->ended ||
	    !dmonitor_bytes_make_room(&plain->out, dmonitor_message_bytes(text, variables)))
		return EAGAIN;
	dmonitor_bytes_put(&plain->out, delimiter, zmtp_write_head(delimiter, 0, true));
	dmonitor_message_put(&plain->out, text, variables);
	return 0;
}

/* ----- Receiving ----- */

static void fail_tls(struct plain *plain, int error, const char *fault)
{
	dmonitor_address_tls_failed(plain->where, plain->tls, error, fault);
	plain->ended = plain->error_recorded = true;
}

static void decrypt(struct plain *plain, const unsigned char *records, size_t size_bytes)
{
	char fault[KEY_FAULT_BYTES];
	const int result = dmonitor_tls_decrypt(plain->tls, records, size_bytes, &plain->in, fault);

	plain->link.answered = dmonitor_tls_has_answered(plain->tls);
	if (result == 0)
		return;
	dmonitor_tls_send(plain->tls, plain->socket.fd, NULL, 0); /* send the TLS alert */
	fail_tls(plain, result, fault);
}

/* Return how many bytes of an incomplete record the TLS layer holds from earlier reads. read_in()
 * decrypts in place, so it leaves this much space before the new bytes for the extra plaintext. */
static size_t undecrypted_bytes(const struct plain *plain)
{
	return plain->tls == NULL ? 0 : dmonitor_tls_pending(plain->tls);
}

/* Read into the input buffer with the ${flags} of recv(2). Return false on EINTR. */
static bool read_in(struct plain *plain, int flags)
{
	const size_t gap_bytes = undecrypted_bytes(plain);
	unsigned char *room;
	ssize_t length;

	if (plain->link.parts.receiver.incomplete)
		(void)dmonitor_bytes_make_room(&plain->in, PARTS_READ_BYTES);
	if (!dmonitor_bytes_make_room(&plain->in, gap_bytes + READ_BYTES)) {
		plain->ended = true; /* the next connection resends the lost messages */
		return true;
	}
	room = plain->in.bytes + plain->in.end + gap_bytes;
	length = recv(plain->socket.fd, room, plain->in.room - plain->in.end - gap_bytes, flags);
	if (length > 0) {
		if (plain->tls == NULL)
			plain->in.end += (size_t)length;
		else
			decrypt(plain, room, (size_t)length);
		plain->expires_ns = 0;
		plain->grown = true;
	} else if (length == 0 || (errno != EAGAIN && errno != EINTR)) {
		plain->ended = true;
	}
	return length >= 0 || errno != EINTR;
}

static void finish_handshake(struct plain *plain)
{
	static const struct timeval limit = { .tv_sec = WAIT_S };

	plain->just_opened = plain->phase == GREETING;
	plain->phase = OPEN;
	dmonitor_address_reached(plain->where);
	if (plain->tls != NULL)
		dmonitor_tls_report(plain->tls, true);
	setsockopt(plain->socket.fd, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof(limit));
	fcntl(plain->socket.fd, F_SETFL, 0);
}

/* Handle a ZMTP greeting or command. Return false if it is invalid or memory runs out. */
static bool handle_command(struct plain *plain, const struct zmtp_piece *piece)
{
	unsigned char pong[ZMTP_PONG_BYTES];

	switch (piece->kind) {
	case ZMTP_GREETING:
		plain->greeted = true;
		if (plain->splits_greeting)
			queue_greeting(plain, VERSION_BYTES, ZMTP_GREETING_BYTES);
		return true;
	case ZMTP_READY:
		finish_handshake(plain);
		return zmtp_is_socket(piece, "ROUTER");
	case ZMTP_PING:
		if (zmtp_ping_ttl_ns(piece) > 0 &&
		    plain->scanned + piece->length == dmonitor_bytes_size(&plain->in))
			plain->expires_ns = dmonitor_clock_now_ns() + zmtp_ping_ttl_ns(piece);
		if (!dmonitor_bytes_make_room(&plain->out, sizeof(pong)))
			return false;
		dmonitor_bytes_put(&plain->out, pong, zmtp_write_pong(pong, piece));
		return true;
	default:
		return true;
	}
}

static int take_reply(struct plain *plain, struct dmonitor_reply *reply)
{
	for (;;) {
		const unsigned char *bytes = plain->in.bytes + plain->in.at;
		const struct zmtp_piece piece = zmtp_cut(
		    bytes + plain->scanned, dmonitor_bytes_size(&plain->in) - plain->scanned,
		    plain->greeted, DMONITOR_FRAME_BYTES);
		int result;

		if (piece.kind == ZMTP_GREETING && bytes[ZMTP_LIMIT_FLAG] == 1)
			dmonitor_address_note_limit(plain->where, LIMIT_REPORTED);
		if (piece.kind == ZMTP_ERROR && !plain->error_recorded) {
			dmonitor_address_note_error(plain->where, plain->tls, &piece);
			plain->ended = plain->error_recorded = true;
		}
		if (piece.kind == ZMTP_NONE || piece.kind == ZMTP_ERROR)
			return EAGAIN;
		if (piece.kind == ZMTP_JUNK && !plain->greeted &&
		    zmtp_wants_keys(bytes, dmonitor_bytes_size(&plain->in)))
			dmonitor_address_failed(plain->where, EKEYREJECTED);
		if (piece.kind == ZMTP_JUNK && !plain->greeted &&
		    zmtp_is_tls(bytes, dmonitor_bytes_size(&plain->in))) {
			fail_tls(plain, EPROTONOSUPPORT,
			         "the server requires TLS; use "
			         "tls+tcp://HOST:PORT?ca=FILE&cert=FILE&key=FILE");
			return EAGAIN;
		}
		if (piece.kind == ZMTP_JUNK || (piece.kind == ZMTP_FRAME && plain->phase != OPEN) ||
		    (piece.kind != ZMTP_FRAME && !handle_command(plain, &piece)))
			return EPROTO;
		plain->scanned += piece.length;
		if (piece.kind == ZMTP_FRAME && piece.more)
			continue;
		if (piece.kind != ZMTP_FRAME && plain->scanned > piece.length)
			continue; /* the command arrived between the frames of a reply */
		result =
		    piece.kind == ZMTP_FRAME
		        ? dmonitor_link_decode_frames(&plain->link, bytes, plain->scanned, reply)
		        : EAGAIN;
		plain->in.at += plain->scanned;
		plain->scanned = 0;
		if (piece.kind == ZMTP_FRAME)
			return result;
	}
}

static bool is_open(const struct dmonitor_link *link)
{
	const struct plain *plain = (const struct plain *)link;

	return plain->phase == OPEN && !plain->ended;
}

/* Whether the socket is disconnected. plain->ended cannot tell: lack of memory also sets it. */
static bool has_ended(struct dmonitor_link *link)
{
	struct pollfd polled = { .fd = ((struct plain *)link)->socket.fd, .events = POLLRDHUP };

	return poll(&polled, 1, 0) > 0;
}

static void address(struct dmonitor_link *link, struct dmonitor_ends *ends)
{
	dmonitor_socket_ends(((struct plain *)link)->socket.fd, ends);
}

static int event_fd(const struct dmonitor_link *link, short *events)
{
	const struct plain *plain = (const struct plain *)link;

	if (plain->ended)
		return -1;
	if (plain->phase == RESOLVING) {
		*events = POLLIN;
		return dmonitor_address_fd(plain->where);
	}
	*events = plain->phase == CONNECTING ? POLLOUT : POLLRDHUP;
	if (plain->phase == GREETING)
		*events |= POLLIN;
	if (can_write(plain))
		*events |= POLLOUT;
	return plain->socket.fd;
}

static bool is_alive(struct plain *plain)
{
	const int64_t now_ns = dmonitor_clock_now_ns();

	if (now_ns - plain->alive_ns <= DMONITOR_TRUSTED_NS)
		return true;
	plain->alive_ns = now_ns;
	plain->ended = plain->ended || has_ended(&plain->link);
	return !plain->ended;
}

/* Like take_reply(), but also report progress, and return ENOTCONN if the connection has ended. */
static int take_buffered(struct plain *plain, struct dmonitor_reply *reply)
{
	int result = take_reply(plain, reply);

	if (result == EAGAIN && plain->grown)
		result = dmonitor_link_note_incomplete(
		    &plain->link, dmonitor_bytes_size(&plain->in) + undecrypted_bytes(plain));
	plain->grown = false;
	if (result != EAGAIN && is_alive(plain))
		return result;
	if (result == 0)
		dmonitor_reply_fini(reply);
	return plain->ended ? ENOTCONN : EAGAIN;
}

/* Handle the poll(2) ${events}. 0 means that the server was silent past its PING's timeout. */
static void handle_events(struct plain *plain, short events)
{
	if (plain->phase == RESOLVING) {
		const struct addrinfo *found = dmonitor_address_current(plain->where);

		if (found == NULL || connect_to(plain, found) != 0)
			plain->ended = true;
	} else if (plain->phase == CONNECTING) {
		finish_connect(plain, connect_error(plain->socket.fd));
	} else if (events == 0) {
		plain->ended = true;
	} else if ((events & ~POLLOUT) != 0) {
		read_in(plain, MSG_DONTWAIT);
	}
	flush(&plain->link);
	if ((events & (POLLRDHUP | POLLHUP | POLLERR)) == 0)
		plain->alive_ns = dmonitor_clock_now_ns();
}

/* Whether a blocking recv(2) can replace poll(2): nothing but input matters for the next WAIT_S. */
static bool can_block_in_recv(const struct plain *plain, int64_t due_ns, const sigset_t *signals)
{
	return plain->phase == OPEN && signals == NULL && dmonitor_bytes_size(&plain->out) == 0 &&
	       plain->expires_ns == 0 &&
	       due_ns - dmonitor_clock_now_ns() > WAIT_S * DMONITOR_NS_PER_S;
}

static bool has_input(void *link)
{
	struct plain *plain = link;

	if (!is_open(link) || plain->just_opened || dmonitor_bytes_size(&plain->in) > 0 ||
	    dmonitor_bytes_size(&plain->out) > 0)
		return true;
	read_in(plain, MSG_DONTWAIT);
	return plain->ended || dmonitor_bytes_size(&plain->in) > 0;
}

static int receive(struct dmonitor_link *link, int64_t due_ns, const sigset_t *signals,
                   struct dmonitor_reply *reply)
{
	struct plain *plain = (struct plain *)link;

	for (;;) {
		const int result = take_buffered(plain, reply);
		const int64_t expiry_ns = plain->expires_ns != 0 ? plain->expires_ns : INT64_MAX;
		struct pollfd polled = { .events = 0 };
		int ready;

		if (result != EAGAIN)
			return result;
		if (plain->just_opened) {
			plain->just_opened = false;
			return EAGAIN;
		}
		if (can_block_in_recv(plain, due_ns, signals)) {
			if (!read_in(plain, 0))
				return EINTR;
			continue;
		}
		polled.fd = event_fd(link, &polled.events);
		polled.events |= plain->phase == OPEN ? POLLIN : 0;
		ready = dmonitor_poll_until(&polled, 1, expiry_ns < due_ns ? expiry_ns : due_ns,
		                            signals);
		if (ready < 0)
			return EINTR;
		if (ready == 0 && dmonitor_clock_now_ns() < expiry_ns)
			return EAGAIN;
		handle_events(plain, polled.revents);
	}
}

const struct dmonitor_way dmonitor_way_plain = { .open = open_plain,
	                                         .close = close_plain,
	                                         .send = send_plain,
	                                         .flush = flush,
	                                         .receive = receive,
	                                         .is_open = is_open,
	                                         .has_ended = has_ended,
	                                         .address = address,
	                                         .event_fd = event_fd,
	                                         .has_input = has_input };
