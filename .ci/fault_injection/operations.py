"""Scenarios in which the operator changes a working cluster."""

from dataclasses import replace

from .observer import Permit, Task
from .report import Stop
from .testbed import Scenario, Testbed
from .workload import Kind


def update(bed: Testbed) -> None:
    for kind in Kind:
        bed.workstation.apply(bed.workstation.next_revision(bed.job_name(kind)))


def misspelled_attribute(bed: Testbed) -> None:
    # The new tasks of these jobs may need the old ones' places: a volume, or a fixed port.
    for name in (bed.job_name(Kind.DATABASE), "edge"):
        job = bed.workstation.jobs[name]
        bed.report.progress(f"applying {name} with a misspelled attribute")
        bed.workstation.write_file(name, replace(job, attribute="clas", update_timeout="15s").file())
        if bed.workstation.attempt(f"mesos job apply {name}.toml").status == 0:
            bed.report.violation(f"apply exited with 0, but no agent can run {name}")
        bed.workstation.apply(job)


def scale(bed: Testbed) -> None:
    count = bed.workstation.jobs["web"].count
    bed.workstation.scale("web", count + bed.random.randint(1, 3))
    bed.converge()
    bed.workstation.scale("web", count)


def drain(bed: Testbed) -> None:
    agent = bed.agent_of(bed.job_name(Kind.STATELESS))

    def cannot_move(task: Task) -> bool:
        return task.host == agent.name and bed.workstation.jobs[task.job].kind is Kind.DATABASE

    bed.report.progress(f"draining {agent.name}")
    bed.observer.permit(Permit(Stop.REQUESTED, cannot_move))
    bed.workstation.run(f"mesos maintenance drain {agent.name} --migrate --wait")
    remaining = [task.job for task in bed.observer.tasks() if task.host == agent.name]
    if remaining:
        bed.report.violation(f"drain exited with 0, but {agent.name} still runs {remaining}")
    bed.observer.revoke_permits()
    bed.hold(f"{agent.name} is drained", 2, 10)
    bed.workstation.run(f"mesos maintenance reactivate {agent.name}")


SCENARIOS: list[Scenario] = [update, misspelled_attribute, scale, drain]
