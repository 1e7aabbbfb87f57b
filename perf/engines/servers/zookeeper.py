#!/usr/bin/env python3
"""zookeeper.py: a standalone ZooKeeper server."""

import os
import re
import shutil

import serve

SCRIPT = shutil.which("zkServer.sh") or shutil.which("zkServer")
JAR = "/usr/share/java/zookeeper.jar"  # Debian has no script on PATH

# What is not the server's own default lets sessions be as short and as many as a scenario wants. They expire at
# ticks only, so a tick is half the shortest lease.
CONFIGURATION = """\
dataDir={folder}
clientPortAddress={host}
clientPort={port}
maxClientCnxns=0
tickTime=100
minSessionTimeout=200
maxSessionTimeout=3600000
admin.enableServer=false
4lw.commands.whitelist=srvr
"""

# Items may have 1 MiB, which is just above the default, and the server remembers the last 900 or so; it takes so
# much memory only then. Nothing is to be left in /tmp/hsperfdata_USER.
JAVA_OPTIONS = ["-Xms64m", "-Xmx2g", "-XX:-UsePerfData", "-Djute.maxbuffer=2097152"]


def command(configuration, options, main_class):
    """The command that runs a server in the foreground, with these options of Java."""
    if SCRIPT is None:
        return ["java", *options, "-cp", JAR, f"org.apache.zookeeper.server.{main_class}", configuration]
    return ["env", f"JVMFLAGS={' '.join(options)}", "JMXDISABLE=true", f"ZOO_LOG_DIR={os.path.dirname(configuration)}",
            SCRIPT, "start-foreground", configuration]


def is_ready(place):
    # "ruok" would be answered before sessions are
    if reply := serve.answers(place, b"srvr", b"Zookeeper version"):
        place.version = "ZooKeeper " + re.search(rb"version\W*([\w.]*)", reply)[1].decode()
    return bool(reply)


def launch(place, log):
    settings = CONFIGURATION.format(folder=place.path("data"), host=place.host, port=place.port)
    if place.unsynced:
        settings += "forceSync=no\n"
    with open(place.path("zoo.cfg"), "w", encoding="utf-8") as file:
        file.write(settings)
    server = serve.start(command(place.path("zoo.cfg"), JAVA_OPTIONS, "ZooKeeperServerMain"), log)
    return server, place.endpoint, lambda: is_ready(place)


if __name__ == "__main__":
    serve.run(launch, SCRIPT or JAR, "zookeeper")
