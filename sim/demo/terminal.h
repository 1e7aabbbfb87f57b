/* terminal.h: keeps typed keys and the cursor out of a frame that is redrawn on stdout. Ctrl-Z and
 * Ctrl-\ restore the terminal before they take effect. For a process with one thread. */
#ifndef SIM_TERMINAL_H
#define SIM_TERMINAL_H

/* Turn off the echo and hide the cursor. Returns false, and leaves the terminal alone, if another
 * job has it. Either way, Ctrl-Z and Ctrl-\ are delayed until terminal_end_frame(). */
bool terminal_begin_frame(void);
void terminal_end_frame(void);

/* Undo the changes. Keys that were typed meanwhile stay available to the shell. */
void terminal_restore(void);

#endif
