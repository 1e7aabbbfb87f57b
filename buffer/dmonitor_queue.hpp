/*
 * dmonitor_queue.hpp: a header-only wrapper of the queues in bounded_buffer.h, for C++14 and later.
 *
 * An item is a std::string, which may contain any bytes. The rules in dmonitor.hpp on errors, threads, lifetime and time
 * apply to queues and reservations. See bounded_buffer.h for the errors of each underlying C function.
 *
 * A result of false or an empty result means that the server reported the timeout. If the server does not reply in time,
 * the call throws ETIMEDOUT if it had no effect, and ECONNABORTED if its outcome is unknown.
 */
#ifndef DMONITOR_QUEUE_HPP
#define DMONITOR_QUEUE_HPP

#include <algorithm>
#include <utility>
#include <vector>

#include "../monitor/dmonitor.hpp"

/* bounded_buffer_watch names both a structure and a function, which g++ warns about. */
#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wshadow"
#include "bounded_buffer.h"
#pragma GCC diagnostic pop

/* A handle to a named queue in the server. */
class dmonitor::queue {
	struct handles {
		std::shared_ptr<dmonitor_session> session;
		bounded_buffer *buffer = nullptr;
		~handles() { bounded_buffer_close(&buffer); }

		/* Return false if the server has timed out a wait, and throw any other error. */
		bool check(int code) const {
			if (code != 0 && (code != ETIMEDOUT || dmonitor_unreachable(session.get())))
				throw error(code, dmonitor_error(session.get()));
			return code == 0;
		}
	};

public:
	/* Any std::chrono duration converts to this type. */
	using duration = std::chrono::duration<double, std::milli>;

	struct item {
		std::string bytes;
		std::uint64_t id;         /* identifies the item; unchanged when it is redelivered */
		std::uint64_t token;      /* the fencing token of this delivery */
		std::uint64_t deliveries; /* the delivery count, including this delivery */
	};

	/* A range of reserved items. The destructor releases those that were not acknowledged. */
	class reservation {
	public:
		reservation() = default;
		reservation(reservation &&) = default;
		reservation &operator=(reservation other) noexcept {
			opened.swap(other.opened);
			items.swap(other.items);
			pending.swap(other.pending);
			return *this;
		}
		~reservation() {
			if (!pending.empty())
				bounded_buffer_release(opened->buffer, pending.data(), pending.size());
		}

		/* Return false if the call timed out without an item. */
		explicit operator bool() const noexcept { return !items.empty(); }
		/* Access the first item, or throw std::out_of_range if there is none. */
		const item *operator->() const { return &items.at(0); }
		std::vector<item>::const_iterator begin() const noexcept { return items.begin(); }
		std::vector<item>::const_iterator end() const noexcept { return items.end(); }
		std::size_t size() const noexcept { return items.size(); }

		/* Acknowledge or release all items that are still reserved. The items remain readable. */
		void ack() { finish(bounded_buffer_ack); }
		void release() { finish(bounded_buffer_release); }
		/* Release the reserved items, to be redelivered after ${delay} (may be 0), not the
		 * queue's retry delay. */
		void release(duration delay) { finish(bounded_buffer_release_delayed, delay_ms(delay)); }
		/* Acknowledge one item of a batch. Throw EPERM if this reservation does not hold it. */
		void ack(const item &done) {
			const auto found = std::find_if(pending.begin(), pending.end(),
			                                [&](const auto &each) { return each.token == done.token; });

			if (found == pending.end())
				throw error(EPERM, "this reservation does not hold item " + std::to_string(done.id));
			opened->check(bounded_buffer_ack(opened->buffer, &*found, 1));
			pending.erase(found);
		}

	private:
		friend class queue;
		std::shared_ptr<handles> opened;
		std::vector<item> items;
		std::vector<bounded_buffer_item> pending;

		template <class Call, class... Rest> void finish(Call call, Rest... rest) {
			if (!pending.empty())
				opened->check(call(opened->buffer, pending.data(), pending.size(), rest...));
			pending.clear();
		}
	};

	/* Open the queue ${name} in the session ${on}. Pass 0 for a setting to use the queue's
	 * existing or default value. See bounded_buffer_open_queue(). */
	queue(const session &on, const std::string &name, std::size_t capacity = 0, std::size_t item_max_bytes = 0,
	      std::size_t max_deliveries = 0)
	    : queue(on, name,
	            bounded_buffer_settings{static_cast<std::int64_t>(capacity), static_cast<std::int64_t>(item_max_bytes),
	                                    static_cast<std::int64_t>(max_deliveries), 0, 0, 0}) {}
	/* Open a queue with any ${settings}. See bounded_buffer_open_queue_with(). */
	queue(const session &on, const std::string &name, const bounded_buffer_settings &settings)
	    : opened(std::make_shared<handles>()) {
		if (name.find('\0') != std::string::npos)
			throw error(EINVAL, "invalid queue name: it contains a NUL character");
		opened->session = on.handle;
		opened->check(bounded_buffer_open_queue_with(on.native_handle(), name.c_str(), &settings, &opened->buffer));
	}
	queue(queue &&) = default;
	queue &operator=(queue &&) = default;

