"""Network namespaces, joined by a bridge in a namespace of its own. They have no route to other networks."""

import os
import subprocess
from collections.abc import Iterable, Iterator
from contextlib import contextmanager

SUBNET = "10.99.0.0/24"


def ip(*arguments: str) -> None:
    subprocess.run(["ip", *arguments], check=True)


class Network:
    def __init__(self) -> None:
        self.addresses: dict[str, str] = {}
        self._prefix = f"mesos-faults-{os.getpid()}"
        self._switch = self.namespace("switch")

    def namespace(self, host: str) -> str:
        return f"{self._prefix}-{host}"

    def create(self, hosts: Iterable[str]) -> None:
        ip("netns", "add", self._switch)
        ip("-n", self._switch, "link", "add", "bridge0", "up", "type", "bridge")
        for host in hosts:
            self._connect(host)

    def _connect(self, host: str) -> None:
        namespace = self.namespace(host)
        address = f"10.99.0.{len(self.addresses) + 1}"
        self.addresses[host] = address
        ip("netns", "add", namespace)
        ip("-n", self._switch, "link", "add", host, "type", "veth", "peer", "eth0", "netns", namespace)
        ip("-n", self._switch, "link", "set", host, "master", "bridge0", "up")
        ip("-n", namespace, "address", "add", f"{address}/24", "dev", "eth0")
        ip("-n", namespace, "link", "set", "eth0", "up")
        ip("-n", namespace, "link", "set", "lo", "up")

    @contextmanager
    def partition(self, left: list[str], right: list[str]) -> Iterator[None]:
        """Drops packets between two groups of hosts on arrival, so that the sender gets no error."""
        try:
            self._drop(left, right)
            self._drop(right, left)
            yield
        finally:
            for host in left + right:
                self._iptables(host, "--flush", "INPUT")

    def _drop(self, senders: list[str], receivers: list[str]) -> None:
        sources = ",".join(self.addresses[host] for host in senders)
        for host in receivers:
            self._iptables(host, "--append", "INPUT", "--source", sources, "--jump", "DROP")

    def _iptables(self, host: str, *arguments: str) -> None:
        ip("netns", "exec", self.namespace(host), "iptables", *arguments)

    def destroy(self) -> None:
        for host in [*self.addresses, "switch"]:
            subprocess.run(["ip", "netns", "delete", self.namespace(host)], stderr=subprocess.DEVNULL)
