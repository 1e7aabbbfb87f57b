/*
 * postgresql.c: PostgreSQL. A monitor is an advisory lock of the session. A buffer is a table of
 * slots, and who finds none that would do is notified: postgresql_buffer.h. All that is done often
 * is a prepared statement.
 */
#include "perf/engines/engines.h"

#include <endian.h>
#include <errno.h>
#include <poll.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <libpq-fe.h>

#include "monitor/base/clock.h"
#include "monitor/base/sentence.h"
#include "perf/base/digest.h"
#include "postgresql_buffer.h"

#define SOCKET_PREFIX ".s.PGSQL." /* of Unix sockets; the port follows */

/* Above it, names would be cut, and those of channels are longer by a '#' and a number. */
enum { NAME_BYTES_MAX = 63 - 11 };

struct postgresql_connection {
	PGconn *server;
	struct bounded_buffer_watch *watch;
	int patience_ms;
	char *error; /* of the setup */
	size_t error_bytes;
	uint64_t keys[]; /* of the monitors' locks, as they are sent */
};

/* So many slots are searched faster with an index, although it has to be kept. */
enum { INDEX_CAPACITY = 1000 };

static void say_nothing(void *context, const char *message)
{
	(void)context;
	(void)message;
}

/* NULL if libpq will take a setting from ${variable} or from a service file. */
static const char *default_for(const char *variable)
{
	return getenv(variable) == NULL && getenv("PGSERVICE") == NULL ? "postgres" : NULL;
}

/* Connect to the endpoint, with libpq's other settings. *${server} is to be finished in any case.
 */
static int postgresql_connect(const struct engine_setup *setup, PGconn **server)
{
	static const char *const foreign[] = { "PGDATABASE", "PGSERVICE", "PGSSLMODE", NULL };
	const char *endpoint = setup->endpoint;
	const int64_t lease_ns = setup->factors->lease_ns;
	char place[512];
	const char *port = NULL;
	/* These describe the user's server, not a private one. PGHOSTADDR would replace the host.
	 */
	for (size_t i = 0; foreign[i] != NULL && engine_is_private(setup); i++)
		unsetenv(foreign[i]);
	unsetenv("PGHOSTADDR");
	bool ipc = strncmp(endpoint, "ipc://", 6) == 0;
	if (ipc) {
		sentence(place, sizeof(place), "%s", endpoint + 6);
		char *file = strrchr(place, '/');
		if (file == NULL || strncmp(file + 1, SOCKET_PREFIX, strlen(SOCKET_PREFIX)) != 0)
			return EINVAL;
		*file = '\0';
		port = file + 1 + strlen(SOCKET_PREFIX);
	} else {
		sentence(place, sizeof(place), "postgresql://%s", endpoint + 6);
	}
	char idle_s[24], silence_ms[24];
	sentence(idle_s, sizeof(idle_s), "%lld", (long long)(lease_ns / DMONITOR_NS_PER_S / 2 + 1));
	sentence(silence_ms, sizeof(silence_ms), "%lld",
	         (long long)(lease_ns / DMONITOR_NS_PER_MS));
	const char *const names[] = { "dbname",
		                      "dbname",
		                      "host",
		                      "port",
		                      "user",
		                      "connect_timeout",
		                      "keepalives_idle",
		                      "keepalives_interval",
		                      "tcp_user_timeout",
		                      NULL };
	const char *const values[] = { ipc ? NULL : place,
		                       default_for("PGDATABASE"),
		                       ipc ? place : NULL,
		                       port,
		                       default_for("PGUSER"),
		                       "10",
		                       idle_s,
		                       idle_s,
		                       silence_ms,
		                       NULL };
	*server = PQconnectdbParams(names, values, 1);
	if (*server == NULL)
		return ENOMEM;
	PQsetNoticeProcessor(*server, say_nothing, NULL);
	return PQstatus(*server) == CONNECTION_OK ? 0 : ECONNREFUSED;
}

/* What has gone wrong, if anything. */
static int judge(PGconn *server, const PGresult *result)
{
	ExecStatusType status = PQresultStatus(result);
	if (status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK)
		return 0;
	return PQstatus(server) == CONNECTION_OK ? EPROTO : ECONNRESET;
}

