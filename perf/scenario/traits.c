/* traits.c: the one place that decides what a run is like, and so which keys apply to it. */
#include "traits.h"

#include <string.h>

#include "monitor/base/sentence.h"
#include "perf/engines/engine.h"
#include "profile.h"
#include "server_key.h"
#include "workload.h"

_Static_assert(TRAITS <= 64, "a set of traits has 64 bits");

static const struct wording {
	const char *name; /* completes "runs with ..." and "It requires ..." */
	uint64_t implies; /* traits that a description omits when it names this one */
} wordings[TRAITS] = {
	[TRAIT_ANY] = { "any settings", 0 },
	[TRAIT_KILLS] = { "the workload `killed_holder`, `killed_waiter` or `stopped_holder`", 0 },
	[TRAIT_LOAD] = { "a workload that does not kill or stop a process", 0 },
	[TRAIT_BUFFER] = { "the workload `producer_consumer` or `mixed`", 0 },
	[TRAIT_PROCESSES] = { "the workload `lock`, `mixed`, `ping_pong` or `broadcast`", 0 },
	[TRAIT_HOLDS] = { "the workload `lock`, `mixed` or `ping_pong`", 0 },
	[TRAIT_THINKS] = { "the workload `lock`, `mixed` or `broadcast`", 0 },
	[TRAIT_SERVER] = { "an engine that has a server", 0 },
	[TRAIT_DMONITOR] = { "the engine `monitor` or `monitor-poll`", 0 },
	[TRAIT_EXTERNAL] = { "an external engine", 0 },
	[TRAIT_AUDITED] = { "an engine that transfers items (not `null` or `zeromq`)", 0 },
	[TRAIT_BOUNDED] = { "a bounded buffer (`beanstalkd` has none, and an external engine must "
	                    "declare `bounded`)",
	                    0 },
	[TRAIT_STORES] = { "the engine `monitor` or `monitor-poll`", 0 },
	[TRAIT_EXITS] = { "the engine `monitor`, `redis`, `redis-lease`, `valkey` or `nats`", 0 },
	[TRAIT_LENDS] = { "the engine `monitor`", 0 },
	[TRAIT_NO_QUEUE] = { "a lock (a buffer with `storage = server` has none)", 0 },
	[TRAIT_SINGLE_CALLS] = { "no `batch` or `ack` on a third-party buffer", 0 },
	[TRAIT_POLLS] = { "the engine `monitor-poll`, `redis-poll` or `nats`", 0 },
	[TRAIT_POLLS_HERE] = { "an engine that polls (`monitor-poll`, `nats`, or the lock of "
	                       "`redis-poll`)",
	                       TRAIT(POLLS) },
	[TRAIT_LEASED] = { "leases (`monitor`, `postgresql`, `zookeeper`, the etcd engines, or the "
	                   "locks of `redis-poll`, `redis-lease` and `valkey`), redelivery after "
	                   "`faults`, or the workload `killed_holder` or `stopped_holder`",
	                   0 },
	[TRAIT_DURABLE] = { "a third-party server that stores data on disk", 0 },
	[TRAIT_SETS_DURABILITY] = { "`server = spawn` (any server for `nats`)", 0 },
	[TRAIT_SPAWNED] = { "`server = spawn`", TRAIT(SERVER) },
	[TRAIT_IPC] = { "an engine that supports Unix domain sockets", 0 },
	[TRAIT_UNENCRYPTED] = { "an unencrypted `link`", 0 },
	[TRAIT_NETWORK] = { "an `rtt`", TRAIT(SERVER) },
	[TRAIT_LENT] = { "`lend = yes`", TRAIT(LENDS) },
	[TRAIT_REAL] = { "`clock = real`", 0 },
	[TRAIT_VIRTUAL] = { "`clock = virtual`", 0 },
	[TRAIT_COUNTED] = { "a fixed number of items (no `duration`)", TRAIT(LOAD) },
	[TRAIT_TIMED] = { "a `duration`", TRAIT(LOAD) },
	[TRAIT_WINDOW] = { "a `duration` without `faults`, `holders` or `record`",
	                   TRAIT(LOAD) | TRAIT(TIMED) },
	[TRAIT_DRAINS] = { "a `duration` without `faults`, `holders` or `record`, `faults` on "
	                   "another system, or an external engine",
	                   TRAIT(LOAD) },
	[TRAIT_FAULT_RUN] = { "a `duration` and `faults`, `holders` or `record`",
	                      TRAIT(LOAD) | TRAIT(TIMED) },
	[TRAIT_NO_FAULT_RUN] = { "a fixed number of items, or a `duration` without `faults`, "
	                         "`holders` or `record`",
	                         TRAIT(LOAD) },
	[TRAIT_INJECTS] = { "`faults`", 0 },
	[TRAIT_HOLDERS] = { "`holders`", 0 },
	[TRAIT_ACKED] = { "`ack = yes`", 0 },
	[TRAIT_OPEN] = { "`mode = open`", TRAIT(LOAD) },
	[TRAIT_CLOSED] = { "`mode = closed`", 0 },
	[TRAIT_TRACE] = { "a `trace`", 0 },
	[TRAIT_NO_TRACE] = { "`trace = none`", 0 },
	[TRAIT_NO_TRACE_WORK] = { "`trace_work = none`", 0 },
	[TRAIT_NO_PROFILE] = { "`rate_profile = none`", 0 },
	[TRAIT_ROOMY] = { "a `capacity` of at least 2", 0 },
	[TRAIT_TARGET] = { "a `ci_target`", 0 },
	[TRAIT_FORKED] = { "`workers = forked`", 0 },
	[TRAIT_SAMPLED] = { "`samples`", TRAIT(LOAD) },
};

