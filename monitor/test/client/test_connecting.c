/*
 * test_connecting.c: connecting to a host with several addresses, some of which are slow or refuse
 * connections, and the sockets and threads that sessions use. The DNS resolver is a mock.
 */
#include <arpa/inet.h>
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <netdb.h>
#include <pthread.h>
#include <sched.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

#include "monitor/client/client.h"
#include "monitor/test/support/live.h"
#include "monitor/test/support/temporary.h"

/* ----- The resolver ----- */

/* The host "several" has these addresses. Lookups of "slow" block while the mutex is held. */
static const char *several[3];
static pthread_mutex_t slow = PTHREAD_MUTEX_INITIALIZER;

typedef int resolver(const char *host, const char *port, const struct addrinfo *hints,
                     struct addrinfo **found);

/* This mock overrides the C library's getaddrinfo(). */
int getaddrinfo(const char *host, const char *port, const struct addrinfo *hints,
                struct addrinfo **found)
{
	resolver *real;
	struct addrinfo **end = found;

	*(void **)&real = dlsym(RTLD_NEXT, "getaddrinfo");
	if (hints != NULL && (hints->ai_flags & AI_NUMERICHOST) != 0)
		return real(host, port, hints, found);
	if (strcmp(host, "slow") == 0) {
		pthread_mutex_lock(&slow);
		pthread_mutex_unlock(&slow);
		return EAI_NONAME;
	}
	if (strcmp(host, "rotating") == 0) {
		static atomic_uint lookups;
		const bool odd = lookups++ % 2 != 0;

		real(odd ? "127.0.0.1" : "127.0.0.4", port, hints, found);
		return real(odd ? "127.0.0.4" : "127.0.0.1", port, hints, &(*found)->ai_next);
	}
	if (strcmp(host, "several") != 0)
		return real(host, port, hints, found);
	for (size_t i = 0; i < 3 && several[i] != NULL; i++) {
		const int result = real(several[i], port, hints, end);

		if (result != 0)
			return result;
		end = &(*end)->ai_next;
	}
	return 0;
}

/* ----- Names ----- */

static const char *port_of(const char *endpoint)
{
	return strrchr(endpoint, ':') + 1;
}

static int connect_by_name(const char *host, const char *port, int64_t timeout_ms)
{
	const struct dmonitor_options options = { .connect_timeout_ms = timeout_ms };
	dmonitor_session *session;
	char endpoint[64];
	int result;

	snprintf(endpoint, sizeof(endpoint), "tcp://%s:%s", host, port);
	result = dmonitor_connect(endpoint, &options, &session);
	return result != 0 ? result : dmonitor_disconnect(&session);
}

static void a_name_leads_to_the_server(void **state)
{
	assert_int_equal(connect_by_name("localhost", port_of(*state), 0), 0);
}

static void an_unknown_name_is_reported(void **state)
{
	(void)state;
	several[0] = NULL;
	assert_int_equal(connect_by_name("no-such-host.invalid", "1", 100), EHOSTUNREACH);
	assert_non_null(strstr(dmonitor_error(NULL), "no-such-host.invalid:1: "));
}

static void an_address_that_refuses_is_skipped(void **state)
{
	several[0] = "127.0.0.2";
	several[1] = "127.0.0.1";
	several[2] = NULL;
	assert_int_equal(connect_by_name("several", port_of(*state), 0), 0);
}

/* Listen on 127.0.0.3:${port} and fill the backlog, so that further SYNs get no reply. */
static int open_full(const char *port, int clients[2])
{
	const struct sockaddr_in address = { .sin_family = AF_INET,
		                             .sin_port = htons((uint16_t)atoi(port)),
		                             .sin_addr.s_addr = inet_addr("127.0.0.3") };
	const int server = socket(AF_INET, SOCK_STREAM, 0);

	assert_int_equal(bind(server, (const struct sockaddr *)&address, sizeof(address)), 0);
	assert_int_equal(listen(server, 0), 0);
	for (int i = 0; i < 2; i++) {
		clients[i] = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
		if (connect(clients[i], (const struct sockaddr *)&address, sizeof(address)) != 0)
			assert_int_equal(errno, EINPROGRESS);
	}
	return server;
}

