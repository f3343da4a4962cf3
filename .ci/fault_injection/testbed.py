"""Everything that a scenario works with."""

import random
import time
from collections.abc import Callable, Mapping

from . import workload
from .cluster import Cluster, names
from .convergence import Convergence
from .host import Host
from .journal import Journal
from .layout import Layout
from .manual import Machines, Procedure, Step
from .observer import Observer
from .probes import Probes
from .report import Report
from .unit import Unit
from .waiting import wait_until
from .workload import Kind
from .workstation import Workstation


class Testbed:
    def __init__(self, layout: Layout, report: Report, procedures: dict[Procedure, list[Step]]) -> None:
        self.random = random.Random()
        self.layout = layout
        self.report = report
        self.performed: set[Procedure] = set()
        self.cluster = Cluster(layout)
        self.probes = Probes(self.cluster)
        self.observer = Observer(Journal(layout.shared), report)
        self.workstation = Workstation(self.cluster, self.observer, report)
        self._convergence = Convergence(self.cluster, self.probes, self.observer, self.workstation)
        self._procedures = procedures

    def start(self) -> None:
        self.cluster.start()
        self.observer.start()
        agents = names(self.cluster.agents)
        wait_until("all agents are registered", 180, lambda: self.probes.active_agents() == agents)
        self.probes.leading_job_server()
        self.workstation.change_registry()
        for job in workload.SERVICES:
            self.workstation.apply(job)
        self.workstation.write_file(workload.SCHEDULE_NAME, workload.SCHEDULE_FILE)
        self.workstation.run(f"mesos job apply {workload.SCHEDULE_NAME}.toml")

    def converge(self, retired: list[Unit] | None = None) -> None:
        self._convergence.wait(retired or [])
        self.observer.revoke_permits()

    def hold(self, description: str, shortest: float, longest: float) -> None:
        """Leaves the cluster in its current condition for a random number of seconds."""
        seconds = self.random.uniform(shortest, longest)
        self.report.progress(f"{description} for {seconds:.0f} s")
        time.sleep(seconds)

    def job_name(self, kind: Kind) -> str:
        return self.random.choice([job.name for job in workload.SERVICES if job.kind is kind])

    def agent_of(self, job: str) -> Unit:
        """Returns a random agent that runs a task of the job."""
        hosts = sorted({task.host for task in self.observer.tasks() if task.job == job})
        return self.cluster.agent(self.random.choice(hosts))

    def busy_agent(self) -> Unit:
        return self.agent_of(self.random.choice(workload.SERVICES).name)

    def perform(self, procedure: Procedure, chosen: Mapping[Machines, list[Unit]] | None = None) -> None:
        """Runs a procedure of the manual. `chosen` has the machines that depend on the scenario."""
        self.report.progress(f"performing '{procedure.value}'")
        self.performed.add(procedure)
        for step in self._procedures[procedure]:
            for host in self._hosts(step.machines, chosen or {}):
                self.workstation.run(step.script, host)

    def _hosts(self, machines: Machines, chosen: Mapping[Machines, list[Unit]]) -> list[Host]:
        match machines:
            case Machines.WORKSTATION | Machines.AUTHORITY:
                return [self.cluster.workstation]
            case Machines.ONE_ZOOKEEPER:
                units = [self.random.choice(self.cluster.zookeepers)]
            case Machines.EVERY_MASTER:
                units = self.cluster.masters
            case Machines.LEADING_MASTER:
                units = [self.probes.leading_master()]
            case Machines.EVERY_JOB_SERVER:
                units = self.cluster.job_servers
            case Machines.LEADING_JOB_SERVER:
                units = [self.probes.leading_job_server()]
            case Machines.EVERY_AGENT:
                units = self.cluster.agents
            case _:
                units = chosen[machines]
        return [unit.host for unit in self.random.sample(units, len(units))]


# A scenario starts on a converged cluster and undoes its faults. The runner then waits for convergence.
Scenario = Callable[[Testbed], None]
