/*
 * server_liveness.h: decides from a server's ID whether the server has certainly exited.
 *
 * An invisible process may still be running in another container, or be hidden from this user. In
 * another PID namespace, the server's PID may belong to an unrelated process.
 */
#ifndef SERVER_LIVENESS_H
#define SERVER_LIVENESS_H

/* Return true if the server ${id}, from dmonitor_server_id(), ran on a host of this name during
 * another boot, or ran in our PID namespace and has exited. Return false when in doubt, for example
 * if ${id} does not contain the namespaces. */
bool server_is_gone(const char *id);

#endif
