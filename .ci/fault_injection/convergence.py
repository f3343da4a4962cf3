"""Decides whether the running tasks, the daemons' view and the operator's intent agree."""

import time
from collections.abc import Iterator

from .cluster import Cluster, names
from .observer import Observer
from .probes import Probes
from .unit import State, Unit
from .waiting import ScenarioFailed
from .workload import SCHEDULE_NAME
from .workstation import MARKER_ROLE, Workstation

TIMEOUT = 180
STABLE_FOR = 5


class Convergence:
    def __init__(self, cluster: Cluster, probes: Probes, observer: Observer, intent: Workstation) -> None:
        self._cluster = cluster
        self._probes = probes
        self._observer = observer
        self._intent = intent

    def wait(self, retired: list[Unit]) -> None:
        """Returns when nothing has differed for a few seconds. The `retired` daemons need not run."""
        began = time.time()
        last_difference = began
        while True:
            difference = next(self._differences(began, retired), None)
            now = time.time()
            if difference is None and now - last_difference >= STABLE_FOR:
                return
            if difference is not None:
                last_difference = now
                if now - began > TIMEOUT:
                    raise ScenarioFailed(f"no convergence within {TIMEOUT} s: {difference}")
            time.sleep(1)

    def _differences(self, began: float, retired: list[Unit]) -> Iterator[str]:
        for unit in self._cluster.units:
            if unit not in retired and unit.state is not State.RUNNING:
                yield f"{unit.name} is {unit.state.name}"
        yield from self._task_differences()
        if self._observer.last_run_time < began:
            yield f"{SCHEDULE_NAME} has not run"
        yield from self._master_differences([it for it in self._cluster.masters if it not in retired])
        yield from self._job_server_differences()

    def _task_differences(self) -> Iterator[str]:
        tasks = self._observer.tasks()
        for name in {task.job for task in tasks} - self._intent.jobs.keys():
            yield f"{name} was removed, but has tasks"
        for job in self._intent.jobs.values():
            running = sum(task.job == job.name for task in tasks)
            healthy = len(self._observer.healthy_instances(job))
            if running != job.count or healthy != job.count:
                state = f"{running} tasks and {healthy} healthy instances of revision {job.revision}"
                yield f"{job.name} has {state}, and should have {job.count}"

    def _master_differences(self, masters: list[Unit]) -> Iterator[str]:
        for master in masters:
            if not self._probes.has_registry(master):
                yield f"{master.name} has not recovered its log"
        agents = self._probes.active_agents()
        if agents != names(self._cluster.agents):
            yield f"the active agents are {agents}"
        marker = self._probes.weights().get(MARKER_ROLE)
        if marker != self._intent.marker:
            yield f"the weight of the role {MARKER_ROLE} is {marker}, and should be {self._intent.marker}"

    def _job_server_differences(self) -> Iterator[str]:
        for server in self._cluster.job_servers:
            if not self._probes.has_job_log(server):
                yield f"{server.name} has not recovered its log"
        summaries = self._probes.jobs()
        for job in self._intent.jobs.values():
            summary = summaries.get(job.name, {})
            if summary.get("state") != "running" or summary.get("healthy") != job.count:
                yield f"the job server reports {job.name} as {summary}"
        actual = {(task.job, task.address) for task in self._observer.tasks()}
        listed = self._probes.endpoints()
        if listed != actual:
            yield f"discovery lacks {sorted(actual - listed)} and wrongly lists {sorted(listed - actual)}"
