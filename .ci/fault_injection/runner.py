"""Runs scenarios in seeded order on one cluster, and cleans up."""

import random
import shutil
import signal
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path

from . import faults, operations, procedures
from .layout import Layout, make_mounts_private
from .manual import Procedure, Step
from .report import Report
from .testbed import Testbed
from .waiting import ScenarioFailed

SCENARIOS = {
    scenario.__name__.replace("_", "-"): scenario
    for scenario in faults.SCENARIOS + operations.SCENARIOS + procedures.SCENARIOS
}
INTERRUPTS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


@dataclass(frozen=True)
class Plan:
    mesos: Path
    seed: int
    scenarios: list[str]
    minutes: float
    # This many scenarios run even if the time is up.
    minimum: int

    def order(self) -> Iterator[str]:
        """Yields shuffled rounds of all scenarios."""
        generator = random.Random(self.seed)
        while True:
            yield from generator.sample(self.scenarios, len(self.scenarios))


def run_scenarios(bed: Testbed, plan: Plan) -> None:
    deadline = time.monotonic() + 60 * plan.minutes
    bed.report.begin("start")
    bed.start()
    bed.converge()
    completed = set()
    for index, name in enumerate(plan.order()):
        if index >= plan.minimum and time.monotonic() >= deadline:
            break
        bed.report.begin(name)
        bed.random.seed(f"{plan.seed} {index}")
        SCENARIOS[name](bed)
        bed.converge()
        completed.add(name)
    if skipped := set(plan.scenarios) - completed:
        bed.report.progress(f"no time was left for: {', '.join(sorted(skipped))}")
    if completed == SCENARIOS.keys():
        for procedure in set(Procedure) - bed.performed:
            bed.report.violation(f"no scenario performs '{procedure.value}'")


def log_state(bed: Testbed) -> None:
    bed.workstation.attempt("mesos agents --timeout 5secs")
    for name in bed.workstation.jobs:
        bed.workstation.attempt(f"mesos job status {name} --timeout 5secs")


def report_panics(bed: Testbed) -> None:
    """Searches the logs of the daemons, of the commands and of the executors."""
    logs = sorted(bed.layout.logs.iterdir())
    for agent in bed.cluster.agents:
        logs += agent.host.disk.glob("mesos/slaves/*/frameworks/*/executors/*/runs/*-*/stderr")
    for log in logs:
        lines = log.read_text(errors="replace").splitlines()
        for index, line in enumerate(lines):
            if "panicked at" in line:
                bed.report.violation(f"panic in {log}: {' '.join(lines[index : index + 2])}")
                break


def ignore_interrupts() -> None:
    for number in INTERRUPTS:
        signal.signal(number, signal.SIG_IGN)


def run_on_new_cluster(layout: Layout, report: Report, plan: Plan, page: dict[Procedure, list[Step]]) -> None:
    with ExitStack() as cleanup:
        cleanup.callback(layout.release)
        layout.create(plan.mesos)
        bed = Testbed(layout, report, page)
        cleanup.callback(bed.cluster.destroy)
        cleanup.callback(report_panics, bed)
        cleanup.callback(bed.observer.finish)
        cleanup.callback(ignore_interrupts)
        try:
            run_scenarios(bed, plan)
        except ScenarioFailed as error:
            report.violation(str(error))
            log_state(bed)


def run(plan: Plan, page: dict[Procedure, list[Step]]) -> int:
    """Returns the exit status."""
    for number in INTERRUPTS:
        signal.signal(number, signal.default_int_handler)
    make_mounts_private()
    layout = Layout(Path(tempfile.mkdtemp(prefix="mesos-faults-")))
    report = Report(layout.logs / "commands.log")
    print(f"seed {plan.seed}, logs in {layout.logs}", flush=True)
    try:
        run_on_new_cluster(layout, report, plan, page)
        outcome = "passed" if report.passed() else "FAILED"
        status = 0 if report.passed() else 1
    except KeyboardInterrupt:
        outcome = "interrupted"
        status = 130
    report.summarize()
    print(f"{outcome} with seed {plan.seed}")
    if report.passed():
        shutil.rmtree(layout.root)
    else:
        print(f"The logs are in {layout.logs}, and the tasks' journal is {layout.shared / 'journal'}")
    return status
