/* redis_link.c: hiredis, as its manual says. */
#include "redis_link.h"

#include <errno.h>
#include <signal.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/child.h"
#include "monitor/base/sentence.h"
#include "perf/engines/dial.h"
#include "refusal.h"
#include "statistic.h"

enum { PATIENCE_S = 10 };

#define LOG_IN "; set REDISCLI_AUTH to the default user's password (other users are not supported)"

static const struct refusal refusals[] = {
	{ "without any password", 0, "" },
	{ "no password is set", 0, "" },
	{ "BUSYGROUP", 0, "" },
	{ "NOAUTH", EACCES, LOG_IN },
	{ "WRONGPASS", EACCES, LOG_IN },
	{ "max number of clients", ENOTSUP, "; raise its maxclients, or use fewer workers" },
	{ "OOM ", ENOTSUP, "; raise its maxmemory, or reduce capacity or payload" },
	{ "nknown ", ENOTSUP, "; the run needs this command of Redis 7" },
	{ "CROSSSLOT", ENOTSUP, "; Redis Cluster is not supported" },
	{ "", EPROTO, "" },
};

int redis_link_failure(const redisContext *link)
{
	if (link->err == REDIS_ERR_IO && errno != 0)
		return errno == EAGAIN ? ETIMEDOUT : errno;
	return link->err == REDIS_ERR_EOF ? ECONNRESET : EPROTO;
}

/* hiredis sets TCP_NODELAY itself. */
static redisContext *connect_to(const char *endpoint)
{
	const struct timeval patience = { .tv_sec = PATIENCE_S };
	char host[KEYS_TEXT_BYTES];
	if (strncmp(endpoint, "ipc://", strlen("ipc://")) == 0)
		return redisConnectUnixWithTimeout(endpoint + strlen("ipc://"), patience);
	const char *port = dial_split(endpoint, host, sizeof(host));
	redisContext *link = redisConnectWithTimeout(host, port != NULL ? atoi(port) : 0, patience);
	/* else who waits for ever would not notice that the server's machine is gone */
	if (link != NULL && link->err == 0)
		redisEnableKeepAlive(link);
	return link;
}

/* The password comes as redis-cli has it, because scenario files and command lines are read by
 * others. A server that wants none is no reason to fail. */
static int greet(redisContext *link, const struct factors *factors)
{
	const bool valkey = factors != NULL && factors->engine == ENGINE_VALKEY;
	const char *password = valkey ? getenv("VALKEYCLI_AUTH") : NULL;
	redisReply *reply;
	if (password == NULL && (password = getenv("REDISCLI_AUTH")) == NULL)
		return 0;
	redisAppendCommand(link, "AUTH %s", password);
	int failure = redis_link_take(link, &reply);
	if (failure == 0)
		freeReplyObject(reply);
	return failure;
}

int redis_link_open(const struct engine_setup *setup, redisContext **link)
{
	const struct timeval patience = { .tv_sec = PATIENCE_S };
	signal(SIGPIPE, SIG_IGN); /* hiredis writes to servers that may have ended */
	redisContext *dialled = connect_to(setup->endpoint);
	int failure = ENOMEM;
	if (dialled != NULL && dialled->err == 0 &&
	    redisSetTimeout(dialled, patience) == REDIS_OK) {
		dialled->reader->maxbuf = 0; /* else it is given back after each large item */
		dialled->reader->privdata = (void *)(uintptr_t)setup;
		failure = greet(dialled, setup->factors);
	} else if (dialled != NULL) {
		failure = redis_link_failure(dialled);
		sentence(setup->error, setup->error_bytes, "cannot connect to %s: %s",
		         setup->endpoint, dialled->errstr);
	}
	if (failure == 0)
		*link = dialled;
	else
		redisFree(dialled);
	return failure;
}

