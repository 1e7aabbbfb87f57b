"""The manual's tables of measured figures. Each table replaces the block of the same name in a page."""
from collections.abc import Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any, NamedTuple

from figures import Figure, Step, ratio

Cell = Figure | str
Where = Mapping[str, Any]
MS = 1_000_000
RTTS_MS = (1, 5, 20)
SIGNALS_PER_KILL = 4
LOCKS = {"monitor": "dmonitor", "redis": "Redis, list", "redis-lease": "Redis, lease", "valkey": "Valkey, lease",
         "postgresql": "PostgreSQL", "zookeeper": "ZooKeeper", "etcd-grpc": "etcd", "etcd-lock": "etcd, lock service",
         "syncmanager": "Python SyncManager", "sysv": "System V semaphore", "local": "pthread mutex"}
QUEUES = {"redis": "Redis list", "valkey": "Valkey list", "nats": "NATS JetStream", "syncmanager": "Python SyncManager",
          "postgresql": "PostgreSQL", "etcd-grpc": "etcd", "zookeeper": "ZooKeeper"}
STORAGES = {"server": "dmonitor queue", "variables": "dmonitor buffer in variables",
            "shared_memory": "dmonitor buffer in shared memory"}
PROCESSES: dict[str, Where] = {"1 process": {"processes": 1}, "8 processes": {"processes": 8}}
PAIRS: dict[str, Where] = {"1 × 1": {"producers": 1}, "8 × 8": {"producers": 8}}
WITH_REDIS: dict[str, Where] = {"dmonitor": {"engine": "monitor"}, "Redis": {"engine": "redis"}}
NETWORKS: dict[str, Where] = {f"RTT {rtt} ms": {"rtt_ns": rtt * MS} for rtt in RTTS_MS}


class Table(NamedTuple):
    name: str
    headings: Sequence[str]  # the first heading is above the row labels
    rows: Mapping[str, Sequence[Cell]]
    ratios: Mapping[int, tuple[str, Sequence[str]]] = {}  # the heading and the cells of the ratios that follow a column


def paired(table: Table) -> Table:
    """Add ratios to a table whose first column is dmonitor, and whose other columns are other systems."""
    return table._replace(ratios={column: ("Ratio", [ratio(row[0], row[column]) for row in table.rows.values()])
                                  for column in range(1, len(table.headings) - 1)})


def ranked(table: Table) -> Table:
    """Add ratios to a table whose first row is dmonitor, and whose other rows are other systems."""
    return table._replace(ratios={column: ("Ratio", [ratio(cells[0], cell) for cell in cells])
                                  for column, cells in enumerate(zip(*table.rows.values()))})


def against(table: Table, system: str, theirs: Sequence[Cell]) -> Table:
    """Add ratios to a table whose rows are modes of dmonitor. `theirs` is the other system's row."""
    return table._replace(ratios={column: (f"Ratio to {system}", [ratio(row[column], cell) for row in table.rows.values()])
                                  for column, cell in enumerate(theirs)})


def point(scenario: str, engine: str = "monitor", **where: object) -> Where:
    return {"scenario": scenario, "engine": engine, **where}


def rates(step: Step, name: str, corner: str, rows: Mapping[str, Where], columns: Mapping[str, Where]) -> Table:
    """Return a table of throughputs. A cell has the settings of both its row and its column."""
    return Table(name, [f"{corner} (operations/s)", *columns],
                 {label: [step.rate(**{**row, **column}) for column in columns.values()] for label, row in rows.items()})


