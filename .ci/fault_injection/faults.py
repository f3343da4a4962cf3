"""Scenarios in which processes, machines, the network or disks fail."""

from collections.abc import Callable
from dataclasses import replace

from .cluster import names
from .settings import SESSION_TIMEOUT, UNREACHABLE_AFTER, ZOOKEEPERS
from .testbed import Scenario, Testbed
from .unit import State, Unit
from .waiting import wait_until
from .workload import PADDING_NAME, Kind, padding_file

# The time after which a leading job server without a master hands over.
HANDOVER_AFTER = 60
# The time within which tasks must leave discovery after their machine has died with the leading master.
DISCOVERY_LIMIT = 150
MAX_LARGE_WRITES = 200


def kill(bed: Testbed, unit: Unit) -> None:
    bed.report.progress(f"killing the daemon on {unit.name}")
    unit.kill()


def kill_master(bed: Testbed) -> None:
    bed.workstation.change_registry()
    kill(bed, bed.probes.leading_master())


def kill_job_server(bed: Testbed) -> None:
    leader = bed.probes.leading_job_server()
    bed.workstation.submit(bed.workstation.next_revision(bed.job_name(Kind.STATELESS)))
    bed.hold("updating", 0, 8)
    kill(bed, leader)


def kill_agent(bed: Testbed) -> None:
    kill(bed, bed.busy_agent())


def kill_zookeeper(bed: Testbed) -> None:
    for unit in bed.random.sample(bed.cluster.zookeepers, bed.random.randint(1, 3)):
        kill(bed, unit)


def crash_agent_machine(bed: Testbed) -> Unit:
    agent = bed.busy_agent()
    with bed.observer.machine_down(agent.name):
        bed.cluster.crash(agent)
    return agent


def crash_agent(bed: Testbed) -> None:
    agent = crash_agent_machine(bed)
    bed.hold(f"{agent.name} is powered off", 2, 2 * UNREACHABLE_AFTER)
    bed.cluster.boot(agent)


def crash_agent_and_master(bed: Testbed) -> None:
    master = bed.probes.leading_master()
    bed.cluster.crash(master)
    agent = crash_agent_machine(bed)
    bed.report.progress(f"{agent.name} and {master.name} are powered off")
    dead = f"{bed.cluster.address(agent)}:"

    def has_left_discovery() -> bool:
        addresses = [address for _, address in bed.probes.endpoints()]
        return bool(addresses) and not any(address.startswith(dead) for address in addresses)

    wait_until(f"the tasks of {agent.name} leave discovery", DISCOVERY_LIMIT, has_left_discovery)
    bed.cluster.boot(master)
    bed.cluster.boot(agent)


def pause(bed: Testbed, unit: Unit, timeout: float) -> None:
    """Pauses a daemon twice: for less than the timeout of its peers, and for more."""
    with unit.paused():
        bed.hold(f"{unit.name} is paused", 1, timeout / 2)
    bed.hold(f"{unit.name} continues", 1, 5)
    with unit.paused():
        bed.hold(f"{unit.name} is paused", timeout + 2, 2 * timeout)


def pause_master(bed: Testbed) -> None:
    pause(bed, bed.probes.leading_master(), SESSION_TIMEOUT)


def pause_job_server(bed: Testbed) -> None:
    pause(bed, bed.probes.leading_job_server(), SESSION_TIMEOUT)


def pause_agent(bed: Testbed) -> None:
    pause(bed, bed.busy_agent(), UNREACHABLE_AFTER)


def isolate(bed: Testbed, units: list[Unit], shortest: float, longest: float) -> None:
    with bed.cluster.network.partition(names(units), bed.cluster.others(units)):
        bed.hold(f"isolating {', '.join(names(units))}", shortest, longest)


def short_packet_loss(bed: Testbed) -> None:
    for _ in range(4):
        isolate(bed, bed.random.sample(bed.cluster.units, bed.random.randint(1, 4)), 1, 5)
    restart_stalled_zookeeper(bed)


def restart_stalled_zookeeper(bed: Testbed) -> None:
    """ZooKeeper 3.8.0 can stop opening sessions after both followers rejoin their leader.

    ZooKeeper's own client decides whether that happened, so that a restart hides no fault of the daemons.
    """
    command = f"/usr/share/zookeeper/bin/zkCli.sh -server {ZOOKEEPERS} ls /"
    if any(bed.cluster.workstation.run(command, {}, 30).status == 0 for _ in range(3)):
        return
    bed.report.progress("ZooKeeper opens no session for its own client; restarting its servers")
    for unit in bed.cluster.zookeepers:
        unit.restart()


