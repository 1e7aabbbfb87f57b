/* keys_table.c: the tables of keys: those of scenarios, of [suite], and of the rules that combine
 * and check scenarios. */
#include "keys.h"

#include "buffer/bounded_buffer.h"
#include "monitor/base/clock.h"
#include "sim/audit/actor.h"
#include "sim/distribution.h"
#include "perf/base/units.h"
#include "perf/engines/engine.h"
#include "simulated.h"
#include "traits.h"
#include "workload.h"

#define SUITE(field)     KEY_OF_SUITE, .offset = offsetof(struct suite_settings, field)
#define SCENARIO(field)  KEY_OF_SCENARIO, .offset = offsetof(struct factors, field)
#define COUNT(low, high) .type = KEY_COUNT, .minimum = (low), .maximum = (high)
#define TIME(low, high)  .type = KEY_TIME, .minimum = (low), .maximum = (high)
#define SIZE(low, high)  .type = KEY_SIZE, .minimum = (low), .maximum = (high)
#define RATE(low, high)  .type = KEY_RATE, .minimum = (low), .maximum = (high)
#define PERCENT(high)    .type = KEY_PERCENT, .maximum = (high)*UNITS_PPM_PER_PERCENT
#define WORD(list)       .type = KEY_WORD, .words = (list)
/* For a key whose value was released as part of the point_id even where it does not apply. */
#define UNSETTLED(traits) .needs = (traits), .kept_without = (traits)
#define COST(field, low, text)                                                                     \
	SCENARIO(costs.field), TIME(low, DMONITOR_NS_PER_S),                                       \
	    .fallback = (text), .sweepable = true, .later = true, .needs = TRAIT(VIRTUAL)

static const char *const transports[] = { "tcp", "ipc", NULL };
static const char *const links[] = { "plain", "zeromq", "curve", "tls", NULL };
static const char *const lends[] = { "no", "yes", NULL };
static const char *const storages[] = { "shared_memory", "variables", "server", NULL };
static const char *const acks[] = { "no", "yes", NULL };
const char *const keys_durabilities[] = { "default", "relaxed", "process", "strict", NULL };
static const char *const journals[] = { "none", "process", "full", "etcd", NULL };
static const char *const workers[] = { "forked", "joined", NULL };
static const char *const overlaps[] = { "yes", "no", NULL };
static const char *const records[] = { "no", "yes", NULL };
static const char *const prefills[] = { "none", "half", NULL };
static const char *const exits[] = { "async", "confirmed", NULL };
static const char *const modes[] = { "closed", "open", NULL };
static const char *const clocks[] = { "real", "virtual", NULL };
static const char *const arrivals[] = { "constant", "poisson", NULL };