/* Report the server's message for ${failure}. Returns ${failure}, or ENOTSUP for a limit. */
static int explain(const struct postgresql_connection *postgresql, int failure)
{
	static const struct {
		const char *text, *remedy;
		bool limit;
	} known[] = {
		{ "too many clients", "; use fewer workers or raise max_connections", true },
		{ "connection slots", "; use fewer workers or raise max_connections", true },
		{ "too many connections", "; use fewer workers or raise CONNECTION LIMIT", true },
		{ "out of shared memory", "; raise max_locks_per_transaction", true },
		{ "password", "; set PGUSER and PGPASSWORD, or use ~/.pgpass", false },
		{ "role \"", "; set PGUSER", false },
		{ "database \"", "; check PGDATABASE, PGUSER and PGSSLMODE", false },
		{ "for database", "; set PGDATABASE to one in which the user may create a schema",
		  false },
		{ "", "", false },
	};
	const char *why = PQerrorMessage(postgresql->server);
	size_t i = 0;
	while (strstr(why, known[i].text) == NULL)
		i++;
	if (postgresql->server == NULL || why[0] == '\0')
		why = failure == EINVAL ? "expected ipc://DIRECTORY/" SOCKET_PREFIX "PORT"
		                        : strerror(failure);
	sentence(postgresql->error, postgresql->error_bytes, "PostgreSQL: %.*s%s",
	         (int)strcspn(why, "\n"), why, known[i].remedy);
	return known[i].limit ? ENOTSUP : failure;
}

/* Have some SQL done, all of it or nothing. */
static __attribute__((format(printf, 2, 3))) int postgresql_run(PGconn *server, const char *format,
                                                                ...)
{
	char *sql;
	va_list arguments;
	va_start(arguments, format);
	int length = vasprintf(&sql, format, arguments);
	va_end(arguments);
	if (length < 0)
		return ENOMEM;
	PGresult *result = PQexec(server, sql);
	int failure = judge(server, result);
	PQclear(result);
	free(sql);
	return failure;
}

static int postgresql_prepare(PGconn *server, const char *name, const char *sql)
{
	PGresult *result = PQprepare(server, name, sql, 0, NULL);
	int failure = judge(server, result);
	PQclear(result);
	return failure;
}

/* Execute what was prepared, with binary parameters, two at most. *${result} is to be cleared if
 * that succeeds. */
static int postgresql_call(PGconn *server, const char *statement, int count,
                           const void *const *values, const int *lengths, PGresult **result)
{
	static const int binary[] = { 1, 1 };
	*result = PQexecPrepared(server, statement, count, (const char *const *)values, lengths,
	                         binary, 1);
	int failure = judge(server, *result);
	if (failure != 0)
		PQclear(*result);
	return failure;
}

/* The server is to miss a machine that is silent for a lease, even where an answer to it is under
 * way; by default that takes hours. A process that dies is missed at once. */
static int postgresql_expect_life(PGconn *server, int64_t lease_ns)
{
	long long lease_s = lease_ns / DMONITOR_NS_PER_S;
	return postgresql_run(server,
	                      "SET tcp_keepalives_idle = %lld; SET tcp_keepalives_interval = %lld;"
	                      "SET tcp_keepalives_count = 2; SET tcp_user_timeout = %lld",
	                      lease_s / 2 + 1, lease_s / 4 + 1,
	                      (long long)(lease_ns / DMONITOR_NS_PER_MS));
}

/* FNV-1a: locks have numbers for names. */
static uint64_t key_of(const char *name)
{
	return digest_bytes(DIGEST_START, name, strlen(name));
}

static int open_locks(struct postgresql_connection *postgresql, const struct engine_setup *setup)
{
	for (size_t i = 0; i < engine_place_count(setup); i++) {
		char name[KEYS_TEXT_BYTES];
		engine_place_name(setup, i, name);
		postgresql->keys[i] = htobe64(key_of(name));
	}
	int failure =
	    postgresql_prepare(postgresql->server, "enter", "SELECT pg_advisory_lock($1)");
	if (failure == 0)
		failure =
		    postgresql_prepare(postgresql->server, "exit", "SELECT pg_advisory_unlock($1)");
	return failure;
}

