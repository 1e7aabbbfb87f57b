"""A discrete-event model of bounded FIFO queues and FIFO locks. It follows the manual, and must not copy the harness's code.

Each worker is a generator. It yields a time to sleep, or a deque in which it waits until another worker wakes it."""
import collections
import dataclasses
import heapq
import itertools
import math

import arrivals


@dataclasses.dataclass(slots=True)
class Job:
    """An item, or one use of a lock."""
    due: float
    work: float
    started: float = math.inf
    sent: float = math.inf  # when its put or exit returned
    skipped: bool = False
    prefilled: bool = False


class Queue:
    def __init__(self):
        self.ready, self.getters, self.putters, self.blocked = (collections.deque() for _ in range(4))


class Run:
    """One run, whose results are `items` and `enters`. A message takes about `cost` in addition to the network's delay."""

    def __init__(self, s, random, cost):
        self.s, self.random, self.cost = s, random, cost
        self.put_share, self.disorder = random.choice((0.2, 1, 2)), random.choice((0, 0.5, 3, 12))  # these decide ties
        self.now = -s.warmup_time if s.is_timed else 0
        self.end = s.window if s.is_timed else math.inf
        self.undelivered = math.inf if s.is_timed else s.producers * s.items
        self.items, self.enters, self.events, self.order = [], [], [], itertools.count()
        stagger = cost * random.choice((0, 0, 8)) * self.disorder / 12
        for worker in self.workers():
            self.wake(worker, after=stagger * random.random())
        while self.events:
            self.now, _, worker, value = heapq.heappop(self.events)
            try:
                wish = worker.send(value)
            except StopIteration:
                continue
            if isinstance(wish, collections.deque):
                wish.append(worker)
            else:
                self.wake(worker, after=wish)

    def workers(self):
        s = self.s
        producers = s.producers * s.has_buffer
        due, sources = arrivals.schedule(s, self.random) if s.is_open else [], producers + s.lockers
        shares = [collections.deque() for _ in range(sources)]
        first = sum(time < 0 for time, _ in due) * (not s.trace)
        if s.trace_start:  # any worker may have the first turn
            first = -self.random.randrange(sources)
        for index, row in enumerate(due):
            turn = self.random.randrange(sources) if s.arrival == "poisson" else index - first * (index >= first)
            shares[turn % sources].append(Job(*row))
        queues, locks = ([Queue() for _ in range(s.monitors)] for _ in range(2))
        if s.prefill == "half":
            self.items += [Job(0, s.consume_time.draw(self.random), sent=0, prefilled=True) for _ in range(s.capacity // 2)]
            queues[0].ready += self.items
        for index in range(producers):
            yield (self.open_producer if s.is_open else self.closed_producer)(queues[index % s.buffers], shares[index])
        for index in range(s.consumers * s.has_buffer):
            yield self.consumer(queues[index % s.buffers])
        for lock in locks:
            lock.ready.append("token")
        for index in range(s.lockers):
            yield self.locker(locks[index % s.monitors], shares[producers + index])

    def wake(self, worker, value=None, after=0):
        heapq.heappush(self.events, (self.now + after, next(self.order), worker, value))

    def message(self, share=1):
        chance = 2 * self.random.random() - 1
        return (self.s.rtt + self.s.jitter * chance) / 2 + self.cost * share * self.random.random() ** self.disorder

    def settle(self, queue):
        """Move items from blocked puts into the queue, and from there to waiting gets."""
        while True:
            if queue.blocked and len(queue.ready) < self.s.capacity:
                queue.ready.append(queue.blocked[0].pop(0))
                if not queue.blocked[0]:
                    queue.blocked.popleft()
                    self.wake(queue.putters.popleft())
            elif queue.ready and queue.getters:
                waiting, limit = queue.getters.popleft()
                self.wake(waiting.pop(), [queue.ready.popleft() for _ in range(min(limit, len(queue.ready)))])
            else:
                return

    def serve(self, queue, delay=0, returned=()):
        """Settle the queue once the caller has begun to wait."""
        def server():
            queue.ready += returned
            self.settle(queue)
            yield from ()
        self.wake(server(), after=delay)

    def put(self, queue, jobs):
        yield self.message(self.put_share)
        queue.blocked.append(list(jobs))
        self.serve(queue)
        yield queue.putters
        yield self.message()
        for job in jobs:
            job.sent = self.now

    def get(self, queue, limit):
        yield self.message()
        queue.getters.append((waiting := collections.deque(), limit))
        self.serve(queue)
        jobs = yield waiting
        yield self.message()
        return jobs

    def next_due(self, share, limit):
        """Wait for the next arrival, and take up to `limit` of those that are due. Skips those that are too late."""
        yield max(0, share[0].due - self.now)
        jobs = []
        while share and len(jobs) < limit and share[0].due <= self.now + 1e-10:
            if jobs and jobs[0].due < 0 <= share[0].due:  # a call belongs either to the warm-up or to the window
                break
            job = share.popleft()
            job.skipped = self.now - job.due > self.s.max_lag
            jobs += [job] * (not job.skipped)
        return jobs

    def open_producer(self, queue, share):
        self.items += share
        while share:
            if jobs := (yield from self.next_due(share, self.s.batch)):
                yield from self.put(queue, jobs)

    def closed_producer(self, queue, _):
        s = self.s
        left = math.inf if s.is_timed else s.items
        while count := min(s.batch, left):
            yield sum(s.produce_time.draw(self.random) for _ in range(count))
            if self.now >= self.end:
                return
            jobs = [Job(self.now, s.consume_time.draw(self.random)) for _ in range(count)]
            self.items += jobs
            left -= count
            yield from self.put(queue, jobs)

    def consumer(self, queue):
        """A run of items measures only as many jobs as the producers put, even if the queue was prefilled."""
        while self.undelivered:
            jobs = yield from self.get(queue, min(self.s.batch, self.undelivered))
            del jobs[min(len(jobs), self.undelivered):]
            self.undelivered -= len(jobs)
            for job in jobs:
                job.started = self.now
                yield job.work

    def locker(self, lock, share):
        """A lock is a queue with one token."""
        s = self.s
        self.enters += share
        while share or not s.is_open:
            if s.is_open:
                jobs = yield from self.next_due(share, 1)
            else:
                yield s.think.draw(self.random)
                if self.now >= self.end:
                    return
                self.enters += (jobs := [Job(self.now, 0)])
            for job in jobs:
                token = yield from self.get(lock, 1)
                job.started, job.work = self.now, s.hold.draw(self.random)
                yield job.work
                self.serve(lock, delay := self.message(), token)
                yield delay + self.message() if s.exit == "confirmed" else 0
                job.sent = self.now
