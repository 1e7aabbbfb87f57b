/* zeromq.h: connections whose sockets libzmq owns. They are scheduled and closed like all other
 * peers; only their input and output differ. */
#ifndef DMONITOR_ZEROMQ_H
#define DMONITOR_ZEROMQ_H

#include <stddef.h>

struct dmonitor_transport;
struct stream;
struct zeromq;
struct zeromq_link; /* one connection */

enum { ZEROMQ_NAME_BYTES = 128 };

/* Hand the listening socket ${descriptor} of ${endpoint} over to libzmq, and store the ${name} that
 * zeromq_unbind() needs. Returns 0 or an errno value. */
int zeromq_listen(struct dmonitor_transport *transport, int descriptor, const char *endpoint,
                  char name[ZEROMQ_NAME_BYTES]);

/* Close a listening socket, and end all libzmq links. On failure, returns false with no effect. */
bool zeromq_unbind(struct dmonitor_transport *transport, int descriptor, const char *name);

/* Shut the connection of ${link} down now. This may free any link. */
void zeromq_shut_down(struct dmonitor_transport *transport, struct zeromq_link *link);

/* Process libzmq's events, and a batch of messages. Returns whether more may be waiting. */
bool zeromq_take(struct dmonitor_transport *transport);

/* Pass the output of ${stream} to libzmq. Returns 0 or EPIPE. */
int zeromq_flush(struct stream *stream);

/* The bytes of long frames that libzmq has accepted for ${link} but not yet written. */
size_t zeromq_backlog(const struct zeromq_link *link);

/* Detach ${link} from its peer. The next zeromq_take() shuts its connection down. */
void zeromq_hang_up(struct zeromq_link *link);

/* Call this after closing all peers. It waits up to 0.5 s for unsent output. */
void zeromq_free(struct zeromq **zeromq);

#endif