/* Make the buffer's schema and what is in it, all or nothing. */
static int make_buffer(PGconn *server, const char *name, const struct factors *factors)
{
	int failure = postgresql_run(server, "BEGIN; CREATE SCHEMA \"%s\"", name);
	if (failure == 0)
		failure =
		    postgresql_run(server, postgresql_buffer_tables, (long long)factors->capacity,
		                   (long long)factors->payload_bytes);
	if (failure == 0 && factors->capacity >= INDEX_CAPACITY)
		failure = postgresql_run(server, "CREATE INDEX ON slots (number)");
	if (failure == 0)
		failure = postgresql_run(server, postgresql_buffer_awaken);
	if (failure == 0)
		failure =
		    postgresql_run(server, postgresql_buffer_move,
		                   "put(waited bool, new bytea, INOUT moved bytea)", "number < 0",
		                   "number = nextval('numbers'), item = new", "''::bytea", "true");
	if (failure == 0)
		failure = postgresql_run(
		    server, postgresql_buffer_move, "get(waited bool, INOUT moved bytea)",
		    "number > 0 ORDER BY number", "number = -number", "item", "false");
	return failure == 0 ? postgresql_run(server, "COMMIT") : failure;
}

/* The first worker creates the buffer. A lock keeps the others waiting meanwhile. */
static int open_buffer(struct postgresql_connection *postgresql, const struct engine_setup *setup)
{
	static const char join[] = "INSERT INTO workers VALUES (pg_backend_pid())"
	                           " ON CONFLICT (worker) DO UPDATE SET waiting_since = NULL;"
	                           "SELECT pg_advisory_lock('workers'::regclass::oid::int,"
	                           " pg_backend_pid())";
	const char *name = setup->buffer_name;
	PGconn *server = postgresql->server;
	if (strlen(name) > NAME_BYTES_MAX || strchr(name, '"') != NULL)
		return ENAMETOOLONG;
	long long key = (long long)key_of(name);
	int failure =
	    postgresql_run(server,
	                   "SET search_path = \"%s\"; SET default_transaction_isolation = 'read "
	                   "committed'; SELECT pg_advisory_lock(%lld)",
	                   name, key);
	if (failure == 0 && postgresql_run(server, join) != 0) {
		failure = make_buffer(server, name, setup->factors);
		failure = failure == 0 ? postgresql_run(server, join) : failure;
	}
	if (failure == 0)
		failure =
		    postgresql_run(server, "SELECT pg_advisory_unlock(%lld); LISTEN \"%s#%d\"", key,
		                   name, PQbackendPID(server));
	if (failure == 0)
		failure = postgresql_prepare(server, "put", "CALL put($1, $2, NULL)");
	if (failure == 0)
		failure = postgresql_prepare(server, "get", "CALL get($1, NULL)");
	return failure;
}

static int postgresql_close(void *connection)
{
	struct postgresql_connection *postgresql = connection;
	PQfinish(postgresql->server);
	free(postgresql);
	return 0;
}

static int postgresql_open(const struct engine_setup *setup, void **connection)
{
	bool buffer = setup->monitors.step == 0;
	size_t count = buffer ? 0 : engine_place_count(setup);
	struct postgresql_connection *postgresql =
	    calloc(1, sizeof(struct postgresql_connection) + count * sizeof(uint64_t));
	*connection = postgresql;
	if (postgresql == NULL)
		return ENOMEM;
	postgresql->watch = setup->watch;
	postgresql->patience_ms = (int)(setup->factors->lease_ns / DMONITOR_NS_PER_MS);
	postgresql->error = setup->error;
	postgresql->error_bytes = setup->error_bytes;
	int failure = postgresql_connect(setup, &postgresql->server);
	if (failure == 0)
		failure = postgresql_expect_life(postgresql->server, setup->factors->lease_ns);
	if (failure == 0)
		failure = buffer ? open_buffer(postgresql, setup) : open_locks(postgresql, setup);
	return failure == 0 ? 0 : explain(postgresql, failure);
}

/* Whether notifications have arrived; they are forgotten. */
static bool was_notified(PGconn *server)
{
	bool notified = false;
	for (PGnotify *notification; (notification = PQnotifies(server)) != NULL; notified = true)
		PQfreemem(notification);
	return notified;
}

/* Sleep until notified. Who was to do that may have died, so one looks again after a while. */
static int await_notification(const struct postgresql_connection *postgresql)
{
	PGconn *server = postgresql->server;
	struct pollfd input = { .fd = PQsocket(server), .events = POLLIN };
	while (!was_notified(server)) {
		int ready = poll(&input, 1, postgresql->patience_ms);
		if (ready == 0)
			return 0;
		if (ready < 0 && errno != EINTR)
			return errno;
		if (ready > 0 && PQconsumeInput(server) == 0)
			return ECONNRESET;
	}
	return 0;
}

