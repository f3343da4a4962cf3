"""The daemons' command lines and configuration files. Names and URLs are those of the manual."""

from .host import Host
from .network import SUBNET
from .unit import Service

ZOOKEEPERS = "zk1:2181,zk2:2181,zk3:2181"
MASTERS_URL = f"zk://{ZOOKEEPERS}/mesos"
SESSION_TIMEOUT = 10
PING_TIMEOUT = 3
MAX_PING_TIMEOUTS = 5
# The longest time until the master marks a silent agent unreachable.
UNREACHABLE_AFTER = PING_TIMEOUT * (MAX_PING_TIMEOUTS + 1)

ZOOKEEPER = Service(
    name="zookeeper",
    script="exec java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1"
    " -Dorg.slf4j.simpleLogger.defaultLogLevel=warn"
    " -cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar"
    " org.apache.zookeeper.server.quorum.QuorumPeerMain /etc/zoo.cfg",
    notifies=False,
)
MASTER = Service(
    name="mesos-master",
    script="mkdir -p /var/lib/mesos; exec /run/faults/start master",
    notifies=True,
)
AGENT = Service(
    name="mesos-agent",
    script="mkdir -p /var/lib/mesos; exec /run/faults/start agent",
    notifies=True,
)
JOB_SERVER = Service(
    name="mesos-jobs",
    script="mkdir -p /var/lib/mesos-jobs; set -a; . /etc/default/mesos-jobs; exec mesos job serve",
    notifies=True,
)

ZOO_CFG = """\
tickTime=1000
initLimit=20
syncLimit=5
dataDir=/var/lib/zookeeper
preAllocSize=1024
clientPort=2181
admin.enableServer=false
server.1=zk1:2888:3888
server.2=zk2:2888:3888
server.3=zk3:2888:3888
"""


def write_flags(host: Host, service: Service, **flags: str) -> None:
    lines = [f"MESOS_{name.upper()}='{value}'\n" for name, value in flags.items()]
    host.write(f"/etc/default/{service.name}", "".join(lines))


def configure_host(host: Host, addresses: dict[str, str]) -> None:
    """Names the other hosts, and hides the settings of a Mesos package on the real machine."""
    lines = [f"{address} {name}\n" for name, address in addresses.items()]
    host.write("/etc/hosts", "127.0.0.1 localhost\n" + "".join(lines))
    host.write("/etc/resolv.conf", "")
    host.run("rm -rf /etc/mesos /etc/mesos-* /etc/default/mesos /etc/default/mesos-*", {}, 30)


def configure_zookeeper(host: Host) -> None:
    host.write("/etc/zoo.cfg", ZOO_CFG)
    host.write("/var/lib/zookeeper/myid", host.name.removeprefix("zk"))


def configure_single_master(host: Host, address: str) -> None:
    host.path("/etc/mesos/zk").unlink(missing_ok=True)
    write_flags(
        host,
        MASTER,
        ip=address,
        hostname=host.name,
        trusted_networks=SUBNET,
        agent_ping_timeout=f"{PING_TIMEOUT}secs",
        max_agent_ping_timeouts=str(MAX_PING_TIMEOUTS),
    )


def configure_master(host: Host, address: str) -> None:
    configure_single_master(host, address)
    host.write("/etc/mesos/zk", f"zk://ops:PASSWORD@{ZOOKEEPERS}/mesos\n")
    with host.path("/etc/default/mesos-master").open("a") as file:
        file.write("MESOS_QUORUM=2\n")


def configure_agent(host: Host, address: str, master: str) -> None:
    write_flags(
        host,
        AGENT,
        ip=address,
        hostname=host.name,
        master=master,
        trusted_networks=SUBNET,
        launcher="posix",
        isolation="posix/cpu,posix/mem",
        resources="cpus:4;mem:4096;disk:64;ports:[31000-31099]",
        attributes="class:general",
        executor_reregistration_timeout="15secs",
    )


def configure_job_server(host: Host, address: str, master: str) -> None:
    write_flags(
        host,
        JOB_SERVER,
        ip=address,
        hostname=host.name,
        master=master,
        trusted_networks=SUBNET,
        work_dir="/var/lib/mesos-jobs",
        default_user="nobody",
        zk=f"zk://{ZOOKEEPERS}/jobs",
        quorum="2",
    )
