/*
 * engines.c: all engines, in the order of enum engine_kind. Those over other systems are loaded
 * when they are first asked for, as most runs have no use for all that hangs on their libraries.
 */
#include "engines.h"

#include <dlfcn.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>

#include "monitor/base/clock.h"
#include "monitor/base/paragraph.h"
#include "monitor/base/sentence.h"
#include "monitor/base/own_file.h"
#include "perf/engines/external/declared.h"

const char *engine_names[ENGINE_KINDS + DECLARED_MAX + 1] = {
	[ENGINE_MONITOR] = "monitor",
	[ENGINE_MONITOR_POLL] = "monitor-poll",
	[ENGINE_NULL] = "null",
	[ENGINE_ZEROMQ] = "zeromq",
	[ENGINE_LOCAL] = "local",
	[ENGINE_REDIS] = "redis",
	[ENGINE_REDIS_POLL] = "redis-poll",
	[ENGINE_POSTGRESQL] = "postgresql",
	[ENGINE_ZOOKEEPER] = "zookeeper",
	[ENGINE_ETCD] = "etcd",
	[ENGINE_SYNCMANAGER] = "syncmanager",
	[ENGINE_REDIS_LEASE] = "redis-lease",
	[ENGINE_VALKEY] = "valkey",
	[ENGINE_SYSV] = "sysv",
	[ENGINE_ETCD_GRPC] = "etcd-grpc",
	[ENGINE_ETCD_LOCK] = "etcd-lock",
	[ENGINE_NATS] = "nats",
	[ENGINE_BEANSTALKD] = "beanstalkd",
};

#define ETCD_PACKAGES "libcurl4-openssl-dev or libnghttp2-dev"
#define LOADED(file, name, needed)                                                                 \
	{                                                                                          \
		.library = (file), .symbol = (name), .package = (needed)                           \
	}

static struct loaded {
	const char *library; /* NULL: it is in this program */
	const char *symbol;
	const char *package;  /* what it takes to build it */
	struct engine absent; /* stands in for it where it cannot be had */
	char why[256];
	const struct engine *engine; /* NULL: nobody has asked yet */
} loaded[ENGINE_KINDS] = {
	[ENGINE_REDIS] = LOADED("redis.so", "engine_redis", "libhiredis-dev"),
	[ENGINE_REDIS_POLL] = LOADED("redis.so", "engine_redis_poll", "libhiredis-dev"),
	[ENGINE_REDIS_LEASE] = LOADED("redis.so", "engine_redis_lease", "libhiredis-dev"),
	[ENGINE_VALKEY] = LOADED("redis.so", "engine_valkey", "libhiredis-dev"),
	[ENGINE_POSTGRESQL] = LOADED("postgresql.so", "engine_postgresql", "libpq-dev"),
	[ENGINE_ZOOKEEPER] = LOADED("zookeeper.so", "engine_zookeeper", "libzookeeper-mt-dev"),
	[ENGINE_ETCD] = LOADED("etcd.so", "engine_etcd", ETCD_PACKAGES),
	[ENGINE_ETCD_GRPC] = LOADED("etcd.so", "engine_etcd_grpc", ETCD_PACKAGES),
	[ENGINE_ETCD_LOCK] = LOADED("etcd.so", "engine_etcd_lock", ETCD_PACKAGES),
	[ENGINE_SYNCMANAGER] = LOADED(ENGINE_PYTHON_LIBRARY, "engine_syncmanager", "python3-dev"),
};

static const struct engine *load(int64_t kind)
{
	struct loaded *wanted = &loaded[kind];
	const char *name = engine_names[kind];
	char path[PATH_MAX];
	if (own_file_of_engine(wanted->library, path, sizeof(path)) != 0) {
		sentence(wanted->why, sizeof(wanted->why),
		         "this build has no engine %s; install %s and rebuild", name,
		         wanted->package);
	} else {
		/* Python's modules look for its symbols among those of the whole program. */
		void *library = dlopen(path, RTLD_NOW | RTLD_GLOBAL);
		const struct engine *found =
		    library != NULL ? dlsym(library, wanted->symbol) : NULL;
		if (found != NULL)
			return found;
		sentence(wanted->why, sizeof(wanted->why), "cannot load engine %s: %s; install %s",
		         name, dlerror(), wanted->package);
	}
	wanted->absent = (struct engine){
		.name = name, .help = "", .absent = wanted->why, .needs_server = true
	};
	return &wanted->absent;
}

