/*
 * interrupt.h: SIGINT, SIGTERM and SIGHUP as something that can be polled, so that one place in a
 * program decides what an interruption ends, in which order.
 */
#ifndef SIM_INTERRUPT_H
#define SIM_INTERRUPT_H

#include <stdbool.h>

/* Block the three signals in this thread and get a descriptor that can be read once one has come.
 * Call it before threads exist. Returns 0 or an errno value. */
int interrupt_open(int *fd);

/* The signal that has come, or 0. Asking again gives the same. */
int interrupt_pending(void);

/* One has come, by ${fd}, and is being obeyed: from now on each further one ends the process at
 * once.
 * ${fd} stays readable, and interrupt_pending() tells the first. Before one has come, or again:
 * nothing. */
void interrupt_insist(int fd);

/* Give the three signals their default effect again: for children, before they exec or run. */
void interrupt_release(void);

/* For children that leave Ctrl-C and a closed terminal to their parent: ignore these, from this
 * moment on without a gap; SIGTERM has its default effect again. */
void interrupt_leave_to_parent(void);

/* Whether this process was stopped and continued, as by Ctrl-Z, since the previous call. */
bool interrupt_was_suspended(void);

#endif
