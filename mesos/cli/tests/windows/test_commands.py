"""The commands of `mesos.exe` on their own, under Wine. `.ci/windows` runs these tests."""

import json
import os
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path

from cluster import (
    MESOS_EXE,
    PROBE_EXE,
    TIMEOUT,
    WINE,
    eventually,
    free_port,
    is_listening,
    windows_path,
    wine,
)

PROBE = f'"{windows_path(PROBE_EXE)}" probe'


def temporary_directories():
    return set(Path(os.environ["WINEPREFIX"]).glob("drive_c/users/*/**/Temp/mesos-*"))


class Commands(unittest.TestCase):
    def setUp(self):
        self.work_dir = "--work_dir=" + windows_path(tempfile.mkdtemp(dir=os.environ["MESOS_TEST_DIRECTORY"]))

    def start(self, *arguments):
        process = self.enterContext(
            subprocess.Popen(
                [WINE, MESOS_EXE, *arguments],
                stdin=subprocess.DEVNULL,
                stdout=subprocess.PIPE,
                stderr=subprocess.DEVNULL,
            )
        )
        self.addCleanup(process.kill)
        return process

    def interrupt(self, process):
        # Wine delivers this as Ctrl-C.
        process.send_signal(signal.SIGINT)
        return process.wait(TIMEOUT)

    def mesos(self, *arguments):
        result = wine(MESOS_EXE, *arguments)
        self.assertEqual(result.returncode, 0, result.stderr)
        return result.stdout

    def test_run_needs_no_setup(self):
        self.assertEqual(self.mesos("run", "echo hello"), "hello\n")
        self.assertEqual(wine(MESOS_EXE, "run", "exit 3").returncode, 3)
        self.assertEqual(temporary_directories(), set())

    def test_ctrl_c_cleans_up(self):
        port = free_port()
        run = self.start("run", f"{PROBE} parent serve {port}")
        eventually(lambda: is_listening(port))
        self.assertEqual(len(temporary_directories()), 1)
        self.assertEqual(self.interrupt(run), 130)
        self.assertEqual((is_listening(port), temporary_directories()), (False, set()))

    def test_local_cluster_serves_execute_and_exec(self):
        local = self.start("local", "--port=0", "--json")
        addresses = json.loads(local.stdout.readline())
        master, agent = f"--master={addresses['master']}", f"--agent={addresses['agents'][0]}"
        self.mesos("execute", master, "--name=hello", "--command=echo hello")
        self.assertEqual(self.mesos("cat", master, "hello", "stdout"), "hello\n")
        self.mesos("containers", "launch", agent, "--id=box", f"{PROBE} serve 0")
        self.assertEqual(
            self.mesos("containers", "exec", agent, "box", "--", "cmd", "/c", "echo", "a"), "a\n"
        )
        self.assertEqual(self.interrupt(local), 0)

    def test_master_keeps_its_registry(self):
        port = free_port()
        address = f"--master=127.0.0.1:{port}"
        for command in [["set", "web=7"], ["list"]]:
            master = self.start("master", self.work_dir, "--ip=127.0.0.1", f"--port={port}")
            eventually(lambda: wine(MESOS_EXE, "weights", "list", address).returncode == 0)
            output = self.mesos("weights", *command, address)
            self.assertEqual(self.interrupt(master), 0)
        self.assertRegex(output, r"web\s+7")

    def test_linux_flags_are_refused_by_name(self):
        for flag in [
            "--isolation=cgroups/cpu",
            "--launcher=linux",
            "--cgroups_enable_cfs",
            "--switch_user",
            "--image_providers=docker",
            "--containerizers=docker,mesos",
            "--local_volumes",
        ]:
            result = wine(
                MESOS_EXE, "agent", "--standalone", "--ip=127.0.0.1", "--port=0", self.work_dir, flag
            )
            self.assertNotEqual(result.returncode, 0)
            self.assertRegex(result.stderr, flag.partition("=")[0] + ".*Windows")

    def test_agent_runs_as_a_service(self):
        port, task_port = free_port(), free_port()
        flags = f"--service --standalone --isolation=windows/mem --ip=127.0.0.1 --port={port} {self.work_dir}"
        command = f"{windows_path(MESOS_EXE)} agent {flags}"
        wine("sc", "create", "mesos-agent", "binPath=", command).check_returncode()
        self.addCleanup(wine, "sc", "delete", "mesos-agent")
        wine("net", "start", "mesos-agent").check_returncode()
        agent = f"--agent=127.0.0.1:{port}"
        eventually(lambda: wine(MESOS_EXE, "containers", "list", agent).returncode == 0)
        self.mesos("containers", "launch", agent, "--id=box", f"{PROBE} serve {task_port}")
        eventually(lambda: is_listening(task_port))
        wine("net", "stop", "mesos-agent").check_returncode()
        eventually(lambda: not is_listening(port) and not is_listening(task_port))
