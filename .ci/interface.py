#!/usr/bin/env python3
"""Prints the commands, flags, routes and metrics of a `mesos` binary, one per line.

Usage: .ci/interface.py BINARY
"""

import json
import os
import re
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path

ENVIRONMENT = {
    name: value for name, value in os.environ.items() if not name.startswith(("MESOS_", "LIBPROCESS_"))
}
# The names of the programs of Apache Mesos, under which the binary can be linked.
PROGRAMS = ["master", "agent", "slave", "local", "execute", "log", "ps", "resolve", "cat", "tail"]
FRAMEWORK_ID = re.compile(r"[0-9a-f-]{36}-\d{4}")
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def run(*command: str) -> str:
    return subprocess.run(command, env=ENVIRONMENT, check=True, stdout=subprocess.PIPE, text=True).stdout


def commands(binary: str, words: list[str]) -> Iterator[str]:
    """A command, its flags and its subcommands, as its help lists them."""
    name = " ".join(["mesos", *words])
    text = run(binary, *words, "--help")
    yield f"command {name}"
    for line in re.findall(r"^ {2,6}(?:Old name: )?(-\w, --.*|--.*)", text, re.MULTILINE):
        # The names come before the description, which follows two spaces or a parenthesis.
        names = re.split(r"  | \(", line.replace("[no-]", ""))[0]
        yield from (f"flag {name} {flag}" for flag in re.findall(r"(?:^|, )(--?[\w-]+)", names))
    listed = re.search(r"^Commands:\n(.*?)\n\n", text, re.MULTILINE | re.DOTALL)
    for word in re.findall(r"^  ([a-z][\w-]*)", listed[1] if listed else "", re.MULTILINE):
        if word != "help":
            yield from commands(binary, [*words, word])


def programs(binary: str, directory: Path) -> Iterator[str]:
    for program in PROGRAMS:
        link = directory / f"mesos-{program}"
        link.symlink_to(binary)
        if run(str(link), "--help") != run(binary, "--help"):
            yield f"command {link.name}"


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


def get(port: int, path: str) -> str:
    with HTTP.open(f"http://127.0.0.1:{port}{path}", timeout=60) as response:
        return str(response.read().decode())


def wait_for_metric(port: int, name: str) -> None:
    deadline = time.monotonic() + 120
    while time.monotonic() < deadline:
        try:
            if json.loads(get(port, "/metrics/snapshot")).get(name) == 1:
                return
        except OSError:
            time.sleep(0.1)
    sys.exit(f"timed out waiting for {name} on port {port}")


def endpoints(daemon: str, port: int) -> Iterator[str]:
    for path in re.findall(r"^/\S*", get(port, "/help"), re.MULTILINE):
        yield f"route {daemon} {path}"
    for name in json.loads(get(port, "/metrics/snapshot")):
        # Percentiles appear only after several samples, so a timer counts as one metric.
        if "_ms/" not in name:
            yield f"metric {daemon} {FRAMEWORK_ID.sub('FRAMEWORK_ID', name)}"
    for name in re.findall(r"^# TYPE (\S+)", get(port, "/metrics"), re.MULTILINE):
        yield f"metric {daemon} {name}"


def daemons(binary: str, directory: Path) -> Iterator[str]:
    """The routes and metrics of a master and an agent that have run one task."""
    master, agent = free_port(), free_port()
    address = f"--master=127.0.0.1:{master}"
    flags = {
        "master": [f"--port={master}"],
        "agent": [f"--port={agent}", address, f"--runtime_dir={directory}/runtime", "--launcher=posix"],
    }
    with ExitStack() as running:
        for name, own in flags.items():
            command = [binary, name, "--ip=127.0.0.1", "--quiet", f"--work_dir={directory}/{name}", *own]
            process = running.enter_context(subprocess.Popen(command, env=ENVIRONMENT))
            running.callback(process.terminate)
        wait_for_metric(agent, "slave/registered")
        run(binary, "run", address, "--quiet", "sleep 1")
        yield from endpoints("master", master)
        yield from endpoints("agent", agent)


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    binary = str(Path(sys.argv[1]).resolve())
    with tempfile.TemporaryDirectory() as name:
        directory = Path(name)
        lines = {*commands(binary, []), *programs(binary, directory), *daemons(binary, directory)}
    print("\n".join(sorted(lines)))


if __name__ == "__main__":
    main()
