"""The test hosts and their daemons."""

import signal

from . import settings
from .host import Host
from .layout import Layout
from .network import Network
from .supervisor import Supervisor
from .unit import Service, Unit


def names(units: list[Unit]) -> list[str]:
    return [unit.name for unit in units]


class Cluster:
    def __init__(self, layout: Layout) -> None:
        self.layout = layout
        self.network = Network()
        self.workstation = self._host("workstation")
        self.zookeepers = self._units("zk", 3, settings.ZOOKEEPER)
        self.masters = self._units("master", 3, settings.MASTER)
        self.job_servers = self._units("jobs", 3, settings.JOB_SERVER)
        self.agents = self._units("agent", 4, settings.AGENT)
        self.units = self.zookeepers + self.masters + self.job_servers + self.agents
        self.hosts = [self.workstation, *(unit.host for unit in self.units)]
        # The address of the masters for agents, job servers and commands.
        self.master_url = settings.MASTERS_URL

    def _host(self, name: str) -> Host:
        return Host(name, self.network.namespace(name), self.layout)

    def _units(self, prefix: str, count: int, service: Service) -> list[Unit]:
        return [Unit(self._host(f"{prefix}{index + 1}"), service, self.layout) for index in range(count)]

    def start(self) -> None:
        self.network.create(host.name for host in self.hosts)
        for host in self.hosts:
            host.create()
            host.power_on()
            settings.configure_host(host, self.network.addresses)
        for unit in self.zookeepers:
            settings.configure_zookeeper(unit.host)
        for unit in self.masters:
            settings.configure_master(unit.host, self.address(unit))
        self.configure_clients(settings.MASTERS_URL)
        Supervisor(self.units, self.layout).start()
        for unit in self.units:
            unit.launch()

    def configure_clients(self, master_url: str) -> None:
        self.master_url = master_url
        for unit in self.agents:
            settings.configure_agent(unit.host, self.address(unit), master_url)
        for unit in self.job_servers:
            settings.configure_job_server(unit.host, self.address(unit), master_url)

    def address(self, unit: Unit) -> str:
        return self.network.addresses[unit.name]

    def agent(self, name: str) -> Unit:
        return next(unit for unit in self.agents if unit.name == name)

    def others(self, units: list[Unit]) -> list[str]:
        """Returns the names of all other hosts."""
        return [host.name for host in self.hosts if host.name not in names(units)]

    def crash(self, unit: Unit) -> None:
        unit.stop(signal.SIGKILL)
        unit.host.power_off()

    def boot(self, unit: Unit) -> None:
        unit.host.power_on()
        unit.launch()

    def replace_machine(self, unit: Unit) -> None:
        """Leaves a configured machine with an empty disk, whose daemon is not running."""
        self.crash(unit)
        unit.host.erase_disk()
        unit.host.power_on()

    def destroy(self) -> None:
        for unit in self.units:
            unit.stop(signal.SIGKILL)
        for host in self.hosts:
            host.power_off()
        self.network.destroy()
