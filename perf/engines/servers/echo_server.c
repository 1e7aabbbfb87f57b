/* echo_server.c: answers each request with itself, for the engine zeromq. Started as a
 * monitor_server is: --bind ENDPOINT, "listening ENDPOINT", and SIGTERM ends it. */
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/signalfd.h>

#include <zmq.h>

/* Answer until a signal comes. */
static int serve(void *socket, int signal_fd)
{
	zmq_msg_t message;
	zmq_msg_init(&message);
	for (;;) {
		zmq_pollitem_t items[] = { { .socket = socket, .events = ZMQ_POLLIN },
			                   { .fd = signal_fd, .events = ZMQ_POLLIN } };
		if (zmq_poll(items, 2, -1) < 0)
			return 1;
		if (items[1].revents != 0)
			return 0;
		if (zmq_msg_recv(&message, socket, ZMQ_DONTWAIT) < 0)
			continue;
		if (zmq_msg_send(&message, socket, 0) < 0)
			return 1;
	}
}

int main(int argument_count, char **arguments)
{
	char endpoint[256];
	size_t room_bytes = sizeof(endpoint);
	int no_linger_ms = 0;
	sigset_t ends;
	if (argument_count < 3 || strcmp(arguments[1], "--bind") != 0) {
		fprintf(stderr, "usage: echo_server --bind ENDPOINT\n");
		return 2;
	}
	sigemptyset(&ends);
	sigaddset(&ends, SIGTERM);
	sigaddset(&ends, SIGINT);
	sigprocmask(SIG_BLOCK, &ends, NULL);
	int signal_fd = signalfd(-1, &ends, SFD_CLOEXEC);
	void *context = zmq_ctx_new();
	void *socket = zmq_socket(context, ZMQ_REP);
	zmq_setsockopt(socket, ZMQ_LINGER, &no_linger_ms, sizeof(no_linger_ms));
	int ipv6 = strchr(arguments[2], '[') != NULL;
	zmq_setsockopt(socket, ZMQ_IPV6, &ipv6, sizeof(ipv6));
	if (signal_fd == -1 || zmq_bind(socket, arguments[2]) != 0 ||
	    zmq_getsockopt(socket, ZMQ_LAST_ENDPOINT, endpoint, &room_bytes) != 0) {
		fprintf(stderr, "echo_server: cannot listen on %s: %s\n", arguments[2],
		        zmq_strerror(zmq_errno()));
		return 1;
	}
	printf("listening %s\n", endpoint);
	fflush(stdout);
	int status = serve(socket, signal_fd);
	zmq_close(socket);
	zmq_ctx_term(context);
	return status;
}
