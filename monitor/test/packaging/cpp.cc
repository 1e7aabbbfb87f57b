// cpp.cc ENDPOINT: tests of the C++ headers against a server. test_install.sh builds this file with several compilers.
#include <dmonitor.hpp>

#include <dmonitor_queue.hpp>
#include <dmonitor_sync.h>

#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <thread>

#include <sys/socket.h>
#include <sys/un.h>

using namespace std::chrono_literals;
using monitor = dmonitor::monitor;

static void check(bool holds, int line)
{
	if (!holds) {
		std::fprintf(stderr, "line %d does not hold\n", line);
		std::exit(1);
	}
}
#define CHECK(...) check(__VA_ARGS__, __LINE__)

template <class Call> static int code_of(Call call)
{
	try {
		call();
	} catch (const dmonitor::error &error) {
		return error.code().value();
	}
	return 0;
}

static_assert(!std::is_copy_constructible<monitor>::value && std::is_nothrow_move_constructible<monitor>::value, "");
static_assert(!std::is_copy_constructible<dmonitor::session>::value, "");
static_assert(!std::is_copy_constructible<dmonitor::condition>::value, "");
static_assert(!std::is_copy_constructible<dmonitor::queue>::value, "");
static_assert(!std::is_copy_assignable<dmonitor::queue::reservation>::value, "");

struct point {
	int x, y;
};

static void variables(const char *endpoint)
{
	dmonitor::session session(endpoint);
	monitor door(session, "door");
	std::lock_guard<monitor> inside(door);

	CHECK(door.get("none", 7) == 7 && door.get("none", "nothing") == "nothing");
	door.set("number", 8);
	door.set("point", point{1, 2});
	door.set("text", "with \"quotes\"");
	door.set("bytes", std::string("\0a", 2));
	CHECK(door.get("number", 0) == 8 && door.get("point", point()).y == 2);
	CHECK(door.get("text", "") == "with \"quotes\"" && door.get("bytes", "").size() == 2);
	CHECK(code_of([&] { door.get("point", 'c'); }) == EPROTO);
	door.unset("number");
	CHECK(door.get("number", 0) == 0);
}

static void errors(const char *endpoint)
{
	dmonitor_options options = {};
	dmonitor::session session(endpoint);
	monitor door(session, "door");

	options.connect_timeout_ms = 1;
	CHECK(code_of([&] { dmonitor::session("ipc://@nobody-listens-here", options); }) == EHOSTUNREACH);
	CHECK(code_of([&] { monitor(session, ""); }) == EINVAL);
	const std::string nul("a\0b", 3);
	CHECK(code_of([&] { monitor(session, nul); }) == EINVAL);
	CHECK(code_of([&] { dmonitor::condition(door, nul); }) == EINVAL);
	CHECK(code_of([&] { door.set(nul, 1); }) == EINVAL && code_of([&] { door.set(nul, ""); }) == EINVAL);
	CHECK(code_of([&] { door.get(nul, 1); }) == EINVAL && code_of([&] { door.unset(nul); }) == EINVAL);
	try {
		door.set("x", 1);
		CHECK(false);
	} catch (const std::system_error &error) {
		CHECK(error.what() == std::string("the caller does not hold monitor door"));
	}
	door.unlock();
	CHECK(door.last_result() == EPERM);
}

// Run a transaction that throws after ${block}.
template <class Block> static void aborted(monitor &on, Block block)
{
	CHECK(code_of([&] {
		on.transaction([&] {
			block();
			throw dmonitor::error(EDOM, "aborted");
		});
	}) == EDOM);
}

static void transactions(const char *endpoint)
{
	dmonitor::session session(endpoint);
	monitor bank(session, "bank"), alias(session, "bank");
	int referred = 0;

	bank.transaction([&] { bank.set("a", 1); });
	aborted(bank, [&] { bank.set("a", 2); });
	CHECK(bank.token() == 0 && code_of([&] { bank.rollback(); }) == EPERM);
	CHECK(*bank.transaction([&] { return std::make_unique<int>(bank.get("a", 0)); }) == 1);
	CHECK(&bank.transaction([&]() -> int & { return referred; }) == &referred);
	CHECK(code_of([&] { bank.transaction([&] { bank.unlock(); }); }) == EPERM); // a failed exit throws

	std::unique_lock<monitor> lock(bank);
	bank.set("a", 3);
	aborted(bank, [&] {
		alias.transaction([&] { bank.set("a", 4); });
		aborted(alias, [&] { bank.unset("a"); });
		CHECK(bank.get("a", 0) == 4);
	});
	CHECK(bank.get("a", 0) == 3);
	bank.rollback();
	CHECK(bank.get("a", 0) == 1);
	aborted(bank, [&] {
		bank.set("a", 5);
		dmonitor::condition(bank, "never").wait_for(lock, 0s);
		bank.set("a", 6);
	});
	CHECK(bank.get("a", 0) == 5);
}

