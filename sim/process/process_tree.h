/* process_tree.h: a process and all that descend from it and live. */
#ifndef SIM_PROCESS_TREE_H
#define SIM_PROCESS_TREE_H

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

/* The CPU time that they have used so far, with that of the children that the descendants have
 * reaped; -1 if ${root} has ended. */
int64_t process_tree_cpu_ns(pid_t root);

/* The child of ${parent} whose tree has used the most CPU time; 0: it has none, or the kernel
 * does not tell. */
pid_t process_tree_child(pid_t parent);

/* The CPU on which its main thread ran last, or -1. */
int process_tree_last_cpu(pid_t process);

bool process_tree_has_exited(pid_t process);

bool process_tree_contains(pid_t root, pid_t process);

/* Send a signal to all descendants of ${root}. SIGSTOP waits until they have stopped. SIGKILL stops
 * them first, so that none can react to the death of another. */
void process_tree_signal_descendants(pid_t root, int number);

/* Fork, and return in the child, which leads a new process group. The caller, which must come from
 * child_fork(), becomes its guardian: it adopts and reaps orphans. When the child or the guardian's
 * parent exits, or on SIGTERM, it kills and reaps all descendants, and exits as the child did. If
 * the fork fails, it exits with the errno value. */
void process_tree_guard(void);

/* The caller zeroes it, and finally frees `pids`. */
struct process_list {
	pid_t *pids;
	size_t count;
};

/* Add ${process}, unless it is listed or not positive, or memory runs out. */
void process_list_add(struct process_list *list, pid_t process);

/* Add ${root} and its descendants. */
void process_list_add_tree(struct process_list *list, pid_t root);

/* Add all descendants of the caller's children. */
void process_list_add_below_children(struct process_list *list);

#endif
