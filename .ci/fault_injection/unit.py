"""A daemon on a host, with the start, stop and restart behavior of the package's systemd units."""

import os
import signal
import socket
import subprocess
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from enum import Enum, auto
from pathlib import Path

from .host import Host, child_of
from .layout import Layout
from .waiting import ScenarioFailed, wait_until

RESTART_DELAY = 2
# Success, and an invalid flag.
STATUSES_WITHOUT_RESTART = (0, 2)


@dataclass(frozen=True)
class Service:
    name: str
    script: str
    notifies: bool


class State(Enum):
    STOPPED = auto()
    STARTING = auto()
    RUNNING = auto()
    WAITING_TO_RESTART = auto()


class Unit:
    def __init__(self, host: Host, service: Service, layout: Layout, name: str | None = None) -> None:
        """Only the second daemon of a host needs a `name`."""
        self.host = host
        self.name = name or host.name
        self.service = service
        self.state = State.STOPPED
        self.starts = 0
        self._log = layout.logs / f"{self.name}.log"
        self._lock = threading.RLock()
        self._process: subprocess.Popen[bytes] | None = None
        self._restart_time = 0.0
        self._notifications = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self._notifications.bind(str(layout.shared / f"{self.name}.notify"))
        self._notifications.setblocking(False)

    def launch(self) -> None:
        """Starts the daemon unless it is running, and returns immediately."""
        with self._lock:
            if self._process is not None:
                return
            self._note("starting")
            environment = {"NOTIFY_SOCKET": f"/run/faults/{self.name}.notify"}
            with self._log.open("ab") as log:
                self._process = self.host.spawn(self.service.script, environment, log, log)
            self.starts += 1
            self.state = State.STARTING if self.service.notifies else State.RUNNING

    def start(self) -> None:
        """Returns when the daemon reports that it is ready."""
        self.launch()
        wait_until(f"{self.name} is ready", 90, lambda: self.state is not State.STARTING)
        if self.state is not State.RUNNING:
            raise ScenarioFailed(f"{self.service.name} failed to start on {self.name}; see {self._log}")

    def stop(self, number: signal.Signals = signal.SIGTERM) -> None:
        with self._lock:
            self.send(number)
            process = self._process
            self._process = None
            self.state = State.STOPPED
        if process is None:
            return
        try:
            process.wait(timeout=90)
        except subprocess.TimeoutExpired:
            raise ScenarioFailed(f"{self.name} did not exit within 90 s of {number.name}") from None
        self._note(f"stopped with {number.name}")

    def restart(self) -> None:
        self.stop()
        self.start()

    def send(self, number: signal.Signals) -> None:
        """Signals the daemon's main process."""
        with self._lock:
            while self._process is not None and self._process.poll() is None:
                daemon = child_of(self._process.pid)
                if daemon is not None:
                    with suppress(ProcessLookupError):
                        os.kill(daemon, number)
                    return

    def mesos_pid(self) -> int | None:
        """Returns the daemon's process, once its start script has become Mesos."""
        process = self._process
        pid = None if process is None else child_of(process.pid)
        with suppress(OSError):
            if pid is not None and Path(f"/proc/{pid}/comm").read_text() == "mesos\n":
                return pid
        return None

    def kill(self) -> None:
        """Kills the daemon, and returns when it has been started again."""
        starts = self.starts
        self.send(signal.SIGKILL)
        wait_until(f"{self.name} is restarted", 30, lambda: self.starts > starts)

    @contextmanager
    def paused(self) -> Iterator[None]:
        process = self._process
        if process is None:
            raise ScenarioFailed(f"cannot pause {self.name}: it is not running")
        try:
            self.send(signal.SIGSTOP)
            yield
        finally:
            # nsenter stops when its child does, so both must continue.
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGCONT)

    def supervise(self) -> None:
        """Handles a readiness notification, an exit or a due restart."""
        with self._lock:
            with suppress(BlockingIOError):
                message = self._notifications.recv(4096)
                if b"READY=1" in message and self.state is State.STARTING:
                    self.state = State.RUNNING
            if self._process is not None and self._process.poll() is not None:
                self._exited(self._process.returncode)
            if self.state is State.WAITING_TO_RESTART and time.monotonic() >= self._restart_time:
                self.launch()

    def _exited(self, status: int) -> None:
        self._note(f"exited with status {status}")
        self._process = None
        if status in STATUSES_WITHOUT_RESTART:
            self.state = State.STOPPED
        else:
            self.state = State.WAITING_TO_RESTART
            self._restart_time = time.monotonic() + RESTART_DELAY

    def _note(self, text: str) -> None:
        with self._log.open("a") as log:
            log.write(f"{time.strftime('%T')} supervisor: {text}\n")
