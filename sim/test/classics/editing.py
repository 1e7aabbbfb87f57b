"""editing.py: a classic problem with lines of its source edited, compiled, and linked with what the build has made
of the rest."""
import os
import tempfile

import tries
from runner import Failure

DIE = "raise(SIGKILL);"
DIE_OUTSIDE = "participant_exit(self); raise(SIGKILL);"


def source_of(name):
    with open(f"sim/classics/{name}.c", encoding="utf-8") as file:
        return file.read()


def edited(name, edits):
    """The source with what stands second in each edit in the place of what stands first."""
    source = source_of(name)
    for old, new in edits:
        if source.count(old) != 1:
            raise Failure(f"this stands {source.count(old)} times in {name}.c, not once: {old}")
        source = source.replace(old, new)
    return "#include <signal.h>\n" + source


async def build_edited(folder, name, edits):
    """Build the program with the edits of each source that has some, by its name: the program's path."""
    here = tempfile.mkdtemp(dir=folder)
    sources = []
    for source, changes in {name: [], **edits}.items():
        sources.append(os.path.join(here, source + ".c"))
        with open(sources[-1], "w", encoding="utf-8") as file:
            file.write(edited(source, changes))
    path = os.path.join(here, name)
    await tries.compile_to(path, "-iquote", ".", "-iquote", "sim/classics", *sources, *tries.ARCHIVES)
    return path


async def run_edited(folder, name, options, edits):
    """Run the program with those edits of it: the exit status, and what it says."""
    return await tries.run([await build_edited(folder, name, {name: edits}), *options.split()])


def dying(line, when, how):
    """The edit that kills one before a line."""
    return line, f"if ({when}) {{ {how} }} {line}"


def must(status, sentences, said):
    if said[0] != status or any(sentence not in said[1] for sentence in sentences):
        raise Failure(f"exit status {said[0]}, not {status} and {sentences}: {said[1]}")
