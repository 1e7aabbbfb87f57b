/* explain.h: lets code that is built on the library set the message of dmonitor_error(). */
#ifndef DMONITOR_EXPLAIN_H
#define DMONITOR_EXPLAIN_H

#include "monitor/dmonitor.h"

/* Set the error message, and return ${result}. ${session} may be NULL, as in dmonitor_error(). */
__attribute__((format(printf, 3, 4))) int dmonitor_explain(dmonitor_session *session, int result,
                                                           const char *format, ...);

#endif
