/*
 * redis_lock.c: the locks that expire, so that others go on when an owner is dead: the one that
 * Redis documents, for which one asks again and again; and the same with all that is usually added
 * to it: whoever must wait is awakened, each owner has a higher number than the one before, and
 * there are conditions.
 *
 * The second has a token beside it: a list of one element, from which the server lets whoever must
 * wait pop in turn. Who has popped it, or has waited for so long that the owner may be dead, tries
 * to take the lock, which alone decides. Both commands leave together, because the server keeps the
 * second back while the first is blocked: an enter is one round trip.
 *
 * Who waits on a condition is counted and pops from the condition's own list. A signal appends one
 * element there, if anybody is counted. It is lost with whoever pops it and dies.
 */
#include "redis_connection.h"

#include <errno.h>
#include <limits.h>
#include <stdbool.h>
#include <string.h>

#include "monitor/base/clock.h"

/* Each is sent once by a worker, and called by its hash from then on. Returns 0 where the caller's
 * lock has ended. Commands that engines send by themselves are not called, as they are counted. */
static const char *const scripts[REDIS_SCRIPTS] = {
	/* KEYS: the lock, the last token; ARGV: who wants it, for how long. Returns the new token,
	 * or how long the present owner's lease lasts at most, below 0. */
	[REDIS_CLAIM] = "if redis.call('EXISTS', KEYS[1]) == 1 then "
	                "return math.min(-1, -redis.call('PTTL', KEYS[1])) end "
	                "redis.call('PSETEX', KEYS[1], ARGV[2], ARGV[1]) "
	                "return redis.call('INCR', KEYS[2])",
	/* The lock; who leaves. Its owner's lock may have ended, and the one that is there be
	 * another's. */
	[REDIS_RELEASE_ALONE] = "if redis.call('GET', KEYS[1]) == ARGV[1] then "
	                        "return redis.call('DEL', KEYS[1]) else return 0 end",
	/* Besides: its token. */
	[REDIS_RELEASE] = "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end "
	                  "redis.call('DEL', KEYS[1]) "
	                  "if redis.call('LLEN', KEYS[2]) == 0 then "
	                  "redis.call('LPUSH', KEYS[2], 1) end return 1",
	/* Besides: the counts of those who wait, and the condition. Who was no owner any more finds
	 * an element in a list of its own. */
	[REDIS_WAIT] =
	    "if redis.call('GET', KEYS[1]) ~= ARGV[1] then "
	    "redis.call('LPUSH', ARGV[1], 1) redis.call('EXPIRE', ARGV[1], 60) return 0 end "
	    "if redis.call('HINCRBY', KEYS[3], KEYS[4], 1) == 1 then "
	    "redis.call('DEL', KEYS[4]) end "
	    "redis.call('DEL', KEYS[1]) "
	    "if redis.call('LLEN', KEYS[2]) == 0 then "
	    "redis.call('LPUSH', KEYS[2], 1) end return 1",
	/* The counts, the condition; how many to awaken at most. */
	[REDIS_SIGNAL] = "local waiting = tonumber(redis.call('HGET', KEYS[1], KEYS[2]) or 0) "
	                 "local awakened = math.min(waiting, tonumber(ARGV[1])) "
	                 "redis.call('HSET', KEYS[1], KEYS[2], waiting - awakened) "
	                 "for i = 1, awakened do redis.call('LPUSH', KEYS[2], 1) end "
	                 "return 1",
};

int redis_lock_open(struct redis_connection *redis)
{
	int failure = 0;
	for (size_t i = 0; i < REDIS_SCRIPTS && failure == 0; i++)
		failure = redis_link_load(redis->link, scripts[i], redis->scripts[i]);
	return failure == 0 ? redis_lease_open(&redis->setup, &redis->lease) : failure;
}

int redis_poll_enter(void *connection, size_t monitor)
{
	struct redis_connection *redis = connection;
	const char *lock = redis->places[monitor].names.lock;
	for (;;) {
		redisReply *reply;
		redisAppendCommand(redis->link, "SET %s %s NX PX %lld", lock,
		                   redis_lease_next(&redis->lease),
		                   (long long)redis->lease.duration_ms);
		int failure = redis_link_take(redis->link, &reply);
		if (failure != 0)
			return failure;
		bool taken = reply->type == REDIS_REPLY_NIL;
		freeReplyObject(reply);
		if (!taken) {
			redis_lease_renew(&redis->lease, lock);
			return 0;
		}
		dmonitor_clock_sleep_until(dmonitor_clock_now_ns() +
		                           redis->factors->poll_interval_ns);
	}
}

