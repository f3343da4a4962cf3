"""A test case that runs daemons and JVMs on loopback, and stops them afterwards."""

import contextlib
import itertools
import json
import os
import signal
import socket
import subprocess
import sys
import tempfile
import time
import unittest
import urllib.request
from pathlib import Path

import pyspark

BUILD = Path(os.environ["MESOS_TEST_BUILD"])
TOOLS = Path(os.environ["MESOS_TEST_TOOLS"])
TESTS = Path(__file__).parent
MESOS = BUILD / "mesos"
SPARK = Path(pyspark.__file__).parent
FLINK = TOOLS / "flink"
JAVA_HOME = next(Path("/usr/lib/jvm").glob("java-17-openjdk-*"))
JAVA = JAVA_HOME / "bin/java"
TIMEOUT = 300
# Below the ephemeral range, so that no outgoing connection takes a port before its server does.
PORTS = itertools.count(22000)
ENVIRONMENT = {
    "JAVA_HOME": JAVA_HOME,
    "JAVA_TOOL_OPTIONS": "-XX:TieredStopAtLevel=1",
    "LIBPROCESS_IP": "127.0.0.1",
    "SPARK_HOME": SPARK,
    "SPARK_LOCAL_IP": "127.0.0.1",
    "PYSPARK_PYTHON": sys.executable,
}
# Agents find the library by themselves.
LIBRARY = {"MESOS_NATIVE_JAVA_LIBRARY": BUILD / "libmesos.so"}


def free_port():
    for port in PORTS:
        with contextlib.suppress(OSError), socket.create_server(("127.0.0.1", port)):
            return port
    return None


def eventually(condition):
    deadline = time.monotonic() + TIMEOUT
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError):
            if result := condition():
                return result
        time.sleep(0.1)
    raise TimeoutError


def get(port, path):
    with urllib.request.urlopen(f"http://127.0.0.1:{port}{path}", timeout=TIMEOUT) as response:
        return json.load(response)


def processes_in(directory):
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if (process / "cwd").readlink().is_relative_to(directory):
                yield int(process.name), (process / "cmdline").read_text()


class Program:
    def __init__(self, log, command, environment):
        self.log, self.command, self.environment = log, [str(it) for it in command], environment
        self.start()

    def start(self):
        with self.log.open("a") as log:
            self.process = subprocess.Popen(
                self.command,
                env=os.environ | ENVIRONMENT | self.environment,
                cwd=self.log.parent,
                stdin=subprocess.PIPE,
                stdout=log,
                stderr=log,
                bufsize=0,
            )

    def kill(self):
        self.process.kill()
        self.process.wait()
        self.process.stdin.close()

    def output(self):
        return self.log.read_text(errors="replace")

    def expect(self, text):
        with contextlib.suppress(TimeoutError):
            eventually(lambda: self.process.poll() is not None or text in self.output())
        assert text in self.output(), f"no {text!r} in: {self.output()[-5000:]}"

    def resume(self):
        self.process.stdin.write(b"\n")

    def finish(self, status=0):
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.process.wait(TIMEOUT)
        assert self.process.poll() == status, self.output()[-5000:]
        return self.output()


class ClusterTest(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory(ignore_cleanup_errors=True)))
        self.numbers = itertools.count()
        self.addCleanup(self.kill_tasks)

    def kill_tasks(self):
        for pid, _ in processes_in(self.root):
            with contextlib.suppress(OSError):
                os.kill(pid, signal.SIGKILL)

    def start(self, *command, **environment):
        program = Program(self.root / f"{next(self.numbers)}.log", command, environment)
        self.addCleanup(program.kill)
        return program

    def zookeeper(self):
        port = free_port()
        settings = f"tickTime=500 dataDir=zookeeper clientPort={port} clientPortAddress=127.0.0.1"
        (self.root / "zoo.cfg").write_text(f"{settings} admin.enableServer=false".replace(" ", "\n"))
        main = "org.apache.zookeeper.server.ZooKeeperServerMain"
        server = self.start(JAVA, "-cp", "/usr/share/java/zookeeper.jar", main, "zoo.cfg")
        eventually(lambda: socket.create_connection(("127.0.0.1", port)).close() is None)
        server.address = f"127.0.0.1:{port}"
        return server

    def daemon(self, kind, *flags, **environment):
        port = free_port()
        common = ["--hostname=localhost", f"--port={port}", f"--work_dir={self.root}/{port}"]
        daemon = self.start(MESOS, kind, *common, *flags, **environment)
        daemon.port, daemon.address = port, f"127.0.0.1:{port}"
        return daemon

    def master(self, *flags):
        return self.daemon("master", "--allocation_interval=100ms", *flags)

    def three_masters(self, *flags):
        url = f"zk://{self.zookeeper().address}/mesos"
        self.masters = [
            self.master(f"--zk={url}", "--quorum=2", "--zk_session_timeout=6secs", *flags) for _ in range(3)
        ]
        return url

    def leader(self):
        running = [it for it in self.masters if it.process.poll() is None]
        return eventually(
            lambda: [it for it in running if get(it.port, "/metrics/snapshot").get("master/elected")]
        )[0]

    def agent(self, master, cpus=1, **environment):
        flags = [
            f"--master={master}",
            "--launcher=posix",
            f"--runtime_dir={self.root}/run{next(self.numbers)}",
            f"--resources=cpus:{cpus};mem:4096;disk:1024;ports:[31000-32000]",
            "--registration_backoff_factor=10ms",
        ]
        agent = self.daemon("agent", *flags, **environment)
        agent.expect("registered with the master")
        return agent