def isolate_agent(bed: Testbed) -> None:
    isolate(bed, [bed.agent_of(bed.job_name(Kind.DATABASE))], UNREACHABLE_AFTER, 3 * UNREACHABLE_AFTER)


def isolate_all_agents(bed: Testbed) -> None:
    isolate(bed, bed.cluster.agents, UNREACHABLE_AFTER + 5, 3 * UNREACHABLE_AFTER)


def isolate_master(bed: Testbed) -> None:
    isolate(bed, [bed.probes.leading_master()], SESSION_TIMEOUT + 5, 3 * SESSION_TIMEOUT)


def isolate_job_server(bed: Testbed) -> None:
    isolate(bed, [bed.probes.leading_job_server()], SESSION_TIMEOUT + 5, 3 * SESSION_TIMEOUT)


def cut_job_server_from_masters(bed: Testbed) -> None:
    leader = bed.probes.leading_job_server()
    standbys = [unit for unit in bed.cluster.job_servers if unit is not leader]
    starts = leader.starts
    bed.report.progress(f"cutting {leader.name} off from the masters")
    with bed.cluster.network.partition([leader.name], names(bed.cluster.masters)):
        # The server first has to notice that the master's heartbeats are missing.
        limit = HANDOVER_AFTER + 120
        wait_until("a standby takes over", limit, lambda: any(map(bed.probes.leads_job_servers, standbys)))
        bed.workstation.apply(bed.workstation.next_revision("api"))
    if leader.starts != starts:
        bed.report.violation(f"{leader.name} exited to hand over")


def unreachable_delay(bed: Testbed) -> None:
    job = bed.workstation.jobs["api"]
    bed.workstation.apply(replace(job, unreachable_delay="5m"))
    before = {task for task in bed.observer.tasks() if task.job == job.name}
    isolate(bed, [bed.agent_of(job.name)], UNREACHABLE_AFTER + 10, 2 * UNREACHABLE_AFTER)
    bed.converge()
    if before != {task for task in bed.observer.tasks() if task.job == job.name}:
        bed.report.violation(f"a task of {job.name} was replaced within its unreachable_delay")
    bed.workstation.apply(job)


def full_agent_disk(bed: Testbed) -> None:
    agent = bed.agent_of("web")
    with agent.host.full_disk():
        bed.workstation.submit(bed.workstation.next_revision("web"))
        bed.hold(f"the disk of {agent.name} is full", 30, 50)


def exhaust_log(bed: Testbed, leader: Unit, write: Callable[[], None]) -> None:
    """Repeats a large write until the log's preallocated space is used up, and the daemon exits."""
    starts = leader.starts
    for _ in range(MAX_LARGE_WRITES):
        write()
        if leader.state is not State.RUNNING or leader.starts != starts:
            return
    bed.report.violation(f"{leader.name} kept running, although its disk is full")


def full_master_disk(bed: Testbed) -> None:
    def write() -> None:
        weights = [f"padding-{index}-{'x' * 200}={bed.random.randint(2, 999)}" for index in range(100)]
        bed.workstation.host.write("/tmp/weights", " ".join(weights))
        bed.workstation.attempt("mesos weights set $(cat /tmp/weights) >/dev/null")

    leader = bed.probes.leading_master()
    with leader.host.full_disk():
        exhaust_log(bed, leader, write)
        bed.hold(f"the disk of {leader.name} is full", 15, 25)


def full_job_server_disk(bed: Testbed) -> None:
    def write() -> None:
        bed.workstation.host.write("/tmp/padding.toml", padding_file(bed.random.randbytes(20_000).hex()))
        bed.workstation.attempt("mesos job apply /tmp/padding.toml")

    leader = bed.probes.leading_job_server()
    with leader.host.full_disk():
        exhaust_log(bed, leader, write)
        bed.hold(f"the disk of {leader.name} is full", SESSION_TIMEOUT + 2, 2 * SESSION_TIMEOUT)
        bed.workstation.apply(bed.workstation.next_revision("web"))
    # The job does not exist if the first write failed.
    bed.workstation.attempt(f"mesos job stop {PADDING_NAME} --purge")


SCENARIOS: list[Scenario] = [
    kill_master,
    kill_job_server,
    kill_agent,
    kill_zookeeper,
    crash_agent,
    crash_agent_and_master,
    pause_master,
    pause_job_server,
    pause_agent,
    short_packet_loss,
    isolate_agent,
    isolate_all_agents,
    isolate_master,
    isolate_job_server,
    cut_job_server_from_masters,
    unreachable_delay,
    full_agent_disk,
    full_master_disk,
    full_job_server_disk,
]
