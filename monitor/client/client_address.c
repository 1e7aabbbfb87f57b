/* client_address.c: parses and resolves a session's endpoints, and records connection errors. */
#include "client_address.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include <utlist.h>

#include "monitor/wire/endpoint.h"
#include "monitor/wire/zmtp.h"
#include "client_lookup.h"

/* How long a libzmq connection attempt waits for the first DNS lookup of its host. */
enum { FIRST_LOOKUP_MS = 20 };

struct dmonitor_address {
	struct dmonitor_address *prev, *next; /* the endpoints of a list form a ring */
	char *text;
	struct endpoint endpoint;         /* parsed from text */
	struct keys keys;                 /* only for a CURVE endpoint */
	struct dmonitor_tls_context *tls; /* NULL: not a TLS endpoint */
	bool tls_retried;                 /* the one retry with another certificate has been used */
	enum address_limit limit;
	bool has_served;                 /* some endpoint of the list has been reached */
	char tls_fault[KEY_FAULT_BYTES]; /* the last TLS error message, or "" */
	uint64_t failed_otherwise; /* a bit for each address that has since failed without TLS */
	char port[8];
	struct addrinfo path;   /* the address of an ipc endpoint */
	struct addrinfo *found; /* the addresses of a TCP endpoint */
	struct dmonitor_lookup *lookup;
	bool is_name;
	int error;        /* the errno value of the last connection attempt, or 0 */
	int lookup_error; /* the result of the last getaddrinfo() */
	bool cut;         /* the last connection closed before the server's greeting */
	unsigned count;   /* the number of addresses in found */
	unsigned index;   /* the position of the current address */
	unsigned untried; /* addresses left to try before a rejection is final */
	char refusal[ZMTP_COMMAND_BYTES]; /* the reason in a ZMTP ERROR, or "" */
};

/* Strip the options from an endpoint of ${list}, and load its keys or certificates, if any. */
static int read_keys(struct dmonitor_address *address, const char *list,
                     char fault[KEY_FAULT_BYTES])
{
	const char *path;
	int result;

	if (endpoint_is_tls(address->text))
		return dmonitor_tls_context_open(endpoint_cut_tls(address->text, list), false,
		                                 &address->tls, fault);
	path = dmonitor_keys_of(address->text, list);
	if (!endpoint_is_encrypted(address->text))
		return 0;
	if (path == NULL) {
		snprintf(fault, KEY_FAULT_BYTES,
		         "%s requires a key file: append ?keys=FILE or set DMONITOR_KEYS",
		         address->text);
		return EACCES;
	}
	result = dmonitor_keys_read(path, &address->keys, fault);
	return result == 0 || result == ENOMEM ? result : EACCES;
}

/* Parse ${text}, one endpoint of ${list}, into a new node of the circular list *${address}. The
 * node stays linked even on failure, so that the caller frees it with the others. */
static int open_one(const char *text, const char *list, struct dmonitor_address **address,
                    char fault[KEY_FAULT_BYTES])
{
	const struct addrinfo hints = { .ai_socktype = SOCK_STREAM,
		                        .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV };
	struct dmonitor_address *made = calloc(1, sizeof(*made));
	int result;

	if (made == NULL)
		return ENOMEM;
	CDL_APPEND(*address, made);
	made->text = strdup(text);
	result = made->text == NULL ? ENOMEM : read_keys(made, list, fault);
	if (result == 0 && endpoint_read(made->text, false, &made->endpoint) != NULL)
		result = EINVAL;
	if (result != 0)
		return result;
	if (made->endpoint.host[0] == '\0') {
		made->path.ai_family = AF_UNIX;
		made->path.ai_addr = (struct sockaddr *)&made->endpoint.path;
		made->path.ai_addrlen = made->endpoint.path_bytes;
		return 0;
	}
	snprintf(made->port, sizeof(made->port), "%u", made->endpoint.port);
	result = getaddrinfo(made->endpoint.host, made->port, &hints, &made->found);
	made->is_name = result != 0;
	made->count = result == 0;
	return result == EAI_MEMORY ? ENOMEM : 0;
}

