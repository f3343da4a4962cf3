"""Scenarios that cause a disaster, and recover from it with a procedure of the manual."""

import stat
import tarfile

from . import settings
from .manual import Machines, Procedure
from .probes import MASTER_PORT
from .testbed import Scenario, Testbed
from .unit import State, Unit
from .waiting import wait_until
from .workload import SCHEDULE_PERIOD, Job, Kind
from .workstation import JOB_FILES, MARKER_ROLE

REGISTRY = "/var/lib/mesos/replicated_log"
# The time after which the job server replaces a task that the master does not know.
UNKNOWN_TASK_DELAY = 75


def back_up(bed: Testbed, procedure: Procedure) -> None:
    bed.layout.clear_backups()
    bed.perform(procedure)
    if procedure is Procedure.BACK_UP:
        directory = bed.layout.backups / "mesos"
        entries = sorted(entry.name for entry in directory.glob("*"))
        if entries != ["backup.json", "jobs_log", "replicated_log"]:
            bed.report.violation(f"backup save exited with 0, but the backup contains {entries}")
        elif stat.S_IMODE(directory.stat().st_mode) != 0o700:
            bed.report.violation("other users can read the backup")
    bed.converge()


def lose(bed: Testbed, units: list[Unit], count: int) -> list[Unit]:
    lost = bed.random.sample(units, count)
    for unit in lost:
        bed.report.progress(f"{unit.name} loses its disk")
        bed.cluster.replace_machine(unit)
    return lost


def export_settings(bed: Testbed) -> None:
    bed.perform(Procedure.EXPORT_SETTINGS)
    if MARKER_ROLE not in bed.workstation.host.path(f"{JOB_FILES}/weights.json").read_text():
        bed.report.violation("the exported weights are incomplete")


def back_up_authority(bed: Testbed) -> None:
    bed.layout.clear_backups()
    bed.workstation.run("mesos security init --master master1")
    bed.perform(Procedure.BACK_UP_AUTHORITY)
    with tarfile.open(bed.layout.backups / "mesos-security.tar") as archive:
        required = {"security/ca.key", "security/members.json", "security/acls.json"}
        if missing := required - set(archive.getnames()):
            bed.report.violation(f"the backup of the certificate authority lacks {sorted(missing)}")
    bed.workstation.run("rm -r /etc/mesos/security")


def replace_master(bed: Testbed) -> None:
    bed.workstation.change_registry()
    lost = lose(bed, bed.cluster.masters, 1)
    bed.perform(Procedure.REPLACE_MASTER, {Machines.NEW_MASTER: lost})


def restore_masters(bed: Testbed, backup: Procedure, restore: Procedure) -> None:
    bed.workstation.change_registry()
    saved_marker = bed.workstation.marker
    back_up(bed, backup)
    bed.workstation.change_registry()
    lose(bed, bed.cluster.masters, bed.random.randint(2, 3))
    bed.perform(restore)
    bed.workstation.marker = saved_marker


def restore_registry(bed: Testbed) -> None:
    restore_masters(bed, Procedure.BACK_UP, Procedure.RESTORE_REGISTRY)


def restore_registry_copy(bed: Testbed) -> None:
    restore_masters(bed, Procedure.COPY_OFFLINE, Procedure.RESTORE_REGISTRY_COPY)


def cluster_id(bed: Testbed) -> str:
    return bed.probes.leading_master().host.path(f"{REGISTRY}/cluster_id").read_text()


def no_registry(bed: Testbed) -> None:
    old_id = cluster_id(bed)
    lose(bed, bed.cluster.masters, 3)
    bed.perform(Procedure.NO_REGISTRY)
    bed.workstation.marker = None
    bed.converge()
    if cluster_id(bed) == old_id:
        bed.report.violation("the cluster kept its ID, so it would accept an old master")
    bed.workstation.change_registry()
    bed.hold("watching for late stops", UNKNOWN_TASK_DELAY, UNKNOWN_TASK_DELAY + 5)


def replace_job_server(bed: Testbed) -> None:
    lost = lose(bed, bed.cluster.job_servers, 1)
    bed.perform(Procedure.REPLACE_JOB_SERVER, {Machines.NEW_JOB_SERVER: lost})


