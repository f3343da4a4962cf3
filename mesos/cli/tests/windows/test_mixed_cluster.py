"""Tasks on Windows agents under Wine, beside a Linux agent. `.ci/windows` runs these tests."""

import contextlib
import io
import os
import tarfile
import unittest
import urllib.error
import zipfile
from pathlib import Path

from cluster import (
    MESOS_EXE,
    PROBE_EXE,
    Certificate,
    Cluster,
    eventually,
    free_port,
    host_path,
    is_listening,
    windows_path,
    wine,
)

ROOT = Path(os.environ["MESOS_TEST_DIRECTORY"])
PROBE = f'"{windows_path(PROBE_EXE)}" probe'
EXECUTORS = [None, "Group:1"]


def write_zip(name, entries):
    with zipfile.ZipFile(ROOT / name, "w") as archive:
        for entry, text in entries.items():
            archive.writestr(entry, text)


def file_uri(name):
    return {"value": f"file:///Z:{ROOT / name}"}


def consoles():
    """Returns the IDs of the console processes of this test's Wine prefix."""
    prefix = f"WINEPREFIX={os.environ['WINEPREFIX']}".encode()
    found = set()
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            is_console = (process / "comm").read_text() == "conhost.exe\n"
            if is_console and prefix in (process / "environ").read_bytes().split(b"\0"):
                found.add(process.name)
    return found


