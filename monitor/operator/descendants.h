/* descendants.h: finds and signals the descendants of this process. */
#ifndef DMONITOR_DESCENDANTS_H
#define DMONITOR_DESCENDANTS_H

#include <sys/types.h>

enum { REAPED_MAX = 64 };
struct process_facts {
	pid_t id, parent; /* parent is 0 if the process has none, or is not in /proc */
	bool has_reaped;  /* it has waited for a child */
};

struct process_facts descendants_inspect(pid_t process);

/* Whether ${process} is or was a descendant of this process. ${reaped} lists the descendants known
 * to have been reaped. For any other process that no longer exists, the result is a guess. */
bool descendants_include(pid_t process, const struct process_facts reaped[REAPED_MAX]);

/* Become the parent of orphaned descendants, so that none can escape. */
void descendants_adopt(void);

/* Set aside the descriptors that descendants_signal() needs. A child that shares its parent's
 * descriptor table must call this again. */
void descendants_reserve(void);

/* Whether /proc exists and shows this process's PID namespace. */
bool descendants_are_visible(void);

/* Whether this process descends from ${ancestor}. Without /proc: whether ${ancestor} exists. */
bool descendants_contain_self(pid_t ancestor);

/* Send the signal ${number} to ${first} unless that is 0, and then to all other visible descendants
 * of this process, except those in ${spared}. */
void descendants_signal(int number, pid_t first, const pid_t *spared, size_t spared_count);

#endif
