"""The columns of the matrix."""

import json
import os
import signal
import time
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from .. import manual
from ..manual import Machines, Procedure
from ..unit import Unit
from ..waiting import ScenarioFailed, wait_until
from . import agent, shortages
from .cluster import PORTS, Cluster
from .exhaustion import endured

# Longer than a ZooKeeper session, and shorter than the master's 75 seconds for an agent.
PARTITION_SECONDS = 20
LAST_RELEASE = "0.1.3"
LAST_COMMIT = "90dbcfb7"
# What an agent of that release announces.
FEATURES = {"task_options", "task_options_2", "images", "oci_process", "mounts", "bridge_network"}


@dataclass(frozen=True)
class Programs:
    tested: Path
    last_release: Path | None


Event = Callable[[Cluster, Programs], None]


def restart_agent(cluster: Cluster, _: Programs) -> None:
    cluster.agent.restart()


def kill_agent(cluster: Cluster, _: Programs) -> None:
    cluster.agent.kill()


def restart_in_turn(cluster: Cluster, units: list[Unit], leader: Unit) -> None:
    for unit in sorted(units, key=lambda unit: unit is leader):
        unit.restart()
        cluster.wait_for_replica(unit)


def restart_masters(cluster: Cluster, _: Programs) -> None:
    restart_in_turn(cluster, cluster.masters, cluster.leading_master())


def kill_masters(cluster: Cluster, _: Programs) -> None:
    kill_together(cluster.masters)


def restart_job_servers(cluster: Cluster, _: Programs) -> None:
    restart_in_turn(cluster, cluster.job_servers, cluster.leading_job_server())


def kill_job_servers(cluster: Cluster, _: Programs) -> None:
    kill_together(cluster.job_servers)


def kill_together(units: list[Unit]) -> None:
    for unit in units:
        unit.stop(signal.SIGKILL)
    for unit in units:
        unit.launch()


def signal_helpers(cluster: Cluster, argument: str, count: int, number: signal.Signals) -> None:
    """Signals the programs that the agent runs with this argument, and waits until it has restarted them."""

    def find() -> set[int]:
        return {pid for pid, arguments in cluster.agent.host.processes().items() if argument in arguments}

    before = find()
    if len(before) != count:
        raise ScenarioFailed(f"expected {count} processes with the argument {argument}, found {len(before)}")
    for pid in before:
        os.kill(pid, number)
    wait_until(f"the agent has restarted {argument}", 90, lambda: len(find() - before) == count)


def restart_csi_plugins(cluster: Cluster, _: Programs) -> None:
    signal_helpers(cluster, "csi-plugin", 2, signal.SIGTERM)


def kill_csi_plugins(cluster: Cluster, _: Programs) -> None:
    signal_helpers(cluster, "csi-plugin", 2, signal.SIGKILL)


def restart_module(cluster: Cluster, _: Programs) -> None:
    signal_helpers(cluster, agent.MODULE_COMMAND.split()[-1], 1, signal.SIGTERM)


def kill_module(cluster: Cluster, _: Programs) -> None:
    signal_helpers(cluster, agent.MODULE_COMMAND.split()[-1], 1, signal.SIGKILL)


def restart_zookeeper(cluster: Cluster, _: Programs) -> None:
    cluster.zookeeper.restart()
    cluster.run_until_success("mesos resolve")


def failover(cluster: Cluster, _: Programs) -> None:
    """The leaders hang until others have taken over."""
    master = cluster.leading_master()
    server = cluster.leading_job_server()
    with master.paused(), server.paused():
        cluster.leading_master([unit for unit in cluster.masters if unit is not master])
        cluster.leading_job_server([unit for unit in cluster.job_servers if unit is not server])


def partition(cluster: Cluster, _: Programs) -> None:
    others = [host.name for host in cluster.hosts if host is not cluster.agent.host]
    with cluster.network.partition([cluster.agent.name], others):
        time.sleep(PARTITION_SECONDS)


def reconfigure(cluster: Cluster, _: Programs) -> None:
    cluster.configure_agent(resources="cpus:20;mem:8192;disk:1024;ports:[31000-31199]", attributes="rack:a")
    cluster.agent.restart()
    wait_until(
        "the master has the new configuration",
        90,
        lambda: (cluster.agent_entry() or {}).get("attributes") == {"rack": "a"},
    )


def reload_firewall(cluster: Cluster, _: Programs) -> None:
    cluster.run("nft flush ruleset", cluster.agent.host)


def replace_resolver(cluster: Cluster, _: Programs) -> None:
    replacement = "cp /etc/resolv.conf /etc/resolv.new && mv /etc/resolv.new /etc/resolv.conf"
    cluster.run(replacement, cluster.agent.host)


def renew_certificates(cluster: Cluster, _: Programs) -> None:
    cluster.run("mesos security rotate")
    cluster.distribute_security_directories()
    # The daemons reload their directories within a second.
    time.sleep(3)
    cluster.run("mesos security revoke")


