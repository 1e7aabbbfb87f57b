/* stop_signal.h: defers the stop signals (SIGTERM, SIGINT and SIGHUP), so that a subcommand can
 * acknowledge or put back its queue items before it exits. */
#ifndef DMONITOR_STOP_SIGNAL_H
#define DMONITOR_STOP_SIGNAL_H

/* Catch the stop signals and SIGPIPE, except those that are ignored. After a stop signal, a timer
 * makes every current or later blocking call fail with EINTR within 100 ms. */
void stop_signal_catch(void);

int stop_signal_count(void);

/* The PID that sent the first stop signal; 0 for a terminal or an outer PID namespace. */
int stop_signal_sender(void);

/* Terminate the process by re-raising the last stop signal; without one, return ${status}. */
int stop_signal_obey(int status);

#endif
