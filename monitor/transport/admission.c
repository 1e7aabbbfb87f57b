/* admission.c: finds the user of a local connection, and admits the server's user, root and the
 * members of one group. */
#include "admission.h"

#include <grp.h>
#include <limits.h>
#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "monitor/base/clock.h"
#include "listener.h"
#include "server_log.h"

/* The group database may be a slow directory service, so each user is looked up once a second. */
#define MEMBERSHIP_NS DMONITOR_NS_PER_S

enum { LOOPBACK_INTERFACE = 1 }; /* the same in every network namespace */

static void copy_end(const struct listener_address *end, __be32 address[4], __be16 *port)
{
	*port = end->v4.sin_port; /* IPv6 has its port at the same offset */
	if (end->any.sa_family == AF_INET)
		address[0] = end->v4.sin_addr.s_addr;
	else
		memcpy(address, &end->v6.sin6_addr, sizeof(end->v6.sin6_addr));
}

/* Ask the kernel for the TCP socket at ${own} that is connected to ${remote}. Without one, it
 * describes a socket that listens at ${own}, or fails. */
static bool describe(const struct admission *admission, const struct listener_address *own,
                     const struct listener_address *remote, struct inet_diag_msg *description)
{
	struct {
		struct nlmsghdr head;
		struct inet_diag_req_v2 body;
	} request = { .head = { .nlmsg_len = sizeof(request),
		                .nlmsg_type = SOCK_DIAG_BY_FAMILY,
		                .nlmsg_flags = NLM_F_REQUEST },
		      .body = {
		          .sdiag_family = (uint8_t)own->any.sa_family,
		          .sdiag_protocol = IPPROTO_TCP,
		          .id = { .idiag_if = LOOPBACK_INTERFACE,
		                  .idiag_cookie = { INET_DIAG_NOCOOKIE, INET_DIAG_NOCOOKIE } } } };
	struct {
		struct nlmsghdr head;
		struct inet_diag_msg body;
	} reply;

	copy_end(own, request.body.id.idiag_src, &request.body.id.idiag_sport);
	copy_end(remote, request.body.id.idiag_dst, &request.body.id.idiag_dport);
	/* The kernel replies during the send. The receive discards the optional attributes. */
	if (send(admission->diagnostics, &request, sizeof(request), 0) != sizeof(request) ||
	    recv(admission->diagnostics, &reply, sizeof(reply), MSG_DONTWAIT) != sizeof(reply) ||
	    reply.head.nlmsg_type != SOCK_DIAG_BY_FAMILY)
		return false;
	*description = reply.body;
	return true;
}

/* A kernel without tcp_diag replies as if the socket did not exist, so ask for one that does. */
void admission_prepare(struct admission *admission, int listener)
{
	const struct listener_address address = listener_address_of(listener);
	const struct listener_address none = { .any.sa_family = address.any.sa_family };
	struct inet_diag_msg description;

	if (admission->is_open || admission->is_blind || admission->diagnostics >= 0 ||
	    address.any.sa_family == AF_UNIX)
		return;
	admission->diagnostics = socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
	admission->is_blind = !describe(admission, &address, &none, &description);
	if (admission->is_blind)
		server_print(
		    LOG_WARNS,
		    "warning: sock_diag is not available here, so all local users can connect "
		    "over TCP; to exclude them, use an ipc:// endpoint instead");
}

void admission_close(struct admission *admission)
{
	if (admission->diagnostics >= 0)
		close(admission->diagnostics);
	admission->diagnostics = -1;
}

/* A socket that its program has closed has no inode, and can report root as its user. One that has
 * only shut down its sending side still has its owner. */
static bool find_tcp_user(const struct admission *admission, int descriptor,
                          const struct listener_address *server, uid_t *user)
{
	struct listener_address client = { .size_bytes = sizeof(client.storage) };
	struct inet_diag_msg found;

	if (getpeername(descriptor, &client.any, &client.size_bytes) != 0 ||
	    !describe(admission, &client, server, &found) || found.idiag_inode == 0)
		return false;
	*user = found.idiag_uid;
	return found.idiag_state == TCP_ESTABLISHED || found.idiag_state == TCP_FIN_WAIT1 ||
	       found.idiag_state == TCP_FIN_WAIT2;
}

