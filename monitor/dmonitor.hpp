/*
 * dmonitor.hpp: dmonitor.h for C++14 and later. A monitor is locked as a std::timed_mutex is, by std::lock_guard,
 * std::unique_lock, std::lock and std::scoped_lock; its conditions are used as a std::condition_variable is.
 *
 * `dmonitor` is the C handle's type, and so no namespace: write `using monitor = dmonitor::monitor;`.
 *
 * What fails throws dmonitor::error: code() is the C function's errno value, what() dmonitor_error()'s sentence.
 * Destructors and unlock() never throw. A session and all that was opened through it belong to one thread at a time;
 * it ends with the last of them, in whatever order they go.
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

#include "dmonitor.h"

struct dmonitor {
	class monitor;
	class condition;

	struct error : std::system_error {
		error(int code, const std::string &why) : std::system_error(code, std::generic_category()), sentence(why) {}
		const char *what() const noexcept override { return sentence.what(); }
		std::runtime_error sentence; /* can be copied without fail */
	};

	class session {
	public:
		explicit session(const std::string &endpoint, const dmonitor_options &options = dmonitor_options()) {
			dmonitor_session *made = nullptr;
			const int code = dmonitor_connect(endpoint.c_str(), &options, &made);

			if (code != 0)
				throw error(code, dmonitor_error(nullptr));
			handle.reset(made, [](dmonitor_session *ended) { dmonitor_disconnect(&ended); });
		}
		session(session &&) = default;
		session &operator=(session &&) = default;

		dmonitor_session *native_handle() const { return handle.get(); } /* for functions in C */

	private:
		friend class monitor;
		std::shared_ptr<dmonitor_session> handle;
	};

	class monitor {
		template <class T>
		using if_bytes = std::enable_if_t<std::is_trivially_copyable<T>::value && !std::is_pointer<T>::value &&
		                                  !std::is_constructible<std::string, T>::value>;

	public:
		monitor(const session &on, const std::string &name, unsigned flags = 0)
		    : opened(std::make_shared<handles>()) {
			opened->session = on.handle;
			check(dmonitor_open(on.native_handle(), name.c_str(), flags, &opened->monitor));
		}
		monitor(monitor &&) = default;
		monitor &operator=(monitor &&) = default;

		void lock() { check(dmonitor_enter(native_handle())); }
		bool try_lock() { return try_lock_for(std::chrono::seconds(0)); }
		template <class Duration> bool try_lock_for(const Duration &time) {
			return in_time(dmonitor_enter_for(native_handle(), milliseconds(time)));
		}
		template <class Time> bool try_lock_until(const Time &when) {
			return try_lock_for(when - Time::clock::now());
		}
		/* last_result() tells how it went: only after 0 is it sure that what was set is there. */
		void unlock() noexcept { dmonitor_exit(native_handle()); }
		int last_result() const noexcept { return dmonitor_last_result(native_handle()); }

		std::uint64_t token() const noexcept { return dmonitor_token(native_handle()); }
		bool abandoned() const noexcept { return dmonitor_abandoned(native_handle()); }

		/* A variable, or ${otherwise} where there is none: a std::string, or what can be copied as bytes,
		 * which all who share it must lay out alike. */
		std::string get(const std::string &variable, const std::string &otherwise) const {
			std::size_t size;
			const void *const value = find(variable, size);

			return value == nullptr ? otherwise : std::string(static_cast<const char *>(value), size);
		}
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
		void set(const std::string &variable, const std::string &value) {
			check(dmonitor_set(native_handle(), variable.c_str(), value.data(), value.size()));
		}
		template <class T, class = if_bytes<T>> void set(const std::string &variable, const T &value) {
			check(dmonitor_set(native_handle(), variable.c_str(), &value, sizeof(value)));
		}
		void unset(const std::string &variable) { check(dmonitor_unset(native_handle(), variable.c_str())); }

		dmonitor *native_handle() const noexcept { return opened->monitor; }

	private:
		friend class condition;
		struct handles {
			std::shared_ptr<dmonitor_session> session;
			dmonitor *monitor = nullptr;
			~handles() { dmonitor_close(&monitor); }
		};
		std::shared_ptr<handles> opened;

		monitor(const monitor &) = default; /* the same handle, for conditions */

		void check(int code) const {
			if (code != 0)
				throw error(code, dmonitor_error(opened->session.get()));
		}
		bool in_time(int code) const {
			if (code != ETIMEDOUT && code != EBUSY)
				check(code);
			return code == 0;
		}
		/* Rounded up; what is over is 0, as a negative one has no limit. */
		template <class Duration> static std::int64_t milliseconds(const Duration &time) {
			const double ms = std::ceil(std::chrono::duration<double, std::milli>(time).count());
			return ms <= 0 ? 0 : ms < 1e15 ? static_cast<std::int64_t>(ms) : -1;
		}
		const void *find(const std::string &variable, std::size_t &size) const {
			const void *value = nullptr;
			const int code = dmonitor_get(native_handle(), variable.c_str(), &value, &size);

			if (code != ENOENT)
				check(code);
			return value;
		}
	};

	class condition {
	public:
		condition(const monitor &of, const std::string &called) : on(of), name(called) {}
		condition(condition &&) = default;
		condition &operator=(condition &&) = default;

		void wait(std::unique_lock<monitor> &) { on.check(dmonitor_wait(on.native_handle(), name.c_str())); }
		template <class Predicate> void wait(std::unique_lock<monitor> &lock, Predicate holds) {
			while (!holds())
				wait(lock);
		}
		template <class Duration> std::cv_status wait_for(std::unique_lock<monitor> &, const Duration &time) {
			const int code =
			    dmonitor_wait_for(on.native_handle(), name.c_str(), monitor::milliseconds(time));

			return on.in_time(code) ? std::cv_status::no_timeout : std::cv_status::timeout;
		}
		template <class Time> std::cv_status wait_until(std::unique_lock<monitor> &lock, const Time &when) {
			return wait_for(lock, when - Time::clock::now());
		}
		template <class Duration, class Predicate>
		bool wait_for(std::unique_lock<monitor> &lock, const Duration &time, Predicate holds) {
			return wait_until(lock, std::chrono::steady_clock::now() + time, holds);
		}
		template <class Time, class Predicate>
		bool wait_until(std::unique_lock<monitor> &lock, const Time &when, Predicate holds) {
			while (!holds())
				if (wait_until(lock, when) == std::cv_status::timeout)
					return holds();
			return true;
		}

		/* Outside the monitor they enter it for a moment. */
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
