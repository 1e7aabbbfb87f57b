/*
 * redis_token.c: a lock with condition variables, built from plain list commands. The lock is a
 * list of one element, the token, which the owner has popped. It is lost if the owner crashes.
 *
 * The token carries the lock's state: the number of acquisitions so far, and one condition name for
 * each waiter.
 */
#include "redis_connection.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "monitor/base/sentence.h"

static int take_token(struct redis_connection *redis, struct place *lock)
{
	redisReply *popped;
	int failure = redis_link_take_popped(redis->link, &popped);
	if (failure != 0)
		return failure;
	char *waiting;
	lock->token = strtoull(popped->element[1]->str, &waiting, 10);
	sentence(redis->waiting, sizeof(redis->waiting), "%s", waiting);
	freeReplyObject(popped);
	return 0;
}

static void append_release(struct redis_connection *redis, const struct place *lock)
{
	redisAppendCommand(redis->link, "RPUSH %s %llu%s", lock->names.slots,
	                   (unsigned long long)lock->token + 1, redis->waiting);
}

int redis_token_enter(void *connection, size_t monitor)
{
	struct redis_connection *redis = connection;
	struct place *lock = &redis->places[monitor];
	redisAppendCommand(redis->link, "BLPOP %s 0", lock->names.slots);
	int failure = redis_take_unread(redis);
	return failure == 0 ? take_token(redis, lock) : failure;
}

int redis_token_exit(void *connection, size_t monitor)
{
	struct redis_connection *redis = connection;
	append_release(redis, &redis->places[monitor]);
	return redis_leave(redis);
}

/* Unlock, wait for a signal and lock again, all in one round trip. */
int redis_token_wait(void *connection, size_t monitor, const char *condition)
{
	struct redis_connection *redis = connection;
	struct place *lock = &redis->places[monitor];
	size_t used = strlen(redis->waiting);
	redisReply *wakeup;
	if (used + strlen(condition) + 3 > sizeof(redis->waiting))
		return ENOSPC;
	snprintf(redis->waiting + used, sizeof(redis->waiting) - used, " %s;", condition);
	redis_index(redis, lock, condition);
	append_release(redis, lock);
	redis->unread++;
	redisAppendCommand(redis->link, "BLPOP %s.%s 0", lock->names.slots, condition);
	redisAppendCommand(redis->link, "BLPOP %s 0", lock->names.slots);
	int failure = redis_take_unread(redis);
	if (failure == 0)
		failure = redis_link_take_popped(redis->link, &wakeup);
	if (failure != 0)
		return failure;
	freeReplyObject(wakeup);
	return take_token(redis, lock);
}

/* Wake a waiter, or return false if none. The command is buffered until the next exit or wait. */
static bool wake_one(struct redis_connection *redis, size_t monitor, const char *condition)
{
	char name[KEYS_TEXT_BYTES];
	sentence(name, sizeof(name), " %s;", condition);
	char *found = strstr(redis->waiting, name);
	if (found == NULL)
		return false;
	memmove(found, found + strlen(name), strlen(found + strlen(name)) + 1);
	redisAppendCommand(redis->link, "RPUSH %s.%s 1", redis->places[monitor].names.slots,
	                   condition);
	redis->unread++;
	return true;
}

int redis_token_signal(void *connection, size_t monitor, const char *condition)
{
	(void)wake_one(connection, monitor, condition);
	return 0;
}

int redis_token_broadcast(void *connection, size_t monitor, const char *condition)
{
	while (wake_one(connection, monitor, condition))
		continue;
	return 0;
}