static uint64_t when(bool holds, uint64_t traits)
{
	return holds ? traits : 0;
}

static uint64_t of_workload(const struct factors *factors)
{
	static const uint64_t traits[] = {
		[WORKLOAD_PRODUCER_CONSUMER] = TRAIT(LOAD) | TRAIT(BUFFER),
		[WORKLOAD_LOCK] = TRAIT(LOAD) | TRAIT(PROCESSES) | TRAIT(HOLDS) | TRAIT(THINKS),
		[WORKLOAD_PING_PONG] = TRAIT(LOAD) | TRAIT(PROCESSES) | TRAIT(HOLDS),
		[WORKLOAD_BROADCAST] = TRAIT(LOAD) | TRAIT(PROCESSES) | TRAIT(THINKS),
		[WORKLOAD_MIXED] =
		    TRAIT(LOAD) | TRAIT(BUFFER) | TRAIT(PROCESSES) | TRAIT(HOLDS) | TRAIT(THINKS),
		/* With every engine, the lease limits the wait for the holder's successor. */
		[WORKLOAD_KILLED_HOLDER] = TRAIT(KILLS) | TRAIT(LEASED),
		[WORKLOAD_KILLED_WAITER] = TRAIT(KILLS),
		[WORKLOAD_STOPPED_HOLDER] = TRAIT(KILLS) | TRAIT(LEASED),
	};
	return traits[factors->workload];
}