/* Put or get: call ${statement} until it returns something, sleeping in between. */
static int move(struct postgresql_connection *postgresql, const char *statement, const void *item,
                size_t size_bytes, PGresult **result)
{
	struct bounded_buffer_watch *watch = postgresql->watch;
	char waited = 0;
	const void *const values[] = { &waited, item };
	const int lengths[] = { 1, (int)size_bytes };
	for (;;) {
		was_notified(postgresql->server); /* of what this call will see */
		int failure = postgresql_call(postgresql->server, statement, item != NULL ? 2 : 1,
		                              values, lengths, result);
		if (failure != 0)
			return explain(postgresql, failure);
		if (PQgetisnull(*result, 0, 0) == 0)
			return 0;
		PQclear(*result);
		if (watch != NULL)
			watch->futile += waited != 0;
		failure = await_notification(postgresql);
		if (failure != 0)
			return failure;
		if (watch != NULL)
			watch->waits++;
		waited = 1;
	}
}

static int postgresql_put(void *connection, const void *item, size_t size_bytes)
{
	PGresult *result;
	int failure = move(connection, "put", item, size_bytes, &result);
	if (failure == 0)
		PQclear(result);
	return failure;
}

static int postgresql_get(void *connection, void *item, size_t room_bytes, size_t *size_bytes)
{
	PGresult *result;
	int failure = move(connection, "get", NULL, 0, &result);
	if (failure != 0)
		return failure;
	size_t length = (size_t)PQgetlength(result, 0, 0);
	if (length <= room_bytes) {
		memcpy(item, PQgetvalue(result, 0, 0), length);
		*size_bytes = length;
	}
	PQclear(result);
	return length <= room_bytes ? 0 : EMSGSIZE;
}

static int call_lock(void *connection, const char *statement, size_t monitor)
{
	struct postgresql_connection *postgresql = connection;
	const void *const values[] = { &postgresql->keys[monitor] };
	const int lengths[] = { sizeof(postgresql->keys[monitor]) };
	PGresult *result;
	int failure = postgresql_call(postgresql->server, statement, 1, values, lengths, &result);
	if (failure != 0)
		return explain(postgresql, failure);
	PQclear(result);
	return 0;
}

static int postgresql_enter(void *connection, size_t monitor)
{
	return call_lock(connection, "enter", monitor);
}

static int postgresql_exit(void *connection, size_t monitor)
{
	return call_lock(connection, "exit", monitor);
}

/* The backends of killed workers may still occupy all connections, or deadlock with the DROP. */
static int postgresql_remove(const struct engine_setup *setup)
{
	struct postgresql_connection own = { .error = setup->error,
		                             .error_bytes = setup->error_bytes };
	if (setup->monitors.step != 0) /* locks are released with their sessions */
		return 0;
	for (int attempt = 1;; attempt++) {
		int failure = postgresql_connect(setup, &own.server);
		if (failure == 0)
			failure = postgresql_run(
			    own.server,
			    "SELECT pg_advisory_lock(%lld); DROP SCHEMA IF EXISTS \"%s\" CASCADE",
			    (long long)key_of(setup->buffer_name), setup->buffer_name);
		failure = failure != 0 ? explain(&own, failure) : 0;
		PQfinish(own.server);
		if ((failure != ENOTSUP && failure != EPROTO) || attempt == 10)
			return failure;
		poll(NULL, 0, 200);
	}
}

const struct engine engine_postgresql = {
	.name = "postgresql",
	.help = "PostgreSQL advisory locks; the buffer is a table of slots, and NOTIFY wakes the "
	        "waiters",
	.needs_server = true,
	.server = "postgresql.py",
	.audited = true,
	.traits = ENGINE_DURABLE | ENGINE_LEASES,
	.promises = { .turns = true, .machines = true }, /* turns: of the locks */
	.open = postgresql_open,
	.put = postgresql_put,
	.get = postgresql_get,
	.token = engine_no_token,
	.look = engine_no_look,
	.enter = postgresql_enter,
	.exit = postgresql_exit,
	.owner_token = engine_no_owner_token,
	.close = postgresql_close,
	.remove = postgresql_remove,
};