static const struct key scenario_keys[] = {
	{ "engine", SCENARIO(engine), WORD(engine_names), .sweepable = true, .fallback = "monitor",
	  .factor = FACTOR_ENGINE,
	  .help = "The implementation to measure: dmonitor (`monitor`), another system or a "
	          "baseline. `performance_test help engines` describes them. A section "
	          "`[engine NAME]` declares an external engine." },
	{ "engine_options", SCENARIO(engine_options), .type = KEY_OPTIONS, .sweepable = true,
	  .fallback = "none", .later = true, .factor = FACTOR_OPTIONS, .title = "%",
	  .heading = "options", .default_unsaid = true, .needs = TRAIT(EXTERNAL),
	  .help = "Options that an external engine receives, such as `prefetch=20 durable=no`. The "
	          "results store them, so pass passwords in environment variables." },
	{ "producers", SCENARIO(producers), COUNT(1, SIMULATED_MAX), .sweepable = true,
	  .fallback = "1", .factor = FACTOR_WORKERS, .title = "p=%", .heading = "PxC",
	  .needs = TRAIT(BUFFER), .help = "Number of processes that put items into the buffer." },
	{ "consumers", SCENARIO(consumers), COUNT(1, SIMULATED_MAX), .sweepable = true,
	  .fallback = "1", .factor = FACTOR_WORKERS, .title = "c=%", .needs = TRAIT(BUFFER),
	  .help = "Number of processes that get items from the buffer. With a fixed number of "
	          "items, each one gets an equal share, unless the engine is external. With a "
	          "`duration`, each one takes the next "
	          "item whenever it is free." },
	{ "items", SCENARIO(items), COUNT(1, 10000000), .sweepable = true, .fallback = "100",
	  .factor = FACTOR_ITEMS, .label = "% items", .needs = TRAIT(LOAD) | TRAIT(COUNTED),
	  .kept_in = TRAIT(FAULT_RUN),
	  .help = "Number of items that each producer puts in the measured phase." },
	{ "capacity", SCENARIO(capacity), COUNT(1, BOUNDED_BUFFER_CAPACITY_MAX), .sweepable = true,
	  .fallback = "10", .factor = FACTOR_CAPACITY, .title = "capacity %", .heading = "cap",
	  .needs = TRAIT(BUFFER) | TRAIT(AUDITED) | TRAIT(BOUNDED),
	  .kept_without = TRAIT(AUDITED) | TRAIT(BOUNDED),
	  .help = "Number of items that the buffer can hold." },
	{ "payload", SCENARIO(payload_bytes),
	  SIZE(sizeof(struct item), BOUNDED_BUFFER_ITEM_BYTES_MAX), .sweepable = true,
	  .fallback = "64 B", .factor = FACTOR_PAYLOAD, .title = "%", .heading = "bytes",
	  .needs = TRAIT(BUFFER), .help = "Size of one item." },
	{ "exit", SCENARIO(exit_mode), WORD(exits), .sweepable = true, .fallback = "async",
	  .factor = FACTOR_EXIT, .label = "% exit",
	  .needs = TRAIT(EXITS) | TRAIT(NO_QUEUE) | TRAIT(SINGLE_CALLS), .idle = "confirmed",
	  .help =
	      "Whether a worker that exits a monitor waits for the server's reply (`confirmed`) or "
	      "continues at once (`async`). Engines that have no asynchronous exit always wait." },
	{ "transport", SCENARIO(transport), WORD(transports), .sweepable = true, .fallback = "tcp",
	  .factor = FACTOR_TRANSPORT,
	  .needs = TRAIT(SERVER) | TRAIT(SPAWNED) | TRAIT(IPC) | TRAIT(UNENCRYPTED),
	  .kept_without = TRAIT(SERVER) | TRAIT(SPAWNED), .idle = "tcp",
	  .help = "How workers connect to the server: by TCP (`tcp`) or by a Unix domain socket "
	          "(`ipc`)." },
	{ "link", SCENARIO(link), WORD(links), .sweepable = true, .fallback = "plain",
	  .later = true, .factor = FACTOR_TRANSPORT, .default_unsaid = true,
	  .needs = TRAIT(DMONITOR), .idle = "plain",
	  .help =
	      "Connection type: plain sockets (`plain`), libzmq sockets (`zeromq`), libzmq "
	      "sockets with CURVE encryption (`curve`), or TLS (`tls`, with a temporary "
	      "certificate from the `openssl` command). Encrypted links always use TCP. An "
	      "existing server is encrypted only if `server` has the prefix `curve+` or `tls+`." },
	{ "rtt", SCENARIO(rtt_ns), TIME(0, DMONITOR_NS_PER_S), .or_none = true, .sweepable = true,
	  .fallback = "none", .later = true, .factor = FACTOR_RTT, .title = "rtt %",
	  .needs = TRAIT(SERVER),
	  .help = "Round-trip time of a simulated network between the workers and the server. A "
	          "proxy delays each direction by half of this time. `none` connects directly; 0 "
	          "uses the proxy without a delay. It cannot be used with `workers = joined`." },
	{ "jitter", SCENARIO(jitter_ns), TIME(0, DMONITOR_NS_PER_S), .sweepable = true,
	  .fallback = "0", .later = true, .factor = FACTOR_JITTER, .title = "jitter %",
	  .needs = TRAIT(SERVER) | TRAIT(NETWORK), .random = true,
	  .help = "The most by which a round trip deviates from `rtt`. Each one-way "
	          "delay is half of a time drawn uniformly from `rtt` minus `jitter` to `rtt` plus "
	          "`jitter`; a negative time counts as 0. Data is never reordered." },
	{ "lend", SCENARIO(lend), WORD(lends), .sweepable = true, .fallback = "no", .later = true,
	  .factor = FACTOR_LEND, .title = "lend=%", .default_unsaid = true,
	  .needs = TRAIT(LENDS) | TRAIT(NO_QUEUE), .idle = "no",
	  .help =
	      "`yes` enables lending (client-side lock caching): after an exit, a worker keeps the "
	      "monitor until another worker requests it." },
	{ "tenure", SCENARIO(tenure_ns), TIME(0, DMONITOR_NS_PER_S), .multiple = 1000,
	  .sweepable = true, .fallback = "100 us", .later = true, .factor = FACTOR_TENURE,
	  .title = "tenure %", .heading = "tenure",
	  .needs = TRAIT(LENDS) | TRAIT(SPAWNED) | TRAIT(LENT), .kept_without = TRAIT(SPAWNED),
	  .help = "How long a worker may continue to use a lent monitor while other workers are "
	          "waiting for it. The library raises a value above 0 to at least a quarter of the "
	          "round-trip time." },
	{ "storage", SCENARIO(storage), WORD(storages), .sweepable = true,
	  .fallback = "shared_memory", .factor = FACTOR_STORAGE,
	  .needs = TRAIT(BUFFER) | TRAIT(STORES),
	  .help = "Where the buffer stores its items: in this machine's shared memory "
	          "(`shared_memory`), in the monitor's variables on the server (`variables`), or "
	          "in a queue of the server (`server`, which requires `engine = monitor`). "
	          "Variables hold at most 16,383 items and at most 1 MiB minus 30 bytes in total; "
	          "each item counts as its payload plus 20 bytes." },
	{ "batch", SCENARIO(batch), COUNT(1, BOUNDED_BUFFER_BATCH_MAX), .sweepable = true,
	  .fallback = "1", .later = true, .factor = FACTOR_BATCH, .title = "batch %",
	  .default_unsaid = true, .needs = TRAIT(BUFFER), .idle = "1",
	  .help = "Maximum number of items in one put or get. A get takes the items that are "
	          "available, and an open-loop put carries those that are due. Throughput, `rate` "
	          "and work times refer to items; put and get latencies refer to calls." },
	{ "ack", SCENARIO(ack), WORD(acks), .sweepable = true, .fallback = "no", .later = true,
	  .factor = FACTOR_ACK, .title = "ack=%", .default_unsaid = true, .needs = TRAIT(BUFFER),
	  .idle = "no",
	  .help = "`yes`: a consumer reserves its items, and acknowledges them with its next get. "
	          "The server delivers the items of a failed consumer again. The engine `monitor` "
	          "then requires `storage = server`." },
	{ "workers", SCENARIO(workers), WORD(workers), .sweepable = true, .fallback = "forked",
	  .help = "`forked`: the harness forks the workers on this machine. `joined`: you start "
	          "each worker, on any machine, with `performance_test join`. `joined` supports "
	          "the workloads `producer_consumer`, `lock` and `mixed`, without faults. A "
	          "dmonitor buffer then requires `storage = variables` or `server`." },
	{ "durability", SCENARIO(durability), WORD(keys_durabilities), .sweepable = true,
	  .fallback = "default", .factor = FACTOR_DURABILITY, .default_unsaid = true,
	  .needs = TRAIT(DURABLE) | TRAIT(SETS_DURABILITY), .kept_without = TRAIT(SETS_DURABILITY),
	  .idle = "default",
	  .help = "Persistence settings of the server. `default` uses each system's default "
	          "settings. `relaxed` keeps all data in memory and syncs nothing to disk. "
	          "`process` and `strict` correspond to `journal = process` and `full`: data "
	          "survives a server crash, or also a power failure." },
	{ "journal", SCENARIO(journal), WORD(journals), .sweepable = true, .fallback = "none",
	  .later = true, .factor = FACTOR_DURABILITY, .title = "journal=%", .default_unsaid = true,
	  .needs = TRAIT(DMONITOR) | TRAIT(SPAWNED),
	  .help = "Persistence of the server. `none`: state is kept in memory only. `process`: "
	          "state survives a server crash; `faults = server` selects this mode in place of "
	          "`none`. `full`: state also survives a power failure. `etcd`: state is stored in "
	          "an etcd that is started for the run." },
	{ "poll_interval", SCENARIO(poll_interval_ns),
	  TIME(DMONITOR_NS_PER_MS, 60 * DMONITOR_NS_PER_S), .multiple = DMONITOR_NS_PER_MS,
	  .sweepable = true, .fallback = "100 ms", .factor = FACTOR_POLL, .title = "every %",
	  .heading = "poll", .needs = TRAIT(POLLS) | TRAIT(POLLS_HERE),
	  .kept_without = TRAIT(POLLS_HERE), .help = "Time between two polling requests." },
	{ "produce_time", SCENARIO(produce_time), .type = KEY_DISTRIBUTION, .sweepable = true,
	  .fallback = "0", .needs = TRAIT(BUFFER) | TRAIT(CLOSED), .kept_in = TRAIT(KILLS),
	  .help = "Time that a producer spends on simulated work before each put." },
	{ "consume_time", SCENARIO(consume_time), .type = KEY_DISTRIBUTION, .sweepable = true,
	  .fallback = "0", .needs = TRAIT(BUFFER) | TRAIT(NO_TRACE_WORK), .kept_in = TRAIT(KILLS),
	  .help = "Time that a consumer spends on simulated work after each get." },
	{ "warmup", SCENARIO(warmup), COUNT(0, 10000000), .sweepable = true, .fallback = "0",
	  .needs = TRAIT(LOAD) | TRAIT(COUNTED), .kept_in = TRAIT(FAULT_RUN),
	  .help = "Number of items that each producer puts in an unmeasured warm-up phase. After "
	          "the warm-up, all workers start the measured phase together." },
	{ "prefill", SCENARIO(prefill), WORD(prefills), .sweepable = true, .fallback = "none",
	  .needs = TRAIT(LOAD) | TRAIT(COUNTED) | TRAIT(ROOMY), .kept_without = TRAIT(ROOMY),
	  .kept_in = TRAIT(FAULT_RUN),
	  .help =
	      "`half` fills the buffer to half its capacity before the measured phase and empties "
	      "it afterwards, so that workers rarely wait for free space or for items. The extra "
	      "items are audited and count in the backlog, but have no item latency. In a run that "
	      "is too short to outweigh them, the item latency columns are empty." },
	{ "repetitions", SCENARIO(repetitions), COUNT(1, 1000), .not_factor = true, .fallback = "3",
	  .help = "Number of runs of each point. A confidence interval needs at least 6 runs." },
	{ "max_repetitions", SCENARIO(max_repetitions), COUNT(0, 1000), .not_factor = true,
	  .fallback = "0", UNSETTLED(TRAIT(TARGET)),
	  .help = "Maximum number of runs of a point that misses its `ci_target`. The value must "
	          "be at least `repetitions`, or 0 for no extra runs." },
	{ "ci_target", SCENARIO(ci_target_ppm), PERCENT(100), .not_factor = true, .fallback = "0",
	  .help =
	      "Target precision; 0 means no target. A point is repeated, up to `max_repetitions` "
	      "runs, until both ends of the 95 % confidence interval of its median throughput are "
	      "within this percentage of the median. Meeting a target takes at least 6 runs." },
	{ "cooldown", SCENARIO(cooldown_ns), TIME(0, 3600 * DMONITOR_NS_PER_S), .not_factor = true,
	  .fallback = "0",
	  .help = "Idle time before each run, except the first run of the suite." },
	{ "server", SCENARIO(server), .type = KEY_SERVER, .fallback = KEYS_SPAWN,
	  .needs = TRAIT(SERVER), .idle = KEYS_SPAWN,
	  .help =
	      "`spawn` starts a new server for each run. An endpoint selects a server that is "
	      "already running; the results then omit the server's CPU time and message counts. "
	      "The dmonitor engines accept every endpoint that the library accepts. Commas form a "
	      "failover list, not a sweep. The prefix `zeromq+`, `curve+` or `tls+` sets `link`." },
	{ "timeout", SCENARIO(timeout_ns), TIME(DMONITOR_NS_PER_S, 86400 * DMONITOR_NS_PER_S),
	  .not_factor = true, .fallback = "5 min", UNSETTLED(TRAIT(LOAD) | TRAIT(NO_FAULT_RUN)),
	  .help = "A run fails if it takes longer than this, including start-up and warm-up. For a "
	          "run with a measured window, the limit is extended by `warmup_time`, `duration` "
	          "and `drain`. With `clock = virtual`, this is simulated time." },
	{ "server_cpu", SCENARIO(server_cpu), .type = KEY_CPUS, .fallback = KEYS_ANY_CPU,
	  .needs = TRAIT(SERVER) | TRAIT(SPAWNED) | TRAIT(REAL), .idle = KEYS_ANY_CPU,
	  .help = "CPUs on which the server may run." },
	{ "worker_cpus", SCENARIO(worker_cpus), .type = KEY_CPUS, .fallback = KEYS_ANY_CPU,
	  .needs = TRAIT(LOAD) | TRAIT(REAL), .kept_without = TRAIT(LOAD), .idle = KEYS_ANY_CPU,
	  .help = "CPUs on which the workers may run. All workers share the same set." },
	{ "duration", SCENARIO(duration_ns), TIME(0, DISTRIBUTION_MAX_NS), .sweepable = true,
	  .fallback = "0", .needs = TRAIT(LOAD),
	  .help = "How long the workers run; 0 means until all items have been consumed. If "
	          "`faults`, `holders` or `record` is also set, the run is a run with faults, "
	          "which supports the workloads `producer_consumer`, `lock` and `mixed`. "
	          "Otherwise, the run has a measured window of this length, preceded by "
	          "`warmup_time` and followed by `drain`." },
	{ "faults", SCENARIO(faults), .type = KEY_FAULTS, .sweepable = true, .fallback = "none",
	  .factor = FACTOR_FAULTS, .label = "%", UNSETTLED(TRAIT(LOAD) | TRAIT(TIMED)),
	  .random = true,
	  .help = "Kinds of fault to inject. Each fault hits a randomly chosen worker, or the "
	          "server. `performance_test help faults` lists the kinds." },
	{ "fault_interval", SCENARIO(fault_interval_ns),
	  TIME(DMONITOR_NS_PER_MS, 3600 * DMONITOR_NS_PER_S), .sweepable = true,
	  .fallback = "100 ms", UNSETTLED(TRAIT(LOAD) | TRAIT(TIMED) | TRAIT(INJECTS)),
	  .help = "Mean time between two faults." },
	{ "overlap", SCENARIO(overlap), WORD(overlaps), .sweepable = true, .fallback = "yes",
	  UNSETTLED(TRAIT(LOAD) | TRAIT(TIMED) | TRAIT(INJECTS)),
	  .help = "Whether a fault may be injected while an earlier fault is still in effect." },
	{ "lease", SCENARIO(lease_ns), TIME(200 * DMONITOR_NS_PER_MS, 3600 * DMONITOR_NS_PER_S),
	  .multiple = DMONITOR_NS_PER_MS, .sweepable = true, .fallback = "5 s",
	  UNSETTLED(TRAIT(LEASED)),
	  .help = "Lease of each worker's session: the session expires if the server receives "
	          "nothing from the worker for this time. In a run with `faults`, other systems "
	          "deliver a job again if it is not acknowledged within this time. "
	          "For `engine = monitor`, it must be at "
	          "least five times the sum of `rtt` and `jitter`. A simulated window with a trace "
	          "or of more "
	          "than 24 h uses 1 h in place of 5 s, to save heartbeats." },
	{ "resume", SCENARIO(resume_ns), TIME(DMONITOR_NS_PER_MS, 60 * DMONITOR_NS_PER_S),
	  .multiple = DMONITOR_NS_PER_MS, .sweepable = true, .fallback = "50 ms",
	  UNSETTLED(TRAIT(DMONITOR) | TRAIT(SPAWNED)),
	  .help = "Reconnect grace period of the server: the time that a "
	          "disconnected worker has to reconnect before its session is closed. Any value "
	          "other than the default is used as given. The default lets the harness choose: a "
	          "run with faults gets 50 ms plus five times the `rtt`, and other runs use the "
	          "server's own release rules." },
	{ "record", SCENARIO(record), WORD(records), .sweepable = true, .fallback = "no",
	  UNSETTLED(TRAIT(DMONITOR) | TRAIT(SPAWNED)), .idle = "no",
	  .help =
	      "`yes` makes the server record every event, and "
	      "forked workers record their calls. With a `duration`, it makes the run a run with "
	      "faults, which requires `engine = monitor` and `workers = forked`. The run fails if "
	      "`monitor_check` finds a rule violation in the records. Recording needs about 3 "
	      "kB of disk space per operation." },
	{ "holders", SCENARIO(holders), COUNT(0, 1024), .sweepable = true, .fallback = "0",
	  UNSETTLED(TRAIT(LOAD) | TRAIT(TIMED)),
	  .help = "Number of additional processes. Each one repeatedly holds the monitor for "
	          "`hold_time`, signals the buffer's conditions to cause spurious wakeups, exits, "
	          "and pauses for `hold_time`." },
	{ "hold_time", SCENARIO(hold_time), .type = KEY_DISTRIBUTION, .sweepable = true,
	  .fallback = "1 ms", UNSETTLED(TRAIT(LOAD) | TRAIT(TIMED) | TRAIT(HOLDERS)),
	  .help = "How long each of the `holders` holds the monitor, and how long it pauses "
	          "afterwards. The processes of a lock workload use `hold` instead." },
	{ "workload", SCENARIO(workload), WORD(workload_names), .sweepable = true,
	  .fallback = "producer_consumer", .factor = FACTOR_WORKLOAD,
	  .help = "What the workers do. `producer_consumer`: pass items through a bounded buffer. "
	          "`lock`: enter and exit a monitor. `ping_pong`: pairs of processes wake each "
	          "other in turn. `broadcast`: one process wakes all the others. `mixed`: "
	          "`producer_consumer` and `lock` at the same time. `lock`, `ping_pong`, "
	          "`broadcast` and `mixed` require a `duration`. `killed_holder`, `killed_waiter` "
	          "and `stopped_holder` kill the owner, kill a waiter or stop the owner, and "
	          "measure the time until another process makes progress." },
	{ "processes", SCENARIO(processes), COUNT(1, SIMULATED_MAX), .sweepable = true,
	  .fallback = "2", .factor = FACTOR_WORKERS, .needs = TRAIT(PROCESSES),
	  .help =
	      "In the workloads `lock` and `mixed`: the number of processes that enter and exit. "
	      "In `ping_pong`: the number of processes, which must be even. In `broadcast`: the "
	      "number of waiters; each monitor also has one process that broadcasts." },
	{ "monitors", SCENARIO(monitors), COUNT(1, SIMULATED_MAX), .sweepable = true,
	  .fallback = "1", .factor = FACTOR_MONITORS, .label = "% monitors",
	  .needs = TRAIT(LOAD) | TRAIT(TIMED), .kept_without = TRAIT(TIMED),
	  .refused_without = TRAIT(TIMED), .idle = "1",
	  .help = "Number of monitors. The processes are distributed among the monitors. If the "
	          "workload `lock` has more monitors than processes, each process cycles through "
	          "its own share of them." },
	{ "hold", SCENARIO(hold), .type = KEY_DISTRIBUTION, .sweepable = true, .fallback = "0",
	  .factor = FACTOR_HOLD, .label = "hold %", .needs = TRAIT(HOLDS),
	  .help = "How long a process holds the monitor each time it enters or, in `ping_pong`, "
	          "before it wakes its partner." },
	{ "think", SCENARIO(think), .type = KEY_DISTRIBUTION, .sweepable = true, .fallback = "0",
	  .factor = FACTOR_THINK, .label = "think %", .needs = TRAIT(THINKS) | TRAIT(CLOSED),
	  .help = "How long a process pauses before each enter. Producers and consumers use "
	          "`produce_time` and `consume_time` instead." },
	{ "kills", SCENARIO(kills), COUNT(1, 1000), .sweepable = true, .fallback = "3",
	  .needs = TRAIT(KILLS),
	  .help = "Number of processes that a run kills or stops, one after another." },
	{ "mode", SCENARIO(mode), WORD(modes), .sweepable = true, .fallback = "closed",
	  .factor = FACTOR_MODE, .needs = TRAIT(LOAD) | TRAIT(TIMED),
	  .refused_without = TRAIT(TIMED), .idle = "closed",
	  .help = "`closed` (closed loop): each worker starts its next operation when its previous "
	          "operation completes. `open` (open loop): operations arrive at `rate`, whether "
	          "or not earlier operations have completed, and response times are measured from "
	          "the scheduled arrival." },
	{ "arrival", SCENARIO(arrival), WORD(arrivals), .sweepable = true, .fallback = "constant",
	  .factor = FACTOR_MODE, .needs = TRAIT(LOAD) | TRAIT(OPEN) | TRAIT(NO_TRACE),
	  .random = true,
	  .help = "Whether operations arrive at equal intervals (`constant`) or at independent "
	          "random times (`poisson`)." },
	{ "rate", SCENARIO(rate), RATE(UNITS_RATE_PER_H, UNITS_RATE_MAX), .sweepable = true,
	  .fallback = "100/s", .factor = FACTOR_RATE, .title = "%",
	  .needs = TRAIT(LOAD) | TRAIT(OPEN) | TRAIT(NO_TRACE) | TRAIT(NO_PROFILE),
	  .help = "Total number of arrivals per second over all producers, lock processes and "
	          "broadcasters." },
	{ "rate_profile", SCENARIO(rate_profile), .type = KEY_PROFILE, .sweepable = true,
	  .fallback = "none", .later = true, .factor = FACTOR_PROFILE, .title = "%",
	  .heading = "profile", .default_unsaid = true,
	  .needs = TRAIT(LOAD) | TRAIT(OPEN) | TRAIT(NO_TRACE),
	  .help = "An arrival rate that changes, which replaces `rate`. A step "
	          "is `RATE for TIME`, a linear ramp `RATE to RATE over TIME`, or a group `N times "
	          "(STEPS)`; `0/s` is a pause. The profile starts with the measured window and "
	          "repeats until the window ends, unless its last step is only a `RATE`, which "
	          "then holds. The warm-up uses the mean rate of a profile that repeats, and "
	          "otherwise the initial rate. Example: `100/s for 1 s then "
	          "2000/s for 500 ms then 100/s`." },
	{ "trace", SCENARIO(trace), .type = KEY_TEXT, .fallback = "none", .later = true,
	  .needs = TRAIT(LOAD) | TRAIT(OPEN),
	  .help =
	      "A CSV file with one request per row, relative to the scenario file. Its times "
	      "replace `rate`, `rate_profile` and `arrival`. With a trace, `mode` defaults to "
	      "`open`, `duration` to the rest of the trace, `warmup_time` to 0, and `drain` and "
	      "`max_lag` to `auto`. The limits are 10,000,000 rows and 1 GiB." },
	{ "trace_time", SCENARIO(trace_time), .type = KEY_TEXT, .fallback = "none", .later = true,
	  .needs = TRAIT(TRACE),
	  .help = "The trace's column of arrival times: `COLUMN` for ISO 8601 times, or `COLUMN * "
	          "UNIT` for numbers, such as `timestamp_ms * 1 ms`. The earliest row arrives at "
	          "time 0." },
	{ "trace_work", SCENARIO(trace_work), .type = KEY_TEXT, .fallback = "none", .later = true,
	  .needs = TRAIT(TRACE) | TRAIT(BUFFER) | TRAIT(AUDITED),
	  .help = "The consumer's work for each row, as `COLUMN * UNIT`, such as `tokens * 20 ms`. "
	          "It replaces `consume_time`." },
	{ "trace_size", SCENARIO(trace_size), .type = KEY_TEXT, .fallback = "none", .later = true,
	  .needs = TRAIT(TRACE) | TRAIT(BUFFER) | TRAIT(AUDITED),
	  .help = "The size of each row's item, as `COLUMN * UNIT`, such as `length * 1 B`. "
	          "`payload` then defaults to the largest size. A size below 8 B is raised; one "
	          "above `payload` is cut, and counted in `trace_sizes_cut`." },
	{ "trace_start", SCENARIO(trace_start_ns), TIME(0, DISTRIBUTION_MAX_NS), .sweepable = true,
	  .fallback = "0", .later = true, .title = "from %", .needs = TRAIT(TRACE),
	  .help = "The time in the trace at which the measured window starts. A `warmup_time` "
	          "replays the rows before it." },
	{ "trace_speed", SCENARIO(trace_speed_ppm), PERCENT(INT64_C(10000000)),
	  .minimum = UNITS_PPM_PER_PERCENT / 100, .sweepable = true, .fallback = "100 %",
	  .later = true, .factor = FACTOR_SPEED, .title = "speed %", .heading = "speed",
	  .needs = TRAIT(TRACE),
	  .help = "The speed of the replay. `200 %` halves the gaps between arrivals and leaves "
	          "the work unchanged. `duration` and `warmup_time` are times of the replay." },
	{ "max_lag", SCENARIO(max_lag_ns), TIME(DMONITOR_NS_PER_MS, DISTRIBUTION_MAX_NS),
	  .or_auto = true, .sweepable = true, .fallback = "10 s",
	  .needs = TRAIT(LOAD) | TRAIT(OPEN),
	  .help = "An operation that would start more than this time after its scheduled arrival "
	          "is skipped and counted in `ops_skipped`. `auto` skips no row of a trace, and is "
	          "10 s otherwise." },
	{ "samples", SCENARIO(samples), .type = KEY_SAMPLES, .not_factor = true, .fallback = "none",
	  .needs = TRAIT(LOAD), .random = true,
	  .help = "Writes one row per measured operation to `samples.csv`: for `all` operations, "
	          "or for a uniform random sample of this many operations per run. The limit is "
	          "1,000,000 rows (about 100 MB) per run. A run with more operations gets a "
	          "uniform sample, a warning and a count in `samples_dropped`." },
	{ "warmup_time", SCENARIO(warmup_ns), TIME(0, DISTRIBUTION_MAX_NS), .sweepable = true,
	  .fallback = "1 s", .needs = TRAIT(LOAD) | TRAIT(TIMED) | TRAIT(WINDOW), .idle = "0",
	  .help =
	      "Length of the unmeasured warm-up before the measured window (see `duration`). The "
	      "warm-up applies the same load, which continues into the window without a pause." },
	{ "drain", SCENARIO(drain_ns), TIME(0, DISTRIBUTION_MAX_NS), .or_auto = true,
	  .sweepable = true, .fallback = "2 s", .needs = TRAIT(LOAD) | TRAIT(DRAINS), .idle = "0",
	  .help = "How long operations that started in the measured window (see `duration`) may "
	          "continue after the window ends. An operation that takes longer is counted in "
	          "`ops_unfinished`, and its age at that moment is used as its latency. `auto` "
	          "leaves time for all the work of a trace, and is 2 s otherwise. With an "
	          "external engine, or `faults` on another system, a job is lost if it is still "
	          "missing when nothing has been delivered for this time." },
	{ "interval", SCENARIO(interval_ns), TIME(DMONITOR_NS_PER_MS, DISTRIBUTION_MAX_NS),
	  .or_auto = true, .not_factor = true, .fallback = "auto", .former = "100 ms",
	  .needs = TRAIT(LOAD) | TRAIT(TIMED),
	  .help = "The time that one row of `timeseries.csv` covers. A run has at most 4,096 "
	          "intervals, and fewer with more than 64 real workers. `auto` is 100 ms if that "
	          "fits, and otherwise a round time that fits and divides the window into at most "
	          "500 intervals. A run with faults doubles the interval until it "
	          "fits." },
	{ "clock", SCENARIO(clock), WORD(clocks), .sweepable = true, .fallback = "real",
	  .later = true, .factor = FACTOR_CLOCK, .default_unsaid = true,
	  .help = "`real` measures processes on this machine; `producers`, `consumers` and "
	          "`processes` are then limited to 1,024 each, and `monitors` to 65,536. `virtual` "
	          "simulates the run: the same workers, library and server core run in virtual "
	          "time, and the `cost_` keys set how long their work takes. `performance_test "
	          "calibrate` measures these costs." },
	{ "cost_server_message", COST(server_message_ns, 0, "5 us"),
	  .help = "Server time for each message that it receives or sends." },
	{ "cost_server_kib", COST(server_kib_ns, 0, "300 ns"),
	  .help = "Additional server time for each KiB of a message, charged by the byte." },
	{ "cost_client_call", COST(client_call_ns, 1, "100 ns"),
	  .help = "Client time for each call, such as enter, exit, put or get, even if the call "
	          "sends no message." },
	{ "cost_client_message", COST(client_message_ns, 0, "7 us"),
	  .help = "Client time for each message that it receives or sends." },
	{ "cost_wakeup", COST(wakeup_ns, 0, "60 us"),
	  .help = "Time to wake the sleeping receiver of a message. It delays each message unless "
	          "`rtt = none`, and occupies neither the server nor the client." },
	{ "cost_commit", COST(commit_ns, 0, "4 us"), .former = "45 us",
	  .help = "Server time for each commit to the `journal`. Requests that are waiting "
	          "together share one commit (group commit)." },
	{ "cost_commit_change", COST(commit_change_ns, 0, "500 ns"), .former = "3 us",
	  .help = "Additional server time for each changed object in a commit, such as a session, "
	          "a monitor or an item." },
	{ "cost_sync", COST(sync_ns, 0, "200 us"),
	  .help = "Additional server time for each commit with `journal = full`." },
};

