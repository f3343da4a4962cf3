"""`mesos agent service` under Wine, whose icacls and netsh accept any command and do nothing."""

import json
import os
import subprocess
import tempfile
import unittest
import urllib.request
from pathlib import Path

from cluster import MESOS_EXE, WINE, eventually, free_port, is_listening, windows_path, wine

NAME = "--name=test-agent"


def service(*arguments):
    return wine(MESOS_EXE, "agent", "service", *arguments)


class Service(unittest.TestCase):
    def setUp(self):
        self.directory = Path(tempfile.mkdtemp(dir=os.environ["MESOS_TEST_DIRECTORY"]))
        self.work_dir = windows_path(self.directory) + r"\work dir"
        self.port = free_port()
        self.flags = [
            "--standalone",
            "--isolation=windows/mem",
            "--ip=127.0.0.1",
            f"--port={self.port}",
            f"--work_dir={self.work_dir}",
        ]

    def test_plan_protects_the_files_and_opens_the_port(self):
        (self.directory / "key").write_text("secret")
        key = windows_path(self.directory / "key")
        result = service("install", NAME, "--dry-run", *self.flags, f"--jwt_secret_key={key}")
        self.assertEqual(result.returncode, 0, result.stderr)
        steps = result.stdout.splitlines()
        only = "/inheritance:r /grant:r *S-1-5-18:{0}F *S-1-5-32-544:{0}F "
        only += r'"NT SERVICE\test-agent:{0}{1}" /Q'
        self.assertIn(f'icacls.exe "{self.work_dir}" ' + only.format("(OI)(CI)", "M"), steps)
        self.assertIn(f'icacls.exe "{key}" ' + only.format("", "R"), steps)
        self.assertEqual(
            steps[-1],
            "netsh.exe advfirewall firewall add rule name=test-agent dir=in action=allow protocol=TCP "
            + rf'localport={self.port} program="C:\Program Files\test-agent\mesos.exe"',
        )
        self.assertEqual(os.listdir(self.directory), ["key"])

    def test_invalid_flags_install_nothing(self):
        for flags, problem in [
            (["--standalone", "--work_dir=work"], "absolute path"),
            (["--standalone", "--work_dir=C:\\"], "used by others"),
            (["--standalone", r"--work_dir=C:\WINDOWS"], "used by others"),
            ([*self.flags, "--mastr=a"], "mastr"),
            ([*self.flags, r"--credential=C:\absent"], "does not exist"),
        ]:
            result = service("install", NAME, *flags)
            self.assertNotEqual(result.returncode, 0)
            self.assertIn(problem, result.stderr)
        self.assertIn("there is no service", service("uninstall", NAME).stderr)

    def test_installed_service_runs_and_can_be_updated_and_removed(self):
        self.addCleanup(service, "uninstall", NAME)
        for _ in range(2):
            result = service("install", NAME, *self.flags)
            self.assertEqual(result.returncode, 0, result.stderr)
        wine("net", "start", "test-agent").check_returncode()
        eventually(lambda: is_listening(self.port))
        self.assertIn("is running", service("install", NAME, *self.flags).stderr)
        with urllib.request.urlopen(f"http://127.0.0.1:{self.port}/metrics/snapshot") as response:
            metrics = json.load(response)
        self.assertGreater(metrics["system/mem_total_bytes"], metrics["system/mem_free_bytes"])
        # An idle agent can stop before sc reads its state. Without STOP_PENDING, the state would be RUNNING.
        self.assertRegex(wine("sc", "stop", "test-agent").stdout, "STOP_PENDING|STOPPED")
        service("uninstall", NAME).check_returncode()
        eventually(lambda: not is_listening(self.port))

    def test_concurrent_security_commands_wait_for_each_other(self):
        authority = "--dir=" + windows_path(self.directory) + r"\security"
        wine(MESOS_EXE, "security", "init", authority, "--master=127.0.0.1").check_returncode()
        commands = [
            subprocess.Popen(
                [WINE, MESOS_EXE, "security", "add-principal", "operator", f"user{number}", authority],
                stdin=subprocess.DEVNULL,
                stdout=subprocess.DEVNULL,
            )
            for number in range(4)
        ]
        self.assertEqual([command.wait() for command in commands], [0] * 4)
        listed = wine(MESOS_EXE, "security", "list", authority).stdout
        for number in range(4):
            self.assertIn(f"user{number}", listed)
