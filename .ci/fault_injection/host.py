"""A test host: its own processes, hostname, /etc, /run and /var/lib, in one of the network namespaces."""

import errno
import os
import signal
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path
from typing import IO

from .layout import PACKAGE, Layout, empty, mount_ext4, mount_tmpfs
from .waiting import ScenarioFailed

ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/var/lib", "RUST_BACKTRACE": "1"}
DISK_SIZE = "128m"
EXT4_MEGABYTES = 512
EXT4_INODES = 16384


def process_ids() -> list[int]:
    return [int(name) for name in os.listdir("/proc") if name.isdigit()]


def parent_of(pid: int) -> int | None:
    with suppress(OSError):
        return int(Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[1])
    return None


def child_of(parent: int) -> int | None:
    return next((pid for pid in process_ids() if parent_of(pid) == parent), None)


def pid_namespace_of(pid: int) -> str | None:
    with suppress(OSError):
        return os.readlink(f"/proc/{pid}/ns/pid")
    return None


@dataclass(frozen=True)
class Result:
    status: int
    stdout: str
    stderr: str


@dataclass(frozen=True)
class Boot:
    """A running host. `init` is its process 1, a child of `launcher`."""

    launcher: subprocess.Popen[bytes]
    init: int


class Host:
    def __init__(self, name: str, namespace: str, layout: Layout, has_cgroups: bool = False) -> None:
        self.name = name
        self.disk = layout.hosts / name / "disk"
        self._namespace = namespace
        self._layout = layout
        self._cgroups = "share-cgroups" if has_cgroups else "hide-cgroups"
        self._boot: Boot | None = None

    def create(self, has_ext4: bool = False) -> None:
        if has_ext4:
            mount_ext4(self.disk, EXT4_MEGABYTES, EXT4_INODES)
        else:
            mount_tmpfs(self.disk, DISK_SIZE)
        (self.disk.parent / "etc").mkdir()
        (self.disk.parent / "etc-work").mkdir()

    def power_on(self) -> None:
        command = ["nsenter", f"--net=/run/netns/{self._namespace}"]
        command += ["unshare", "--mount", "--uts", "--pid", "--fork", "--mount-proc"]
        command += ["bash", str(PACKAGE / "init.sh"), self.name, str(self._layout.root), self._cgroups]
        launcher = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=ENVIRONMENT, start_new_session=True
        )
        assert launcher.stdout is not None
        greeting = launcher.stdout.readline()
        init = child_of(launcher.pid)
        if greeting != b"ready\n" or init is None:
            raise ScenarioFailed(f"cannot set up the mounts of {self.name}")
        self._boot = Boot(launcher, init)

    def power_off(self) -> None:
        """Ends process 1, upon which the kernel kills all other processes of the host."""
        if self._boot is not None:
            self._boot.launcher.communicate(timeout=60)
            self._boot = None

    def _init(self) -> int:
        if self._boot is None:
            raise ScenarioFailed(f"{self.name} is powered off")
        return self._boot.init

    def path(self, absolute: str) -> Path:
        """Returns the path under which the harness sees a file of this host."""
        return Path(f"/proc/{self._init()}/root{absolute}")

    def write(self, absolute: str, text: str) -> None:
        path = self.path(absolute)
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)

    def spawn(
        self, script: str, environment: Mapping[str, str], output: IO[bytes] | int, errors: IO[bytes] | int
    ) -> subprocess.Popen[bytes]:
        """Starts `sh -e`. The returned process is its parent, and leads their process group."""
        command = ["nsenter", f"--target={self._init()}", "--mount", "--uts", "--net", "--pid"]
        return subprocess.Popen(
            [*command, "sh", "-e", "-c", script],
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=errors,
            env={**ENVIRONMENT, **environment},
            start_new_session=True,
        )

    def run(self, script: str, environment: Mapping[str, str], timeout: float) -> Result:
        process = self.spawn(script, environment, subprocess.PIPE, subprocess.PIPE)
        try:
            stdout, stderr = process.communicate(timeout=timeout)
        except subprocess.TimeoutExpired:
            os.killpg(process.pid, signal.SIGKILL)
            stdout, stderr = process.communicate()
            stderr += f"\ntimed out after {timeout:.0f} s".encode()
        return Result(process.returncode, stdout.decode(errors="replace"), stderr.decode(errors="replace"))

    def processes(self) -> dict[int, list[str]]:
        """Returns the arguments of this host's live processes, by their IDs outside of it."""
        children: dict[int, list[int]] = {}
        for pid in process_ids():
            children.setdefault(parent_of(pid) or 0, []).append(pid)
        namespace = os.readlink(f"/proc/{self._init()}/ns/pid")
        pending = [pid for pid in process_ids() if pid_namespace_of(pid) == namespace]
        found: dict[int, list[str]] = {}
        while pending:
            pid = pending.pop()
            with suppress(OSError):
                if pid not in found and (text := Path(f"/proc/{pid}/cmdline").read_text()):
                    found[pid] = text.rstrip("\0").split("\0")
                    pending += children.get(pid, [])
        return found

    def signal_containers(self, number: signal.Signals) -> None:
        """Signals the executors and tasks, which are the processes that have a sandbox."""
        namespace = os.readlink(f"/proc/{self._init()}/ns/pid")
        for pid in process_ids():
            with suppress(OSError):
                if os.readlink(f"/proc/{pid}/ns/pid") != namespace:
                    continue
                if b"MESOS_SANDBOX=" in Path(f"/proc/{pid}/environ").read_bytes():
                    os.kill(pid, number)

    def erase_disk(self) -> None:
        empty(self.disk)

    @contextmanager
    def full_disk(self) -> Iterator[None]:
        filler = self.disk / "filler"
        try:
            with filler.open("wb", buffering=0) as file:
                while True:
                    file.write(bytes(1 << 20))
        except OSError as error:
            if error.errno != errno.ENOSPC:
                raise
        try:
            yield
        finally:
            filler.unlink()