_Static_assert(sizeof(scenario_keys) / sizeof(scenario_keys[0]) <= KEYS_PER_SECTION_MAX,
               "raise KEYS_PER_SECTION_MAX");

static const char *const orders[] = { "interleaved", "sequential", "random", NULL };
static const char *const quicks[] = { "no", "yes", NULL };

static const struct key suite_keys[] = {
	{ "schema", SUITE(schema), COUNT(1, 1), .fallback = "1",
	  .help = "Version of the scenario file syntax. A program that does not support the given "
	          "version rejects the file." },
	{ "name", SUITE(name), .type = KEY_NAME, .fallback = "",
	  .help = "Name of the suite, used for its run directory and in the results. The default "
	          "is the file name without `.ini`." },
	{ "description", SUITE(description), .type = KEY_TEXT, .fallback = "",
	  .help = "One line that describes what the suite measures." },
	{ "order", SUITE(order), WORD(orders), .fallback = "interleaved",
	  .help = "Order of the runs. `interleaved` runs every point once, then every point again, "
	          "so that changes in the machine's speed affect all points equally. `random` does "
	          "the same, but shuffles the points in each round, using `seed`. `sequential` "
	          "runs all repetitions of a point before the next point." },
	{ "seed", SUITE(seed), COUNT(0, INT64_MAX), .fallback = "1",
	  .help = "Seed for everything that is chosen at random: work times, arrivals, faults and "
	          "the `random` order. Each run derives its own seed from this value." },
	{ "repetitions", SUITE(repetitions), COUNT(1, 1000), .fallback = "3",
	  .help = "Number of runs of each point, for scenarios that do not set `repetitions` "
	          "themselves." },
	{ "max_repetitions", SUITE(max_repetitions), COUNT(0, 1000), .fallback = "0",
	  .help = "Maximum number of runs of a point that misses its `ci_target`, for scenarios "
	          "that do not set `max_repetitions` themselves." },
	{ "ci_target", SUITE(ci_target_ppm), PERCENT(100), .fallback = "0",
	  .help = "Target precision of each point's median throughput, for scenarios that do not "
	          "set `ci_target` themselves." },
	{ "cooldown", SUITE(cooldown_ns), TIME(0, 3600 * DMONITOR_NS_PER_S), .fallback = "0",
	  .help = "Idle time before each run except the first, for scenarios that do not set "
	          "`cooldown` themselves." },
	{ "max_total", SUITE(max_total_ns), TIME(0, DISTRIBUTION_MAX_NS), .fallback = "0",
	  .help = "Time limit for the whole suite; 0 means no limit. The suite does not start if "
	          "its estimated duration exceeds the limit, and no further run starts once the "
	          "limit has passed. `run --yes` ignores the limit." },
	{ "quick", SUITE(quick), WORD(quicks), .fallback = "no",
	  .help = "`yes` has the same effect as `run --quick`: each point runs once, the runs are "
	          "shortened, and every result row is marked as quick." },
};