def locks(main: Step) -> Iterator[Table]:
    engines = [engine for engine in LOCKS if engine not in ("sysv", "local")]
    yield ranked(rates(main, "lock", "Lock", {
        **{LOCKS[engine]: point("lock", engine) for engine in engines},
        **{f"{LOCKS[engine]}, without disk syncs": point("lock-no-sync", engine) for engine in ("zookeeper", "etcd-grpc")},
    }, PROCESSES))
    yield Table("lock latency", ["Time to acquire the lock (µs)", "1 process, median", "1 process, p99", "8 processes, median",
                                 "8 processes, p99"],
                {LOCKS[engine]: [main.figure(column, "µs", **point("lock", engine, processes=processes))
                                 for processes in (1, 8) for column in ("enter_p50_ns", "enter_p99_ns")]
                 for engine in ("monitor", "redis", "redis-lease", "postgresql")})
    yield ranked(rates(main, "wakeups", "Condition variable", {label: point("wake-up", engine) for engine, label in (
        ("monitor", "dmonitor"), ("redis", "Redis, emulated with lists"), ("syncmanager", "Python SyncManager"),
        ("local", "pthread, one machine only"))}, {"2 processes": {}}))


def buffers(main: Step) -> Iterator[Table]:
    queues = rates(main, "producers and consumers", "Items of 64 B",
                   {label: point("queue", engine) for engine, label in {"monitor": STORAGES["server"], **QUEUES}.items()}, PAIRS)
    yield ranked(queues)
    yield against(rates(main, "monitor buffers", "Items of 64 B", {
        label: point("buffer", storage=storage) for storage, label in STORAGES.items() if storage != "server"
    }, PAIRS), "Redis", queues.rows["Redis list"])
    large = rates(main, "large items", "Items of 16 KiB", {
        **{label: point("large-items", storage=storage) for storage, label in STORAGES.items()},
        "Redis list": point("large-items", "redis"),
    }, PAIRS)
    yield against(large, "Redis", large.rows["Redis list"])
    yield ranked(rates(main, "queues", "Acknowledged items", {label: point("acknowledgements", engine) for engine, label in (
        ("monitor", "dmonitor"), ("redis", "Redis stream"), ("beanstalkd", "beanstalkd"), ("nats", "NATS JetStream"))
    }, {"4 × 4": {}}))
    yield paired(rates(main, "batches", "Batches of 100, 4 × 4", {
        "Unacknowledged (Redis: list)": point("batches", ack="no"),
        "Acknowledged (Redis: stream)": point("batches", ack="yes"),
    }, WITH_REDIS))
    yield paired(rates(main, "one machine", "Workload", {
        **{f"Lock, {label}": {"scenario": "lock-one-machine", **where} for label, where in PROCESSES.items()},
        **{f"Buffer, {label}": {"scenario": "buffer-one-machine", **where} for label, where in PAIRS.items()},
    }, {"dmonitor": {"engine": "monitor"}, "System V": {"engine": "sysv"}, "pthread": {"engine": "local"}}))


def default_buffer(step: Step) -> Table:
    points: dict[str, Where] = {
        "1 × 1": {"scenario": "pair"},
        **{f"8 × 8, capacity {capacity}": {"scenario": "crowd", "capacity": capacity} for capacity in (1, 10, 100)},
        "8 × 8, 100 µs of work": {"scenario": "work"},
        "8 × 8, RTT 1 ms": {"scenario": "distant"}}
    return paired(rates(step, "default buffer", "Capacity 10 unless stated", points, {
        "Default": {"engine": "monitor", "lend": "adaptive"}, "Redis list": {"engine": "redis"},
        "`lend = no`": {"engine": "monitor", "lend": "no"}}))


def networks(main: Step) -> Iterator[Table]:
    queues = rates(main, "network queues", "8 × 8", {
        "dmonitor queue": point("network-queue", storage="server"),
        "dmonitor buffer in variables": point("network-queue", storage="variables"),
        "The same buffer, asynchronous exits and lending": point("network-lent-buffer"),
        "Redis list": point("network-queue", "redis"),
    }, NETWORKS)
    yield against(queues, "Redis", queues.rows["Redis list"])
    yield paired(rates(main, "network locks", "Lock", {
        f"{label}, {network}": point("network-lock", **where, **rtt)
        for label, where in PROCESSES.items() for network, rtt in NETWORKS.items()
    }, WITH_REDIS))


