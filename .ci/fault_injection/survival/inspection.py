"""Checks that a task keeps its promises."""

import re
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from ..host import parent_of
from .agent import cgroups_root
from .cluster import Cluster
from .exceptions import Promise, promises
from .kinds import Kind, Launcher

# How long a task may take to keep its promises after the start, and after an event.
START_SECONDS = 240
EVENT_SECONDS = 90
MEMORY_LIMIT_MAX = 512 << 20
# The marker of lost output, with the line before it, which may be torn.
GAP = re.compile(r"^(?:.*\n)?\[mesos: \d+ bytes of output were lost: .*\]$", re.MULTILINE)


class Broken(Exception):
    """A promise does not hold yet."""


def require(condition: bool, problem: str) -> None:
    if not condition:
        raise Broken(problem)


@dataclass(frozen=True)
class Reading:
    """What a task says on its port."""

    count: int
    checks: int
    fact: str


@dataclass(frozen=True)
class Limits:
    cgroups: list[str]
    memory: int | None


def is_in_our_cgroups(pid: int) -> bool:
    with suppress(OSError):
        return cgroups_root() in Path(f"/proc/{pid}/cgroup").read_text()
    return False


def limits_of(pid: int) -> Limits:
    cgroups = []
    values = []
    for line in Path(f"/proc/{pid}/cgroup").read_text().splitlines():
        _, controllers, path = line.split(":", 2)
        if path != "/":
            cgroups.append(f"{controllers}:{path}")
        for directory in [Path(path), *Path(path).parents]:
            v1 = f"/sys/fs/cgroup/memory{directory}/memory.limit_in_bytes"
            v2 = f"/sys/fs/cgroup{directory}/memory.max"
            with suppress(KeyError, OSError, ValueError):
                values.append(int(Path({"memory": v1, "": v2}[controllers]).read_text()))
    return Limits(cgroups, min(values, default=None))