int dmonitor_address_open(const char *text, struct dmonitor_address **address,
                          char fault[KEY_FAULT_BYTES])
{
	char *list = strdup(text), *rest = list, *one;
	int result = list == NULL ? ENOMEM : 0;

	fault[0] = '\0';
	*address = NULL;
	while (result == 0 && (one = endpoint_cut(&rest)) != NULL)
		result = open_one(one, text, address, fault);
	free(list);
	if (result != 0)
		dmonitor_address_close(address);
	return result;
}

unsigned dmonitor_address_count(const struct dmonitor_address *address)
{
	const struct dmonitor_address *at;
	unsigned count = 0;

	CDL_FOREACH (address, at)
		count += at->count > 1 ? at->count : 1;
	return count;
}

void dmonitor_address_advance(struct dmonitor_address **address)
{
	struct dmonitor_address *current = *address;

	current->untried -= current->untried > 0;
	if (++current->index < current->count)
		return;
	current->index = 0;
	*address = current->next;
}

/* Return the address at ${index}, or NULL. For libzmq, IPv4 addresses come first. */
static const struct addrinfo *address_at(const struct dmonitor_address *address, unsigned index)
{
	for (int later = 0; later < 2; later++)
		for (const struct addrinfo *at = address->found; at != NULL; at = at->ai_next)
			if ((at->ai_family == AF_INET6 && address->endpoint.zeromq != NULL) ==
			        later &&
			    index-- == 0)
				return at;
	return NULL;
}

static bool is_subset(const struct addrinfo *some, const struct addrinfo *all)
{
	for (; some != NULL; some = some->ai_next) {
		const struct addrinfo *at = all;

		while (at != NULL && (at->ai_addrlen != some->ai_addrlen ||
		                      memcmp(at->ai_addr, some->ai_addr, at->ai_addrlen) != 0))
			at = at->ai_next;
		if (at == NULL)
			return false;
	}
	return true;
}

/* Store the result of a finished DNS lookup, or abandon an unfinished one. Keep the old list if
 * only the order differs. We step through the list by index, so if DNS rotated the list at each
 * lookup, every step could land on the same address. */
static void end_lookup(struct dmonitor_address *address)
{
	struct addrinfo *found = NULL;

	address->lookup_error = dmonitor_lookup_end(&address->lookup, &found);
	if (address->lookup_error != 0)
		return;
	if (is_subset(found, address->found) && is_subset(address->found, found)) {
		freeaddrinfo(found);
		return;
	}
	if (address->found != NULL)
		freeaddrinfo(address->found);
	address->found = found;
	for (address->count = 0; found != NULL; found = found->ai_next)
		address->count++;
	if (address->index >= address->count)
		address->index = 0;
}

void dmonitor_address_close(struct dmonitor_address **address)
{
	while (*address != NULL) {
		struct dmonitor_address *closed = *address;

		CDL_DELETE(*address, closed);
		if (closed->lookup != NULL)
			end_lookup(closed);
		if (closed->found != NULL)
			freeaddrinfo(closed->found);
		free(closed->text);
		dmonitor_keys_fini(&closed->keys);
		dmonitor_tls_context_close(&closed->tls);
		free(closed);
	}
}

const char *dmonitor_address_of_zeromq(const struct dmonitor_address *address)
{
	return address->endpoint.zeromq;
}

const struct keys *dmonitor_address_keys(const struct dmonitor_address *address)
{
	return address->endpoint.encrypted ? &address->keys : NULL;
}

bool dmonitor_address_begin_tls(struct dmonitor_address *address, struct dmonitor_tls **tls)
{
	if (address->tls == NULL)
		return true;
	*tls = dmonitor_tls_open(address->tls, address->endpoint.host, address->has_served);
	return *tls != NULL;
}

/* A TLS authentication failure is normally final. If the session has connected before, two kinds
 * may be temporary, and are recorded as EPROTO so that we retry. One is a bad server certificate:
 * an impostor may have answered. The other is being rejected while our own certificate files are
 * invalid: they may be in the middle of a renewal. */