static uint64_t of_engine(const struct factors *factors)
{
	const struct engine *engine = engine_of(factors->engine);
	const unsigned has = engine->traits;
	const bool spawned = engine->needs_server && strcmp(factors->server, KEYS_SPAWN) == 0;
	const bool items_only = factors->workload == WORKLOAD_PRODUCER_CONSUMER;
	const bool plain = (has & ENGINE_PLAIN_BUFFER) && items_only;
	const bool queue = items_only && workload_has_queue(factors);
	const bool batches = items_only && !(has & ENGINE_STORES) && workload_has_batches(factors);
	/* The lease sets the length of all other faults. */
	const fault_set instant =
	    1U << FAULT_CONTROL | 1U << FAULT_KILL | 1U << FAULT_CUT | 1U << FAULT_SERVER;
	const bool redelivers =
	    workload_run_kind(factors) == RUN_WITH_FAULTS &&
	    ((has & ENGINE_RESERVES) || ((has & ENGINE_BATCHES) && factors->ack == ACK_YES));
	/* The script of a server that keeps its data in memory either turns on a log or refuses. */
	const bool logs =
	    engine->server != NULL && engine->audited && factors->durability >= DURABILITY_PROCESS;
	return when(!queue, TRAIT(NO_QUEUE)) | when(!batches, TRAIT(SINGLE_CALLS)) |
	       when(engine->needs_server, TRAIT(SERVER)) | when(spawned, TRAIT(SPAWNED)) |
	       when(engine->needs_server && factors->rtt_ns != KEYS_NONE, TRAIT(NETWORK)) |
	       when(engine->audited, TRAIT(AUDITED)) | when(has & ENGINE_LINKS, TRAIT(DMONITOR)) |
	       when(has & ENGINE_STORES, TRAIT(STORES)) | when(has & ENGINE_EXITS, TRAIT(EXITS)) |
	       when(has & ENGINE_LENDS, TRAIT(LENDS)) |
	       when(has & ENGINE_EXTERNAL, TRAIT(EXTERNAL) | TRAIT(DRAINS)) |
	       when(workload_of_jobs(factors), TRAIT(DRAINS)) |
	       when(workload_of_jobs(factors) && (workload_faults(factors) & ~instant) != 0,
	            TRAIT(LEASED)) |
	       when((has & ENGINE_LENDS) && !queue && factors->lend == LEND_YES, TRAIT(LENT)) |
	       when(has & ENGINE_POLLS, TRAIT(POLLS)) |
	       when((has & ENGINE_POLLS) && !plain, TRAIT(POLLS_HERE)) |
	       when(((has & ENGINE_LEASES) && !plain) || redelivers, TRAIT(LEASED)) |
	       when(!(has & ENGINE_UNBOUNDED), TRAIT(BOUNDED)) |
	       when((has & ENGINE_DURABLE) || logs, TRAIT(DURABLE)) |
	       when(spawned || (has & ENGINE_CLIENT_DURABILITY), TRAIT(SETS_DURABILITY)) |
	       when(!(has & ENGINE_TCP_ONLY), TRAIT(IPC)) |
	       when(!(has & ENGINE_LINKS) || server_key_encryption(factors->link) == LINK_PLAIN,
	            TRAIT(UNENCRYPTED));
}

static uint64_t of_run(const struct factors *factors)
{
	static const uint64_t kinds[] = {
		[RUN_OF_ITEMS] = TRAIT(COUNTED) | TRAIT(NO_FAULT_RUN),
		[RUN_OF_TIME] = TRAIT(TIMED) | TRAIT(WINDOW) | TRAIT(DRAINS) | TRAIT(NO_FAULT_RUN),
		[RUN_WITH_FAULTS] = TRAIT(TIMED) | TRAIT(FAULT_RUN),
		[RUN_OF_KILLS] = 0,
	};
	const enum run_kind kind = workload_run_kind(factors);
	const bool open = kind != RUN_OF_KILLS && factors->mode == MODE_OPEN;
	const bool trace =
	    open && strcmp(factors->trace, TRACE_NONE) != 0 && factors->trace[0] != '\0';
	const bool trace_work = trace && strcmp(factors->trace_work, TRACE_NONE) != 0 &&
	                        engine_of(factors->engine)->audited;
	return kinds[kind] | (trace ? TRAIT(TRACE) : TRAIT(NO_TRACE)) |
	       when(!trace_work, TRAIT(NO_TRACE_WORK)) | (open ? TRAIT(OPEN) : TRAIT(CLOSED)) |
	       (factors->clock == RUN_CLOCK_VIRTUAL ? TRAIT(VIRTUAL) : TRAIT(REAL)) |
	       when(strcmp(factors->faults, "none") != 0, TRAIT(INJECTS)) |
	       when(!profile_applies(factors), TRAIT(NO_PROFILE)) |
	       when((of_workload(factors) & TRAIT(BUFFER)) && factors->ack == ACK_YES,
	            TRAIT(ACKED)) |
	       when(factors->holders > 0, TRAIT(HOLDERS)) |
	       when((of_workload(factors) & TRAIT(BUFFER)) && factors->capacity > 1, TRAIT(ROOMY)) |
	       when(factors->workers == WORKERS_FORKED, TRAIT(FORKED)) |
	       when(factors->samples != 0, TRAIT(SAMPLED)) |
	       when(factors->ci_target_ppm > 0, TRAIT(TARGET));
}