int redis_link_wait_forever(redisContext *link)
{
	const struct timeval forever = { .tv_sec = 0 };
	return redisSetTimeout(link, forever) == REDIS_OK ? 0 : redis_link_failure(link);
}

int redis_link_take(redisContext *link, redisReply **reply)
{
	void *taken;
	if (redisGetReply(link, &taken) != REDIS_OK)
		return redis_link_failure(link);
	*reply = taken;
	if ((*reply)->type != REDIS_REPLY_ERROR)
		return 0;
	char *arguments = strstr((*reply)->str, ", with args"); /* may contain a password */
	if (arguments != NULL)
		*arguments = '\0';
	const int failure = refusal_explain(link->reader->privdata, refusals, (*reply)->str);
	if (failure != 0)
		freeReplyObject(taken);
	return failure;
}

int redis_link_take_number(redisContext *link, long long *number)
{
	redisReply *reply;
	int failure = redis_link_take(link, &reply);
	if (failure != 0)
		return failure;
	*number = reply->integer;
	failure = reply->type == REDIS_REPLY_INTEGER ? 0 : EPROTO;
	freeReplyObject(reply);
	return failure;
}

int redis_link_take_popped(redisContext *link, redisReply **reply)
{
	int failure = redis_link_take(link, reply);
	if (failure != 0 || ((*reply)->type == REDIS_REPLY_ARRAY && (*reply)->elements == 2))
		return failure;
	freeReplyObject(*reply);
	return EPROTO;
}

int redis_link_load(redisContext *link, const char *script, char name[REDIS_LINK_SCRIPT_BYTES])
{
	redisReply *reply;
	redisAppendCommand(link, "SCRIPT LOAD %s", script);
	int failure = redis_link_take(link, &reply);
	if (failure != 0)
		return failure;
	if (reply->type == REDIS_REPLY_STRING && reply->len == REDIS_LINK_SCRIPT_BYTES - 1)
		memcpy(name, reply->str, REDIS_LINK_SCRIPT_BYTES);
	else
		failure = EPROTO;
	freeReplyObject(reply);
	return failure;
}

/* What a child finds out for its parent. */
struct findings {
	const char *endpoint;
	struct engine_messages messages;
};

/* total_commands_processed has the asking in it, and what scripts call, so the commands that
 * workers send while they are measured are looked up one by one. */
static int64_t count_requests(const char *statistics)
{
	static const char *const requests[] = {
		"cmdstat_blpop:calls=",      "cmdstat_rpush:calls=",  "cmdstat_set:calls=",
		"cmdstat_evalsha:calls=",    "cmdstat_blmpop:calls=", "cmdstat_xadd:calls=",
		"cmdstat_xreadgroup:calls=", "cmdstat_xack:calls="
	};
	int64_t total = 0;
	for (size_t i = 0; i < sizeof(requests) / sizeof(requests[0]); i++)
		total += (int64_t)statistic_of(statistics, requests[i]);
	return total;
}

/* The child's life. It leaves by _exit, so nothing here is given back. Its connection is newer than
 * all that workers have sent, exits that nobody waits for included, so the server has read that. */
static int ask(void *wanted)
{
	struct findings *findings = wanted;
	redisContext *link;
	redisReply *reply;
	const struct engine_setup setup = { .endpoint = findings->endpoint };
	int failure = redis_link_open(&setup, &link);
	if (failure != 0)
		return failure;
	redisAppendCommand(link, "INFO commandstats");
	failure = redis_link_take(link, &reply);
	if (failure != 0)
		return failure;
	if (reply->type != REDIS_REPLY_STRING)
		return EPROTO;
	findings->messages.received = count_requests(reply->str);
	findings->messages.sent = findings->messages.received;
	return 0;
}

int redis_link_messages(const char *endpoint, struct engine_messages *messages)
{
	struct findings findings = { .endpoint = endpoint };
	int failure = child_call(ask, &findings, sizeof(findings));
	if (failure == 0)
		*messages = findings.messages;
	return failure;
}
