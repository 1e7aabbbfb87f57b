/*
 * client_keeper.c: the one thread of the library's in a process, as long as there are sessions with
 * a lease. While the program is away in its own code it sends the beats, and comes back to the
 * server where a connection is lost. A call that is under way does so itself; the keeper never
 * waits for it.
 */
#include "client.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include <utlist.h>

#include "../clock.h"
#include "client_thread.h"

struct dmonitor_keeper {
	pthread_t thread;
	int events; /* an epoll: what sessions have it watch, and */
	int wakes;  /* an eventfd */
	dmonitor_session *sessions;
	bool ends;
};

static struct {
	pthread_mutex_t lock; /* held to change the keeper's sessions, and to go through them */
	struct dmonitor_keeper *keeper;
} ours = { .lock = PTHREAD_MUTEX_INITIALIZER };

/* A child has no keeper yet. */
static void in_child(void)
{
	static const pthread_mutex_t fresh = PTHREAD_MUTEX_INITIALIZER;

	if (ours.keeper != NULL) {
		close(ours.keeper->events);
		close(ours.keeper->wakes);
	}
	ours.keeper = NULL;
	ours.lock = fresh;
}

static void watch_forks(void)
{
	pthread_atfork(NULL, NULL, in_child);
}

/* ----- What it does ----- */

/* What is to be watched for ${session}: that the connection ends, or can go on with what it has
 * begun; and what the server says while no call awaits it. What calls await would wake two threads.
 */
static int watched(const dmonitor_session *session, short *events)
{
	const int fd = dmonitor_link_event_fd(session->link, events);

	if (dmonitor_conversation_listens(&session->conversation) ||
	    dmonitor_loans_await_recall(session))
		*events |= EPOLLIN;
	return fd;
}

/* Have the keeper wake for ${events} at ${fd}. Whoever has the session may say so. */
static void watch(dmonitor_session *session, int fd, short events)
{
	struct dmonitor_kept *kept = &session->kept;
	struct epoll_event event = { .events = (uint32_t)events | EPOLLONESHOT, .data.fd = fd };

	kept->fd = fd;
	kept->events = events;
	kept->links = session->conversation.links;
	if (fd >= 0 && epoll_ctl(kept->keeper->events, EPOLL_CTL_MOD, fd, &event) != 0 &&
	    errno == ENOENT)
		epoll_ctl(kept->keeper->events, EPOLL_CTL_ADD, fd, &event);
}

static int64_t next_look_ns(const dmonitor_session *session)
{
	const int64_t look_ns = dmonitor_look_ns(session);
	const int64_t loans_ns = dmonitor_loans_look_ns(session);

	return look_ns < loans_ns ? look_ns : loans_ns;
}

/* Hear and say what there is for ${session}, unless a call is doing that. */
static void attend(dmonitor_session *session)
{
	struct dmonitor_kept *kept = &session->kept;
	short events;
	int fd;

	kept->look_ns = INT64_MAX;
	if (pthread_mutex_trylock(&session->lock) != 0) {
		/* Calls that borrow are short, and too many to wake the keeper at their end. */
		if (dmonitor_loans_are_usual(session)) {
			kept->look_ns = dmonitor_loans_look_ns(session);
			return;
		}
		/* The call sees this when it has unlocked, or else has unlocked already. */
		atomic_exchange(&kept->missed, true);
		if (pthread_mutex_trylock(&session->lock) != 0)
			return;
	}
	dmonitor_hear_all(session);
	dmonitor_loans_look(session);
	kept->look_ns = next_look_ns(session);
	if (kept->timer_ns != 0 && kept->timer_ns < kept->look_ns)
		kept->look_ns = kept->timer_ns;
	fd = watched(session, &events);
	watch(session, fd, events);
	pthread_mutex_unlock(&session->lock);
}

/* Attend where that is due, or has been asked for by an event at ${fd}; when to do so again. */
static int64_t attend_all(struct dmonitor_keeper *keeper, int fd)
{
	const int64_t now_ns = dmonitor_clock_now_ns();
	int64_t due_ns = INT64_MAX;
	dmonitor_session *session;

	DL_FOREACH2 (keeper->sessions, session, kept.next) {
		if (session->kept.look_ns <= now_ns || session->kept.fd == fd)
			attend(session);
		if (session->kept.look_ns < due_ns)
			due_ns = session->kept.look_ns;
	}
	return due_ns;
}

static void *keep(void *argument)
{
	struct dmonitor_keeper *keeper = argument;
	struct epoll_event event = { .data.fd = keeper->wakes };

	for (;;) {
		int64_t due_ns;

		pthread_mutex_lock(&ours.lock);
		if (keeper->ends)
			break;
		due_ns = attend_all(keeper, event.data.fd);
		pthread_mutex_unlock(&ours.lock);
		if (epoll_wait(keeper->events, &event, 1, dmonitor_clock_milliseconds_to(due_ns)) !=
		    1)
			event.data.fd = keeper->wakes;
	}
	pthread_mutex_unlock(&ours.lock);
	return NULL;
}

static void wake(dmonitor_session *session)
{
	const uint64_t one = 1;

	session->kept.look_ns = 0;
	if (write(session->kept.keeper->wakes, &one, sizeof(one)) < 0) {
		/* It has been woken more often than it can count, and wakes. */
	}
}