static void a_silent_address_is_skipped(void **state)
{
	int clients[2];
	const int server = open_full(port_of(*state), clients);

	several[0] = "127.0.0.3";
	several[1] = "127.0.0.1";
	several[2] = NULL;
	assert_int_equal(connect_by_name("several", port_of(*state), 60000), 0);
	/* If no address works, the call fails after trying them repeatedly. */
	several[1] = "127.0.0.2";
	assert_int_equal(connect_by_name("several", port_of(*state), 1000), EHOSTUNREACH);
	close(clients[0]);
	close(clients[1]);
	close(server);
}

static void a_link_is_connecting_until_its_syn_is_answered(void **state)
{
	int clients[2];
	const int server = open_full(port_of(*state), clients);
	struct dmonitor_address *address;
	struct dmonitor_link *link;
	char endpoint[64], fault[KEY_FAULT_BYTES];

	snprintf(endpoint, sizeof(endpoint), "tcp://127.0.0.3:%s", port_of(*state));
	assert_int_equal(dmonitor_address_open(endpoint, &address, fault), 0);
	assert_int_equal(dmonitor_link_open(address, 0, &link), 0);
	assert_true(dmonitor_link_is_connecting(link));
	assert_int_equal(listen(server, 10), 0); /* makes room for the retransmitted SYN */
	while (dmonitor_link_is_connecting(link))
		usleep(1000);
	assert_false(dmonitor_link_is_open(link));
	dmonitor_link_close(&link);
	dmonitor_address_close(&address);
	close(clients[0]);
	close(clients[1]);
	close(server);
}

/* Listen on 127.0.0.4:${port} but never reply, like a server that got SIGSTOP. */
static int open_mute(const char *port)
{
	const struct sockaddr_in address = { .sin_family = AF_INET,
		                             .sin_port = htons((uint16_t)atoi(port)),
		                             .sin_addr.s_addr = inet_addr("127.0.0.4") };
	const int server = socket(AF_INET, SOCK_STREAM, 0);

	assert_int_equal(bind(server, (const struct sockaddr *)&address, sizeof(address)), 0);
	assert_int_equal(listen(server, 100), 0);
	return server;
}

static void the_active_server_is_found_among_several(void **state)
{
	const char *port = port_of(*state);
	int clients[2];
	const int full = open_full(port, clients), mute = open_mute(port);
	struct dmonitor_options options = { .connect_timeout_ms = 60000 };
	char endpoints[256];
	dmonitor_session *session;

	snprintf(endpoints, sizeof(endpoints),
	         "tcp://127.0.0.2:%s,tcp://127.0.0.3:%s,tcp://127.0.0.4:%s,%s", port, port, port,
	         (const char *)*state);
	for (int polls = 0; polls < 2; polls++) {
		options.poll_interval_ms = polls;
		assert_int_equal(dmonitor_connect(endpoints, &options, &session), 0);
		assert_int_equal(dmonitor_disconnect(&session), 0);
	}
	memcpy(strrchr(endpoints, ',') + 1, "udp", 3);
	assert_int_equal(dmonitor_connect(endpoints, &options, &session), EINVAL);
	close(clients[0]);
	close(clients[1]);
	close(full);
	close(mute);
}

static void round_robin_dns_leads_past_a_mute_address(void **state)
{
	const int mute = open_mute(port_of(*state));

	assert_int_equal(connect_by_name("rotating", port_of(*state), 20000), 0);
	close(mute);
}

