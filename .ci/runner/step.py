"""A step and its result."""

from dataclasses import dataclass
from enum import Enum, StrEnum, auto
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]


class Kind(Enum):
    """Determines which steps may run concurrently."""

    # Runs beside other installations and a build.
    INSTALL = auto()
    # Compiles in target/debug, one step at a time.
    BUILD = auto()
    # Depends on timing, fixed ports, cgroups, bridges, iptables or Docker. Only idle steps run beside it.
    EXCLUSIVE = auto()
    # Has namespaces and cgroups of its own. Runs beside a build, idle steps and other isolated ones.
    ISOLATED = auto()
    # Needs only CPU time, and runs at the lowest priority. It must not change target/debug.
    IDLE = auto()


@dataclass(frozen=True)
class Step:
    name: str
    # A bash command, which runs in the repository's root.
    command: str
    kind: Kind = Kind.EXCLUSIVE
    # The steps that must pass first, if they are part of the run.
    needs: tuple[str, ...] = ()
    timeout_minutes: float = 60


class Status(StrEnum):
    PASSED = "passed"
    FAILED = "FAILED"
    TIMED_OUT = "TIMED OUT"
    INTERRUPTED = "interrupted"
    SKIPPED = "skipped"


@dataclass(frozen=True)
class Result:
    """Times are in seconds, and `start` is relative to the start of the run."""

    name: str
    status: Status
    start: float = 0
    wall: float = 0
    cpu: float = 0

    @property
    def passed(self) -> bool:
        return self.status is Status.PASSED
