/* pulse.h: something that is done every so often beside what a worker does, such as keeping alive
 * what it has at a server. */
#ifndef PERF_ENGINES_PULSE_H
#define PERF_ENGINES_PULSE_H

#include <stdint.h>

struct pulse;

/**
 * pulse_start(interval_ns, beat, context, pulse):
 * Call ${beat} with ${context} every ${interval_ns}, for the first time after one, in a thread that
 * takes no signals.
 *
 * Owns     on 0 the caller owns *${pulse} until pulse_stop()
 * Errors   those of pthread_create(3), ENOMEM
 */
int pulse_start(int64_t interval_ns, void (*beat)(void *context), void *context,
                struct pulse **pulse);

/* No call goes on when this returns; nulls *${pulse}, which may be NULL. */
void pulse_stop(struct pulse **pulse);

#endif
