"""python_clients.py BUILD [CSV]: the client CPU time of the Python package and of redis-py, over loopback TCP.

The cases alternate within each repetition. Both queues pickle their items."""
import asyncio
import os
import pickle
import socket
import statistics
import subprocess
import sys
import time

import redis
import redis.asyncio

sys.dont_write_bytecode = True
sys.path.insert(0, os.path.join(sys.argv[1], "python"))
import dmonitor
import samples
from dmonitor import aio

REPETITIONS, CALLS, BATCH = 9, 1500, 100
ITEM = {"file": "a.png", "size": [640, 480]}


def hold(lock):
    with lock:
        pass


def cases(port):
    """Return each benchmark case: its items per call, its function for dmonitor, and its function for redis-py."""
    def redis_single():
        client.rpush("jobs", pickle.dumps(ITEM))
        pickle.loads(client.blpop("jobs")[1])

    def redis_reserve():
        client.rpush("jobs", pickle.dumps(ITEM))
        pickle.loads(data := client.blmove("jobs", "reserved", 0))
        client.lrem("reserved", 1, data)

    def redis_batch():
        client.rpush("jobs", *map(pickle.dumps, [ITEM] * BATCH))
        list(map(pickle.loads, client.lpop("jobs", BATCH)))

    async def our_tasks():
        for _ in range(BATCH):
            await async_jobs.put(ITEM)
            await async_jobs.get()

    async def redis_tasks():
        for _ in range(BATCH):
            await async_client.rpush("jobs", pickle.dumps(ITEM))
            pickle.loads((await async_client.blpop("jobs"))[1])

    client, jobs = redis.Redis("127.0.0.1", port), dmonitor.WorkQueue(name="jobs")
    async_client, async_jobs = redis.asyncio.Redis(host="127.0.0.1", port=port), aio.WorkQueue(name="jobs")
    ours, theirs, finish = dmonitor.Lock("lock"), client.lock("lock", timeout=5), asyncio.new_event_loop().run_until_complete
    return {
        "Lock: acquire and release": (1, lambda: hold(ours), lambda: hold(theirs)),
        "WorkQueue: put and get": (1, lambda: (jobs.put(ITEM), jobs.get()), redis_single),
        "WorkQueue: put, reserve and acknowledge": (1, lambda: (jobs.put(ITEM), hold(jobs.reserve())), redis_reserve),
        f"WorkQueue: batches of {BATCH}": (BATCH, lambda: (jobs.put_many([ITEM] * BATCH), jobs.get_many(BATCH)), redis_batch),
        "aio.WorkQueue: put and get": (BATCH, lambda: finish(our_tasks()), lambda: finish(redis_tasks())),
    }


def cpu_us(call, items):
    call()
    calls, began = max(CALLS // items, 30), time.process_time()
    for _ in range(calls):
        call()
    return (time.process_time() - began) / calls / items * 1e6


def measure(port):
    print(f"Client CPU time per item in us: median (min-max) of {REPETITIONS} repetitions; redis-py {redis.__version__}")
    print(f"{'':42}{'dmonitor':>24}{'redis-py':>24}")
    rows = []
    for name, (items, *calls) in cases(port).items():
        columns = list(zip(*([cpu_us(call, items) for call in calls] for _ in range(REPETITIONS))))
        cells = [f"{statistics.median(times):.1f} ({min(times):.1f}-{max(times):.1f})" for times in columns]
        print(f"{name:42}{cells[0]:>24}{cells[1]:>24}", flush=True)
        rows += [{"case": name, "client": client, "cpu_us": round(value, 3)}
                 for client, times in zip(("dmonitor", "redis-py"), columns) for value in times]
    samples.write(sys.argv[2] if sys.argv[2:] else None, rows)


def main():
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]
    servers = [subprocess.Popen(command, stdout=subprocess.PIPE, text=True) for command in (
        ["redis-server", "--bind", "127.0.0.1", "--port", str(port), "--save", ""],
        [os.path.join(sys.argv[1], "monitor_server"), "--bind", "tcp://127.0.0.1:*"],
    )]
    try:
        if not any("Ready to accept" in line for line in servers[0].stdout):
            sys.exit("redis-server did not start")
        os.environ["DMONITOR_SERVER"] = servers[1].stdout.readline().split()[1]
        measure(port)
    finally:
        for server in servers:
            server.terminate()
            server.wait()


if __name__ == "__main__":
    main()