def restore(cluster: Cluster, _: Programs) -> None:
    """Backs up both logs and restores them, with the commands of the manual."""
    page = manual.read_procedures(manual.PAGE)
    hosts = {
        Machines.WORKSTATION: [cluster.workstation],
        Machines.EVERY_MASTER: [unit.host for unit in cluster.masters],
        Machines.EVERY_JOB_SERVER: [unit.host for unit in cluster.job_servers],
    }
    for procedure in (Procedure.BACK_UP, Procedure.RESTORE_REGISTRY, Procedure.RESTORE_JOB_LOG):
        for step in page[procedure]:
            for host in hosts[step.machines]:
                cluster.run(step.script, host)

    def has_stopped_waiting() -> bool:
        status = cluster.get(cluster.leading_job_server(), "/jobs/v1/server")
        return status is not None and not status.get("waiting") and not status.get("disconnected")

    # Nothing is killed during the wait, so the checks follow it.
    cluster.settle()
    # The wait begins when the server compares its log with the master, before it subscribes.
    wait_until("the job server has subscribed", 90, cluster.is_job_server_subscribed)
    wait_until("the job server has stopped waiting for agents", 150, has_stopped_waiting)


def full_disk(cluster: Cluster, programs: Programs) -> None:
    cluster.may_have_lost_output = True
    with endured(cluster, shortages.blocks, "disk full", has_reserve=True):
        restart_masters(cluster, programs)
        restart_job_servers(cluster, programs)
        restart_agent(cluster, programs)
        cluster.settle()


def no_inodes(cluster: Cluster, _: Programs) -> None:
    with endured(cluster, shortages.inodes, "disk full", has_reserve=True):
        pass


def read_only_disk(cluster: Cluster, _: Programs) -> None:
    cluster.may_have_lost_output = True
    with endured(cluster, shortages.writes, "disk failed", has_reserve=False):
        pass


def no_processes(cluster: Cluster, _: Programs) -> None:
    with endured(cluster, shortages.processes, "no processes", has_reserve=False):
        pass


def no_descriptors(cluster: Cluster, _: Programs) -> None:
    with endured(cluster, shortages.descriptors, "no descriptors", has_reserve=False):
        pass


def diagnose(cluster: Cluster, options: str = "") -> set[str]:
    """Returns the codes of the findings of `mesos doctor` about a change of release."""
    report = json.loads(cluster.attempt(f"mesos doctor --json {options}").stdout)
    return {it["code"] for it in report["findings"] if it["code"].startswith(("upgrade", "rollback"))}


def expect(description: str, found: set[str], expected: set[str]) -> None:
    if found != expected:
        raise ScenarioFailed(f"{description}: {sorted(found)} instead of {sorted(expected)}")


def upgrade(cluster: Cluster, programs: Programs) -> None:
    cluster.change_release(programs.tested, is_last_release=False)
    # The job `edition-2` has a volume with a relative path, which gets a warning under that edition.
    expect("the findings before an upgrade", diagnose(cluster), {"upgrade-job-warning"})
    restart_masters(cluster, programs)
    cluster.settle()
    listed = json.loads(cluster.run("mesos agents --features --json"))["agents"][0]
    expect("the features of the older agent", set(listed.get("features", [])), FEATURES)
    restart_agent(cluster, programs)
    restart_job_servers(cluster, programs)
    if cluster.is_secure:
        cluster.settle()
        cluster.run("mesos security sync")


def close_with(cluster: Cluster, options: str) -> None:
    result = cluster.close(options)
    if result.status != 0:
        raise ScenarioFailed(f"mesos security close {options}: {result.stderr.strip()[-600:]}")


def close(cluster: Cluster, _: Programs) -> None:
    """Closes an upgraded cluster. The workstation and its framework have no credential."""
    if cluster.close("--dry-run --trusted-networks ''").status == 0:
        raise ScenarioFailed("closing was about to cut off the framework")
    close_with(cluster, f"--trusted-networks {cluster.workstation_address}")
    cluster.is_closed = True
    for unit in cluster.daemons:
        request = f"curl -s -o /dev/null -w '%{{http_code}}' http://{unit.name}:{PORTS[unit.service]}/version"
        expect(f"the response of {unit.name}", {cluster.run(request, cluster.zookeeper.host)}, {"403"})


def roll_back(cluster: Cluster, programs: Programs) -> None:
    assert programs.last_release is not None
    option = f"--rollback {LAST_RELEASE}"
    if cluster.is_closed:
        expect("the findings about a closed cluster", diagnose(cluster, option), {"rollback-closed"})
        close_with(cluster, "--undo")
        cluster.is_closed = False
    expect("the findings before a rollback", diagnose(cluster, option), set())
    cluster.change_release(programs.last_release, is_last_release=True)
    restart_job_servers(cluster, programs)
    restart_agent(cluster, programs)
    restart_masters(cluster, programs)


RESTARTS: list[Event] = [
    restart_agent,
    kill_agent,
    restart_masters,
    kill_masters,
    restart_job_servers,
    kill_job_servers,
    restart_csi_plugins,
    kill_csi_plugins,
    restart_module,
    kill_module,
]
OTHERS: list[Event] = [
    restart_zookeeper,
    failover,
    partition,
    reconfigure,
    reload_firewall,
    replace_resolver,
    renew_certificates,
    restore,
]
SHORTAGES: list[Event] = [full_disk, no_inodes, read_only_disk, no_processes, no_descriptors]
SECURE_ONLY: list[Event] = [renew_certificates]
DEFAULT_ONLY: list[Event] = [close]
ALL = [*RESTARTS, *OTHERS, *SHORTAGES, roll_back, upgrade, close]
FROM_LAST_RELEASE: list[Event] = [upgrade, kill_agent, close, kill_agent, roll_back, upgrade]


def name_of(event: Event) -> str:
    return event.__name__.replace("_", "-")
