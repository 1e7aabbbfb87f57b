/* stop_signal.h: lets a subcommand settle its items before SIGTERM, SIGINT or SIGHUP ends it. */
#ifndef DMONITOR_STOP_SIGNAL_H
#define DMONITOR_STOP_SIGNAL_H

/* Catch these signals, unless they are ignored, and SIGPIPE. After a stop signal, every blocking
 * call fails with EINTR within 100 ms, even if it starts later. */
void stop_signal_catch(void);

/* The number of stop signals received. */
int stop_signal_count(void);

/* The PID that sent the first stop signal; 0 for a terminal or an outer PID namespace. */
int stop_signal_sender(void);

/* End the process by the last stop signal. If there was none, return ${status}. */
int stop_signal_obey(int status);

#endif
