"""The rows of the matrix: one task of each kind."""

import shlex
from dataclasses import dataclass
from enum import Enum, auto
from typing import Any

ROLE = "survival"
IMAGE = "survivor:1"
MEMORY_MB = 64
FIRST_PORT = 31000
SECRET = "open sesame"
EXTERNAL_VOLUME = "photos"
LOCAL_VOLUMES = f"mesos/volumes/roles/{ROLE}/*"
HOST_PATH = "/var/lib/host-data"
# A task stays healthy on a disk that rejects writes.
CHECK = "echo checked >>$MESOS_SANDBOX/checks || true"
RESOLVES = "$(getent hosts 0.plain.jobs.mesos | wc -l)"
EDITION_2 = f"edition = 2\nimage = '{IMAGE}'\nstop_signal = 'USR1'\nenv.STOP_SIGNAL = 'USR1'\n"


class Launcher(Enum):
    JOB = auto()
    # A sidecar of the job `group`.
    SIDECAR = auto()
    FRAMEWORK = auto()
    STANDALONE = auto()


@dataclass(frozen=True)
class Kind:
    name: str
    launcher: Launcher = Launcher.JOB
    # Further lines of its job file.
    job: str = ""
    # Further fields of its `TaskInfo`.
    task: dict[str, Any] | None = None
    # A pattern for the directory on the agent's disk in which its data must arrive.
    storage: str | None = None
    # A command that the task runs once a second, and the output that shows that its feature works.
    fact: tuple[str, str] = ("true", "")

    @property
    def port(self) -> int:
        return FIRST_PORT + [kind.name for kind in KINDS].index(self.name)

    def arguments(self) -> list[str]:
        return ["survivor", self.name, str(self.port), "data", self.fact[0]]

    def command(self) -> str:
        return f"exec {shlex.join(self.arguments())}"


def external_volume() -> dict[str, Any]:
    capability = {"mount": {}, "access_mode": {"mode": "SINGLE_NODE_WRITER"}}
    provisioning = {"volume_id": EXTERNAL_VOLUME, "volume_capability": capability}
    source = {"plugin_name": "external", "static_provisioning": provisioning}
    volume = {"container_path": "data", "mode": "RW", "source": {"type": "CSI_VOLUME", "csi_volume": source}}
    return {"container": {"type": "MESOS", "volumes": [volume]}}


KINDS = [
    Kind("plain", fact=(f"echo {RESOLVES}", "1")),
    Kind("image", job=f"image = '{IMAGE}'", fact=("cat /image-name", IMAGE)),
    Kind(
        "docker",
        Launcher.FRAMEWORK,
        task={"container": {"type": "DOCKER", "docker": {"image": IMAGE, "network": "HOST"}}},
        fact=("cat /image-name", IMAGE),
    ),
    Kind("custom-executor", Launcher.FRAMEWORK),
    Kind(
        "group",
        job="files = [{ path = 'peers', on_change = 'nothing', template = "
        """'{% for peer in endpoints("plain", "http") %}{{ peer.port }}{% endfor %}' }]\n"""
        "volumes = [{ path = 'shared', temporary = true }]\n"
        "init = [{ name = 'prepare', command = 'echo prepared >>shared/init' }]",
        fact=("echo $(cat shared/init peers)", f"prepared {FIRST_PORT}"),
    ),
    Kind("sidecar", Launcher.SIDECAR, fact=("cat shared/init", "prepared")),
    Kind("bridge", job="network = 'bridge'", fact=(f"echo $(hostname) {RESOLVES}", "bridge-0 1")),
    Kind(
        "persistent-volume",
        job="volumes = [{ path = 'data', size = 8 }]",
        storage=LOCAL_VOLUMES,
    ),
    Kind(
        "built-in-csi-volume",
        job="volumes = [{ path = 'data', name = 'built-in' }]",
        storage="mesos/csi/local_volumes/volumes/*/data",
    ),
    Kind(
        "provider-volume",
        job="volumes = [{ path = 'data', name = 'provided' }]",
        storage="provider/volumes/*/data",
    ),
    Kind("external-volume", Launcher.FRAMEWORK, task=external_volume(), storage="external/volumes/*/data"),
    Kind("host-path", job=f"volumes = [{{ path = 'data', host_path = '{HOST_PATH}' }}]", storage="host-data"),
    Kind("secret", fact=("echo $PASSWORD", SECRET)),
    # No driver has the number of the stand-in, so a permitted `open` fails in this way.
    Kind(
        "gpu",
        job=f"image = '{IMAGE}'\nresources.gpus = 1",
        fact=("head -c0 /dev/nvidia0", "head: /dev/nvidia0: No such device or address"),
    ),
    Kind("isolator-module", fact=("cat $ALLOCATION", "allocated")),
    Kind("standalone", Launcher.STANDALONE),
    Kind("system-job", job="kind = 'system'"),
    Kind("batch-run", job="kind = 'batch'"),
    Kind(
        "edition-2",
        job=f"{EDITION_2}volumes = [{{ path = 'data', size = 8 }}]",
        storage=LOCAL_VOLUMES,
        fact=("echo $HOME $OLDPWD", "/ /"),
    ),
    Kind(
        "edition-2-group",
        job=f"{EDITION_2}files = [{{ path = '/etc/greeting', template = 'hello' }}]",
        fact=("echo $HOME $OLDPWD $(cat /etc/greeting)", "/ / hello"),
    ),
]


def kind_named(name: str) -> Kind:
    return next(kind for kind in KINDS if kind.name == name)


def launched_by(launcher: Launcher, kinds: list[Kind]) -> list[Kind]:
    return [kind for kind in kinds if kind.launcher is launcher]
