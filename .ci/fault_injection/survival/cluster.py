"""A highly available cluster with one agent, and the operator's commands."""

import json
import shutil
import signal
import subprocess
import time
from pathlib import Path
from typing import Any

from .. import settings
from ..host import Host, Result
from ..layout import Layout
from ..network import Network
from ..supervisor import Supervisor
from ..unit import Service, Unit
from ..waiting import ScenarioFailed, wait_until
from . import agent, security
from .kinds import IMAGE

ZOOKEEPER = "zk1:2181"
MASTERS_URL = f"zk://{ZOOKEEPER}/mesos"
SESSION_TIMEOUT = "6secs"
COMMAND_TIMEOUT = 120
PORTS = {settings.MASTER: 5050, settings.AGENT: 5051, settings.JOB_SERVER: 5052}


class Cluster:
    def __init__(self, layout: Layout, is_secure: bool, is_last_release: bool) -> None:
        self.layout = layout
        self.is_secure = is_secure
        self.is_last_release = is_last_release
        # Whether the daemons have an authority that they, and not the workstation, have created.
        self.is_closed = not is_secure and not is_last_release
        # The flags with which the daemons of a new cluster join it, and admit the workstation.
        self._access: dict[Unit, dict[str, str]] = {}
        # Whether the agent's disk has rejected writes, so that logs may have marked gaps.
        self.may_have_lost_output = False
        self._agent_changes: dict[str, str] = {}
        self.network = Network()
        self.workstation = self._host("workstation")
        self.zookeeper = Unit(self._host("zk1"), settings.ZOOKEEPER, layout)
        self.masters = [Unit(self._host(f"master{n}"), settings.MASTER, layout) for n in (1, 2, 3)]
        self.job_servers = [Unit(self._host(f"jobs{n}"), settings.JOB_SERVER, layout) for n in (1, 2, 3)]
        self.agent = Unit(self._host("agent1", has_cgroups=True), settings.AGENT, layout)
        self.daemons = [*self.masters, *self.job_servers, self.agent]
        self.hosts = [self.workstation, self.zookeeper.host, *(unit.host for unit in self.daemons)]
        self.docker = Unit(self.agent.host, agent.DOCKER, layout, "docker")
        self.scheduler = Unit(self.workstation, self._scheduler_service(), layout)
        self._units = [self.scheduler, *self.daemons, self.docker, self.zookeeper]

    def _host(self, name: str, has_cgroups: bool = False) -> Host:
        return Host(name, self.network.namespace(name), self.layout, has_cgroups)

    def _scheduler_service(self) -> Service:
        masters = " ".join(f"{unit.name}:5050" for unit in self.masters)
        certificates = f"export CERTIFICATES={security.FRAMEWORK}; " if self.is_secure else ""
        return Service(
            "scheduler", f"{certificates}exec python3 /usr/bin/scheduler.py {masters}", notifies=False
        )

    def install(self, mesos: Path) -> None:
        """Replaces the program on all hosts, as an installation does. Running processes keep the old one."""
        shutil.copy(mesos, self.layout.shared / "mesos.next")
        (self.layout.shared / "mesos.next").replace(self.layout.shared / "mesos")

    def start(self, mesos: Path, python: Path) -> None:
        self._install_programs(mesos, python)
        self.network.create(host.name for host in self.hosts)
        for host in self.hosts:
            host.create(has_ext4=any(unit.host is host for unit in self.daemons))
            host.power_on()
            settings.configure_host(host, self.network.addresses)
        self.zookeeper.host.write("/etc/zoo.cfg", settings.ZOO_CFG.partition("server.")[0])
        Supervisor(self._units, self.layout).start()
        self.zookeeper.launch()
        if self.is_secure:
            self.run(security.init_script(self.network.addresses))
            self.distribute_security_directories()
        self._prepare_agent()
        if self.is_closed:
            self._found_authority()
        self.configure()
        for unit in self.daemons:
            if not (self.is_closed and unit is self.masters[0]):
                unit.launch()
        self.settle()

    def _found_authority(self) -> None:
        """Starts the first master, and gives each other daemon a token."""
        first = self.masters[0]
        self._access = {unit: {"trusted_networks": self.workstation_address} for unit in self.daemons}
        self.configure()
        first.launch()
        own = f"--master {first.name}:5050"
        kinds = {settings.MASTER: "master", settings.AGENT: "agent", settings.JOB_SERVER: "job-server"}
        wait_until(
            "the first master has an authority",
            60,
            lambda: self.attempt(f"mesos security tokens {own}", first.host).status == 0,
        )
        for unit in self.daemons:
            if unit is not first:
                token = self.run(f"mesos security token {kinds[unit.service]} {own}", first.host)
                self._access[unit]["join"] = token.strip()

    @property
    def workstation_address(self) -> str:
        return self.network.addresses[self.workstation.name]

    def close(self, options: str) -> Result:
        """Runs `mesos security close` on the master that holds the authority, or is to hold it."""
        first = self.masters[0]
        return self.attempt(f"mesos security close --master {first.name}:5050 {options}", first.host)

    def change_release(self, mesos: Path, is_last_release: bool) -> None:
        self.install(mesos)
        self.is_last_release = is_last_release
        if is_last_release:
            self._access = {}
        self.configure()

    def configure(self) -> None:
        for unit in self.masters:
            self._configure(
                unit,
                zk=MASTERS_URL,
                quorum="2",
                zk_session_timeout=SESSION_TIMEOUT,
                allocation_interval="200ms",
            )
        for unit in self.job_servers:
            self._configure(
                unit,
                master=MASTERS_URL,
                zk=f"zk://{ZOOKEEPER}/jobs",
                quorum="2",
                zk_session_timeout=SESSION_TIMEOUT,
                work_dir="/var/lib/mesos-jobs",
                default_user="nobody",
            )
        self.configure_agent()

    def _install_programs(self, mesos: Path, python: Path) -> None:
        self.install(mesos)
        (self.layout.programs / "mesos").unlink()
        (self.layout.programs / "mesos").symlink_to("/run/faults/mesos")
        for name in ("survivor", "scheduler.py", "executor.py"):
            shutil.copy(agent.PROGRAMS / name, self.layout.programs)
        (self.layout.shared / "python").mkdir()
        subprocess.run(["mount", "--bind", "-o", "ro", python, self.layout.shared / "python"], check=True)

    def _prepare_agent(self) -> None:
        agent.prepare(self.agent.host)
        self.docker.start()
        script = f"""
            docker load --input /var/lib/images/{IMAGE}.tar
            mesos module init /var/lib/module --language python --service Isolator
            mv /var/lib/isolator.py /var/lib/module
        """
        self.run(script, self.agent.host)

    def _configure(self, unit: Unit, **flags: str) -> None:
        if self.is_secure:
            flags["profile"] = "secure"
        flags |= self._access.get(unit, {})
        address = self.network.addresses[unit.name]
        settings.write_flags(unit.host, unit.service, ip=address, hostname=unit.name, **flags)

    def configure_agent(self, **changes: str) -> None:
        self._agent_changes |= changes
        flags = agent.flags(self.is_secure, self.is_last_release) | self._agent_changes
        self._configure(self.agent, master=MASTERS_URL, **flags)

    def distribute_security_directories(self) -> None:
        for unit in self.daemons:
            security.copy_directory(self.workstation, unit.host)

    def attempt(self, script: str, host: Host | None = None) -> Result:
        """Runs a script, by default on the workstation."""
        host = host or self.workstation
        environment = {}
        if host is self.workstation:
            environment = {
                "MESOS_MASTER": MASTERS_URL,
                "MESOS_JOB_SERVER": ",".join(f"{unit.name}:5052" for unit in self.job_servers),
                "MESOS_AGENT": f"{self.agent.name}:5051",
            }
            if host.path(security.OPERATOR).exists():
                environment["MESOS_CONFIG"] = f"{security.OPERATOR}/config.toml"
        result = host.run(script, environment, COMMAND_TIMEOUT)
        with (self.layout.logs / "commands.log").open("a") as log:
            log.write(f"{time.strftime('%T')} {host.name}$ {script}\n")
            log.write(f"exit status {result.status}\n{result.stdout[-2000:]}{result.stderr}\n")
        return result

    def run(self, script: str, host: Host | None = None) -> str:
        """Runs a script that must succeed, and returns its output."""
        result = self.attempt(script, host)
        if result.status != 0:
            raise ScenarioFailed(
                f"exit status {result.status} from:\n{script}\n{result.stderr.strip()[-600:]}"
            )
        return result.stdout

    def run_until_success(self, script: str) -> None:
        wait_until(f"'{script}' succeeds", 60, lambda: self.attempt(script).status == 0)

    def get(self, unit: Unit, path: str) -> Any:
        """Returns a daemon's JSON response, or `None` unless its status is 200."""
        url = f"{unit.name}:{PORTS[unit.service]}{path}"
        target = f"http://{url}"
        if self.is_secure:
            files = security.OPERATOR
            target = f"--cacert {files}/ca.pem --cert {files}/cert.pem --key {files}/key.pem https://{url}"
        command = f"curl --silent --max-time 3 --write-out '%{{http_code}}' {target}"
        output = self.workstation.run(command, {}, 30).stdout
        return json.loads(output.removesuffix("200")) if output.endswith("200") else None

    def _from_leader(self, units: list[Unit], path: str) -> tuple[Unit, Any]:
        """Returns the unit that responds, with its response. A standby redirects."""
        found: list[tuple[Unit, Any]] = []

        def ask() -> bool:
            responses = ((unit, self.get(unit, path)) for unit in units)
            found.extend(response for response in responses if response[1] is not None)
            return bool(found)

        wait_until(f"a leader responds to {path}", 90, ask)
        return found[0]

    def leading_master(self, among: list[Unit] | None = None) -> Unit:
        return self._from_leader(among or self.masters, "/slaves")[0]

    def leading_job_server(self, among: list[Unit] | None = None) -> Unit:
        return self._from_leader(among or self.job_servers, "/jobs/v1/jobs")[0]

    def agent_entry(self) -> Any:
        """Returns the agent as the leading master lists it, if it is active."""
        agents = self._from_leader(self.masters, "/slaves")[1]["slaves"]
        return next((entry for entry in agents if entry["active"]), None)

    def is_job_server_subscribed(self) -> bool:
        frameworks = self._from_leader(self.masters, "/frameworks")[1]["frameworks"]
        return any(framework["name"] == "jobs" and framework["connected"] for framework in frameworks)

    def task_states(self) -> dict[str, str]:
        """Returns the states of the tasks that the master counts as active, by task ID."""
        frameworks = self._from_leader(self.masters, "/frameworks")[1]["frameworks"]
        return {task["id"]: task["state"] for framework in frameworks for task in framework["tasks"]}

    def jobs(self) -> dict[str, Any]:
        summaries = self._from_leader(self.job_servers, "/jobs/v1/jobs")[1]
        return {summary["name"]: summary for summary in summaries}

    def wait_for_replica(self, unit: Unit) -> None:
        metric = "registrar/log/recovered" if unit in self.masters else "jobs/log/recovered"
        wait_until(
            f"{unit.name} votes", 90, lambda: (self.get(unit, "/metrics/snapshot") or {}).get(metric) == 1
        )

    def settle(self) -> None:
        """Waits until all daemons are ready and connected."""
        for unit in self.daemons:
            unit.start()
        for unit in self.masters + self.job_servers:
            self.wait_for_replica(unit)

        def is_registered() -> bool:
            metrics = self.get(self.agent, "/metrics/snapshot") or {}
            return metrics.get("slave/registered") == 1 and self.agent_entry() is not None

        wait_until("the agent is registered", 90, is_registered)
        self.leading_job_server()

    def destroy(self) -> None:
        for unit in self._units:
            unit.stop(signal.SIGKILL)
        for host in self.hosts:
            host.power_off()
        self.network.destroy()
        subprocess.run(["umount", "--lazy", self.layout.shared / "python"], check=False)
        (self.layout.shared / "mesos").unlink(missing_ok=True)
        wait_until("the cgroups are empty", 30, agent.remove_cgroups)