static bool find_ipc_user(int descriptor, uid_t *user)
{
	struct ucred peer;

	if (getsockopt(descriptor, SOL_SOCKET, SO_PEERCRED, &peer, &(socklen_t){ sizeof(peer) }) !=
	    0)
		return false;
	*user = peer.uid;
	return true;
}

static bool look_up_member(uid_t user, const char *name)
{
	const struct group *group = getgrnam(name);
	const struct passwd *account = group == NULL ? NULL : getpwuid(user);
	gid_t *groups = account == NULL ? NULL : calloc(NGROUPS_MAX, sizeof(*groups));
	int count = NGROUPS_MAX;
	bool is_member = false;

	if (groups == NULL)
		return false;
	const gid_t wanted = group->gr_gid;

	if (getgrouplist(account->pw_name, account->pw_gid, groups, &count) >= 0)
		for (int i = 0; i < count; i++)
			is_member |= groups[i] == wanted;
	free(groups);
	return is_member;
}

static bool is_member(struct admission *admission, uid_t user)
{
	struct admission_member *cached = &admission->members[user % ADMISSION_CACHED_USERS];

	if (admission->group == NULL)
		return false;
	if (cached->user != user || dmonitor_clock_now_ns() >= cached->expires_ns) {
		cached->user = user;
		cached->is_member = look_up_member(user, admission->group);
		cached->expires_ns = dmonitor_clock_now_ns() + MEMBERSHIP_NS;
	}
	return cached->is_member;
}

/* Whether this module decides on the clients of the socket ${server}. The permissions of a socket
 * file, and a key file that lists users, are the operator's own choice. */
static bool is_restricted(const struct admission *admission, const struct keys *keys,
                          const struct listener_address *server)
{
	if (server->any.sa_family != AF_UNIX)
		return !admission->is_open && !admission->is_blind;
	if (keys != NULL)
		return !keys->names_users;
	return !admission->is_open && server->path.sun_path[0] == '\0';
}

struct admission_result admission_check(struct admission *admission, const struct keys *keys,
                                        int descriptor)
{
	const struct listener_address server = listener_address_of(descriptor);
	const bool is_ipc = server.any.sa_family == AF_UNIX;
	struct admission_result result = { .verdict = ADMISSION_GRANTED };

	if (!is_restricted(admission, keys, &server))
		return result;
	if (is_ipc ? !find_ipc_user(descriptor, &result.user)
	           : !find_tcp_user(admission, descriptor, &server, &result.user))
		result.verdict = ADMISSION_ANONYMOUS;
	else if (result.user == 0 || result.user == geteuid())
		result.verdict = ADMISSION_GRANTED;
	else if (is_ipc && keys != NULL)
		result.verdict = ADMISSION_UNLISTED;
	else if (!is_member(admission, result.user))
		result.verdict = ADMISSION_OTHER_USER;
	return result;
}

const char *admission_explain(const struct admission *admission, struct admission_result result,
                              char fault[ADMISSION_FAULT_BYTES])
{
	if (result.verdict == ADMISSION_GRANTED)
		return NULL;
	if (result.verdict == ADMISSION_ANONYMOUS)
		return "The server admits only local users, and cannot find this connection's "
		       "user; "
		       "use keys, or start the server with --allow-plain";
	if (result.verdict == ADMISSION_UNLISTED)
		snprintf(
		    fault, ADMISSION_FAULT_BYTES,
		    "The server does not admit user %u; add a user or group line to its key file",
		    result.user);
	else if (admission->group != NULL)
		snprintf(fault, ADMISSION_FAULT_BYTES,
		         "The server does not admit user %u; add that user to the group %.64s",
		         result.user, admission->group);
	else
		snprintf(
		    fault, ADMISSION_FAULT_BYTES,
		    "The server admits only its own user (%u) and root, not user %u; start it with "
		    "--allow-group GROUP, or with --allow-plain to admit everyone",
		    geteuid(), result.user);
	return fault;
}