static const struct key rule_keys[] = {
	{ "extends", KEY_OF_RULES, KEY_SCENARIO, .fallback = "",
	  .help = "Starts this scenario as a copy of the named scenario instead of `[defaults]`. "
	          "Keys in this section, including `skip` and `expect`, replace the copied values. "
	          "Allowed only in `[scenario NAME]`." },
	{ "include", KEY_OF_RULES, KEY_FILES, .fallback = "",
	  .help =
	      "Adds the keys in these files to the current section, which may also be `[suite]`. "
	      "The files must not contain sections. Keys that the section sets itself take "
	      "precedence. A relative path is resolved from the directory of the scenario file." },
	{ "skip", KEY_OF_RULES, KEY_SKIPS, .fallback = "none",
	  .help = "Omits every point that matches all `KEY=VALUE` pairs of a group. Spaces "
	          "separate the pairs and commas separate the groups. Each pair names one value of "
	          "an axis. For example, `skip = producers=8 capacity=1, payload=1 KiB` omits the "
	          "points with 8 producers and capacity 1, and all points with 1 KiB items." },
	{ "expect", KEY_OF_RULES, KEY_EXPECTATIONS, .fallback = "none",
	  .help = "Conditions that every run must meet, separated by commas, for example `expect = "
	          "audit = ok, put_p99_ns <= 50 ms`. Each condition names a result column (see "
	          "`performance_test help columns`). The name of a text column alone means `COLUMN "
	          "= ok`. An empty cell fails its condition: a p99 needs 1,000 operations per run, "
	          "and a p99.9 needs 10,000. `run` prints PASS or FAIL for each condition, and "
	          "exits with status 3 if any condition fails." },
	{ "search", KEY_OF_RULES, KEY_SEARCH, .fallback = "none",
	  .help =
	      "Finds the lowest or highest value of a numeric axis at which every run meets "
	      "`expect` and sustains the load, for example `search = lowest consumers` with "
	      "`consumers = 1 .. 64`. The axis is bisected for each combination of the other "
	      "axes, and its ranges may have more than 256 values. `run` prints the answer, and "
	      "exits with status 3 if no value passes." },
};

const struct key *keys_of(enum key_section section, size_t *count)
{
	switch (section) {
	case KEY_OF_SUITE:
		*count = sizeof(suite_keys) / sizeof(suite_keys[0]);
		return suite_keys;
	case KEY_OF_RULES:
		*count = sizeof(rule_keys) / sizeof(rule_keys[0]);
		return rule_keys;
	default:
		*count = sizeof(scenario_keys) / sizeof(scenario_keys[0]);
		return scenario_keys;
	}
}
