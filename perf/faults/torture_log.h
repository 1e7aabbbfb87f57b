/* torture_log.h: completing the records that a killed worker left behind. */
#ifndef PERF_TORTURE_LOG_H
#define PERF_TORTURE_LOG_H

#include "perf/worker/window_shared.h"

/* Complete the log of worker ${index}, which was killed: an item that it moved and did not log, one
 * whose moving it had begun, and an exit that nobody has confirmed. EPROTO: what it got is no item.
 */
int torture_settle(const struct window *window, size_t index);

/* Begin the next round with empty logs. All workers rest. */
void torture_empty_logs(const struct window *window);

/* Make the counts in ${tally} agree with its buckets, which a kill may have separated. */
void torture_mend(struct tally *tally);

#endif
