/* process_tree.h: a process and all that descend from it and live. */
#ifndef SIM_PROCESS_TREE_H
#define SIM_PROCESS_TREE_H

#include <stdint.h>
#include <sys/types.h>

/* The CPU time that they have used so far, that of the dead apart; -1 if ${root} has ended. Of
 * children only those count that a process's first thread has made. */
int64_t process_tree_cpu_ns(pid_t root);

/* The latest child of ${parent}; 0: it has none, or the kernel does not tell. */
pid_t process_tree_child(pid_t parent);

#endif