def lending(main: Step) -> Iterator[Table]:
    lent: Where = {"lend": "yes", "tenure_ns": 100_000}
    yield rates(main, "lending", "Asynchronous exits", {
        **{f"Lock, {label}": point("lent-lock", **where) for label, where in PROCESSES.items()},
        **{f"Buffer in variables, {label}": point("lent-buffer", capacity=10, **where) for label, where in PAIRS.items()},
        "Buffer in variables, 1 × 1, capacity 1": point("lent-buffer", capacity=1, producers=1),
    }, {"Without lending": {"lend": "no"}, "With lending": lent})
    modes = {"dmonitor without lending": point("lent-lock", lend="no"),
             "Redis, list": point("lent-lock", "redis"),
             "dmonitor, tenure of 100 µs (default)": point("lent-lock", **lent),
             **{f"dmonitor, tenure of {tenure} ms": point("lent-lock", tenure_ns=tenure * MS) for tenure in (1, 10)}}
    waits = Table("longest wait", ["Longest wait for the lock (ms)", "8 processes", "32 processes"],
                  {label: [main.figure("longest_wait_ns", "ms", processes=processes, **where) for processes in (8, 32)]
                   for label, where in modes.items()})
    yield against(waits, "Redis", waits.rows["Redis, list"])


def journals(main: Step, production: Step, production_full: Step) -> Iterator[Table]:
    workloads: dict[str, tuple[str, Where]] = {
        **{f"Lock, {label}": ("lock", where) for label, where in PROCESSES.items()},
        **{f"Queue, {label}": ("queue", where) for label, where in PAIRS.items()},
        "Queue, 4 × 4, acknowledged batches of 100": ("batches", {})}
    for journal, durability, appendfsync, tls in (("process", "process", "everysec", production),
                                                  ("full", "strict", "always", production_full)):
        systems = "dmonitor", f"Redis, `appendfsync {appendfsync}`"
        yield paired(Table(f"sync {journal}", [f"`--sync {journal}` (operations/s)", *systems], {
            label: [main.rate(f"journal-{kind}", journal=journal, **where),
                    main.rate(f"aof-{kind}", durability=durability, **where)]
            for label, (kind, where) in workloads.items()}))
        yield paired(Table(f"production {journal}", [f"TLS and `--sync {journal}` (operations/s)", *systems], {
            label: [tls.rate(f"{kind}-{journal}", link="tls", **system, **where) for system in WITH_REDIS.values()]
            for label, (kind, where) in workloads.items()}))
    buffer = rates(production, "production buffer", "TLS and `--sync process`", {STORAGES["variables"]: point("buffer")},
                   {"8 × 8": {}})
    yield against(buffer, "Redis", [production.rate("queue-process", engine="redis", producers=8)])
    etcd = rates(main, "etcd journal", "Workload",
                 {label: point(f"journal-{kind}", **where) for label, (kind, where) in workloads.items()},
                 {"Journal in etcd": {"journal": "etcd"}})
    yield etcd._replace(ratios={0: ("Ratio to etcd's own lock or queue", [
        "–" if kind == "batches" else ratio(etcd.rows[label][0], main.rate(kind, engine="etcd-grpc", **where))
        for label, (kind, where) in workloads.items()])})
    yield rates(main, "journal and lending", "Asynchronous exits and lending", {"Lock, 8 processes": point("journal-lent-lock")},
                {"`--sync process`": {"journal": "process"}, "`--sync full`": {"journal": "full"}, "etcd": {"journal": "etcd"}})