// Stop the server at ${endpoint}, which is ipc://@NAME, and break the connection to it. Return its pid.
static pid_t stop_server(const std::string &endpoint)
{
	for (int fd = 0;; fd++) {
		sockaddr_un address = {};
		ucred peer = {};
		socklen_t size = sizeof(address);

		CHECK(fd < 1024);
		getpeername(fd, reinterpret_cast<sockaddr *>(&address), &size);
		if (endpoint != "ipc://@" + std::string(address.sun_path + 1))
			continue;
		size = sizeof(peer);
		CHECK(getsockopt(fd, SOL_SOCKET, SO_PEERCRED, &peer, &size) == 0 && peer.pid > 0);
		kill(peer.pid, SIGSTOP);
		shutdown(fd, SHUT_RDWR);
		return peer.pid;
	}
}

static void transaction_during_reconnect(const char *endpoint)
{
	dmonitor_options options = {};
	options.flags = DMONITOR_LEASE_ONLY;
	monitor bank(dmonitor::session(endpoint, options), "bank");
	std::lock_guard<monitor> inside(bank);
	const pid_t server = stop_server(endpoint);

	while (bank.token() != 0)
		std::this_thread::yield();
	const int code = code_of([&] { bank.transaction([&] { bank.unset("a"); }); });
	kill(server, SIGCONT);
	CHECK(code == 0);
}

// An outage is not an empty queue, although the C call returns ETIMEDOUT for both.
static void queue_during_outage(const char *endpoint)
{
	dmonitor_options options = {};
	options.flags = DMONITOR_LEASE_ONLY;
	dmonitor::session session(endpoint, options);
	dmonitor::queue jobs(session, "outage");
	monitor witness(session, "witness");
	std::lock_guard<monitor> inside(witness);
	const pid_t server = stop_server(endpoint);

	while (witness.token() != 0)
		std::this_thread::yield();
	const int code = code_of([&] { jobs.reserve(0s); });
	kill(server, SIGCONT);
	CHECK(code == ETIMEDOUT && jobs.size() == 0 && !jobs.reserve(0s));
}

// A fiber can resume in another thread, or after other transactions of its thread have ended. Each leaves a block, a
// guard or a reservation in a different place from where it began.
static void other_threads(const char *endpoint)
{
	dmonitor::session session(endpoint);
	monitor bank(session, "fibers");
	dmonitor::queue jobs(session, "fibers' jobs");

	aborted(bank, [&] {
		bank.set("half", 1);
		std::thread([&] { bank.transaction([] {}); }).join();
	});
	std::unique_lock<monitor> lock(bank);
	CHECK(bank.get("half", 0) == 0 && jobs.put("a"));
	std::thread([](std::unique_lock<monitor>, dmonitor::queue::reservation) {}, std::move(lock), jobs.reserve()).join();
	CHECK(bank.token() == 0 && bank.last_result() == 0 && jobs.get() == "a");
}

static void times(const char *endpoint)
{
	dmonitor::session session(endpoint), other(endpoint);
	monitor mine(session, "door"), theirs(other, "door");
	dmonitor::condition called(mine, "called");
	std::unique_lock<monitor> lock(mine);

	CHECK(mine.token() > 0 && !mine.abandoned());
	CHECK(mine.remaining() > 0s && mine.remaining() < 5s && theirs.remaining() == 0s);
	CHECK(!theirs.try_lock() && !theirs.try_lock_for(1ns) && !theirs.try_lock_for(-1s));
	CHECK(!theirs.try_lock_until(std::chrono::system_clock::now() + 1ms));
	CHECK(called.wait_for(lock, 1ms) == std::cv_status::timeout);
	CHECK(called.wait_until(lock, std::chrono::steady_clock::now()) == std::cv_status::timeout);
	CHECK(!called.wait_for(lock, 1ms, [] { return false; }) && called.wait_for(lock, -1s, [] { return true; }));
	lock.unlock();
	CHECK(std::unique_lock<monitor>(theirs, std::try_to_lock).owns_lock());
	CHECK(std::unique_lock<monitor>(theirs, std::chrono::hours::max()).owns_lock());
}

// The session stays open until the last object that uses it is destroyed.
static void lifetimes(const char *endpoint)
{
	std::unique_ptr<monitor> door;
	{
		dmonitor::session session(endpoint), moved(std::move(session));
		monitor made(moved, "door");

		door.reset(new monitor(std::move(made)));
		session = dmonitor::session(endpoint);
		door->lock();
	}
	door->set("kept", 1);
	dmonitor::session session(endpoint);
	*door = monitor(session, "door");
	std::lock_guard<monitor> inside(*door);
	CHECK(door->get("kept", 0) == 1);
}

