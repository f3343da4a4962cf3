"""What must work during a shortage, and after it without an operator's help."""

import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

from ..unit import State, Unit
from ..waiting import wait_until
from .cluster import Cluster
from .kinds import ROLE
from .shortages import Shortage

# How long all daemons lack the resource together. The master waits 75 seconds for an agent.
TOGETHER_SECONDS = 20
SLEEP = ["sleep", "86399"]


def apply(cluster: Cluster, name: str, kind: str, command: str) -> None:
    lines = [f"name = '{name}'", f"kind = '{kind}'", f"role = '{ROLE}'", f"command = '{command}'"]
    cluster.workstation.write(f"/var/lib/{name}.toml", "\n".join([*lines, "resources.cpus = 0.5", ""]))
    cluster.run_until_success(f"mesos job apply /var/lib/{name}.toml --detach")


def wait_for_job(cluster: Cluster, name: str, state: str) -> None:
    wait_until(f"{name} is {state}", 120, lambda: cluster.jobs().get(name, {}).get("state") == state)


def wait_until_running(unit: Unit) -> None:
    wait_until(f"{unit.name} runs again", 90, lambda: unit.state is State.RUNNING)


def is_reported(cluster: Cluster, condition: str) -> bool | None:
    """Returns whether `mesos problems` names the condition, or `None` if it has no answer."""
    output = cluster.attempt("mesos problems").stdout
    return condition in output if output else None


@contextmanager
def endured(cluster: Cluster, shortage: Shortage, condition: str, has_reserve: bool) -> Iterator[None]:
    """Runs the body while all daemons lack a resource.

    With a reserve, the masters and job servers must keep working. Otherwise they may exit, so their shortage
    begins after the checks that need them.
    """
    name = str(int(time.time()))
    apply(cluster, f"before-{name}", "service", f"exec {' '.join(SLEEP)}")
    wait_for_job(cluster, f"before-{name}", "running")
    servers = [*cluster.masters, *cluster.job_servers]

    with ExitStack() as lacking:
        for unit in [cluster.agent, *(servers if has_reserve else [])]:
            lacking.enter_context(shortage(unit))
        wait_until(f"'{condition}' is a problem", 90, lambda: is_reported(cluster, condition) is True)
        cluster.run(f"mesos job stop before-{name} --detach")
        wait_until("the task has stopped", 60, lambda: SLEEP not in cluster.agent.host.processes().values())
        for unit in [] if has_reserve else servers:
            lacking.enter_context(shortage(unit))
        end = time.monotonic() + TOGETHER_SECONDS
        # Each of these needs a write to a log.
        for command in (f"weights set {ROLE}=2", f"job stop before-{name} --purge --detach"):
            if has_reserve:
                cluster.run(f"mesos {command}")
            else:
                cluster.attempt(f"timeout 5 mesos {command}")
        time.sleep(max(0, end - time.monotonic()))
        yield

    # `settle` would start a daemon that its unit has given up.
    for unit in cluster.daemons:
        wait_until_running(unit)
    cluster.settle()
    wait_until(f"'{condition}' is over", 90, lambda: is_reported(cluster, condition) is False)
    cluster.run_until_success(f"mesos weights set {ROLE}=1")
    apply(cluster, f"after-{name}", "batch", "true")
    wait_for_job(cluster, f"after-{name}", "succeeded")
    cluster.run(f"mesos job stop after-{name} --purge")
    if f"before-{name}" in cluster.jobs():
        cluster.run(f"mesos job stop before-{name} --purge")