def options(main: Step, no_spin: Step, program: Step) -> Iterator[Table]:
    yield rates(main, "transports", "Workload", {
        **{f"Lock, {label}": point("link-lock", **where) for label, where in PROCESSES.items()},
        "Queue, 8 × 8": point("link-queue"),
    }, {"TLS (`tls+tcp://`)": {"link": "tls"}, "libzmq (`zeromq+tcp://`)": {"link": "zeromq"},
        "CURVE (`curve+tcp://`)": {"link": "curve"}})
    yield rates(no_spin, "spinning", "Workload", {
        **{f"Lock, {label}": point("lock", **where) for label, where in PROCESSES.items()},
        **{f"Queue, {label}": point("queue", **where) for label, where in PAIRS.items()},
    }, {"Without spinning": {}})
    yield paired(Table("spinning waits", ["Longest wait, with spinning (ms)", *WITH_REDIS], {
        label: [main.figure("longest_wait_ns", "ms", **where, **system) for system in WITH_REDIS.values()]
        for label, where in (("Lock, 1 process", {"scenario": "lock", "processes": 1}),
                             ("Queue, 8 × 8", {"scenario": "queue", "producers": 8}))}))
    yield Table("program call", ["Language of the program", "Time per call (µs)"],
                {"Python": [program.figure("enter_p50_ns", "µs", scenario="call")]})
    yield rates(main, "overhead", "Engine `null`", {
        "Items of 64 B": point("overhead", "null", payload_bytes=64),
        "Items of 16 KiB": point("overhead", "null", payload_bytes=16384),
    }, {"1 × 1": {}})


def client_failures(main: Step) -> Iterator[Table]:
    def recovery(scenario: str, engine: str) -> Cell:
        where = point(scenario, engine)
        if scenario == "killed-waiter" and engine not in ("monitor", "redis", "redis-lease", "syncmanager", "local"):
            return "no condition variables"
        kills, stuck, lost = (main.total(column, **where) for column in ("kills", "kills_stuck", "signals_lost"))
        if lost:
            return f"{lost} of {kills * SIGNALS_PER_KILL} signals lost"
        if stuck:
            return "never" if stuck == kills else f"never, in {stuck} of {kills} failures"
        return main.figure("gone_on_median_ns", "ms", **where)

    yield Table("client failures", ["Recovery time (ms)", "Owner killed", "Owner stopped", "Waiter killed"],
                {label: [recovery(scenario, engine) for scenario in ("killed-holder", "stopped-holder", "killed-waiter")]
                 for engine, label in LOCKS.items() if engine not in ("valkey", "etcd-lock")})


def server_failures(reference: Path) -> Iterator[Table]:
    restarts = Step(reference, "restarts", "faults.csv")
    failover, partitions = Step(reference, "failover"), Step(reference, "partitions")
    yield Table("restarts", ["Buffer and journal", "Recovery time (s)"], {
        label: [restarts.figure("gone_on_ns", "s", scenario=scenario, fault="server")]
        for scenario, label in (("memory", "Shared memory, `--sync process`"), ("variables", "Variables, `--sync full`"))})
    yield Table("crashes", ["System", "Outage (s)"], {
        label: [failover.figure("outage_s", "s", system=system)] for system, label in (
            ("dmonitor, one server, restarted", "dmonitor with a journal file, restarted immediately"),
            ("ZooKeeper", "ZooKeeper, leader of three killed"), ("etcd", "etcd, leader of three killed"))})
    yield Table("failover", ["Fault", "Outage (s)", "Lost sessions"], {
        f"{row['description']} (`{row['fault']}`)": [partitions.figure("outage_s", "s", fault=row["fault"]),
                                                     str(partitions.total("lost_sessions", fault=row["fault"]))]
        for row in partitions.rows.values()})


def python(step: Step) -> Iterator[Table]:
    yield paired(Table("python", ["Client CPU time (µs)", "dmonitor", "redis-py"], {
        "`{}`:{}".format(*row["case"].split(":")): [step.figure("cpu_us", "µs", case=row["case"], client=client)
                                                    for client in ("dmonitor", "redis-py")]
        for row in step.rows.values()}))


def search(step: Step) -> Iterator[Table]:
    measures = ("real time", "wall_s", "s"), ("CPU time", "cpu_s", "s"), ("peak memory", "peak_mb", "MB")
    yield paired(Table("search", ["Requests in the log", "dmonitor", "SimPy"], {
        f"{int(row['requests']):,}: {label} ({unit})": [step.figure(column, unit, requests=row["requests"], program=program)
                                                        for program in ("harness", "SimPy")]
        for row in step.rows.values() for label, column, unit in measures}))


