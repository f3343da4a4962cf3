"""Runs the operator's commands, remembers their intent, and checks that a success means that it holds."""

from dataclasses import replace

from .cluster import Cluster
from .host import Host, Result
from .observer import Observer
from .probes import JOB_SERVER_PORT
from .report import Report
from .waiting import ScenarioFailed
from .workload import Job

JOB_FILES = "/var/lib/jobs"
# The weight of this role shows which changes the registry contains.
MARKER_ROLE = "marker"
COMMAND_TIMEOUT = 300


class Workstation:
    def __init__(self, cluster: Cluster, observer: Observer, report: Report) -> None:
        # The intended state of the cluster.
        self.jobs: dict[str, Job] = {}
        self.marker: int | None = None
        self.host = cluster.workstation
        self._last_marker = 1
        self._last_revision = 1
        self._cluster = cluster
        self._observer = observer
        self._report = report

    def attempt(self, script: str, host: Host | None = None) -> Result:
        """Runs a script, by default on the workstation in the directory of the job files."""
        host = host or self.host
        self._report.detail(f"{host.name}$ {script}")
        environment = {}
        if host is self.host:
            servers = [f"{unit.name}:{JOB_SERVER_PORT}" for unit in self._cluster.job_servers]
            environment = {"MESOS_MASTER": self._cluster.master_url, "MESOS_JOB_SERVER": ",".join(servers)}
            script = f"mkdir -p {JOB_FILES}\ncd {JOB_FILES}\n{script}"
        result = host.run(script, environment, COMMAND_TIMEOUT)
        self._report.detail(f"exit status {result.status}\n{result.stdout}{result.stderr}")
        return result

    def run(self, script: str, host: Host | None = None) -> Result:
        """Runs a script that must succeed."""
        result = self.attempt(script, host)
        if result.status != 0:
            place = (host or self.host).name
            cause = result.stderr.strip()[-600:]
            raise ScenarioFailed(f"exit status {result.status} on {place} from:\n{script}\n{cause}")
        return result

    def write_file(self, name: str, text: str) -> None:
        self.host.write(f"{JOB_FILES}/{name}.toml", text)

    def intend(self, job: Job) -> None:
        """Records that the cluster should run this definition, without sending it."""
        self.jobs[job.name] = job
        self.write_file(job.name, job.file())
        self._observer.permit_update(job)

    def next_revision(self, name: str) -> Job:
        self._last_revision += 1
        return replace(self.jobs[name], revision=self._last_revision)

    def apply(self, job: Job) -> None:
        self._report.progress(f"applying revision {job.revision} of {job.name}")
        self.intend(job)
        self.run(f"mesos job apply {job.name}.toml")
        self.check_healthy(job, "apply")

    def submit(self, job: Job) -> None:
        self._report.progress(f"applying revision {job.revision} of {job.name} without waiting")
        self.intend(job)
        self.run(f"mesos job apply {job.name}.toml --detach")

    def scale(self, name: str, count: int) -> None:
        self._report.progress(f"scaling {name} to {count}")
        job = replace(self.jobs[name], count=count)
        self.intend(job)
        self._observer.permit_scaling(name, count)
        self.run(f"mesos job scale {name} {count}")
        self.check_healthy(job, "scale")

    def purge(self, name: str) -> None:
        del self.jobs[name]
        self._observer.permit_scaling(name, 0)
        self.run(f"mesos job stop {name} --purge && rm {name}.toml")
        if any(task.job == name for task in self._observer.tasks()):
            self._report.violation(f"stop exited with 0, but {name} still has tasks")

    def change_registry(self) -> None:
        self._last_marker += 1
        self.run(f"mesos weights set {MARKER_ROLE}={self._last_marker}")
        self.marker = self._last_marker

    def check_healthy(self, job: Job, command: str) -> None:
        healthy = len(self._observer.healthy_instances(job))
        if healthy < job.count:
            state = f"{healthy} of {job.count} instances of {job.name} are healthy in revision {job.revision}"
            self._report.violation(f"{command} exited with 0, but {state}")