const struct engine *engine_of(int64_t kind)
{
	static const struct engine *const engines[ENGINE_KINDS] = {
		[ENGINE_MONITOR] = &engine_monitor, [ENGINE_MONITOR_POLL] = &engine_monitor_poll,
		[ENGINE_NULL] = &engine_null,       [ENGINE_ZEROMQ] = &engine_zeromq,
		[ENGINE_LOCAL] = &engine_local,     [ENGINE_SYSV] = &engine_sysv,
		[ENGINE_NATS] = &engine_nats,       [ENGINE_BEANSTALKD] = &engine_beanstalkd,
	};
	if (kind >= ENGINE_KINDS)
		return declared_engine(kind);
	if (engines[kind] != NULL)
		return engines[kind];
	if (loaded[kind].engine == NULL)
		loaded[kind].engine = load(kind);
	return loaded[kind].engine;
}

int engine_open(const struct engine *engine, const struct engine_setup *setup, void **connection)
{
	void *opened = NULL;
	const int failure = engine->open(setup, &opened);
	if (failure == 0)
		*connection = opened;
	else
		(void)engine_close(engine, &opened);
	return failure;
}

int engine_close(const struct engine *engine, void **connection)
{
	void *closed = *connection;
	*connection = NULL;
	return closed != NULL ? engine->close(closed) : 0;
}

size_t engine_place_count(const struct engine_setup *setup)
{
	const struct engine_monitors *asked = &setup->monitors;
	return asked->step == 0 ? 1 : (asked->count - asked->first + asked->step - 1) / asked->step;
}

void engine_place_name(const struct engine_setup *setup, size_t number, char name[KEYS_TEXT_BYTES])
{
	if (setup->monitors.step == 0)
		sentence(name, KEYS_TEXT_BYTES, "%s", setup->buffer_name);
	else
		sentence(name, KEYS_TEXT_BYTES, "%s.%zu", setup->buffer_name,
		         setup->monitors.first + number * setup->monitors.step);
}

bool engine_is_private(const struct engine_setup *setup)
{
	return strcmp(setup->factors->server, KEYS_SPAWN) == 0;
}

size_t engine_batch(const struct factors *factors)
{
	return factors->batch > 1 ? (size_t)factors->batch : 1;
}

bool engine_has_faults(const struct factors *factors)
{
	return factors->faults[0] != '\0' && strcmp(factors->faults, "none") != 0;
}

int64_t engine_reservation_ns(const struct factors *factors)
{
	return engine_has_faults(factors) ? factors->lease_ns
	                                  : ENGINE_RESERVATION_S * DMONITOR_NS_PER_S;
}

uint64_t engine_no_token(void *connection)
{
	(void)connection;
	return 0;
}

int engine_no_look(void *connection)
{
	(void)connection;
	return 0;
}

uint64_t engine_no_owner_token(void *connection, size_t monitor)
{
	(void)connection;
	(void)monitor;
	return 0;
}

int engine_no_step(void *connection, size_t monitor)
{
	(void)connection;
	(void)monitor;
	return 0;
}

const char *engine_strerror(int failure)
{
	if (failure == ECONNABORTED)
		return "the connection or its lease ended during the call; on a slow link, try "
		       "a longer lease";
	return failure == ESTALE ? "the lease expired, or the server closed the session"
	                         : strerror(failure);
}

void engine_help(FILE *out)
{
	for (int64_t kind = 0; engine_names[kind] != NULL; kind++) {
		const struct engine *engine = engine_of(kind);
		char label[KEYS_NAME_BYTES];
		sentence(label, sizeof(label), "  %s", engine_names[kind]);
		paragraph_print(out, label, 16, "%s",
		                engine->absent != NULL ? engine->absent : engine->help);
	}
}
