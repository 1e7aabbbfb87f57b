/* live.c: a real server for the tests of this folder. */
#include "live.h"

#include <fcntl.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cjson/cJSON.h>
#include <cmocka.h>

#include "sim/process/server_process.h"
#include "buffer/segment.h"
#include "monitor/test/support/status.h"

static struct server_process *server;
static enum bounded_buffer_storage storage;

enum bounded_buffer_storage live_storage(void)
{
	return storage;
}

void live_start(const struct live_place *place)
{
	char bind[128], sentence[512];
	const struct server_process_options options = { .program = getenv("MONITOR_SERVER"),
		                                        .bind = bind,
		                                        .arguments = place->arguments };

	assert_int_equal(server_process_endpoint_for(place->transport, bind, sizeof(bind)), 0);
	storage = place->storage;
	if (server_process_start(&options, &server, sentence, sizeof(sentence)) != 0)
		fail_msg("%s", sentence);
}

void live_stop(void)
{
	char sentence[512];

	if (server_process_stop(&server, sentence, sizeof(sentence)) != 0)
		fail_msg("%s", sentence);
}

void live_kill(void)
{
	char sentence[512];

	kill(server_process_pid(server), SIGKILL);
	server_process_stop(&server, sentence, sizeof(sentence));
}

const char *live_endpoint(void)
{
	return server_process_endpoint(server);
}

dmonitor_session *live_connect(void)
{
	dmonitor_session *session = NULL;

	if (dmonitor_connect(live_endpoint(), NULL, &session) != 0)
		fail_msg("%s", dmonitor_error(NULL));
	return session;
}

bounded_buffer *live_open(dmonitor_session *session, const char *name, size_t capacity,
                          size_t item_max_bytes)
{
	bounded_buffer *buffer = NULL;
	const int error =
	    bounded_buffer_open(session, name, capacity, item_max_bytes, storage, &buffer);

	if (error != 0)
		fail_msg("open %s: %s", name, strerror(error));
	return buffer;
}

long live_received(const char *action)
{
	return counted(live_endpoint(), "received", action, "STATUS", "BEAT");
}

long live_sent(const char *status)
{
	return counted(live_endpoint(), "sent", status, "ok", "alive");
}

/* How many clients ${which} of the monitor's lists names. */
static int count_clients(const char *monitor, const char *which)
{
	cJSON *status = ask_status(live_endpoint(), monitor);
	const int clients = cJSON_GetArraySize(cJSON_GetObjectItemCaseSensitive(status, which));

	cJSON_Delete(status);
	return clients;
}

int live_waiters(const char *monitor)
{
	return count_clients(monitor, "waiters");
}

int live_in_line(const char *monitor)
{
	return count_clients(monitor, "line");
}

void live_await_waiters(const char *monitor, int waiters)
{
	while (live_waiters(monitor) != waiters)
		continue;
}

bool live_has_segment(const char *server_id, const char *name)
{
	char path[SEGMENT_NAME_BYTES];
	int fd;

	segment_name(server_id, name, path);
	if ((fd = shm_open(path, O_RDONLY, 0)) == -1)
		return false;
	close(fd);
	return true;
}
