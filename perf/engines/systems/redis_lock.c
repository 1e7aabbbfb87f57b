/* redis_lock.c: two locks that expire, so that clients recover from an owner's crash. redis-poll is
 * the polling lock of the Redis manual. redis-lease adds the usual extensions: blocking waits,
 * fencing tokens and condition variables.
 *
 * In redis-lease, an unlock pushes one element, the wake-up token, to a list on which waiters block
 * in FIFO order. Popping it does not grant the lock; it only tells the client to try. A crashed
 * owner pushes nothing, so a client also tries after a timeout. The pop and the attempt are sent
 * together, and Redis runs the attempt when the pop ends, so an enter takes one round trip.
 *
 * A condition's waiter increments a count and pops from the condition's list. A signal pushes one
 * element if the count is positive. The signal is lost if its receiver crashes. */
#include "redis_connection.h"

#include <errno.h>
#include <limits.h>
#include <string.h>

#include "monitor/base/clock.h"

/* A worker loads each script once, and then calls it by its hash. A script returns 0 if the
 * caller's lock has expired. The benchmark counts client requests from Redis's statistics for SET,
 * RPUSH and others, so scripts use PSETEX and LPUSH to stay out of that count. */
static const char *const scripts[REDIS_SCRIPTS] = {
	/* KEYS: the lock, the last fencing token. ARGV: the owner's value, the lease. Returns the
	   new token or, if the lock is held, its remaining lease as a negative number. */
	[REDIS_CLAIM] = "if redis.call('EXISTS', KEYS[1]) == 1 then "
	                "return math.min(-1, -redis.call('PTTL', KEYS[1])) end "
	                "redis.call('PSETEX', KEYS[1], ARGV[2], ARGV[1]) "
	                "return redis.call('INCR', KEYS[2])",
	/* KEYS: the lock. ARGV: the owner's value, which is compared because the lock may have
	   expired and passed to another client. */
	[REDIS_RELEASE_ALONE] = "if redis.call('GET', KEYS[1]) == ARGV[1] then "
	                        "return redis.call('DEL', KEYS[1]) else return 0 end",
	/* KEYS: the lock, the list of its wake-up token. ARGV: the owner's value. */
	[REDIS_RELEASE] = "if redis.call('GET', KEYS[1]) ~= ARGV[1] then return 0 end "
	                  "redis.call('DEL', KEYS[1]) "
	                  "if redis.call('LLEN', KEYS[2]) == 0 then "
	                  "redis.call('LPUSH', KEYS[2], 1) end return 1",
	/* Unlock, and register as a waiter. KEYS: as for REDIS_RELEASE, then the waiter counts and
	 * the condition. The caller has already pipelined a BLPOP on the condition and on a list
	 * named ARGV[1]. If its lock has expired, push to that list to end the wait. */
	[REDIS_WAIT] =
	    "if redis.call('GET', KEYS[1]) ~= ARGV[1] then "
	    "redis.call('LPUSH', ARGV[1], 1) redis.call('EXPIRE', ARGV[1], 60) return 0 end "
	    "if redis.call('HINCRBY', KEYS[3], KEYS[4], 1) == 1 then "
	    "redis.call('DEL', KEYS[4]) end "
	    "redis.call('DEL', KEYS[1]) "
	    "if redis.call('LLEN', KEYS[2]) == 0 then "
	    "redis.call('LPUSH', KEYS[2], 1) end return 1",
	/* KEYS: the waiter counts, the condition. ARGV: the maximum number to wake. */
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

/* Buffer the commands that acquire ${lock}. First wait for the list element that an unlock pushes.
 * A crashed owner never pushes it, so try to lock after ${timeout_ms} in any case. */
static void append_enter(struct redis_connection *redis, const struct redis_place *lock,
                         int64_t timeout_ms)
{
	redisAppendCommand(redis->link, "BLPOP %s %.3f", lock->slots, (double)timeout_ms / 1000);
	redisAppendCommand(redis->link, "EVALSHA %s 2 %s %s %s %lld", redis->scripts[REDIS_CLAIM],
	                   lock->lock, lock->owners, redis_lease_next(&redis->lease),
	                   (long long)redis->lease.duration_ms);
}

/* Read the replies to append_enter(), and retry until the lock is acquired. */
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
		append_enter(redis, &lock->names, -claimed);
	}
}

int redis_lease_enter(void *connection, size_t monitor)
{
	struct redis_connection *redis = connection;
	struct place *lock = &redis->places[monitor];
	append_enter(redis, &lock->names, redis->lease.duration_ms / REDIS_LEASE_RENEWALS);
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

/* Append a command and suppress its reply, which would wake this worker needlessly. */
#define SILENTLY(redis, ...)                                                                       \
	do {                                                                                       \
		redisAppendCommand((redis)->link, "CLIENT REPLY SKIP");                            \
		redisAppendCommand((redis)->link, __VA_ARGS__);                                    \
	} while (false)

/* Unlock, wait for a signal and lock again, all in one round trip. */
int redis_lease_wait(void *connection, size_t monitor, const char *condition)
{
	struct redis_connection *redis = connection;
	struct place *place = &redis->places[monitor];
	const struct redis_place *lock = &place->names;
	const char *value = redis->lease.value;
	redisReply *wakeup;
	redis_lease_renew(&redis->lease, NULL);
	redis_index(redis, place, condition);
	SILENTLY(redis, "EVALSHA %s 4 %s %s %s %s.%s %s", redis->scripts[REDIS_WAIT], lock->lock,
	         lock->slots, lock->waiting, lock->slots, condition, value);
	redisAppendCommand(redis->link, "BLPOP %s.%s %s 0", lock->slots, condition, value);
	append_enter(redis, lock, redis->lease.duration_ms / REDIS_LEASE_RENEWALS);
	int failure = redis_take_unread(redis);
	if (failure == 0)
		failure = redis_link_take_popped(redis->link, &wakeup);
	if (failure != 0)
		return failure;
	bool lost = strncmp(wakeup->element[0]->str, lock->slots, strlen(lock->slots)) != 0;
	freeReplyObject(wakeup);
	failure = await_lock(redis, place);
	if (failure != 0 || !lost)
		return failure;
	failure = redis_lease_exit(connection, monitor);
	return failure != 0 ? failure : ESTALE;
}

/* Wake up to ${max_count} waiters. The command is buffered until the next exit or wait. */
static int wake(void *connection, size_t monitor, const char *condition, int max_count)
{
	struct redis_connection *redis = connection;
	const struct redis_place *lock = &redis->places[monitor].names;
	SILENTLY(redis, "EVALSHA %s 2 %s %s.%s %d", redis->scripts[REDIS_SIGNAL], lock->waiting,
	         lock->slots, condition, max_count);
	return 0;
}

int redis_lease_signal(void *connection, size_t monitor, const char *condition)
{
	return wake(connection, monitor, condition, 1);
}

int redis_lease_broadcast(void *connection, size_t monitor, const char *condition)
{
	return wake(connection, monitor, condition, INT_MAX);
}