def simulation(reference: Path) -> Iterator[Table]:
    validation, scale = Step(reference, "validation"), Step(reference, "scale")
    groups = {**{f"`rtt = {rtt} ms`": f"{rtt} ms" for rtt in RTTS_MS}, "Loopback (reported only)": "loopback",
              "Calls within a loan, any network (reported only)": "in a loan"}
    yield Table("accuracy", ["Error of the prediction (%)", "Throughput", "Median latency"], {
        label: [validation.figure("error", "%", 100, metric=metric, group=group) for metric in ("throughput", "latency")]
        for label, group in groups.items()})
    yield Table("theory", ["Error of the prediction (%)", "Mean wait"], {
        group: [validation.figure("error", "%", 100, metric="wait", group=group)] for group in ("M/M/1", "M/D/1", "M/M/4")})
    yield Table("scale", ["Clients", "Real time (s)", "Peak memory (GB)"], {
        f"{int(row['clients']):,}": [scale.figure("real_time_s", "s", clients=row["clients"]),
                                     scale.figure("max_rss_kib", "GB", 1024e-9, clients=row["clients"])]
        for row in scale.rows.values()})
    yield rates(Step(reference, "virtual-saturation"), "saturation", "Throughput",
                {f"{clients:,} clients": point("locks", processes=clients) for clients in (20_000, 50_000, 100_000)},
                {"No journal": {"journal": "none"}, "`journal = full`": {"journal": "full"}})


def regressions(step: Step) -> Iterator[Table]:
    def verdicts(name: str, method: str) -> str:
        found = [row["verdict"] for row in step.select(step=name).values() if row["method"] == method]
        return " / ".join(str(found.count(verdict)) for verdict in ("slower", "not slower", "undecided")) if found else "–"

    plants = {"same-5": "Nothing; 5 %", "same-2": "Nothing; 2 %", "same-1": "Nothing; 1 %",
              "same-loaded": "Nothing, with other load; 2 %",
              "work-10": "10 % by CPU work; 5 %", "sleeps-10": "10 % by 1 ms sleeps; 5 %", "serial-10": "10 % by a lock; 5 %",
              "work-5": "5 % by CPU work; 2 %", "work-2": "2 % by CPU work; 1 %", "stalls-10": "10 % by 50 ms sleeps; 5 %"}
    names = {f"{label}; {target}": f"{target}/{plant}" for plant, label in plants.items() for target in ("server", "engine")}
    measured = {row["step"] for row in step.rows.values()}
    headings = ["Planted; threshold; target", "`--against`", "Its time (s)", "Its estimate (% of the old throughput)",
                "Separate suites", "hyperfine"]
    yield Table("regressions", headings, {
        label: [verdicts(name, "against"), step.figure("seconds", "s", step=name, method="against"),
                step.figure("ratio", "%", 100, step=name, method="against"),
                verdicts(name, "separate"), verdicts(name, "hyperfine")]
        for label, name in names.items() if name in measured})


def all_tables(reference: Path) -> dict[str, Table]:
    main = Step(reference, "main")
    return {table.name: table for table in (
        *locks(main), *buffers(main), default_buffer(Step(reference, "borrowing")), *networks(main), *lending(main),
        *journals(main, Step(reference, "production"), Step(reference, "production-full")),
        *options(main, Step(reference, "no-spin"), Step(reference, "program-call")), *client_failures(main),
        *server_failures(reference), *python(Step(reference, "python")), *search(Step(reference, "search")),
        *simulation(reference), *regressions(Step(reference, "regression")))}


def headlines(tables: Mapping[str, Table]) -> Table:
    """Return the README's table, which repeats figures of the other tables."""
    production = tables["production process"].rows
    return paired(Table("headlines", ["Operations per second", *WITH_REDIS], {
        "Lock, 8 processes (Redis: list)": production["Lock, 8 processes"],
        "Queue with acknowledged batches of 100 (Redis: stream)": production["Queue, 4 × 4, acknowledged batches of 100"],
        "Buffer guarded by a monitor (Redis: list)":
            [tables["production buffer"].rows[STORAGES["variables"]][0], production["Queue, 8 × 8"][1]],
    }))