/* ----- Coming and going ----- */

static void keeper_free(struct dmonitor_keeper *keeper)
{
	if (keeper->events >= 0)
		close(keeper->events);
	if (keeper->wakes >= 0)
		close(keeper->wakes);
	free(keeper);
}

/* Each write to the eventfd counts, and nobody has to read it. */
static int keeper_start(struct dmonitor_keeper *keeper)
{
	struct epoll_event wake = { .events = EPOLLIN | EPOLLET, .data.fd = keeper->wakes };

	if (keeper->events < 0 || keeper->wakes < 0 ||
	    epoll_ctl(keeper->events, EPOLL_CTL_ADD, keeper->wakes, &wake) != 0)
		return errno;
	return dmonitor_thread_start(&keeper->thread, keep, keeper);
}

/* The keeper of this process, with the lock held: 0, or why there is none. */
static int get_keeper(void)
{
	struct dmonitor_keeper *made;
	int result;

	if (ours.keeper != NULL)
		return 0;
	made = calloc(1, sizeof(*made));
	if (made == NULL)
		return ENOMEM;
	made->events = epoll_create1(EPOLL_CLOEXEC);
	made->wakes = made->events < 0 ? -1 : eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
	result = keeper_start(made);
	if (result != 0)
		keeper_free(made);
	else
		ours.keeper = made;
	return result;
}

int dmonitor_keeper_join(dmonitor_session *session)
{
	static pthread_once_t once = PTHREAD_ONCE_INIT;
	int result;

	pthread_once(&once, watch_forks);
	session->kept.fd = session->kept.timer.fd = -1;
	pthread_mutex_lock(&ours.lock);
	result = get_keeper();
	if (result == 0) {
		session->kept.keeper = ours.keeper;
		DL_APPEND2(ours.keeper->sessions, session, kept.prev, kept.next);
	}
	pthread_mutex_unlock(&ours.lock);
	if (result == 0)
		wake(session);
	return result;
}

/* With the last session goes the keeper. */
void dmonitor_keeper_leave(dmonitor_session *session)
{
	struct dmonitor_keeper *keeper = session->kept.keeper;
	bool ends;

	if (keeper == NULL)
		return;
	pthread_mutex_lock(&ours.lock);
	DL_DELETE2(keeper->sessions, session, kept.prev, kept.next);
	ends = keeper->sessions == NULL;
	keeper->ends = ends;
	if (ends)
		ours.keeper = NULL;
	pthread_mutex_unlock(&ours.lock);
	dmonitor_socket_close(&session->kept.timer);
	if (ends) {
		wake(session);
		pthread_join(keeper->thread, NULL);
		keeper_free(keeper);
	}
	session->kept.keeper = NULL;
}

bool dmonitor_keeper_lacks(dmonitor_session *session)
{
	const struct dmonitor_kept *kept = &session->kept;
	short events;
	int fd;

	if (kept->keeper == NULL)
		return false;
	fd = watched(session, &events);
	if (session->conversation.links != kept->links || (events & ~kept->events) != 0)
		watch(session, fd, events);
	return session->conversation.linked != DMONITOR_LINKED ||
	       next_look_ns(session) < kept->look_ns;
}

void dmonitor_keeper_stand_back(dmonitor_session *session)
{
	dmonitor_keeper_set_timer(session, 0);
	if (dmonitor_keeper_listens(session))
		watch(session, session->kept.fd, (short)(session->kept.events & ~(int)EPOLLIN));
}

bool dmonitor_keeper_listens(const dmonitor_session *session)
{
	return session->kept.keeper != NULL && (session->kept.events & EPOLLIN) != 0;
}

void dmonitor_keeper_follow(dmonitor_session *session, bool lacks)
{
	if (session->kept.keeper != NULL &&
	    (atomic_exchange(&session->kept.missed, false) || lacks))
		wake(session);
}

static bool open_timer(dmonitor_session *session)
{
	struct dmonitor_kept *kept = &session->kept;
	struct epoll_event event = { .events = EPOLLIN | EPOLLET };

	if (kept->timer.fd >= 0)
		return true;
	if (kept->keeper == NULL || dmonitor_socket_open_timer(&kept->timer) != 0)
		return false;
	event.data.fd = kept->keeper->wakes;
	epoll_ctl(kept->keeper->events, EPOLL_CTL_ADD, kept->timer.fd, &event);
	return true;
}

void dmonitor_keeper_set_timer(dmonitor_session *session, int64_t at_ns)
{
	struct dmonitor_kept *kept = &session->kept;
	const struct itimerspec when = { .it_value = { .tv_sec = at_ns / DMONITOR_NS_PER_S,
		                                       .tv_nsec = at_ns % DMONITOR_NS_PER_S } };

	/* Without one it looks a little later. */
	if (at_ns == kept->timer_ns || !open_timer(session))
		return;
	kept->timer_ns = at_ns;
	if (at_ns != 0 && at_ns < kept->look_ns)
		kept->look_ns = at_ns;
	timerfd_settime(kept->timer.fd, TFD_TIMER_ABSTIME, &when, NULL);
}
