"""Runs one step in a Unix session of its own."""

import os
import signal
import subprocess
import time
from contextlib import suppress
from functools import partial
from pathlib import Path

from .sessions import Sessions
from .step import REPOSITORY, Kind, Result, Status, Step

# The time that a step has to clean up between SIGTERM and SIGKILL.
GRACE_SECONDS = 15.0


def set_autogroup_nice(value: int) -> None:
    """With sched_autogroup, this value counts between sessions, and a process's priority only within one."""
    with suppress(OSError):
        Path("/proc/self/autogroup").write_text(str(value))


def set_priority(kind: Kind) -> None:
    """Ranks isolated steps above builds, and builds above idle steps, with and without sched_autogroup."""
    match kind:
        case Kind.ISOLATED:
            set_autogroup_nice(-10)
        case Kind.BUILD:
            os.nice(19)
        case Kind.IDLE:
            # At nice 19, their compilers would outweigh the product's background threads, which have nice 10.
            os.sched_setscheduler(0, os.SCHED_IDLE, os.sched_param(0))
            set_autogroup_nice(19)


class Execution:
    def __init__(self, step: Step, log: Path, run_started: float) -> None:
        self.step = step
        self.log = log
        self._run_started = run_started
        self._started = time.monotonic()
        self._status: Status | None = None
        self._kill_at = 0.0
        self._cpu = 0.0
        # A leaked process would keep a pipe open, and its reader waiting.
        with log.open("wb") as output:
            self._process = subprocess.Popen(
                ["bash", "-euo", "pipefail", "-c", step.command],
                cwd=REPOSITORY,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                start_new_session=True,
                preexec_fn=partial(set_priority, step.kind),
            )
        self._sessions = Sessions(self._process.pid)

    def stop(self, status: Status) -> None:
        """Terminates the step's remaining processes. The first call determines the status."""
        if self._status is None:
            self._status = status
            self._kill_at = time.monotonic() + GRACE_SECONDS
            self._sessions.send(signal.SIGTERM)

    def poll(self) -> Result | None:
        """Returns the result once the step and the processes that it left behind have exited."""
        self._reap()
        now = time.monotonic()
        wall = now - self._started
        if wall > self.step.timeout_minutes * 60:
            self.stop(Status.TIMED_OUT)
        if self._status is None:
            return None
        if now > self._kill_at:
            self._sessions.send(signal.SIGKILL)
        is_alive = self._process.returncode is None or self._sessions.members()
        # A process in a frozen cgroup survives SIGKILL, so this wait has a limit too.
        if is_alive and now < self._kill_at + GRACE_SECONDS:
            return None
        return Result(self.step.name, self._status, self._started - self._run_started, wall, self._cpu)

    def _reap(self) -> None:
        if self._process.returncode is not None:
            return
        pid, status, usage = os.wait4(self._process.pid, os.WNOHANG)
        if pid != 0:
            self._process.returncode = os.waitstatus_to_exitcode(status)
            self._cpu = usage.ru_utime + usage.ru_stime
            self.stop(Status.PASSED if status == 0 else Status.FAILED)
