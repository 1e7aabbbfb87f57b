/* origin.h: identifies a connection to operators, by its address, key name and ipc user. */
#ifndef DMONITOR_ORIGIN_H
#define DMONITOR_ORIGIN_H

#include "monitor/core/core_clients.h"

/* Look up a connection's origin. The callback's context is a struct server. */
dmonitor_origin_function origin_find;

#endif
