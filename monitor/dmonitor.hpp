/*
 * dmonitor.hpp: a header-only wrapper of dmonitor.h for C++14 and later.
 *
 * A dmonitor::monitor works like a std::timed_mutex, so you can lock it with std::lock_guard, std::unique_lock,
 * std::lock and std::scoped_lock. A dmonitor::condition works like a std::condition_variable. See dmonitor.h for the
 * options, the flags, the rules for names and the errors of each underlying C function.
 *
 * `dmonitor` is a class, not a namespace, because the C interface has a type of that name. Write
 * `using monitor = dmonitor::monitor;` instead of `using namespace dmonitor;`.
 *
 * Errors    a call that fails throws dmonitor::error. Destructors and unlock() never throw.
 * Names     a name that contains a NUL character causes EINVAL.
 * Threads   only one thread at a time may use a session and its monitors and conditions, so give each thread its own
 *           session.
 * Lifetime  sessions, monitors and conditions can be moved but not copied, and can be destroyed in any order. A session
 *           stays connected until the session object and all its monitors and conditions have been destroyed.
 * Time      timeouts are std::chrono values, rounded up to whole milliseconds. A negative duration or a deadline in the
 *           past counts as a timeout of 0.
 */
#ifndef DMONITOR_HPP
#define DMONITOR_HPP

#include <cerrno>
#include <chrono>
#include <cmath>
#include <condition_variable>
#include <cstring>
#include <memory>
#include <mutex>
#include <string>
#include <system_error>
#include <type_traits>
#include <utility>

#include "dmonitor.h"
#include "dmonitor_binding.h"

struct dmonitor {
	class monitor;
	class condition;
	class queue; /* in dmonitor_queue.hpp */

	/* The exception that a failed call throws. code() holds the errno value of the C function, and what()
	 * returns the error message, as dmonitor_error() does. */
	struct error : std::system_error {
		error(int code, const std::string &why) : std::system_error(code, std::generic_category()), sentence(why) {}
		const char *what() const noexcept override { return sentence.what(); }
		std::runtime_error sentence; /* the message; copying it cannot throw */
	};

	/* A client's session with a server. */
	class session {
	public:
		/* Connect to the server at ${endpoint}, such as "tcp://127.0.0.1:5555". See dmonitor_connect(). */
		explicit session(const std::string &endpoint, const dmonitor_options &options = dmonitor_options()) {
			dmonitor_session *made = nullptr;
			const int code = dmonitor_connect(endpoint.c_str(), &options, &made);

			if (code != 0)
				throw error(code, dmonitor_error(nullptr));
			handle.reset(made, [](dmonitor_session *ended) { dmonitor_disconnect(&ended); });
		}
		session(session &&) = default;
		session &operator=(session &&) = default;

		/* Return the C handle, for functions such as bounded_buffer_open(). Do not disconnect it. */
		dmonitor_session *native_handle() const { return handle.get(); }

	private:
		friend class monitor;
		friend class queue;
		std::shared_ptr<dmonitor_session> handle;
	};

	/* A handle to a named monitor: a lock with condition variables and shared variables. All clients that open
	 * the same name on the same server share one monitor. */
	class monitor {
		template <class T>
		using if_bytes = std::enable_if_t<std::is_trivially_copyable<T>::value && !std::is_pointer<T>::value &&
		                                  !std::is_constructible<std::string, T>::value>;

	public:
		/* Open the monitor ${name} in the session ${on}, without locking it. ${flags} is a bitwise OR of
		 * enum dmonitor_flags. See dmonitor_open(). */
		monitor(const session &on, const std::string &name, unsigned flags = 0)
		    : opened(std::make_shared<handles>()) {
			opened->session = on.handle;
			check(dmonitor_open(on.native_handle(), c_name(name), flags, &opened->monitor));
		}
		monitor(monitor &&) = default;
		monitor &operator=(monitor &&) = default;

		/* Wait until the caller holds the monitor. The server grants it to waiting clients in FIFO order. If
		 * the caller already holds it, throw EDEADLK unless DMONITOR_RECURSIVE is set. */
		void lock() { check(dmonitor_enter(native_handle())); }
		/* Lock the monitor if it is free, and return whether the caller acquired it. The call waits for the
		 * server's reply. */
		bool try_lock() { return try_lock_for(std::chrono::seconds(0)); }
		/* Like lock(), but wait for at most ${time}. Return true on success and false on timeout. */
		template <class Duration> bool try_lock_for(const Duration &time) {
			return in_time(dmonitor_enter_for(native_handle(), milliseconds(time)));
		}
		/* Like try_lock_for(), with the deadline ${when}. */
		template <class Time> bool try_lock_until(const Time &when) {
			return try_lock_for(when - Time::clock::now());
		}
		/* Write the changed variables and release the monitor. The call does not report failure, so check
		 * last_result() afterwards: only 0 guarantees that the variables were written. With
		 * DMONITOR_ASYNC_EXIT even 0 does not, and the next attempt to lock the monitor reports any failure. */
		void unlock() noexcept { dmonitor_exit(native_handle()); }
		/* Return the result of the last call on this monitor, including unlock(): 0 or an errno value. */
		int last_result() const noexcept { return dmonitor_last_result(native_handle()); }