class Subject:
    """One task, with the process and the limits that it had when it was first seen."""

    def __init__(self, kind: Kind, cluster: Cluster) -> None:
        self.kind = kind
        self._cluster = cluster
        self._pid: int | None = None
        self._limits: Limits | None = None
        self._earlier_lines = 0
        # The first reading after the event, from which the task must advance.
        self._baseline: Reading | None = None
        # The promises share this reading until one of them has to wait.
        self._latest: Reading | None = None

    def is_lost(self) -> bool:
        if self._pid is None:
            return False
        with suppress(OSError):
            return f"survivor\0{self.kind.name}\0" not in Path(f"/proc/{self._pid}/cmdline").read_text()
        return True

    def inspect(self, seconds: float) -> str | None:
        """Waits until each promise holds, and returns the first that does not, with the cause."""
        self._baseline = None
        self._latest = None
        deadline = time.monotonic() + seconds
        for promise in [*promises(self.kind.name), Promise.PROCESS]:
            while problem := self._problem(promise):
                if self.is_lost():
                    return f"{Promise.PROCESS.value}: process {self._pid} has ended"
                if time.monotonic() > deadline:
                    return f"{promise.value}: {problem}"
                time.sleep(1)
                self._latest = None
        return None

    def _problem(self, promise: Promise) -> str | None:
        checks = {
            Promise.PROCESS: self._check_process,
            Promise.LIMITS: self._check_limits,
            Promise.PORT: self._check_port,
            Promise.DATA: self._check_data,
            Promise.FEATURE: self._check_feature,
            Promise.CHECKS: self._check_checks,
            Promise.LOGS: self._check_logs,
            Promise.EXEC: self._check_exec,
            Promise.STATE: self._check_state,
        }
        try:
            checks[promise]()
        except (Broken, OSError) as problem:
            return str(problem)
        return None

    def _processes(self) -> list[int]:
        """Returns the shells that run this kind's script, without their subshells."""
        command = ["pgrep", "--full", f"^/bin/busybox sh [^ ]*survivor {self.kind.name} "]
        found = map(int, subprocess.run(command, capture_output=True, check=False).stdout.split())
        shells = {pid for pid in found if is_in_our_cgroups(pid)}
        return [pid for pid in shells if parent_of(pid) not in {*shells, None}]

    def _run(self, script: str) -> str:
        result = self._cluster.attempt(script)
        require(result.status == 0, f"{script}: {result.stderr.strip()[-300:]}")
        return result.stdout

    def _read(self) -> Reading:
        self._latest = self._latest or self._request_reading()
        return self._latest

    def _request_reading(self) -> Reading:
        text = self._run(
            f"curl --fail -sS --max-time 3 http://{self._cluster.agent.name}:{self.kind.port}/state"
        )
        require(text.count("\n") >= 2, f"the task's state is '{text}'")
        count, checks, fact = (line.partition("=")[2] for line in text.split("\n", 2))
        return Reading(int(count), int(checks), fact.strip())

    def _since_event(self) -> Reading:
        self._baseline = self._baseline or self._read()
        return self._baseline

    def _check_process(self) -> None:
        found = self._processes()
        require(len(found) == 1, f"{len(found)} processes run")
        self._pid = self._pid or found[0]
        require(found == [self._pid], f"process {found[0]} has replaced {self._pid}")

    def _check_limits(self) -> None:
        assert self._pid is not None
        limits = limits_of(self._pid)
        require(
            limits.memory is not None and limits.memory <= MEMORY_LIMIT_MAX, f"memory limit {limits.memory}"
        )
        self._limits = self._limits or limits
        require(limits == self._limits, f"{limits} instead of {self._limits}")

    def _check_port(self) -> None:
        require(self._since_event().count < self._read().count, "the task does not advance")

    def _check_data(self) -> None:
        """The volume has every line that this task has written."""
        assert self._pid is not None
        name = self.kind.name
        if self.kind.storage is None:
            directories = [Path(f"/proc/{self._pid}/cwd/data")]
        else:
            counts = self._cluster.agent.host.disk.glob(f"{self.kind.storage}/{name}.count")
            directories = [file.parent for file in counts]
        require(len(directories) == 1, f"{len(directories)} directories have its data")
        starts = len((directories[0] / f"{name}.starts").read_text().split())
        require(starts == 1, f"{starts} tasks have written to it")
        numbers = (directories[0] / f"{name}.count").read_text().split()
        own = numbers[-int(numbers[-1]) :]
        require(own == [str(number + 1) for number in range(len(own))], "lines are missing")
        require(len(own) > self._since_event().count, "new lines do not arrive")

    def _check_feature(self) -> None:
        command, expected = self.kind.fact
        fact = self._read().fact
        require(fact == expected, f"'{command}' prints '{fact}'")

    def _check_checks(self) -> None:
        require(self._since_event().checks < self._read().checks, "no check has run")

    def _target(self) -> str:
        return "group --container sidecar" if self.kind.launcher is Launcher.SIDECAR else self.kind.name

    def _check_logs(self) -> None:
        commands = {
            Launcher.FRAMEWORK: f"mesos cat {self.kind.name}",
            Launcher.STANDALONE: f"mesos containers logs {self.kind.name}",
        }
        command = commands.get(self.kind.launcher, f"mesos job logs {self._target()} --lines 100000")
        prefix = f"{self.kind.name} line "
        output = self._run(command)
        last = 0
        for index, part in enumerate(GAP.split(output) if self._cluster.may_have_lost_output else [output]):
            numbers = [line.removeprefix(prefix) for line in part.splitlines() if line.startswith(prefix)]
            if index > 0 and numbers and numbers[0].isdigit():
                last = max(last, int(numbers[0]) - 1)
            expected = [str(last + 1 + offset) for offset in range(len(numbers))]
            require(numbers == expected, "lines are missing or repeated")
            last += len(numbers)
        require(last > self._since_event().count, "new lines do not arrive")

    def _check_exec(self) -> None:
        if self.kind.launcher in (Launcher.JOB, Launcher.SIDECAR):
            command = f"mesos job exec {self._target()} --no-stdin"
        else:
            command = f"mesos containers exec {self._container()}"
        output = self._run(f"{command} -- sh -c 'cat $MESOS_SANDBOX/data/{self.kind.name}.starts'")
        require("started" in output, f"the command sees '{output}'")

    def _container(self) -> str:
        if self.kind.launcher is Launcher.STANDALONE:
            return self.kind.name
        executor = "custom" if self.kind.name == "custom-executor" else self.kind.name
        runs = self._cluster.agent.host.disk.glob(
            f"mesos/slaves/*/frameworks/*/executors/{executor}/runs/[0-9a-f]*-*"
        )
        return next(runs).name

    def _check_state(self) -> None:
        name = self._target().split()[0]
        states = [state for task, state in self._cluster.task_states().items() if task.split(".")[0] == name]
        require(bool(states) and set(states) == {"TASK_RUNNING"}, f"the master has {states}")
        if self.kind.launcher is not Launcher.FRAMEWORK:
            summary = self._cluster.jobs()[name]
            require(summary["state"] == "running", f"the job server has {summary}")

    def has_stopped_gracefully(self) -> bool:
        disk = self._cluster.agent.host.disk / "mesos"
        sandboxes = ["containers/*", "slaves/*/frameworks/*/executors/*/runs/[0-9a-f]*-*"]
        sandboxes.append(f"{sandboxes[-1]}/containers/*")
        markers = [file for it in sandboxes for file in disk.glob(f"{it}/{self.kind.name}.stopped")]
        return not self._processes() and len(markers) > 0


def inspect_all(all_subjects: list[Subject], seconds: float) -> dict[str, str | None]:
    """Returns the problem of each kind, if it has one."""
    with ThreadPoolExecutor(len(all_subjects)) as pool:
        problems = pool.map(lambda subject: subject.inspect(seconds), all_subjects)
        return {subject.kind.name: problem for subject, problem in zip(all_subjects, problems, strict=True)}
