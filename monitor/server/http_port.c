/* http_port.c: binds the --http address, and hands it from a standby to the active server. */
#include "http_port.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "monitor/wire/endpoint.h"
#include "monitor/wire/wire_text.h"
#include "monitor/journal/journal.h"
#include "monitor/transport/listener.h"
#include "monitor/transport/server_log.h"

enum { TEXT_BYTES = 512 };

/* Write ${address} as a tcp:// endpoint. Returns its port (0: any), or -1 if it is invalid. */
static int to_endpoint(const char *address, char text[TEXT_BYTES])
{
	struct endpoint endpoint;

	if (strncmp(address, "http://", 7) == 0 || strncmp(address, "tcp://", 6) == 0)
		address = strchr(address, '/') + 2;
	if (snprintf(text, TEXT_BYTES, "tcp://%s", address) >= TEXT_BYTES ||
	    strchr(address, '/') != NULL || endpoint_read(text, true, &endpoint) != NULL)
		return -1;
	return endpoint.port;
}

bool http_port_is_valid(const char *address)
{
	char endpoint[TEXT_BYTES];

	return to_endpoint(address, endpoint) >= 0;
}

static int start_listening(struct http_port *port, bool is_retry)
{
	char endpoint[TEXT_BYTES], bound[TEXT_BYTES];
	const bool any_port = to_endpoint(port->address, endpoint) == 0;
	int descriptor, result = listener_open(endpoint, &descriptor, bound, sizeof(bound));

	if (result == 0 && (port->http = http_new(descriptor, &port->pages)) == NULL)
		result = ENOMEM;
	/* Log the address to stderr: programs that read stdout expect only client endpoints. */
	if (result == 0 && (any_port || is_retry))
		server_print(LOG_NOTES, "serving HTTP at http%s", strchr(bound, ':'));
	return result;
}

int http_port_init(struct http_port *port, const struct server_options *options,
                   const struct http_pages *pages)
{
	const char *address = options->http_address;
	const char *journal = options->journal_path == NULL ? "" : options->journal_path;
	char endpoint[TEXT_BYTES];
	int result;

	*port = (struct http_port){
		.pages = *pages, .address = address, .claim_name.sun_family = AF_UNIX, .claim = -1
	};
	to_endpoint(address, endpoint);
	snprintf(port->claim_name.sun_path + 1, sizeof(port->claim_name.sun_path) - 1,
	         "dmonitor-http %" PRIx64 " %.64s", dmonitor_digest(0, journal, strlen(journal)),
	         endpoint);
	result = start_listening(port, false);
	if (result == EADDRINUSE && journal[0] != '\0' &&
	    (options->standby || journal_place_is_shared(journal))) {
		server_print(LOG_WARNS,
		             "warning: --http %s is already in use; will retry; give "
		             "each server a separate address to monitor standbys too",
		             address);
		return 0;
	}
	if (result != 0)
		fprintf(stderr, "monitor_server: cannot listen on --http %s: %s\n", address,
		        listener_error(endpoint, result));
	return result;
}

/* Return a socket that is bound (if ${binds}) or connected to port->claim_name; -1 on failure. */
static int open_claim(const struct http_port *port, bool binds)
{
	const struct sockaddr *name = (const struct sockaddr *)&port->claim_name;
	const int descriptor = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);

	if (descriptor < 0 ||
	    (binds ? bind : connect)(descriptor, name, sizeof(port->claim_name)) == 0)
		return descriptor;
	close(descriptor);
	return -1;
}

static void drop_claim(struct http_port *port)
{
	if (port->claim >= 0)
		close(port->claim);
	port->claim = -1;
}

void http_port_update(struct http_port *port, bool active)
{
	int other;

	if (!active || port->http != NULL)
		drop_claim(port);
	else if (port->claim < 0)
		port->claim = open_claim(port, true);
	if (!active && (other = open_claim(port, false)) >= 0) {
		close(other);
		if (port->http != NULL)
			server_print(LOG_NOTES, "releasing --http %s to the active server",
			             port->address);
		http_free(&port->http);
	} else if (port->http == NULL) {
		start_listening(port, true);
	}
}

void http_port_fini(struct http_port *port)
{
	http_free(&port->http);
	drop_claim(port);
}
