/* torture_log.h: completing the records that a killed worker left behind. */
#ifndef PERF_TORTURE_LOG_H
#define PERF_TORTURE_LOG_H

#include "perf/worker/window_shared.h"

/* Complete the log of the killed worker ${index} with any put or get that it had started or
 * finished, and mark an unconfirmed exit as doubtful. Errors: EPROTO if its last item is corrupt.
 */
int torture_settle(const struct window *window, size_t index);

/* Empty the logs for the next round. All workers must be waiting at the barrier. */
void torture_empty_logs(const struct window *window);

/* Recompute the counts in ${tally} from its buckets, because a kill may have interrupted an update.
 */
void torture_mend(struct tally *tally);

#endif
