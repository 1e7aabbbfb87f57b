/* pulse.h: a keepalive thread, which calls a function periodically, such as to renew a lease. */
#ifndef PERF_ENGINES_PULSE_H
#define PERF_ENGINES_PULSE_H

#include <stdint.h>

struct pulse;

/**
 * pulse_start(interval_ns, callback, context, pulse):
 * Call ${callback} with ${context} every ${interval_ns}, starting after one interval, in a thread
 * that blocks all signals.
 *
 * Owns     on 0 the caller owns *${pulse} until pulse_stop()
 * Errors   those of pthread_create(3), ENOMEM
 */
int pulse_start(int64_t interval_ns, void (*callback)(void *context), void *context,
                struct pulse **pulse);

/* Join the thread, free *${pulse} and set it to NULL. It may be NULL already. */
void pulse_stop(struct pulse **pulse);

#endif
