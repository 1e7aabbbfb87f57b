/* explain.h: how what stands on the library leaves its own sentence for dmonitor_error(). */
#ifndef DMONITOR_EXPLAIN_H
#define DMONITOR_EXPLAIN_H

#include "monitor/dmonitor.h"

/* Note why a call failed, and return ${result}. ${session} may be NULL, as in dmonitor_error(). */
__attribute__((format(printf, 3, 4))) int dmonitor_explain(dmonitor_session *session, int result,
                                                           const char *format, ...);

#endif