uint64_t traits_of(const struct factors *factors)
{
	return TRAIT(ANY) | of_workload(factors) | of_engine(factors) | of_run(factors);
}

bool traits_apply(const struct key *key, const struct factors *factors)
{
	return (key->needs & ~traits_of(factors)) == 0;
}

/* The idle value of ${key} as text, or NULL if every value asks for something. */
static const char *idle_text(const struct key *key)
{
	const bool nothing = strcmp(key->fallback, "0") == 0 || strcmp(key->fallback, "none") == 0;
	return key->idle != NULL ? key->idle : nothing ? key->fallback : NULL;
}

bool traits_is_idle(const struct key *key, const struct key_value *value)
{
	struct key_value idle;
	char wrong[KEYS_SENTENCE_BYTES];
	const char *text = idle_text(key);
	return text != NULL && keys_read(key, text, &idle, wrong) == 0 &&
	       keys_equal(key, value, &idle);
}

void traits_settle(struct factors *factors)
{
	size_t count;
	const struct key *keys = keys_of(KEY_OF_SCENARIO, &count);
	const uint64_t traits = traits_of(factors);
	for (const struct key *key = keys; key < keys + count; key++) {
		struct key_value value = { 0 };
		char wrong[KEYS_SENTENCE_BYTES];
		if ((key->needs & ~key->kept_without & ~traits) == 0 ||
		    (key->kept_in & traits) != 0)
			continue;
		/* A later key must have its fallback, which leaves it out of the point_id. */
		const char *text = key->later ? key->fallback : idle_text(key);
		if (text != NULL)
			(void)keys_read(key, text, &value, wrong);
		keys_store(key, &value, factors);
	}
}

const struct key *traits_refused(const struct factors *factors)
{
	size_t count;
	const struct key *keys = keys_of(KEY_OF_SCENARIO, &count);
	const uint64_t traits = traits_of(factors);
	for (const struct key *key = keys; key < keys + count; key++) {
		struct key_value value;
		if ((key->refused_without & ~traits) == 0 || (traits & TRAIT(LOAD)) == 0)
			continue;
		keys_load(key, factors, &value);
		if (!traits_is_idle(key, &value))
			return key;
	}
	return NULL;
}

void traits_describe(uint64_t traits, char text[KEYS_SENTENCE_BYTES])
{
	uint64_t left = traits;
	const char *joint = " ";
	for (enum trait trait = 0; trait < TRAITS; trait++)
		left &= ~when(traits >> trait & 1, wordings[trait].implies);
	sentence(text, KEYS_SENTENCE_BYTES, "runs with");
	for (enum trait trait = 0; trait < TRAITS; trait++) {
		if ((left >> trait & 1) == 0)
			continue;
		left &= ~traits_first(left);
		sentence_append(text, KEYS_SENTENCE_BYTES, "%s%s", joint, wordings[trait].name);
		joint = left == traits_first(left) ? " and " : ", ";
	}
}

uint64_t traits_first(uint64_t lacking)
{
	return lacking & (~lacking + 1);
}

const char *traits_name(uint64_t lacking)
{
	return wordings[__builtin_ctzll(lacking)].name;
}

bool traits_is_random(const struct factors *factors, uint64_t traits)
{
	size_t count;
	const struct key *keys = keys_of(KEY_OF_SCENARIO, &count);
	for (const struct key *key = keys; key < keys + count; key++) {
		struct key_value value;
		char text[KEYS_TEXT_BYTES];
		if ((key->needs & ~traits) != 0 || !(key->random || key->type == KEY_DISTRIBUTION))
			continue;
		keys_load(key, factors, &value);
		keys_print(key, &value, text);
		if (key->random ? strcmp(text, key->fallback) != 0 : strchr(text, '(') != NULL)
			return true;
	}
	return false;
}
