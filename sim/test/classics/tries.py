"""tries.py: programs that are built and run for a test; nothing of them outlives it."""
import asyncio
import collections
import os
import signal
import tempfile

from runner import BUILD, Failure, die_with_parent

SECONDS = int(os.environ.get("SECONDS", 60))  # after which a program is said to hang
AT_ONCE = 1 + (os.cpu_count() or 1)
ARCHIVES = [f"{BUILD}/sim.a", f"{BUILD}/server.a", f"{BUILD}/libdmonitor.a"]


async def run(command, until=None, **environment):
    """The exit status and what was printed. It is ended when ${until} is over, and has no status then. A program
    ends what it has started."""
    with tempfile.TemporaryFile("w+", errors="replace") as said:
        process = await asyncio.create_subprocess_exec(
            *command, stdout=said, stderr=said, env={**os.environ, **environment},
            preexec_fn=lambda: die_with_parent(signal.SIGTERM))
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
            raise Failure("it hangs: " + said.read())
        return status, said.read()


async def compile_to(path, *arguments):
    """Compile and link, as the build does but for the warnings and the time they take."""
    status, said = await run([os.environ.get("CC", "cc"), "-std=c23", "-D_GNU_SOURCE", "-w", "-pthread",
                              "-o", path, *arguments, "-lzmq", "-lcjson", "-lm", "-lrt"])
    if status != 0:
        raise Failure("it does not compile: " + said)


def in_build(case):
    """The fixture for a case (coroutine function, arguments...). Its first argument is a directory for programs."""
    function, *arguments = case
    # The programs look for monitor_server two directories above their own.
    with tempfile.TemporaryDirectory(prefix="classics-", dir=BUILD) as folder:
        asyncio.run(function(folder, *arguments))


def named(cases):
    """Name each case (try_KIND, row, ...) as KIND_PROGRAM_NUMBER."""
    counts, names = collections.Counter(), {}
    for function, row, *more in cases:
        name = f"{function.__name__.removeprefix('try_')}_{row[0]}"
        counts[name] += 1
        names[f"{name}_{counts[name]}"] = function, row, *more
    return names