static void a_slow_lookup_blocks_no_other_session(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	dmonitor *monitor = live_open(session, "m", 0);

	pthread_mutex_lock(&slow);
	assert_int_equal(connect_by_name("slow", port_of(*state), 50), EHOSTUNREACH);
	assert_int_equal(dmonitor_enter(monitor), 0);
	pthread_mutex_unlock(&slow);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

/* ----- Sockets and threads ----- */

static int count_in(const char *path)
{
	DIR *folder = opendir(path);
	int count = 0;

	while (readdir(folder) != NULL)
		count++;
	closedir(folder);
	return count;
}

static int threads(void)
{
	return count_in("/proc/self/task");
}

static void sessions_use_one_socket_each_and_share_a_thread(void **state)
{
	enum { SESSIONS = 100 };
	dmonitor_session *sessions[SESSIONS];
	const int before = count_in("/proc/self/fd"), threads_before = threads();

	for (int i = 0; i < SESSIONS; i++)
		sessions[i] = live_connect(*state, NULL);
	assert_int_equal(threads(), threads_before + 1);
	assert_true(count_in("/proc/self/fd") <= before + SESSIONS + 2);
	for (int i = 0; i < SESSIONS; i++)
		assert_int_equal(dmonitor_disconnect(&sessions[i]), 0);
	/* A joined thread may stay visible in /proc for a moment. */
	while (threads() > threads_before)
		sched_yield();
	assert_int_equal(count_in("/proc/self/fd"), before);
}

static void the_server_starts_no_zeromq_thread(void **state)
{
	dmonitor_session *session = live_connect(*state, NULL);
	char tasks[64];

	snprintf(tasks, sizeof(tasks), "/proc/%d/task", live_server());
	/* Expect ".", "..", the main thread, 2 log writers and perhaps TSan's thread. If the server
	 * used libzmq, there would be 2 more. */
	assert_in_range(count_in(tasks), 5, 6);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static void a_polling_session_has_no_thread(void **state)
{
	const struct dmonitor_options options = { .poll_interval_ms = 1 };
	const int before = count_in("/proc/self/fd"), threads_before = threads();
	dmonitor_session *session = live_connect(*state, &options);

	assert_int_equal(threads(), threads_before);
	assert_int_equal(count_in("/proc/self/fd"), before + 1);
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

static bool threads_run_out;

int __real_dmonitor_thread_start(pthread_t *thread, const pthread_attr_t *attributes,
                                 void *(*run)(void *), void *argument);
int __wrap_dmonitor_thread_start(pthread_t *thread, const pthread_attr_t *attributes,
                                 void *(*run)(void *), void *argument);

int __wrap_dmonitor_thread_start(pthread_t *thread, const pthread_attr_t *attributes,
                                 void *(*run)(void *), void *argument)
{
	return threads_run_out ? EAGAIN
	                       : __real_dmonitor_thread_start(thread, attributes, run, argument);
}

static void a_lack_of_threads_is_reported(void **state)
{
	dmonitor_session *session = NULL;

	threads_run_out = true;
	assert_int_equal(dmonitor_connect(*state, NULL, &session), EAGAIN);
	assert_non_null(strstr(dmonitor_error(NULL), strerror(EAGAIN)));
	assert_int_equal(connect_by_name("localhost", port_of(*state), 0), EAGAIN);
	threads_run_out = false;
	assert_null(session);
	assert_int_equal(connect_by_name("localhost", port_of(*state), 0), 0);
}

/* Connect under each scheduling policy that this process is permitted to set. */
static int connect_under_each_policy(const char *endpoint, void *argument)
{
	static const int policies[] = { SCHED_BATCH, SCHED_IDLE, SCHED_FIFO, SCHED_RR };

	(void)argument;
	for (size_t i = 0; i < sizeof(policies) / sizeof(policies[0]); i++) {
		const struct sched_param parameters = { .sched_priority =
			                                    sched_get_priority_min(policies[i]) };
		dmonitor_session *session;

		if (sched_setscheduler(0, policies[i], &parameters) != 0)
			continue;
		session = live_connect(endpoint, NULL);
		if (dmonitor_enter(live_open(session, "m", 0)) != 0 ||
		    dmonitor_disconnect(&session) != 0)
			return 1;
	}
	return 0;
}

static void a_process_connects_however_it_is_scheduled(void **state)
{
	live_join(live_fork(*state, connect_under_each_policy, NULL));
}

/* The client has no write permission for the server's Unix socket. */
static void a_denied_socket_is_reported(void **state)
{
	struct sockaddr_un address = { .sun_family = AF_UNIX };
	const int server = socket(AF_UNIX, SOCK_STREAM, 0);
	dmonitor_session *session;
	char endpoint[128];

	(void)state;
	snprintf(address.sun_path, sizeof(address.sun_path), "%s/dmonitor-%d", temporary_parent(),
	         (int)getpid());
	snprintf(endpoint, sizeof(endpoint), "ipc://%s", address.sun_path);
	assert_int_equal(bind(server, (struct sockaddr *)&address, sizeof(address)), 0);
	assert_int_equal(listen(server, 1), 0);
	assert_int_equal(chmod(address.sun_path, 0), 0);
	if (geteuid() == 0)
		assert_int_equal(seteuid(65534), 0);
	assert_int_equal(dmonitor_connect(endpoint, NULL, &session), EACCES);
	assert_int_equal(getuid() == 0 ? seteuid(0) : 0, 0);
	assert_non_null(strstr(dmonitor_error(NULL), address.sun_path));
	assert_non_null(strstr(dmonitor_error(NULL), "Permission denied"));
	unlink(address.sun_path);
	close(server);
}

/* ----- Forks ----- */

struct family {
	atomic_bool has_child, may_exit;
};

static int outlive(const char *endpoint, void *argument)
{
	struct family *family = argument;

	(void)endpoint;
	while (!family->may_exit)
		usleep(1000);
	return 0;
}

/* Enter the monitor, fork a child that stays alive, and crash. The lease outlasts the test. */
static int enter_and_die(const char *endpoint, void *argument)
{
	struct family *family = argument;
	const struct dmonitor_options options = { .lease_ms = 3600000 };
	dmonitor *monitor = live_open(live_connect(endpoint, &options), "m", 0);

	if (dmonitor_enter(monitor) != 0)
		return 1;
	if (fork() == 0) {
		family->has_child = true;
		_exit(outlive(endpoint, family));
	}
	while (!family->has_child)
		usleep(1000);
	return raise(SIGKILL);
}

static void a_child_does_not_keep_its_crashed_parents_lock(void **state)
{
	struct family *family = live_shared(sizeof(*family));
	const pid_t parent = live_fork(*state, enter_and_die, family);
	dmonitor_session *session;
	int status;

	assert_int_equal(waitpid(parent, &status, 0), parent);
	assert_true(WIFSIGNALED(status));
	session = live_connect(*state, NULL);
	assert_int_equal(dmonitor_enter(live_open(session, "m", 0)), 0);
	assert_true(dmonitor_abandoned(live_open(session, "m", 0)));
	family->may_exit = true;
	assert_int_equal(dmonitor_disconnect(&session), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(a_name_leads_to_the_server, live_start_tcp,
		                                live_stop),
		cmocka_unit_test_setup_teardown(an_unknown_name_is_reported, live_start_tcp,
		                                live_stop),
		cmocka_unit_test_setup_teardown(an_address_that_refuses_is_skipped, live_start_tcp,
		                                live_stop),
		cmocka_unit_test_setup_teardown(a_silent_address_is_skipped, live_start_tcp,
		                                live_stop),
		cmocka_unit_test_setup_teardown(a_link_is_connecting_until_its_syn_is_answered,
		                                live_start_tcp, live_stop),
		cmocka_unit_test_setup_teardown(the_active_server_is_found_among_several,
		                                live_start_tcp, live_stop),
		cmocka_unit_test_setup_teardown(round_robin_dns_leads_past_a_mute_address,
		                                live_start_tcp, live_stop),
		cmocka_unit_test_setup_teardown(a_slow_lookup_blocks_no_other_session,
		                                live_start_tcp, live_stop),
		cmocka_unit_test_setup_teardown(sessions_use_one_socket_each_and_share_a_thread,
		                                live_start_tcp, live_stop),
		cmocka_unit_test_setup_teardown(the_server_starts_no_zeromq_thread, live_start_tcp,
		                                live_stop),
		cmocka_unit_test_setup_teardown(a_polling_session_has_no_thread, live_start_tcp,
		                                live_stop),
		cmocka_unit_test_setup_teardown(a_lack_of_threads_is_reported, live_start_tcp,
		                                live_stop),
		cmocka_unit_test_setup_teardown(a_process_connects_however_it_is_scheduled,
		                                live_start_tcp, live_stop),
		cmocka_unit_test_setup_teardown(a_denied_socket_is_reported, live_start_tcp,
		                                live_stop),
		cmocka_unit_test_setup_teardown(a_child_does_not_keep_its_crashed_parents_lock,
		                                live_start_tcp, live_stop),
	};

	return cmocka_run_group_tests_name("connecting", tests, NULL, NULL);
}
