/* torture_holder.c: a lock-holder, who holds the monitor, looks whether anybody moves items
 * meanwhile, and awakens waiters for nothing. */
#include "torture_self.h"

#include <errno.h>

/* How many items that worker has moved; in variables: has begun to move, as it is told later of
 * those that have moved. */
static uint64_t progress_of(const struct torture_self *self, size_t worker)
{
	const struct bounded_buffer_watch *watch = &self->torture->slots[worker].watch;
	return __atomic_load_n(self->torture->factors->storage == BOUNDED_BUFFER_VARIABLES
	                           ? &watch->begun
	                           : &watch->moved,
	                       __ATOMIC_ACQUIRE);
}

/* Say that a lock-holder is inside with ${token}. One that is stopped in between may say so late,
 * but then its token is not the highest. */
static void tell_holding(struct torture_shared *shared, uint64_t token)
{
	uint64_t before = atomic_load(&shared->holding);
	while (before < token && !atomic_compare_exchange_weak(&shared->holding, &before, token))
		continue;
}

/* Hold the monitor for a while, and look whether anybody moves an item meanwhile, or holds it too.
 * Who does either is an owner that is none any more, or there are two. */
static void hold(struct torture_self *self, uint64_t token)
{
	struct torture_shared *shared = self->torture->shared;
	size_t movers = self->torture->producers + self->torture->consumers;
	tell_holding(shared, token);
	for (size_t i = 0; i < movers; i++)
		self->seen[i] = progress_of(self, i);
	actor_work(&self->work_ns, &self->random);
	/* The token is 0 if the library was reconnecting when it was read. */
	if (token != 0 && atomic_load(&shared->holding) != token &&
	    dmonitor_check(self->connection.monitor) == 0)
		atomic_fetch_add(&shared->two_holders, 1);
	for (size_t i = 0; i < movers; i++) {
		if (progress_of(self, i) <= self->seen[i] ||
		    dmonitor_check(self->connection.monitor) != 0)
			continue;
		uint32_t place = atomic_fetch_add(&shared->overlap_count, 1);
		if (place < TORTURE_OVERLAPS)
			shared->overlaps[place] = (struct audit_overlap){
				i, __atomic_load_n(&self->torture->slots[i].watch.token,
				                   __ATOMIC_ACQUIRE)
			};
	}
}

/* Enter, hold, and signal twice each condition, which nothing has changed: some are awakened for
 * nothing, and the second of two stands awakened in line while the first is inside. */
static int enter_and_hold(struct torture_self *self)
{
	torture_tell_place(self, BOUNDED_BUFFER_ENTERING);
	int failure = dmonitor_enter(self->connection.monitor);
	if (failure == 0) {
		uint64_t token = dmonitor_token(self->connection.monitor);
		__atomic_store_n(&self->slot->watch.token, token, __ATOMIC_RELEASE);
		torture_tell_place(self, BOUNDED_BUFFER_INSIDE);
		hold(self, token);
		for (int i = 0; failure == 0 && i < 4; i++)
			failure = dmonitor_signal(self->connection.monitor,
			                          i % 2 == 0 ? "not_empty" : "not_full");
		int exit_failure = dmonitor_exit(self->connection.monitor);
		failure = failure != 0 ? failure : exit_failure;
		if (failure == 0) {
			self->slot->holds++;
			torture_note_progress(self, token);
		}
	}
	torture_tell_place(self, BOUNDED_BUFFER_OUTSIDE);
	return failure;
}

int torture_hold_and_rest(struct torture_self *self)
{
	int failure = 0;
	while (failure == 0 && torture_phase(self) == TORTURE_RUN) {
		failure = enter_and_hold(self);
		if (failure == ESTALE)
			failure = torture_connect_again(self);
		else if (failure == ECONNABORTED) /* of a confirmed exit: it is out all the same */
			failure = 0;
		else if (failure != 0)
			failure = torture_give_up(self, failure, "cannot hold the monitor");
		if (failure == 0)
			actor_work(&self->work_ns, &self->random);
	}
	return failure;
}
