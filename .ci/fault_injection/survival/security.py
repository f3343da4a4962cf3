"""The secure profile's certificate authority, which is on the workstation."""

import shutil
from collections.abc import Mapping

from ..host import Host
from .kinds import ROLE

DIRECTORY = "/etc/mesos/security"
OPERATOR = f"{DIRECTORY}/operators/admin"
FRAMEWORK = f"{DIRECTORY}/frameworks/survival"


def init_script(addresses: Mapping[str, str]) -> str:
    def members(prefix: str) -> list[str]:
        return [f"{name},{address}" for name, address in addresses.items() if name.startswith(prefix)]

    nodes = [f"--{kind} {member}" for kind in ("master", "agent") for member in members(kind)]
    add_framework = f"mesos security add-principal framework --no-publish --role {ROLE}"
    return "\n".join(
        [
            f"mesos security init {' '.join(nodes)}",
            f"{add_framework} jobs --job-server --host {','.join(members('jobs'))}",
            f"{add_framework} survival",
        ]
    )


def copy_directory(workstation: Host, host: Host) -> None:
    """Gives a daemon's machine its member's directory. Like rsync, it replaces each file atomically."""
    kind = host.name.rstrip("0123456789")
    member = "frameworks/jobs" if kind == "jobs" else f"{kind}s/{host.name}"
    target = host.path(DIRECTORY)
    target.mkdir(mode=0o700, parents=True, exist_ok=True)
    for file in workstation.path(f"{DIRECTORY}/{member}").iterdir():
        shutil.copy(file, target / ".next")
        (target / ".next").replace(target / file.name)
