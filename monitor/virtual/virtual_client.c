/* virtual_client.c: the clients' fibers and their clocks. Replaces clock.c. */
#include "virtual_internal.h"

#include <sys/param.h>

/* The clock of a crashed client, which is past every deadline. */
#define CRASHED_NS (INT64_MAX / 4)

enum { MILLION = 1000000 };

static struct virtual_client *self;

struct virtual_client *virtual_client_self(void)
{
	return self;
}

void virtual_client_enter(struct virtual_client *client)
{
	self = client;
}

int64_t virtual_client_boot_ns(const struct virtual_client *client)
{
	const int64_t now_ns = virtual_now_ns();

	return client->crashed ? CRASHED_NS : now_ns + now_ns / MILLION * client->drift_ppm;
}

int64_t virtual_client_time_ns(const struct virtual_client *client, int64_t due_ns)
{
	if (due_ns >= CRASHED_NS)
		return INT64_MAX;
	const int64_t span_ns = due_ns - (virtual_client_boot_ns(client) - client->slept_ns);

	return virtual_now_ns() + MAX(span_ns - span_ns / MILLION * client->drift_ppm, 0);
}

static void resume(void *context)
{
	struct virtual_client *client = context;

	if (client->stopped_until_ns > virtual_now_ns() && !client->crashed) {
		virtual_timer_set(&client->wakeup, client->stopped_until_ns);
	} else if (!fiber_ended(client->fiber)) {
		self = client;
		fiber_resume(client->fiber);
		self = NULL;
	}
}

void virtual_client_start(struct virtual_client *client, fiber_body *body, void *argument,
                          int64_t start_ns)
{
	*client = (struct virtual_client){ .fiber = fiber_new(body, argument),
		                           .wakeup = { .fire = resume, .context = client },
		                           .keeper = { .fire = virtual_keeper_attend,
		                                       .context = client } };
	virtual_timer_set(&client->wakeup, start_ns);
}

void virtual_client_unwind(struct virtual_client *client)
{
	client->crashed = true;
	while (!fiber_ended(client->fiber))
		resume(client);
}

void virtual_client_kill(struct virtual_client *client)
{
	dmonitor_session *session = client->session;

	/* A crashed client sends nothing, so this only frees the session. */
	client->crashed = true;
	self = client;
	(void)dmonitor_disconnect(&session);
	self = NULL;
	while (client->links != NULL)
		dmonitor_link_close(&(struct dmonitor_link *){ &client->links->base });
	virtual_timer_set(&client->wakeup, INT64_MAX);
	fiber_free(&client->fiber);
}

void virtual_client_pause(int64_t due_ns)
{
	const int64_t at_ns = virtual_client_time_ns(self, due_ns);

	if (!self->crashed && virtual_skip_to(at_ns))
		return;
	virtual_timer_set(&self->wakeup, at_ns);
	fiber_pause();
}

void virtual_client_wake(struct virtual_client *client)
{
	virtual_timer_advance(&client->wakeup, virtual_now_ns());
}

void virtual_client_work(int64_t span_ns)
{
	dmonitor_clock_sleep_until(dmonitor_clock_now_ns() +
	                           MAX(self->busy_until_ns - virtual_now_ns(), 0) + span_ns);
}

void virtual_client_set_rtt(struct virtual_client *client, int64_t rtt_ns)
{
	if (client->session != NULL)
		client->session->rtt.min_ns = rtt_ns;
}

int64_t dmonitor_clock_boot_ns(void)
{
	return self != NULL ? virtual_client_boot_ns(self) : virtual_now_ns();
}

int64_t dmonitor_clock_now_ns(void)
{
	return self != NULL ? virtual_client_boot_ns(self) - self->slept_ns : virtual_now_ns();
}

int64_t dmonitor_clock_wall_ns(void)
{
	return dmonitor_clock_now_ns();
}

int64_t dmonitor_clock_thread_cpu_ns(void)
{
	return 0;
}

int64_t dmonitor_clock_cpu_ns(pid_t process)
{
	(void)process;
	return 0;
}

int dmonitor_clock_milliseconds_to(int64_t due_ns)
{
	return due_ns > dmonitor_clock_now_ns();
}

void dmonitor_clock_sleep_until(int64_t due_ns)
{
	while (self == NULL && virtual_step(due_ns))
		continue;
	while (self != NULL && !self->crashed && dmonitor_clock_now_ns() < due_ns)
		virtual_client_pause(due_ns);
}
