"""Follows the journal, and checks every stop of a healthy task, every start on a volume and every run."""

import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace

from .journal import Event, Journal, Record
from .report import Report, Stop
from .workload import Job


@dataclass(frozen=True)
class Task:
    job: str
    instance: int
    host: str
    revision: int
    address: str
    healthy: bool = False


@dataclass(frozen=True)
class Permit:
    """Justifies stopping the matching tasks while `min_healthy` other instances of their job are healthy."""

    stop: Stop
    matches: Callable[[Task], bool]
    min_healthy: int = 0


class Observer:
    def __init__(self, journal: Journal, report: Report) -> None:
        self.last_run_time = 0.0
        self._journal = journal
        self._report = report
        self._lock = threading.RLock()
        self._finished = threading.Event()
        self._tasks: dict[str, Task] = {}
        self._permits: list[Permit] = []
        self._data: dict[tuple[str, int], str] = {}
        self._run_numbers: set[str] = set()
        self._due_times: set[str] = set()

    def start(self) -> None:
        threading.Thread(target=self._follow, daemon=True).start()

    def finish(self) -> None:
        with self._lock:
            self._poll()
            self._finished.set()

    def tasks(self) -> list[Task]:
        """Returns the tasks of services that are running now."""
        with self._lock:
            self._poll()
            return list(self._tasks.values())

    def healthy_instances(self, job: Job) -> set[int]:
        """Returns the instances that have a healthy task of this revision."""
        tasks = [task for task in self.tasks() if task.job == job.name and task.revision == job.revision]
        return {task.instance for task in tasks if task.healthy}

    def permit(self, permit: Permit) -> None:
        with self._lock:
            self._poll()
            self._permits.append(permit)

    def permit_update(self, job: Job) -> None:
        def is_outdated(task: Task) -> bool:
            return task.job == job.name and task.revision != job.revision

        self.permit(Permit(Stop.REQUESTED, is_outdated, job.min_healthy))

    def permit_scaling(self, name: str, count: int) -> None:
        self.permit(Permit(Stop.REQUESTED, lambda task: task.job == name, count))

    @contextmanager
    def machine_down(self, host: str) -> Iterator[None]:
        permit = Permit(Stop.MACHINE, lambda task: task.host == host)
        self.permit(permit)
        yield
        with self._lock:
            self._poll()
            self._permits.remove(permit)

    def revoke_permits(self) -> None:
        with self._lock:
            self._poll()
            self._permits.clear()

    def forget_run_numbers(self) -> None:
        """Allows numbering to start again, which is unavoidable without any copy of the job log."""
        with self._lock:
            self._poll()
            self._run_numbers.clear()

    def _follow(self) -> None:
        while not self._finished.wait(0.2):
            with self._lock:
                self._poll()

    def _poll(self) -> None:
        if self._finished.is_set():
            return
        # In this order, the journal already has the last record of each dead task.
        dead = [task for task in self._tasks if not self._journal.is_alive(task)]
        for record in self._journal.read():
            self._apply(record)
        for task in dead:
            self._stopped(task, "was killed")

    def _apply(self, record: Record) -> None:
        match record.event:
            case Event.STARTED:
                self._started(record)
            case Event.READY:
                self._tasks[record.task] = replace(self._tasks[record.task], healthy=True)
            case Event.TERMINATED:
                self._stopped(record.task, "received SIGTERM")
            case Event.RUN:
                self._ran(record)

    def _started(self, record: Record) -> None:
        revision = int(record.details["revision"])
        address = record.details["address"]
        self._tasks[record.task] = Task(record.job, record.instance, record.host, revision, address)
        found = record.details["data"]
        original = self._data.setdefault((record.job, record.instance), found)
        if found != original:
            instance = f"{record.job}.{record.instance}"
            self._report.violation(f"{instance} started on {record.host} with data {found}, not {original}")

    def _stopped(self, task_id: str, how: str) -> None:
        task = self._tasks.pop(task_id, None)
        if task is None or not task.healthy:
            return
        remaining = {it.instance for it in self._tasks.values() if it.job == task.job and it.healthy}
        description = f"{task.job}.{task.instance} on {task.host} {how}; healthy instances: {len(remaining)}"
        self._report.stopped(self._justify(task, remaining), description)

    def _justify(self, task: Task, remaining: set[int]) -> Stop:
        if task.instance in remaining:
            return Stop.REPLACED
        for permit in self._permits:
            if permit.matches(task) and len(remaining) >= permit.min_healthy:
                return permit.stop
        return Stop.UNJUSTIFIED

    def _ran(self, record: Record) -> None:
        number = record.details["number"]
        due = record.details["due"]
        if number in self._run_numbers:
            self._report.violation(f"run number {number} of {record.job} was reused")
        if due in self._due_times:
            clock = time.strftime("%T", time.localtime(int(due)))
            self._report.violation(f"the run of {record.job} that was due at {clock} ran twice")
        self._run_numbers.add(number)
        self._due_times.add(due)
        self.last_run_time = record.time
