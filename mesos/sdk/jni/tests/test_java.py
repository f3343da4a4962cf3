"""Runs the programs in `java` with the Mesos jars of Spark (1.4.3) and Flink (1.7.0)."""

import importlib
import json
import re
import shutil
import signal
import struct
import subprocess
import sys
import tempfile
import zipfile
from collections import Counter
from pathlib import Path

from cluster import (
    FLINK,
    JAVA,
    JAVA_HOME,
    LIBRARY,
    MESOS,
    SPARK,
    TESTS,
    ClusterTest,
    eventually,
    get,
    processes_in,
)


def varint(number):
    return bytes([number & 127 | 128]) + varint(number >> 7) if number > 127 else bytes([number])


def field(number, value):
    """Encodes one protobuf field."""
    if isinstance(value, int):
        return varint(number << 3) + varint(value)
    return varint(number << 3 | 2) + varint(len(value)) + value


def tool(name, *arguments):
    return subprocess.check_output([JAVA_HOME / "bin" / name, *arguments], text=True)


class Programs:
    @classmethod
    def setUpClass(cls):
        cls.classes = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        (cls.jar,) = cls.directory.glob(cls.pattern)
        for name in ["java", "later"]:
            tool(
                "javac",
                "-proc:none",
                "-cp",
                cls.jar,
                "-d",
                cls.classes / name,
                *(TESTS / name).glob("*.java"),
            )

    @classmethod
    def tearDownClass(cls):
        """Checks that the JVMs have called every native method of the jar."""
        if "-k" in sys.argv:
            return
        with zipfile.ZipFile(cls.jar) as jar:
            names = [
                it[:-6]
                for it in jar.namelist()
                if re.fullmatch(r"org/apache/mesos/(?!.*[Pp]roto).*\.class", it)
            ]
        declared, linked = Counter(), Counter()
        for name, body in re.findall(
            r"class ([\w.$]+)[^{]*{([^}]*)", tool("javap", "-p", "-cp", cls.jar, *names)
        ):
            declared.update(f"{name}.{method}" for method in re.findall(r" native .* (\w+)\(", body))
        for log in cls.classes.glob("java-*.log"):
            linked |= Counter(re.findall(r"Dynamic-linking native method (\S+)", log.read_text()))
        assert declared.total() >= 107, declared
        assert not declared - linked, f"never called: {declared - linked}"

    def java(self, *arguments, sources="java", **environment):
        classes = self.classes / sources
        command = [
            JAVA,
            "-Xcheck:jni",
            f"-Xlog:jni+resolve=debug:file={classes}-%p.log",
            "-cp",
            f"{classes}:{self.jar}",
        ]
        program = self.start(
            *command, *arguments, JAVA_COMMAND=" ".join(map(str, command)), **LIBRARY, **environment
        )
        self.addCleanup(lambda: self.assertNotIn("WARNING", program.output()[:20000]))
        return program

    def authentication(self):
        (self.root / "credentials").write_text("me secret\n")
        return [
            "--credentials=credentials",
            "--authenticate_frameworks",
            "--authenticate_http_frameworks",
            "--http_framework_authenticators=basic",
        ]

    def cluster(self):
        master = self.master(*self.authentication())
        return master, self.agent(master.address)

    def expect_teardowns(self, master, count):
        eventually(lambda: len(get(master.port, "/frameworks")["completed_frameworks"]) == count)

    def test_drivers_run_tasks_through_an_agent_restart(self):
        master, agent = self.cluster()
        program = self.java("Drivers", "tasks", f"master@{master.address}")
        program.expect("restart the agent")
        agent.kill()
        agent.start()
        eventually(lambda: get(agent.port, "/metrics/snapshot").get("slave/registered"))
        program.resume()
        program.expect("remove the agent")
        agent.process.send_signal(signal.SIGUSR1)
        program.resume()
        program.finish()
        self.expect_teardowns(master, 1)

    def test_errors_abort_the_driver(self):
        master, _ = self.cluster()
        self.assertIn(
            "IllegalStateException: requested", self.java("Drivers", "errors", master.address).finish()
        )
        self.expect_teardowns(master, 1)
        self.assertIn("MESOS_SLAVE_PID is not set", self.java("EchoExecutor").finish(status=1))

    def test_driver_follows_the_leader(self):
        url = self.three_masters(*self.authentication())
        self.agent(url)
        program = self.java("Drivers", "failover", url)
        for action in ["kill", "start"]:
            program.expect(f"{action} the masters")
            for master in self.masters:
                getattr(master, action)()
            program.resume()
        program.finish()

    def test_driver_authenticates_with_its_certificate(self):
        for command in ["init", "add-principal framework me --host 127.0.0.1"]:
            self.start(MESOS, "security", *command.split(), "--dir=security").finish()
        master = self.master("--profile=secure", "--security_dir=security")
        self.java(
            "Drivers", "leaks", master.address, MESOS_FRAMEWORK_SECURITY_DIR="security/frameworks/me"
        ).finish()

    def test_local_cluster_ends_with_the_jvm(self):
        self.java("Drivers", "local", "local").finish()
        eventually(lambda: not list(processes_in(self.root)))

    def test_callbacks_leak_no_threads_or_references(self):
        self.java("Drivers", "leaks", self.master(*self.authentication()).address).finish()

    def test_v1_interface_works_on_both_protocols(self):
        master, _ = self.cluster()
        self.java("Subscriptions", master.address).finish()
        self.expect_teardowns(master, 2)

    def test_standby_replica_catches_up_and_takes_over(self):
        for name in ["a", "b", "c", "single"]:
            self.start(MESOS, "log", "initialize", f"--path={name}").finish()
        self.java("Logs", self.zookeeper().address).finish()

    def test_states_use_the_formats_of_mesos(self):
        # `.ci/jvm spark` does not install these.
        plyvel, kazoo = importlib.import_module("plyvel"), importlib.import_module("kazoo.client")
        entry = field(1, b"old") + field(2, bytes(range(16))) + field(3, b"from C++" * 1000)
        with plyvel.DB(f"{self.root}/leveldb", create_if_missing=True) as database:
            database.put(b"old", entry)
            database.compact_range()
        (table,) = shutil.copytree(self.root / "leveldb", self.root / "corrupt").glob("*.ldb")
        table.write_bytes(bytes(8) + table.read_bytes()[8:])
        snapshot = field(1, 1) + field(2, field(1, entry))
        action = b"".join(
            field(*it) for it in [(1, 0), (2, 1), (3, 1), (4, 1), (5, 2), (7, field(1, snapshot))]
        )
        with plyvel.DB(f"{self.root}/log", create_if_missing=True) as database:
            database.put(b"0000000000", field(1, 3) + field(4, field(1, 1) + field(2, 1)))
            database.put(b"0000000001", field(1, 2) + field(3, action))
        zookeeper = self.zookeeper()
        client = kazoo.KazooClient(zookeeper.address)
        client.start()
        client.create("/state/old", entry, makepath=True)
        program = self.java("States", zookeeper.address)
        program.expect("kill ZooKeeper")
        written = [client.get("/state/new")[0]]
        client.stop()
        client.close()
        zookeeper.kill()
        program.resume()
        program.expect("start ZooKeeper")
        zookeeper.start()
        program.resume()
        program.finish()
        with plyvel.DB(f"{self.root}/leveldb", paranoid_checks=True) as database:
            written.append(database.get(b"new"))
        for data in written:
            self.assertEqual(data, field(1, b"new") + field(2, data[7:23]) + field(3, b"second"))

    def test_methods_and_fields_of_later_versions_reach_the_master(self):
        master = self.master()
        quantity = field(1, b"cpus") + field(2, b"\x09" + struct.pack("<d", 8))
        filters = field(13, field(1, b"c") + field(2, field(1, field(1, field(1, quantity)))))
        exists = field(1, field(2, b"rack")) + field(2, field(1, b""))
        constraints = field(1, field(1, b"b") + field(2, field(1, field(1, exists))))
        program = self.java(
            "org.apache.mesos.MesosSchedulerDriver",
            master.address,
            filters.hex(),
            constraints.hex(),
            sources="later",
        )

        def suppressed():
            metrics = get(master.port, "/metrics/snapshot").items()
            return "".join(
                name.split("/")[-2] for name, value in metrics if name.endswith("/suppressed") and value
            )

        for expected in ["a", "ab", "b", "c", "ac"]:
            program.resume()
            eventually(lambda expected=expected: suppressed() == expected)
        response = self.start(MESOS, "api", "call", "GET_FRAMEWORKS", f"--master={master.address}").finish()
        (framework,) = json.loads(response)["get_frameworks"]["frameworks"]
        self.assertIn('"value": 8.0', json.dumps(framework["framework_info"]["offer_filters"]))
        self.assertIn('"attribute_name": "rack"', json.dumps(framework["offer_constraints"]))


class SparkJar(Programs, ClusterTest):
    directory, pattern = SPARK / "jars", "mesos-*.jar"


class FlinkJar(Programs, ClusterTest):
    directory, pattern = FLINK / "lib", "flink-dist*.jar"
