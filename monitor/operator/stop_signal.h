/* stop_signal.h: defers the stop signals (SIGTERM, SIGINT and SIGHUP), so that a subcommand can
 * acknowledge or put back its queue items before it exits. */
#ifndef DMONITOR_STOP_SIGNAL_H
#define DMONITOR_STOP_SIGNAL_H

/* Catch the stop signals and SIGPIPE, unless they are ignored. A stop signal starts a timer that
 * signals the process every 100 ms, so that even a call that blocks later fails with EINTR. */
void stop_signal_catch(void);

int stop_signal_count(void);

/* The PID that sent the first stop signal; 0 for a terminal or an outer PID namespace. */
int stop_signal_sender(void);

/* Terminate the process by re-raising the last stop signal; without one, return ${status}. */
int stop_signal_obey(int status);

#endif
