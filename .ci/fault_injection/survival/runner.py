"""Applies events in turn to one cluster, and cleans up."""

import shutil
import tempfile
import time
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from pathlib import Path

from ..layout import Layout
from ..waiting import ScenarioFailed, wait_until
from . import events, leaks, workload
from .cluster import Cluster
from .events import Event, Programs
from .inspection import EVENT_SECONDS, START_SECONDS, Subject, inspect_all
from .kinds import KINDS
from .table import Table


@dataclass(frozen=True)
class Plan:
    title: str
    is_secure: bool
    # The program with which the cluster starts.
    first_program: Path
    programs: Programs
    # A virtual environment with gRPC, for the module.
    python: Path
    events: list[Event]


def announce(text: str) -> None:
    print(f"{time.strftime('%T')} {text}", flush=True)


def apply(event: Event, plan: Plan, cluster: Cluster, alive: list[Subject], table: Table) -> None:
    name = events.name_of(event)
    announce(name)
    event(cluster, plan.programs)
    cluster.settle()
    table.add(name, inspect_all(alive, EVENT_SECONDS))


def stop(cluster: Cluster, alive: list[Subject], idle: set[str], table: Table) -> None:
    announce("stop")
    workload.stop(cluster, [subject.kind for subject in alive])
    problems = {
        it.kind.name: None if it.has_stopped_gracefully() else "it did not stop on its signal" for it in alive
    }
    table.add("stop", problems)
    workload.destroy_volumes(cluster, KINDS)

    def leaked() -> list[str]:
        return sorted(leaks.holdings(cluster) - idle)

    with suppress(ScenarioFailed):
        wait_until("nothing is left", 60, lambda: not leaked())
    for item in leaked():
        table.fail(f"leaked: {item}")


def fill(table: Table, plan: Plan, cluster: Cluster) -> None:
    cluster.start(plan.first_program, plan.python)
    idle = leaks.holdings(cluster)
    workload.start(cluster, KINDS)
    alive = [Subject(kind, cluster) for kind in KINDS]
    table.add("start", inspect_all(alive, START_SECONDS))
    for event in plan.events:
        if table.failures:
            return
        apply(event, plan, cluster, alive, table)
    if not table.failures:
        stop(cluster, alive, idle, table)


def report_panics(layout: Layout, table: Table) -> None:
    for log in sorted(layout.logs.iterdir()):
        if "panicked at" in log.read_text(errors="replace"):
            table.fail(f"panic in {log}")


def run(plan: Plan) -> Table:
    layout = Layout(Path(tempfile.mkdtemp(prefix="mesos-survival-")))
    table = Table(plan.title)
    announce(f"== {plan.title}, with logs in {layout.logs}")
    with ExitStack() as cleanup:
        cleanup.callback(layout.release)
        layout.create(Path("/bin/false"))
        cluster = Cluster(layout, plan.is_secure, plan.first_program != plan.programs.tested)
        cleanup.callback(cluster.destroy)
        try:
            fill(table, plan, cluster)
        except ScenarioFailed as error:
            table.fail(str(error))
    report_panics(layout, table)
    if not table.failures:
        shutil.rmtree(layout.root)
    return table
