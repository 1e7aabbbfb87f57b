/* server_identity.h: who this server is, different at each of its starts. */
#ifndef DMONITOR_SERVER_IDENTITY_H
#define DMONITOR_SERVER_IDENTITY_H

#include <stddef.h>

/* Write HOST/BOOTID/PID/STARTTIME/RANDOM: what tells others, on this host, whether the server that
 * bore this name still runs. STARTTIME is TICKS-PIDNS-TIMENS: clock ticks since boot, and the inode
 * numbers of the PID and the time namespace in which PID and TICKS count; 0: not known. Older
 * clients, which take a server that they cannot see for dead, cannot read that, and let it live. */
void server_identity(char *text, size_t room_bytes);

/* Write what tells this start of the machine from others. */
void server_boot(char *text, size_t room_bytes);

#endif
