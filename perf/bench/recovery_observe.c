/* recovery_observe.c: checks whether a process is blocked on a lock or on a condition. */
#include "recovery_observe.h"

#include <linux/futex.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>

#include <cjson/cJSON.h>

#include "monitor/base/clock.h"
#include "monitor/base/files.h"
#include "monitor/base/sentence.h"
#include "monitor/client/requester.h"

#define REPLY_NS (5 * DMONITOR_NS_PER_S)

bool recovery_observe_server(const struct recovery_process *process, enum recovery_stand where)
{
	static struct requester requester;
	char request[2 * KEYS_TEXT_BYTES];
	const cJSON *client;
	bool found = false;
	zmq_msg_t reply;

	requester.endpoints = process->endpoint;
	sentence(request, sizeof(request), "{\"action\":\"STATUS\",\"monitor_name\":\"%s\"}",
	         process->monitor);
	zmq_msg_init(&reply);
	requester_ask(&requester, request, dmonitor_clock_now_ns() + REPLY_NS, &reply);
	cJSON *status = cJSON_ParseWithLength(zmq_msg_data(&reply), zmq_msg_size(&reply));
	const cJSON *list = cJSON_GetObjectItemCaseSensitive(
	    status, where == RECOVERY_IN_LINE ? "line" : "waiters");
	cJSON_ArrayForEach (client, list) {
		const char *id =
		    cJSON_GetStringValue(cJSON_GetObjectItemCaseSensitive(client, "id"));

		found = found || (id != NULL && strcmp(id, process->id) == 0);
	}
	cJSON_Delete(status);
	zmq_msg_close(&reply);
	return found;
}

bool recovery_observe_futex(const struct recovery_process *process, enum recovery_stand where)
{
	enum { NUMBER, ADDRESS, OPERATION, VALUE, FIELDS };
	unsigned long long call[FIELDS];
	char path[64];

	sentence(path, sizeof(path), "/proc/%ld/syscall", (long)process->pid);
	char *text = files_read(path), *rest = text;
	if (text == NULL)
		return false;
	/* The file holds the current system call's number and arguments, or "running". */
	for (int i = 0; i < FIELDS; i++)
		call[i] = strtoull(rest, &rest, 0);
	free(text);
	/* Both kinds of wait use futex(2). Only a wait for a robust mutex (RECOVERY_IN_LINE) passes
	 * an expected value with the FUTEX_WAITERS bit. */
	return call[NUMBER] == SYS_futex &&
	       ((call[VALUE] & FUTEX_WAITERS) != 0) == (where == RECOVERY_IN_LINE);
}