void dmonitor_address_tls_failed(struct dmonitor_address *address, struct dmonitor_tls *tls,
                                 int error, const char *fault)
{
	if (error == EUSERS)
		dmonitor_address_note_limit(address, LIMIT_REPORTED);
	if (error == ENOTCONN || error == ENOMEM || error == EUSERS)
		return;
	const bool rejected = error == EKEYREJECTED;
	bool retries =
	    address->has_served &&
	    (rejected ? dmonitor_tls_context_is_stale(address->tls) : error == EPROTONOSUPPORT);

	if (rejected && dmonitor_tls_report(tls, false) && !retries && !address->tls_retried)
		retries = address->tls_retried = true;
	snprintf(address->tls_fault, sizeof(address->tls_fault), "%s", fault);
	address->failed_otherwise = 0;
	dmonitor_address_failed(address, retries ? EPROTO : error);
}

void dmonitor_address_note_limit(struct dmonitor_address *address, enum address_limit limit)
{
	address->limit = limit;
	for (struct dmonitor_address *at = address->next; limit == LIMIT_NONE && at != address;
	     at = at->next)
		at->limit = LIMIT_NONE;
}

const char *dmonitor_address_limit(const struct dmonitor_address *address)
{
	const struct dmonitor_address *at;

	CDL_FOREACH (address, at)
		if (at->limit != LIMIT_NONE)
			return at->limit == LIMIT_REPORTED
			           ? "the server is at its connection limit (--max-connections, or "
			             "its file descriptors)"
			           : "the server closed the connection without a reply; it may be "
			             "at its connection limit (--max-connections)";
	return NULL;
}

int dmonitor_address_refresh(struct dmonitor_address *address)
{
	int result;

	if (address->refusal[0] != '\0' && address->untried == 0)
		return EKEYREJECTED;
	if (address->lookup != NULL && dmonitor_lookup_done(address->lookup))
		end_lookup(address);
	if (!address->is_name || address->lookup != NULL)
		return 0;
	result = dmonitor_lookup_begin(address->endpoint.host, address->port, &address->lookup);
	return address->found != NULL ? 0 : result;
}

const struct addrinfo *dmonitor_address_current(struct dmonitor_address *address)
{
	if (address->endpoint.host[0] == '\0')
		return &address->path;
	if (address->found == NULL && address->lookup != NULL &&
	    dmonitor_lookup_done(address->lookup))
		end_lookup(address);
	return address_at(address, address->index);
}

int dmonitor_address_fd(const struct dmonitor_address *address)
{
	return address->lookup == NULL ? -1 : dmonitor_lookup_fd(address->lookup);
}

const struct addrinfo *dmonitor_address_resolve(struct dmonitor_address *address)
{
	const bool first =
	    address->found == NULL && address->lookup == NULL && address->lookup_error == 0;
	const int result = dmonitor_address_refresh(address);

	if (result != 0)
		dmonitor_address_failed(address, result);
	else if (first)
		poll(&(struct pollfd){ .fd = dmonitor_address_fd(address), .events = POLLIN }, 1,
		     FIRST_LOOKUP_MS);
	return dmonitor_address_current(address);
}

static bool is_rejection(int error)
{
	return error == EKEYREJECTED || error == EPROTONOSUPPORT;
}

void dmonitor_address_reached(struct dmonitor_address *address)
{
	address->error = 0;
	address->tls_retried = false;
	address->refusal[0] = address->tls_fault[0] = '\0';
	for (; !address->has_served; address = address->next)
		address->has_served = true;
}

void dmonitor_address_note_error(struct dmonitor_address *address, struct dmonitor_tls *tls,
                                 const struct zmtp_piece *error)
{
	char reason[ZMTP_COMMAND_BYTES];

	/* Setting address->refusal stops all retries. Do not set it with TLS, where a changed
	 * certificate or key file may let a retry succeed. */
	zmtp_read_error(error, tls != NULL ? reason : address->refusal);
	if (tls != NULL)
		dmonitor_address_tls_failed(address, tls, EKEYREJECTED, reason);
	else
		dmonitor_address_failed(address, EKEYREJECTED);
}

const char *dmonitor_address_refusal(const struct dmonitor_address *address)
{
	const struct dmonitor_address *at;

	CDL_FOREACH (address, at)
		if (at->refusal[0] != '\0')
			return at->refusal;
	return NULL;
}

