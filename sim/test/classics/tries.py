"""tries.py: programs that are built and run for a test, some at a time; nothing of them outlives it."""
import asyncio
import ctypes
import os
import signal
import tempfile

SECONDS = int(os.environ.get("SECONDS", 60))  # after which a program is said to hang
AT_ONCE = 1 + (os.cpu_count() or 1)


class Failed(Exception):
    """Something is not as the test wants it; the reason is its sentence."""


def die_with_parent():
    ctypes.CDLL(None).prctl(1, signal.SIGTERM)


async def run(command, until=None, **environment):
    """The exit status and what was printed. It is ended when ${until} is over, and has no status then. A program
    ends what it has started."""
    with tempfile.TemporaryFile("w+", errors="replace") as said:
        process = await asyncio.create_subprocess_exec(
            *command, stdout=said, stderr=said, env={**os.environ, **environment},
            preexec_fn=die_with_parent)
        awaited = {asyncio.ensure_future(each) for each in (process.wait(), until) if each is not None}
        try:
            over, _ = await asyncio.wait(awaited, timeout=SECONDS, return_when=asyncio.FIRST_COMPLETED)
            status = process.returncode
        finally:
            for each in awaited:
                each.cancel()
            await asyncio.gather(*awaited, return_exceptions=True)
            if process.returncode is None:
                process.terminate()
                await process.wait()
        for each in over:
            each.result()
        said.seek(0)
        if not over:
            raise Failed("it hangs: " + said.read())
        return status, said.read()


async def compile_to(path, *arguments):
    """Compile and link, as the build does but for the warnings and the time they take."""
    status, said = await run([os.environ.get("CC", "cc"), "-std=c11", "-D_GNU_SOURCE", "-w", "-pthread",
                              "-o", path, *arguments, "-lzmq", "-lcjson", "-lm", "-lrt"])
    if status != 0:
        raise Failed("it does not compile: " + said)


async def attempt_all(tries):
    """Attempt each: (title, asynchronous function, its arguments...). How many have failed."""
    gate = asyncio.Semaphore(AT_ONCE)

    async def attempt(title, function, *arguments):
        async with gate:
            try:
                await function(*arguments)
                return 0
            except Failed as error:
                print(f"FAILED: {title}: {error}", flush=True)
                return 1

    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        asyncio.get_running_loop().add_signal_handler(number, asyncio.current_task().cancel)
    async with asyncio.TaskGroup() as group:
        attempts = [group.create_task(attempt(*each)) for each in tries]
    return sum(each.result() for each in attempts)


def main(tries):
    """Attempt them, and tell as .ci/run-tests wants it. The exit status."""
    try:
        failed = asyncio.run(attempt_all(tries))
    except asyncio.CancelledError:
        return 128 + signal.SIGINT
    print(f"{len(tries) - failed} passed, {failed} failed")
    return int(failed > 0)