		/* Return the fencing token of the current critical section, or 0 if the caller does not hold the
		 * monitor. See dmonitor_token(). */
		std::uint64_t token() const noexcept { return dmonitor_token(native_handle()); }
		/* Return how long the caller's ownership is still certain, without contacting the server, or 0 if the
		 * caller does not hold the monitor. See dmonitor_remaining_ms(). */
		std::chrono::milliseconds remaining() const noexcept {
			return std::chrono::milliseconds(dmonitor_remaining_ms(native_handle()));
		}
		/* Return whether the previous owner failed while holding the monitor. If so, external resources that
		 * the monitor protects may be partly updated. */
		bool abandoned() const noexcept { return dmonitor_abandoned(native_handle()); }

		/* Return the value of ${variable} as a string, or ${otherwise} if the variable does not exist. Like
		 * set() and unset(), the call throws EPERM if the caller does not hold the monitor. */
		std::string get(const std::string &variable, const std::string &otherwise) const {
			std::size_t size;
			const void *const value = find(variable, size);

			return value == nullptr ? otherwise : std::string(static_cast<const char *>(value), size);
		}
		/* Return the value of ${variable} as a T, or ${otherwise} if the variable does not exist. T must be
		 * trivially copyable and not a pointer. The value is copied as raw bytes, so all programs that share
		 * it must use the same layout and byte order. Throw EPROTO if its size is not sizeof(T). */
		template <class T, class = if_bytes<T>> T get(const std::string &variable, T otherwise) const {
			std::size_t size;
			const void *const value = find(variable, size);

			if (value != nullptr && size != sizeof(T))
				throw error(EPROTO, "variable " + variable + " has " + std::to_string(size) +
				                        " bytes, but the requested type has " + std::to_string(sizeof(T)));
			if (value != nullptr)
				std::memcpy(&otherwise, value, size);
			return otherwise;
		}
		/* Set ${variable} to the bytes of the string ${value}. The server applies all changes of a critical
		 * section atomically, at the next unlock or wait. See dmonitor_set() for the limits. */
		void set(const std::string &variable, const std::string &value) {
			check(dmonitor_set(native_handle(), c_name(variable), value.data(), value.size()));
		}
		/* Set ${variable} to the raw bytes of ${value}. T has the same requirements as in get(). */
		template <class T, class = if_bytes<T>> void set(const std::string &variable, const T &value) {
			check(dmonitor_set(native_handle(), c_name(variable), &value, sizeof(value)));
		}
		/* Remove ${variable}. It is not an error if the variable does not exist. */
		void unset(const std::string &variable) { check(dmonitor_unset(native_handle(), c_name(variable))); }

		/* Run ${block} with the monitor held, and return its result. If it throws, discard its variable
		 * changes and deferred notifications, and propagate the exception. Transactions nest, and a wait
		 * commits all changes so far. If the caller does not hold the monitor, the call locks and unlocks it,
		 * and throws if the write fails (but see unlock() on DMONITOR_ASYNC_EXIT). */
		template <class Block> auto transaction(Block &&block) -> decltype(block()) {
			transaction_scope scope(*this);

			return scope.run(block, std::is_void<decltype(block())>());
		}
		/* Discard all variable changes and deferred notifications since the monitor was locked or a wait
		 * returned, and keep the monitor. See dmonitor_rollback(). */
		void rollback() { check(dmonitor_rollback(native_handle())); }

		/* Return the C handle, for the functions of dmonitor.h. Do not close it. */
		dmonitor *native_handle() const noexcept { return opened->monitor; }

	private:
		friend class condition;
		friend class queue;
		struct handles {
			std::shared_ptr<dmonitor_session> session;
			dmonitor *monitor = nullptr;
			~handles() { dmonitor_close(&monitor); }
		};
		std::shared_ptr<handles> opened;

		monitor(const monitor &) = default; /* a condition shares the C handle */

		/* The scope guard of transaction(): its destructor rolls the changes back unless
		 * run() succeeded. */
		class transaction_scope {
		public:
			explicit transaction_scope(const monitor &of)
			    : on(of), level(depth()), locks(dmonitor_latest_token(of.native_handle()) == 0) {
				on.check(locks ? dmonitor_enter(on.native_handle())
				               : dmonitor_savepoint(on.native_handle(), level));
				++depth();
			}
			transaction_scope(const transaction_scope &) = delete;
			~transaction_scope() {
				--depth();
				if (!finished && dmonitor_rollback_to(on.native_handle(), level) == 0 && locks)
					dmonitor_exit(on.native_handle());
			}
			template <class Block> void run(Block &block, std::true_type) {
				block();
				finish();
			}
			template <class Block> auto run(Block &block, std::false_type) -> decltype(block()) {
				auto &&result = block();

				finish();
				return std::forward<decltype(result)>(result);
			}

