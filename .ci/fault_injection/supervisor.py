"""Restarts daemons that exit, and serves the requests of the hosts' `systemctl`."""

import signal
import socket
import threading
import time

from .layout import Layout
from .unit import Unit
from .waiting import ScenarioFailed

SLICE_GRACE_PERIOD = 2


class Supervisor:
    def __init__(self, units: list[Unit], layout: Layout) -> None:
        self._units = {unit.name: unit for unit in units}
        self._listener = socket.socket(socket.AF_UNIX)
        self._listener.bind(str(layout.shared / "supervisor.socket"))
        self._listener.listen()

    def start(self) -> None:
        threading.Thread(target=self._supervise, daemon=True).start()
        threading.Thread(target=self._serve, daemon=True).start()

    def _supervise(self) -> None:
        while True:
            for unit in self._units.values():
                unit.supervise()
            time.sleep(0.1)

    def _serve(self) -> None:
        while True:
            connection, _ = self._listener.accept()
            with connection, connection.makefile() as reader:
                host, *arguments = reader.readline().split()
                try:
                    self._perform(host, arguments)
                    connection.sendall(b"ok")
                except ScenarioFailed as error:
                    connection.sendall(str(error).encode())

    def _perform(self, host: str, arguments: list[str]) -> None:
        unit = self._units.get(host)
        if unit is None:
            raise ScenarioFailed(f"{host} has no units")
        match arguments:
            case ["start", name] | ["enable", "--now", name] if name == unit.service.name:
                unit.start()
            case ["stop", name] if name == unit.service.name:
                unit.stop()
            case ["restart", name] if name == unit.service.name:
                unit.restart()
            case ["stop", "mesos.slice"]:
                unit.stop()
                unit.host.signal_containers(signal.SIGTERM)
                time.sleep(SLICE_GRACE_PERIOD)
                unit.host.signal_containers(signal.SIGKILL)
            case _:
                raise ScenarioFailed(f"unsupported on {host}: {' '.join(arguments)}")
