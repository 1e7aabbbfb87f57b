/* slow_storage.c: wraps the buffer's storage, which is called only while the monitor is held. */
#include "slow_storage.h"

#include "buffer/handle.h"
#include "monitor/base/clock.h"

static const struct storage *wrapped;
static struct storage wrapper;
static int64_t hold_ns;

static int slow_put(void *state, const void *item, size_t size_bytes)
{
	dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + hold_ns);
	return wrapped->put(state, item, size_bytes);
}

static int slow_get(void *state, void *item, size_t room_bytes, size_t *size_bytes)
{
	dmonitor_clock_sleep_until(dmonitor_clock_now_ns() + hold_ns);
	return wrapped->get(state, item, room_bytes, size_bytes);
}

void slow_storage_install(bounded_buffer *buffer, int64_t hold_ms)
{
	hold_ns = hold_ms * DMONITOR_NS_PER_MS;
	wrapped = buffer->storage;
	wrapper = *wrapped;
	wrapper.put = slow_put;
	wrapper.get = slow_get;
	buffer->storage = &wrapper;
}
