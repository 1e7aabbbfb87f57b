/* factors.h: what makes one run what it is, for those who do it. What each is called in a scenario
 * file, and what it may be, stands in scenario/keys_table.c. */
#ifndef PERF_FACTORS_H
#define PERF_FACTORS_H

#include <stdbool.h>
#include <stdint.h>

enum {
	KEYS_TEXT_BYTES = 256,     /* room for any value, as text */
	KEYS_SENTENCE_BYTES = 512, /* room for what is wrong with one */
	KEYS_NAME_BYTES = 64       /* of scenarios, the end included */
};

/* The cost model of a simulated run. */
struct costs {
	int64_t server_message_ns;
	int64_t server_kib_ns;
	int64_t client_call_ns;
	int64_t client_message_ns;
	int64_t wakeup_ns;
	int64_t commit_ns;
	int64_t commit_change_ns;
	int64_t sync_ns;
};

/* The value of every scenario key. */
struct factors {
	int64_t engine; /* enum engine_kind */
	int64_t producers;
	int64_t consumers;
	int64_t items; /* of each producer */
	int64_t capacity;
	int64_t payload_bytes;
	int64_t exit_mode; /* enum exit_mode */
	int64_t transport; /* enum transport */
	int64_t link;      /* enum link_kind */
	int64_t rtt_ns;    /* KEYS_NONE: no proxy */
	int64_t jitter_ns;
	int64_t lend; /* enum lend */
	int64_t tenure_ns;
	int64_t storage;    /* enum bounded_buffer_storage */
	int64_t batch;      /* the maximum number of items in one put or get */
	int64_t ack;        /* enum ack */
	int64_t durability; /* enum durability */
	int64_t journal;    /* enum journal */
	int64_t poll_interval_ns;
	int64_t warmup;  /* items of each producer before the measured ones */
	int64_t prefill; /* enum prefill */
	int64_t repetitions;
	int64_t max_repetitions; /* while ci_target is missed; fewer than repetitions: no more */
	int64_t ci_target_ppm;   /* parts per million; 0: none */
	int64_t cooldown_ns;
	int64_t timeout_ns;
	int64_t duration_ns; /* 0: until all items are through */
	int64_t lease_ns;
	int64_t resume_ns;
	int64_t fault_interval_ns;
	int64_t overlap; /* of faults: enum overlap */
	int64_t record;  /* enum record */
	int64_t holders;
	int64_t workers;  /* enum workers_kind */
	int64_t workload; /* enum workload_kind */
	int64_t processes;
	int64_t monitors;
	int64_t kills;
	int64_t mode;    /* enum load_mode */
	int64_t arrival; /* enum arrival */
	int64_t rate;    /* of all arrivals together; UNITS_RATE_PER_S is one per second */
	int64_t max_lag_ns;
	int64_t samples; /* rows of samples.csv per run; 0: none; or SAMPLES_ALL */
	int64_t warmup_ns;
	int64_t drain_ns;
	int64_t interval_ns;
	int64_t trace_bad_rows_ppm;
	int64_t trace_start_ns;
	int64_t trace_speed_ppm;
	int64_t trace_volume_ppm;
	int64_t trace_spread_ns;
	const struct trace *trace_rows; /* no key: what the trace keys select; or NULL */
	bool auto_duration, auto_drain; /* no keys: the trace has set those values */
	int64_t clock;                  /* enum run_clock */
	struct costs costs;
	bool is_probe; /* no key: in a search, items keep their work times across probes */
	char produce_time[KEYS_TEXT_BYTES]; /* as distribution.h reads them */
	char consume_time[KEYS_TEXT_BYTES];
	char hold_time[KEYS_TEXT_BYTES];
	char hold[KEYS_TEXT_BYTES];
	char think[KEYS_TEXT_BYTES];
	char rate_profile[KEYS_TEXT_BYTES]; /* as profile.h reads it */
	char trace[KEYS_TEXT_BYTES];
	char trace_time[KEYS_TEXT_BYTES];
	char trace_work[KEYS_TEXT_BYTES];
	char trace_size[KEYS_TEXT_BYTES];
	char faults[KEYS_TEXT_BYTES]; /* as fault.h reads them */
	char server[KEYS_TEXT_BYTES]; /* KEYS_SPAWN or an endpoint */
	char engine_options[KEYS_TEXT_BYTES];
	char server_cpu[KEYS_TEXT_BYTES];
	char worker_cpus[KEYS_TEXT_BYTES];
};

enum run_clock { RUN_CLOCK_REAL, RUN_CLOCK_VIRTUAL };
enum exit_mode { EXIT_ASYNC, EXIT_CONFIRMED };
enum workers_kind { WORKERS_FORKED, WORKERS_JOINED };
enum prefill { PREFILL_NONE, PREFILL_HALF };
enum record { RECORD_NO, RECORD_YES };
enum overlap { OVERLAP_YES, OVERLAP_NO };
enum journal { JOURNAL_NONE, JOURNAL_PROCESS, JOURNAL_FULL, JOURNAL_ETCD };
enum durability { DURABILITY_DEFAULT, DURABILITY_RELAXED, DURABILITY_PROCESS, DURABILITY_STRICT };
enum transport { TRANSPORT_TCP, TRANSPORT_IPC };
enum link_kind { LINK_PLAIN, LINK_ZEROMQ, LINK_CURVE, LINK_TLS };
enum lend { LEND_NO, LEND_YES };
enum ack { ACK_NO, ACK_YES };
enum load_mode { MODE_CLOSED, MODE_OPEN };
enum arrival { ARRIVAL_CONSTANT, ARRIVAL_POISSON };

#define KEYS_NONE   (-1) /* the value `none` of a number whose key allows it */
#define KEYS_AUTO   (-2) /* likewise `auto` */
#define SAMPLES_ALL INT64_MAX
#define SAMPLES_MAX 1000000 /* rows per run */

#define KEYS_SPAWN   "spawn" /* server: one of its own for each run */
#define KEYS_ANY_CPU "any"   /* server_cpu, worker_cpus: as the system likes */

#endif
