/* outputs.h: stdout and stderr that never block the server. The streams are replaced, so all code
 * keeps using stdio. A thread writes each one from a bounded buffer; excess lines are dropped. */
#ifndef DMONITOR_OUTPUTS_H
#define DMONITOR_OUTPUTS_H

#include <pthread.h>
#include <stdint.h>

/* Replace stdout or stderr, before threads use it. exit() and abort() then call outputs_finish(),
 * which waits briefly for the buffered lines. */
void outputs_protect(int descriptor);
void outputs_finish(void);
int64_t outputs_dropped_lines(void);

/* Join a thread that may be blocked in output. Returns false if it does not exit soon. */
bool outputs_join(pthread_t thread);

#endif
