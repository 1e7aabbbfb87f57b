/* etcd_environment.h: validation of the ETCDCTL_* environment variables. */
#ifndef DMONITOR_ETCD_ENVIRONMENT_H
#define DMONITOR_ETCD_ENVIRONMENT_H

#include <stdbool.h>

/* Warn about each variable that has no effect. Returns 0, or an errno value and a ${sentence} if a
 * certificate or key file is unreadable. */
int etcd_environment_check(const char *members, bool encrypted, char *sentence);

#endif
