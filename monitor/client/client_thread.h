/* client_thread.h: starting the library's internal threads. */
#ifndef DMONITOR_CLIENT_THREAD_H
#define DMONITOR_CLIENT_THREAD_H

#include <pthread.h>

/* Like pthread_create(3), but block all signals so that the program's own threads receive them. */
int dmonitor_thread_start(pthread_t *thread, const pthread_attr_t *attributes, void *(*run)(void *),
                          void *argument);

#endif