/* Note a failure that has no TLS cause, and return whether an earlier TLS error still applies. It
 * does until every address has failed otherwise, because the server may listen on only one. */
static bool keeps_tls_fault(struct dmonitor_address *address)
{
	enum { BITS = 64 };

	if (address->error != EPROTO || address->tls_fault[0] == '\0')
		return false;
	address->failed_otherwise |= UINT64_C(1) << address->index % BITS;
	return (unsigned)__builtin_popcountll(address->failed_otherwise) <
	       MIN(address->count, BITS);
}

void dmonitor_address_failed(struct dmonitor_address *address, int error)
{
	const bool several = address->count > 1;

	if (!several && error != ENOKEY)
		address->limit = LIMIT_NONE;
	if (several && is_rejection(address->error))
		return;
	if (error != EPROTO && !is_rejection(error) && keeps_tls_fault(address))
		return;
	/* If this machine lacks IPv6 or IPv4, keep the more useful error of another address. */
	if (several && address->error != 0 && (error == EADDRNOTAVAIL || error == ENETUNREACH))
		return;
	address->cut = error == ENOKEY || (several && address->cut);
	address->error = error;
	address->untried = several ? address->count : 0;
}

bool dmonitor_address_refuses(const struct dmonitor_address *address)
{
	const struct dmonitor_address *at;

	CDL_FOREACH (address, at)
		if (!is_rejection(at->error) || at->untried > 0)
			return false;
	return address != NULL;
}

const char *dmonitor_address_tls_fault(const struct dmonitor_address *address,
                                       const char **endpoint)
{
	static thread_local char faults[KEY_FAULT_BYTES];
	const struct dmonitor_address *at;

	faults[0] = '\0';
	CDL_FOREACH (address, at) {
		if (at->tls_fault[0] == '\0' || (!is_rejection(at->error) && at->error != EPROTO))
			continue;
		const size_t used = strlen(faults);

		if (used == 0 && endpoint != NULL)
			*endpoint = at->text;
		if (used == 0)
			strcpy(faults, at->tls_fault);
		else if (strstr(faults, at->tls_fault) == NULL)
			snprintf(faults + used, sizeof(faults) - used, "; at %s: %.400s", at->text,
			         at->tls_fault);
	}
	return faults[0] != '\0' ? faults : NULL;
}

static const char *key_fault(const struct dmonitor_address *address)
{
	if (!is_rejection(address->error) &&
	    (address->endpoint.zeromq == NULL || address->error != ENOKEY ||
	     address->limit != LIMIT_NONE))
		return NULL;
	if (!address->endpoint.encrypted && address->error == ENOKEY)
		return "the handshake was cut short: either the server requires a key file "
		       "(curve+tcp://HOST:PORT?keys=FILE), or it requires TLS, or it is at its "
		       "connection limit (--max-connections)";
	if (!address->endpoint.encrypted)
		return "the server requires a key file; use curve+tcp://HOST:PORT?keys=FILE, or "
		       "tls+tcp:// if it requires TLS";
	if (address->error == EKEYREJECTED)
		return "the server does not authorise this client's key: it is unknown or revoked, "
		       "or the server has not reloaded its key file";
	if (address->error == EPROTONOSUPPORT)
		return "the server does not use encryption on this endpoint, or requires TLS "
		       "(tls+tcp://)";
	return "the server closed the connection during the handshake; check that the endpoint is "
	       "encrypted and that the key file has this server's current public key";
}

const char *dmonitor_address_key_fault(const struct dmonitor_address *address,
                                       const char **endpoint)
{
	const struct dmonitor_address *at;
	const char *fault = dmonitor_address_tls_fault(address, endpoint);

	CDL_FOREACH (address, at)
		if (fault == NULL)
			fault = key_fault(at);
	return fault;
}

bool dmonitor_address_was_cut(const struct dmonitor_address *address)
{
	return address->cut;
}

const char *dmonitor_address_failure(const struct dmonitor_address *address)
{
	if (dmonitor_address_limit(address) != NULL)
		return dmonitor_address_limit(address);
	if (address->error != 0 && address->error != ENOKEY)
		return strerror(address->error);
	return address->lookup_error != 0 ? gai_strerror(address->lookup_error) : NULL;
}