int redis_poll_exit(void *connection, size_t monitor)
{
	struct redis_connection *redis = connection;
	long long released;
	redis_lease_renew(&redis->lease, NULL);
	redisAppendCommand(redis->link, "EVALSHA %s 1 %s %s", redis->scripts[REDIS_RELEASE_ALONE],
	                   redis->places[monitor].names.lock, redis->lease.value);
	int failure = redis_link_take_number(redis->link, &released);
	return failure == 0 && released == 0 ? ESTALE : failure;
}

/* Append the two commands of an enter. A client that gets no token in time tries to lock without
 * one. Its first timeout is the interval at which a live owner renews the lock. */
static void line_up(struct redis_connection *redis, const struct redis_place *lock,
                    int64_t patience_ms)
{
	redisAppendCommand(redis->link, "BLPOP %s %.3f", lock->slots, (double)patience_ms / 1000);
	redisAppendCommand(redis->link, "EVALSHA %s 2 %s %s %s %lld", redis->scripts[REDIS_CLAIM],
	                   lock->lock, lock->owners, redis_lease_next(&redis->lease),
	                   (long long)redis->lease.duration_ms);
}

/* Read their answers, and try again until the lock is taken. */
static int await_lock(struct redis_connection *redis, struct place *lock)
{
	for (;;) {
		redisReply *token;
		long long claimed;
		int failure = redis_link_take(redis->link, &token);
		if (failure != 0)
			return failure;
		freeReplyObject(token);
		failure = redis_link_take_number(redis->link, &claimed);
		if (failure != 0)
			return failure;
		if (claimed > 0) {
			lock->token = (uint64_t)claimed;
			redis_lease_renew(&redis->lease, lock->names.lock);
			return 0;
		}
		line_up(redis, &lock->names, -claimed);
	}
}

int redis_lease_enter(void *connection, size_t monitor)
{
	struct redis_connection *redis = connection;
	struct place *lock = &redis->places[monitor];
	line_up(redis, &lock->names, redis->lease.duration_ms / REDIS_LEASE_RENEWALS);
	int failure = redis_take_unread(redis);
	return failure == 0 ? await_lock(redis, lock) : failure;
}

int redis_lease_exit(void *connection, size_t monitor)
{
	struct redis_connection *redis = connection;
	const struct redis_place *lock = &redis->places[monitor].names;
	redis_lease_renew(&redis->lease, NULL);
	redisAppendCommand(redis->link, "EVALSHA %s 2 %s %s %s", redis->scripts[REDIS_RELEASE],
	                   lock->lock, lock->slots, redis->lease.value);
	return redis_leave(redis);
}

/* Line up a script whose answer nobody needs: it would awaken this worker for nothing. */
#define SILENTLY(redis, ...)                                                                       \
	do {                                                                                       \
		redisAppendCommand((redis)->link, "CLIENT REPLY SKIP");                            \
		redisAppendCommand((redis)->link, __VA_ARGS__);                                    \
	} while (false)

/* Leave, wait to be awakened, and enter again: one round trip, however long it takes. */
int redis_lease_wait(void *connection, size_t monitor, const char *condition)
{
	struct redis_connection *redis = connection;
	struct place *place = &redis->places[monitor];
	const struct redis_place *lock = &place->names;
	const char *value = redis->lease.value;
	redisReply *awakened;
	redis_lease_renew(&redis->lease, NULL);
	redis_index(redis, place, condition);
	SILENTLY(redis, "EVALSHA %s 4 %s %s %s %s.%s %s", redis->scripts[REDIS_WAIT], lock->lock,
	         lock->slots, lock->waiting, lock->slots, condition, value);
	redisAppendCommand(redis->link, "BLPOP %s.%s %s 0", lock->slots, condition, value);
	line_up(redis, lock, redis->lease.duration_ms / REDIS_LEASE_RENEWALS);
	int failure = redis_take_unread(redis);
	if (failure == 0)
		failure = redis_link_take_popped(redis->link, &awakened);
	if (failure != 0)
		return failure;
	bool lost = strncmp(awakened->element[0]->str, lock->slots, strlen(lock->slots)) != 0;
	freeReplyObject(awakened);
	failure = await_lock(redis, place);
	if (failure != 0 || !lost)
		return failure;
	failure = redis_lease_exit(connection, monitor);
	return failure != 0 ? failure : ESTALE;
}

/* It leaves with the exit or the wait that follows. */
static int awaken(void *connection, size_t monitor, const char *condition, int most)
{
	struct redis_connection *redis = connection;
	const struct redis_place *lock = &redis->places[monitor].names;
	SILENTLY(redis, "EVALSHA %s 2 %s %s.%s %d", redis->scripts[REDIS_SIGNAL], lock->waiting,
	         lock->slots, condition, most);
	return 0;
}

int redis_lease_signal(void *connection, size_t monitor, const char *condition)
{
	return awaken(connection, monitor, condition, 1);
}

int redis_lease_broadcast(void *connection, size_t monitor, const char *condition)
{
	return awaken(connection, monitor, condition, INT_MAX);
}