	/* Append an item, waiting while the queue is full. Return false on timeout. */
	bool put(const std::string &bytes, duration time = duration::max()) {
		return opened->check(
		    bounded_buffer_put_for(native_handle(), bytes.data(), bytes.size(), milliseconds(time)));
	}
	/* Append ${items} in order, and return false on timeout. A batch is not atomic: even if the call times out or
	 * throws, it stores the number of items that were certainly added in *${added}, unless ${added} is null. */
	bool put_many(const std::vector<std::string> &items, duration time = duration::max(),
	              std::size_t *added = nullptr) {
		return put_many_delayed(items, duration::zero(), time, added);
	}
	/* Add items that join the end of the queue after ${delay}. They never wait for capacity. */
	bool put_delayed(const std::string &bytes, duration delay, duration time = duration::max()) {
		return put_many_delayed({bytes}, delay, time);
	}
	bool put_many_delayed(const std::vector<std::string> &items, duration delay, duration time = duration::max(),
	                      std::size_t *added = nullptr) {
		std::vector<bounded_buffer_item> batch;

		for (const auto &each : items)
			batch.push_back({each.data(), each.size(), 0, 0, 0});
		return opened->check(bounded_buffer_put_delayed(native_handle(), batch.data(), batch.size(), delay_ms(delay),
		                                                milliseconds(time), added));
	}

	/* Remove and return the oldest item, waiting while the queue is empty. */
	std::string get() { return std::move(get_many(1).at(0)); }
	/* Wait for one item, and remove up to ${max_count}. The result is empty on timeout. */
	std::vector<std::string> get_many(std::size_t max_count, duration time = duration::max()) {
		auto batch = room_for(max_count);
		std::vector<std::string> items;
		std::size_t count;

		opened->check(bounded_buffer_get_many(native_handle(), batch.data(), max_count, milliseconds(time), &count));
		for (std::size_t i = 0; i < count; i++)
			items.push_back(bytes_of(batch[i]));
		return items;
	}

	/* Wait for one item, and reserve it or up to ${max_count} items. The result is empty on timeout. */
	reservation reserve(duration time = duration::max()) { return take(1, 0, time); }
	reservation reserve_many(std::size_t max_count, duration time = duration::max()) { return take(max_count, 0, time); }
	/* Reserve failed items, without waiting. Acknowledging deletes them, and releasing leaves them failed. */
	reservation reserve_failed(std::size_t max_count = 1) {
		return take(max_count, BOUNDED_BUFFER_FAILED, duration::max());
	}
	/* Make the failed item ${id} ready again, or all failed items if ${id} is 0. Return their number. */
	std::size_t retry(std::uint64_t id = 0) {
		std::size_t count;

		opened->check(bounded_buffer_retry(native_handle(), id, &count));
		return count;
	}

	/* Wait until no item is ready, delayed or reserved, and return false on timeout. Throw ENOTEMPTY if the queue then
	 * has failed items, and EDEADLK if the session has reserved items in this queue. */
	bool join(duration time = duration::max()) {
		return opened->check(bounded_buffer_join(native_handle(), milliseconds(time)));
	}
	/* Return the number of ready items. */
	std::size_t size() const {
		std::size_t count = 0;

		opened->check(bounded_buffer_length(native_handle(), &count));
		return count;
	}
	/* Remove the queue and its items for every client. Later calls on existing handles throw ENOENT. */
	void discard() { opened->check(bounded_buffer_discard(native_handle())); }

	/* Return the C handle, for the functions of bounded_buffer.h. Do not close it. */
	bounded_buffer *native_handle() const noexcept { return opened->buffer; }

private:
	std::shared_ptr<handles> opened;

	static std::int64_t milliseconds(duration time) { return monitor::milliseconds(time); }
	/* Convert to ms. A negative, infinite or NaN delay gives -1, which the library rejects. */
	static std::int64_t delay_ms(duration delay) { return delay.count() < 0 ? -1 : milliseconds(delay); }
	static std::string bytes_of(const bounded_buffer_item &from) {
		const char *const first = static_cast<const char *>(from.bytes);

		return std::string(first, first + from.size_bytes);
	}
	/* Allocate an array for a batch, plus one element. Without it, a ${max_count} of 0 would
	 * make data() null, and the library would complain about the pointer instead of the
	 * count. */
	static std::vector<bounded_buffer_item> room_for(std::size_t max_count) {
		return std::vector<bounded_buffer_item>(std::min<std::size_t>(max_count, BOUNDED_BUFFER_BATCH_MAX) + 1);
	}
	reservation take(std::size_t max_count, unsigned flags, duration time) {
		auto batch = room_for(max_count);
		reservation made;
		std::size_t count;

		opened->check(
		    bounded_buffer_reserve(native_handle(), batch.data(), max_count, flags, milliseconds(time), &count));
		batch.resize(count);
		made.opened = opened;
		made.pending = std::move(batch);
		for (const auto &each : made.pending)
			made.items.push_back({bytes_of(each), each.id, each.token, each.deliveries});
		return made;
	}
};

#endif
