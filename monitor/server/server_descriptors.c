/* server_descriptors.c: how many clients there are file descriptors for. */
#include "server_descriptors.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>

#include "monitor/base/descriptors.h"
#include "http.h"

#define HOW_TO_RAISE "ulimit -n, LimitNOFILE="

/* Further ones are for who comes back on a new connection, asks STATUS, or is silent. */
static int64_t connections_for(int64_t sessions)
{
	return sessions + sessions / 4 + 64;
}

static int refuse(const char *option, int64_t asked, int64_t most, int64_t limit, int64_t reserved)
{
	fprintf(stderr,
	        "monitor_server: %" PRId64 " connections need %" PRId64
	        " file descriptors, but the process limit is %" PRId64
	        "; raise the limit (" HOW_TO_RAISE "), or lower %s to %" PRId64 "\n",
	        asked, descriptors_needed(asked) + reserved, limit, option, most);
	return EMFILE;
}

/* What was left open: the usual numbers, as far as ${most} connections allow. */
static void choose(struct server_options *options, int64_t most, int64_t limit)
{
	const int64_t usual = dmonitor_core_defaults.limits.sessions;
	int64_t *sessions = &options->core.limits.sessions;
	int64_t *connections = &options->gate.connections;
	const int64_t wanted = connections_for(*sessions != 0 ? *sessions : usual);

	if (*connections == 0) {
		*connections = wanted < most ? wanted : most;
		most = *connections - *connections / 5;
		if (*sessions == 0 && most < usual) {
			*sessions = most;
			fprintf(stderr,
			        "monitor_server: serving at most %" PRId64
			        " clients instead of %" PRId64
			        " because the process is limited to %" PRId64
			        " file descriptors (" HOW_TO_RAISE ")\n",
			        most, usual, limit);
		}
	}
	if (*sessions == 0)
		*sessions = usual;
}

int server_descriptors_share(struct server_options *options)
{
	const int64_t reserved = options->http_address == NULL ? 0 : HTTP_DESCRIPTORS;
	const int64_t limit = descriptors_raise(), most = descriptors_connections(limit - reserved);

	if (most == 0) {
		fprintf(stderr,
		        "monitor_server: the process limit of %" PRId64
		        " file descriptors is too low for even one client; raise the limit "
		        "(" HOW_TO_RAISE ")\n",
		        limit);
		return EMFILE;
	}
	if (options->gate.connections > most)
		return refuse("--max-connections", options->gate.connections, most, limit,
		              reserved);
	if (options->gate.connections == 0 && options->core.limits.sessions > most)
		return refuse("--max-sessions", options->core.limits.sessions, most, limit,
		              reserved);
	choose(options, most, limit);
	return 0;
}
