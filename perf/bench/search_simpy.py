"""search_simpy.py LOG CONSUMERS LIMIT_S: print the fewest consumers, up to CONSUMERS, with a p99 wait within the limit."""
import bisect
import csv
import datetime
import math
import sys
from collections.abc import Iterator

import simpy

Requests = list[tuple[float, float]]  # each request's arrival time and work time, in seconds


def read(path: str) -> Requests:
    with open(path, newline="") as file:
        rows = csv.reader(file)
        next(rows)
        return sorted(((datetime.datetime.fromisoformat(stamp).timestamp(), float(work_ms) / 1000) for stamp, work_ms in rows),
                      key=lambda request: request[0])


def p99_wait_s(requests: Requests, consumers: int) -> float:
    environment = simpy.Environment(requests[0][0])
    pool = simpy.Resource(environment, consumers)
    waits_s: list[float] = []

    def serve(arrival_s: float, work_s: float) -> Iterator[object]:
        with pool.request() as turn:
            yield turn
            waits_s.append(environment.now - arrival_s)
            yield environment.timeout(work_s)

    def arrive() -> Iterator[object]:
        for arrival_s, work_s in requests:
            yield environment.timeout(arrival_s - environment.now)
            environment.process(serve(arrival_s, work_s))

    environment.process(arrive())
    environment.run()
    return sorted(waits_s)[math.ceil(0.99 * len(waits_s)) - 1]


def main() -> None:
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    requests, candidates, limit_s = read(sys.argv[1]), range(1, int(sys.argv[2]) + 1), float(sys.argv[3])
    index = bisect.bisect_left(candidates, True, key=lambda consumers: p99_wait_s(requests, consumers) <= limit_s)
    print(candidates[index] if index < len(candidates) else "none")


if __name__ == "__main__":
    main()