		private:
			const monitor &on;
			const unsigned level;
			const bool locks;
			bool finished = false;

			/* The nesting depth of transactions. The C handle stores it, so that all
			 * C++ objects for this monitor share it. A thread-local count would be
			 * wrong for fibers. */
			unsigned &depth() const { return *dmonitor_nesting(on.native_handle()); }
			void finish() {
				const int code = locks ? dmonitor_exit(on.native_handle()) : 0;

				finished = code != ENOMEM; /* the only failure that leaves the monitor held */
				on.check(code);
			}
		};

		/* Return ${name} as a C string. Throw if it contains a NUL, which would truncate
		 * it. */
		static const char *c_name(const std::string &name) {
			if (name.find('\0') != std::string::npos)
				throw error(EINVAL, "invalid name: it contains a NUL character after \"" +
				                        name.substr(0, name.find('\0')) + '"');
			return name.c_str();
		}
		void check(int code) const {
			if (code != 0)
				throw error(code, dmonitor_error(opened->session.get()));
		}
		bool in_time(int code) const {
			if (code != ETIMEDOUT && code != EBUSY)
				check(code);
			return code == 0;
		}
		/* Convert ${time} to a C timeout, rounding up. A negative time becomes 0, because -1 means no limit. */
		template <class Duration> static std::int64_t milliseconds(const Duration &time) {
			const double ms = std::ceil(std::chrono::duration<double, std::milli>(time).count());
			return ms <= 0 ? 0 : ms < 1e15 ? static_cast<std::int64_t>(ms) : -1;
		}
		const void *find(const std::string &variable, std::size_t &size) const {
			const void *value = nullptr;
			const int code = dmonitor_get(native_handle(), c_name(variable), &value, &size);

			if (code != ENOENT)
				check(code);
			return value;
		}
	};

	/* A condition variable, identified by a name within its monitor. Every wait requires the caller to hold that
	 * monitor, and takes the std::unique_lock that holds it. */
	class condition {
	public:
		/* Refer to the condition named ${called} in the monitor ${of}. The call sends no message. */
		condition(const monitor &of, const std::string &called) : on(of), name(monitor::c_name(called)) {}
		condition(condition &&) = default;
		condition &operator=(condition &&) = default;

		/* Atomically release the monitor and wait for a notification, then reacquire the monitor. Test the
		 * predicate in a loop: other clients may have held the monitor in between, and all waiters also wake
		 * when an owner fails. */
		void wait(std::unique_lock<monitor> &) { on.check(dmonitor_wait(on.native_handle(), name.c_str())); }
		/* Wait until the predicate ${holds} returns true. The predicate runs with the monitor held. */
		template <class Predicate> void wait(std::unique_lock<monitor> &lock, Predicate holds) {
			while (!holds())
				wait(lock);
		}
		/* Like wait(), but return std::cv_status::timeout if no notification arrives within ${time}. The
		 * caller holds the monitor again even after a timeout, so the call can take longer than ${time}. */
		template <class Duration> std::cv_status wait_for(std::unique_lock<monitor> &, const Duration &time) {
			const int code =
			    dmonitor_wait_for(on.native_handle(), name.c_str(), monitor::milliseconds(time));

			return on.in_time(code) ? std::cv_status::no_timeout : std::cv_status::timeout;
		}
		/* Like wait_for(), with the deadline ${when}. */
		template <class Time> std::cv_status wait_until(std::unique_lock<monitor> &lock, const Time &when) {
			return wait_for(lock, when - Time::clock::now());
		}
		/* Wait until the predicate ${holds} returns true or ${time} has passed. Return the predicate's last
		 * result. */
		template <class Duration, class Predicate>
		bool wait_for(std::unique_lock<monitor> &lock, const Duration &time, Predicate holds) {
			return wait_until(lock, std::chrono::steady_clock::now() + time, holds);
		}
		/* Like wait_for() with a predicate, with the deadline ${when}. */
		template <class Time, class Predicate>
		bool wait_until(std::unique_lock<monitor> &lock, const Time &when, Predicate holds) {
			while (!holds())
				if (wait_until(lock, when) == std::cv_status::timeout)
					return holds();
			return true;
		}

		/* Wake the client that has waited longest (notify_one), or all current waiters (notify_all). Without
		 * a waiter the calls have no effect. If the caller does not hold the monitor, they lock it briefly,
		 * and so may block. */
		void notify_one() { notify(dmonitor_signal); }
		void notify_all() { notify(dmonitor_broadcast); }

	private:
		monitor on;
		std::string name;

		void notify(int (*give)(dmonitor *, const char *)) {
			const int code = give(on.native_handle(), name.c_str());

			if (code != EPERM)
				return on.check(code);
			std::lock_guard<monitor> inside(on);
			on.check(give(on.native_handle(), name.c_str()));
		}
	};
};

#endif
