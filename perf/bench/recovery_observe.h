/* recovery_observe.h: the two implementations of recovery_system.observe. */
#ifndef PERF_RECOVERY_OBSERVE_H
#define PERF_RECOVERY_OBSERVE_H

#include "perf/recovery/recovery_attempt.h"

/* Ask the monitor_server whether ${process} is waiting at ${where}. This leaves a ZeroMQ context in
 * the calling process, which must not fork afterwards. */
bool recovery_observe_server(const struct recovery_process *process, enum recovery_stand where);

/* Ask the kernel whether the process sleeps on a robust mutex or on a condition variable. */
bool recovery_observe_futex(const struct recovery_process *process, enum recovery_stand where);

#endif
