/* client_flags.h: the flags that apply to a whole session. Each is also an environment variable. */
#ifndef DMONITOR_CLIENT_FLAGS_H
#define DMONITOR_CLIENT_FLAGS_H

/* Add the flags that the environment sets to ${flags}: 0, or EINVAL with an error message. */
int dmonitor_flags_from_environment(unsigned *flags);

/* The name of the first session flag in ${flags}; NULL: there is none. */
const char *dmonitor_session_flag_name(unsigned flags);

#endif
