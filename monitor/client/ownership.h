/* ownership.h: for what stands on the library, and refuses old tokens by itself. */
#ifndef DMONITOR_OWNERSHIP_H
#define DMONITOR_OWNERSHIP_H

#include "monitor/dmonitor_binding.h"

/* In the place of all signals since the monitor was lent: when it goes back, awaken those who wait
 * on the ${count} conditions ${names}, one after the other as each of them leaves. Who is awakened
 * for nothing costs a message and a switch, and of many who wait one can often do the work of all.
 * From within; 0; ENOTSUP: the monitor is not lent; ENOMEM. */
int dmonitor_give_turns(dmonitor *monitor, const char *const *names, size_t count);

/* What entering has not confirmed, as the monitor is lent: that earlier uses of it were ours, and
 * what they wrote. As dmonitor_check(), or 0. */
int dmonitor_confirm(dmonitor *monitor);

/* Whether dmonitor_withdraw() has been called for the session's suspended call. */
bool dmonitor_is_withdrawn(dmonitor_session *session);

#endif