class MixedCluster(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        trusted = Certificate(ROOT / "trusted")
        trusted.install()
        cls.disallowed = Certificate(ROOT / "disallowed")
        cls.disallowed.install()
        cls.disallowed.install("Disallowed")
        cls.cluster = Cluster(ROOT)
        cls.addClassCleanup(cls.cluster.stop)
        cls.cluster.subscribe()
        cls.url = cls.cluster.https(trusted)
        # Task groups and their command checks also work with authenticated executors.
        authentication = [
            "--authenticate_http_executors",
            f"--jwt_secret_key={windows_path(ROOT / 'credentials')}",
        ]
        cls.windows = cls.cluster.agent(
            "windows", "--isolation=windows/mem", "--gc_disk_headroom=0", *authentication
        )
        cls.linux = cls.cluster.agent("linux", "--launcher=posix", "--no-switch_user", windows=False)

    def launch(self, command, executor=None, **fields):
        number = len(self.cluster.updates)
        executor = executor and f"{executor}-{number}"
        return self.cluster.launch(self.windows, f"Task:{number}*", command, executor, **fields)

    def test_both_agents_run_tasks_and_detect_the_same_resources(self):
        for agent, command, output in [
            (self.linux, "uname", "Linux\n"),
            (self.windows, "echo %OS%", "Windows_NT\r\n"),
        ]:
            task = self.cluster.launch(agent, agent.name, command)
            task.expect("TASK_FINISHED")
            self.assertEqual(task.read("stdout"), output)
        linux, windows = (agent.request("/state")["resources"] for agent in [self.linux, self.windows])
        for name in ["mem", "disk"]:
            self.assertAlmostEqual(windows[name] / linux[name], 1, delta=0.1)

    def test_wrong_secret_is_refused(self):
        (ROOT / "wrong").write_text("agent guess")
        agent = self.cluster.agent("intruder", credential="wrong")
        self.assertEqual(eventually(agent.process.poll), 1)
        self.assertIn("authentication", agent.log.read_text())

    def test_cpu_cap_that_cannot_be_set_fails_the_launch(self):
        status = self.cluster.launch(self.cluster.agent("capped"), "capped", "exit").expect("TASK_FAILED")
        self.assertRegex(status["message"], r"windows/cpu: failed to set a cap of 0.200 CPUs.*os error 87")

    def test_failures_name_their_cause(self):
        untrusted = {"value": self.cluster.https(Certificate(ROOT / "untrusted")) + "/credentials"}
        disallowed = {"value": self.cluster.https(self.disallowed) + "/credentials"}
        for command, cause in [
            ("exit 3010", "exited with status 3010"),
            ({"shell": False, "value": "missing.exe"}, "not found"),
            ({"value": "exit", "user": "root"}, "'command.user' is not supported on Windows"),
            ({"value": "exit", "uris": [untrusted]}, "the request to localhost:"),
            ({"value": "exit", "uris": [disallowed]}, "the request to localhost:"),
        ]:
            for executor in EXECUTORS:
                self.assertIn(cause, self.launch(command, executor).expect("TASK_FAILED")["message"])

    def test_last_of_variables_that_differ_in_case_wins(self):
        environment = {"variables": [{"name": "code", "value": "1"}, {"name": "CODE", "value": "0"}]}
        for executor in EXECUTORS:
            self.launch({"value": "exit %Code%", "environment": environment}, executor).expect(
                "TASK_FINISHED"
            )

    def test_zip_is_fetched_over_https_once(self):
        write_zip("app.zip", {"bin/run.cmd": "@echo started", "données/日本.txt": "text"})
        for executor in EXECUTORS:
            uri = {"value": f"{self.url}/app.zip", "cache": True}
            task = self.launch({"value": r"bin\run.cmd", "uris": [uri, uri]}, executor)
            task.expect("TASK_FINISHED")
            self.assertEqual([task.read("stdout"), task.read("données/日本.txt")], ["started\r\n", "text"])
        self.assertEqual(self.cluster.downloads.count("/app.zip"), 1)

    def test_tar_with_links_is_fetched_from_a_local_path(self):
        with tarfile.open(ROOT / "App é.TAR.GZ", "w:gz") as archive:
            link, file = tarfile.TarInfo("bin/link"), tarfile.TarInfo("lib/file")
            link.type, link.linkname, file.size = tarfile.SYMTYPE, "../lib/file", 4
            archive.addfile(link)
            archive.addfile(file, io.BytesIO(b"text"))
        for uri in [file_uri("App é.TAR.GZ"), {"value": windows_path(ROOT / "App é.TAR.GZ")}]:
            task = self.launch({"value": r"type bin\link", "uris": [uri]})
            task.expect("TASK_FINISHED")
            self.assertEqual(task.read("stdout"), "text")

    def test_entries_and_requests_stay_in_the_sandbox(self):
        for name in [
            r"..\escaped",
            r"a/..\..\escaped",
            windows_path(ROOT / "escaped"),
            "Z:escaped",
            "a/NUL",
            "con.txt",
            "a:escaped",
            ".. /escaped",
        ]:
            write_zip("bad.zip", {name: "text"})
            status = self.launch({"value": "exit", "uris": [file_uri("bad.zip")]}).expect("TASK_FAILED")
            self.assertIn("rejected entry", status["message"])
        self.assertEqual(list(ROOT.rglob("*escaped")), [])
        task = self.launch("echo a")
        task.expect("TASK_FINISHED")
        for name in ["..\\" * 9 + "credentials", windows_path(ROOT / "credentials"), "nul", "stdout::$DATA"]:
            with self.assertRaisesRegex(urllib.error.HTTPError, "404"):
                self.windows.request("/files/read", path=f"{task.sandbox}/{name}", offset=0)

    def test_health_checks_pass_and_fail(self):
        for executor in EXECUTORS:
            for healthy in [True, False]:
                for kind in ["http", "tcp", "command"]:
                    port = free_port()
                    details = {
                        "http": {"port": port, "path": "/healthy" if healthy else "/broken"},
                        "tcp": {"port": port if healthy else free_port()},
                        "command": {"value": "type port" if healthy else "exit 256"},
                    }
                    check = {
                        "type": kind.upper(),
                        kind: details[kind],
                        "delay_seconds": 0,
                        "interval_seconds": 0.2,
                        "grace_period_seconds": 100 if healthy else 0,
                        "consecutive_failures": 3,
                    }
                    task = self.launch(f"{PROBE} serve {port}", executor, health_check=check)
                    task.expect("TASK_RUNNING", healthy=healthy)
                    if healthy:
                        task.kill()
                    else:
                        task.expect("TASK_KILLED", healthy=False)

    def test_kill_ends_all_descendants(self):
        for executor in EXECUTORS:
            task = self.launch(f"{PROBE} orphan serve 0 & {PROBE} trap stay", executor)
            port = int(task.read("port"))
            task.read("stdout")
            self.assertTrue(is_listening(port))
            task.kill()
            eventually(lambda port=port: not is_listening(port))

    def test_task_has_its_grace_period(self):
        for executor in EXECUTORS:
            task = self.launch(
                f"{PROBE} trap exit", executor, kill_policy={"grace_period": {"nanoseconds": 10**12}}
            )
            task.read("stdout")
            task.kill()
            eventually(lambda task=task: task.read("stdout") == "ready\ninterrupted\n")

    def test_task_and_its_executor_share_one_console(self):
        before = consoles()
        task = self.launch(f"{PROBE} parent serve 0")
        task.read("port")
        self.assertEqual(len(consoles() - before), 1)
        task.kill()

    def test_statistics_follow_the_resources(self):
        def statistics():
            executors = self.windows.request("/monitor/statistics")
            return next(it["statistics"] for it in executors if it["executor_id"] == "measured")

        tasks = []
        for megabytes in [128, 192]:
            tasks.append(
                self.cluster.launch(self.windows, f"measured-{megabytes}", f"{PROBE} serve 0", "measured")
            )
            tasks[-1].read("port")
            self.assertEqual(statistics()["mem_limit_bytes"], megabytes << 20)
        containers = self.windows.request("/api/v1", {"type": "GET_CONTAINERS"})["get_containers"][
            "containers"
        ]
        usage = next(
            it["resource_statistics"] for it in containers if it["executor_id"]["value"] == "measured"
        )
        self.assertGreaterEqual(usage["processes"], 5)
        self.assertGreater(usage["mem_total_bytes"], 1 << 20)
        self.assertIn("cpus_user_time_secs", usage)
        for task in tasks:
            task.kill()

    def test_long_sandbox_is_fetched_into_served_and_collected(self):
        agent = self.cluster.agent("long", "--isolation=windows/mem", "--gc_delay=1secs")
        deep = "d" * 150 + "/" + "f" * 150
        write_zip("deep.zip", {deep: "text", "run.cmd": f"@{PROBE} serve 0"})
        task = self.cluster.launch(
            agent, "t" * 200, {"value": "run.cmd", "uris": [{"value": f"{self.url}/deep.zip"}]}
        )
        task.expect("TASK_RUNNING")
        task.read("port")
        self.assertEqual(task.read(deep), "text")
        directory = agent.request("/state")["frameworks"][0]["executors"][0]["directory"]
        self.assertGreater(len(directory), 300)
        self.assertIn(
            f"{directory}/run.cmd", [it["path"] for it in agent.request("/files/browse", path=directory)]
        )
        self.assertTrue(host_path(directory).is_dir())
        task.kill()
        eventually(lambda: not host_path(directory).parent.parent.exists())

    def test_killed_agent_takes_its_tasks_along_and_reports_them(self):
        agent = self.cluster.agent("restarted", "--isolation=windows/mem")
        names = [("web:1*", None), ("WEB:1*", None), ("nul", "Pod?")]
        tasks = [
            self.cluster.launch(agent, name, f"{PROBE} parent serve 0", executor) for name, executor in names
        ]
        (agent_id,) = {task.expect("TASK_RUNNING")["agent_id"]["value"] for task in tasks}
        ports = [int(task.read("port")) for task in tasks]
        agent.kill()
        eventually(lambda: not any(map(is_listening, ports)))
        agent.start()
        for task, port in zip(tasks, ports, strict=True):
            self.assertIn("killed when the agent exited", task.expect("TASK_FAILED")["message"])
            self.assertEqual(task.read("port"), str(port))
        self.cluster.launch(agent, "after", "exit").expect("TASK_FINISHED", agent_id={"value": agent_id})

    def test_operator_commands_reach_a_linux_master(self):
        task = self.launch("echo hello", "group")
        task.expect("TASK_FINISHED")
        master = f"--master=127.0.0.1:{self.cluster.master.port}"
        result = wine(MESOS_EXE, "cat", master, task.name, "stdout", env=self.windows.environment)
        self.assertEqual(result.stdout, "hello\n", result.stderr)