def restore_job_servers(bed: Testbed, backup: Procedure, restore: Procedure) -> None:
    saved = [bed.workstation.jobs[bed.job_name(kind)] for kind in Kind]
    late = Job("late", Kind.STATELESS, count=1, min_healthy=1)
    back_up(bed, backup)
    for job in saved:
        bed.workstation.apply(bed.workstation.next_revision(job.name))
    bed.workstation.apply(late)
    bed.converge()

    lose(bed, bed.cluster.job_servers, bed.random.randint(2, 3))
    for job in saved:
        bed.workstation.intend(job)
    bed.perform(restore)
    bed.probes.leading_job_server()
    bed.hold(f"{late.name} is not applied", 2 * SCHEDULE_PERIOD, 3 * SCHEDULE_PERIOD)
    bed.workstation.apply(late)
    bed.converge()
    bed.workstation.purge(late.name)


def restore_job_log(bed: Testbed) -> None:
    restore_job_servers(bed, Procedure.BACK_UP, Procedure.RESTORE_JOB_LOG)


def restore_job_log_copy(bed: Testbed) -> None:
    restore_job_servers(bed, Procedure.COPY_OFFLINE, Procedure.RESTORE_JOB_LOG_COPY)


def no_job_log(bed: Testbed) -> None:
    before = set(bed.observer.tasks())
    lose(bed, bed.cluster.job_servers, 3)
    bed.hold("no job server is running", 3, 10)
    bed.observer.forget_run_numbers()
    bed.perform(Procedure.NO_JOB_LOG)
    bed.converge()
    if set(bed.observer.tasks()) != before:
        bed.report.violation("tasks of unchanged job files were replaced instead of adopted")


def repair_resources(bed: Testbed) -> None:
    agent = bed.agent_of(bed.job_name(Kind.DATABASE))
    bed.report.progress(f"truncating resources.info on {agent.name}")
    agent.stop()
    record = agent.host.path("/var/lib/mesos/meta/resources/resources.info")
    record.write_bytes(record.read_bytes()[:-7])
    agent.launch()
    wait_until(f"{agent.name} has read the file", 60, lambda: agent.state is not State.STARTING)
    if agent.state is State.RUNNING:
        bed.report.violation(f"{agent.name} started with a corrupt resources.info")
    bed.perform(Procedure.REPAIR_RESOURCES, {Machines.AGENT: [agent]})


def reset_agent(bed: Testbed) -> None:
    agent = bed.agent_of(bed.job_name(Kind.DATABASE))
    with bed.observer.machine_down(agent.name):
        bed.perform(Procedure.RESET_AGENT, {Machines.AGENT: [agent]})


def shrink_to_one_master(bed: Testbed, first: Unit, others: list[Unit]) -> None:
    bed.report.progress(f"making {first.name} a single master without ZooKeeper")
    first.stop()
    lose(bed, others, len(others))
    for name in ("quorum", "identity"):
        first.host.path(f"{REGISTRY}/{name}").unlink(missing_ok=True)
    for master in bed.cluster.masters:
        settings.configure_single_master(master.host, bed.cluster.address(master))
    bed.cluster.configure_clients(f"{first.name}:{MASTER_PORT}")
    for unit in [first, *bed.cluster.agents, *bed.cluster.job_servers]:
        unit.restart()
    bed.converge(retired=others)


def grow(bed: Testbed) -> None:
    first = bed.probes.leading_master()
    others = [master for master in bed.cluster.masters if master is not first]
    shrink_to_one_master(bed, first, others)
    bed.workstation.change_registry()
    bed.layout.clear_backups()
    bed.perform(Procedure.GROW, {Machines.FIRST_MASTER: [first], Machines.NEW_MASTERS: others})
    bed.cluster.master_url = settings.MASTERS_URL
    bed.converge()
    bed.report.progress(f"stopping {first.name}, so that a new master must serve the registry")
    first.stop()
    bed.converge(retired=[first])
    first.start()


SCENARIOS: list[Scenario] = [
    export_settings,
    back_up_authority,
    replace_master,
    restore_registry,
    restore_registry_copy,
    no_registry,
    replace_job_server,
    restore_job_log,
    restore_job_log_copy,
    no_job_log,
    repair_resources,
    reset_agent,
    grow,
]