static void queues(const char *endpoint)
{
	dmonitor::session session(endpoint);
	dmonitor::queue jobs(session, "batches", 3, 4);
	const std::string binary("\0a", 2);
	std::size_t added;

	CHECK(jobs.get_many(1, -1s).empty() && !jobs.reserve(1ns) && jobs.join());
	CHECK(jobs.put(binary) && !jobs.put_many({"", "b", "c"}, 1ms, &added) && added == 2);
	CHECK(!jobs.put("d", 0s) && jobs.size() == 3 && !jobs.join(1ms));
	CHECK(jobs.get() == binary && jobs.get_many(SIZE_MAX) == std::vector<std::string>{"", "b"});
	CHECK(code_of([&] { jobs.put("too long"); }) == EMSGSIZE);
	CHECK(code_of([&] { jobs.get_many(0); }) == EINVAL);
	CHECK(code_of([&] { dmonitor::queue(session, "batches", 4); }) == EEXIST);
	CHECK(code_of([&] { dmonitor::queue(session, std::string("a\0b", 3)); }) == EINVAL);
	jobs.discard();
	CHECK(code_of([&] { jobs.get(); }) == ENOENT);
}

static void reservations(const char *endpoint)
{
	bounded_buffer_settings settings{};

	settings.max_deliveries = 2;
	settings.retry_delay_ms = BOUNDED_BUFFER_NONE;
	dmonitor::queue jobs(dmonitor::session(endpoint), "reservations", settings);
	dmonitor::queue::item first;

	jobs.put_many({"a", "b", "c"});
	CHECK(code_of([&] {
		auto batch = jobs.reserve_many(9);

		first = *batch.begin();
		batch.ack(batch.begin()[1]);
		CHECK(batch.size() == 3 && code_of([&] { batch.ack(batch.begin()[1]); }) == EPERM);
		jobs.join();
	}) == EDEADLK);
	CHECK(jobs.size() == 2);

	auto job = jobs.reserve();
	CHECK(job->bytes == "a" && job->id == first.id && job->token > first.token && job->deliveries == 2);
	job = jobs.reserve();
	job.release();
	CHECK(job->bytes == "c" && code_of([&] { jobs.join(0s); }) == ENOTEMPTY && jobs.retry(first.id) == 1);
	jobs.reserve_failed().ack();
	CHECK(!jobs.reserve_failed() && jobs.retry() == 0);

	// A reservation outlives its queue and session objects.
	job = dmonitor::queue(dmonitor::session(endpoint), "reservations").reserve();
	CHECK(job->bytes == "a" && jobs.size() == 0 && !jobs.join(0s));
	job.ack();
	CHECK(jobs.join(0s));
}

static void delays(const char *endpoint)
{
	bounded_buffer_settings settings{};

	settings.retry_delay_ms = 3600000;
	dmonitor::queue jobs(dmonitor::session(endpoint), "delays", settings);

	CHECK(code_of([&] { jobs.put_delayed("a", -1s); }) == EINVAL);
	CHECK(jobs.put_delayed("late", 1h) && jobs.put_many_delayed({"soon"}, 1ms));
	jobs.reserve().release(0s);
	CHECK(jobs.size() == 1 && jobs.reserve()->bytes == "soon");
	CHECK(jobs.size() == 0 && !jobs.join(0s));
}

enum { ROUNDS = 300 };

// Two threads run this function in alternation, and lock the two monitors in opposite orders.
static void take_turns(const char *endpoint, bool second)
{
	dmonitor::session session(endpoint);
	monitor left(session, "left"), right(session, "right");
	dmonitor::condition turned(left, "turned");

	for (int i = 0; i < ROUNDS; i++) {
		{
#if __cplusplus >= 201703L
			std::scoped_lock both(second ? left : right, second ? right : left);
#else
			std::lock(second ? left : right, second ? right : left);
			std::lock_guard<monitor> a(left, std::adopt_lock), b(right, std::adopt_lock);
#endif
			right.set("both", right.get("both", 0) + 1);
		}
		std::unique_lock<monitor> lock(left);
		turned.wait(lock, [&] { return left.get("turn", false) == second; });
		left.set("turn", !second);
		if (i % 2 == 0)
			lock.unlock();
		turned.notify_one();
	}
}

int main(int, char **argv)
{
	variables(argv[1]);
	errors(argv[1]);
	transactions(argv[1]);
	transaction_during_reconnect(argv[1]);
	queue_during_outage(argv[1]);
	other_threads(argv[1]);
	times(argv[1]);
	lifetimes(argv[1]);
	queues(argv[1]);
	delays(argv[1]);
	reservations(argv[1]);
	std::thread other(take_turns, argv[1], true);
	take_turns(argv[1], false);
	other.join();

	dmonitor::session session(argv[1]);
	monitor right(session, "right");
	std::lock_guard<monitor> inside(right);
	CHECK(right.get("both", 0) == 2 * ROUNDS);
	right.unset("both");
}
