"""The jobs that run during the faults."""

from dataclasses import dataclass
from enum import Enum


class Kind(Enum):
    STATELESS = "service"
    DATABASE = "database"


@dataclass(frozen=True)
class Job:
    """A service. Its tasks record `revision`, so changing that creates a recognizable version."""

    name: str
    kind: Kind
    count: int
    min_healthy: int
    port: int = 0
    revision: int = 1
    attribute: str = "class"
    update_timeout: str = "2m"
    unreachable_delay: str | None = None

    def file(self) -> str:
        lines = [
            f'name = "{self.name}"',
            f"count = {self.count}",
            f'command = "exec /run/faults/task.sh {self.kind.value}"',
            f'env.REVISION = "{self.revision}"',
            f"ports.http = {self.port}",
            'health = { port = "http", path = "/health", interval = "2s", failures = 5 }',
            f'placement.attributes.{self.attribute} = "general"',
            f"update.min_healthy = {self.min_healthy}",
            'update.healthy_for = "1s"',
            'update.drain_delay = "1s"',
            f'update.timeout = "{self.update_timeout}"',
            'restart.max_delay = "10s"',
        ]
        if self.unreachable_delay is not None:
            lines.append(f'restart.unreachable_delay = "{self.unreachable_delay}"')
        if self.kind is Kind.DATABASE:
            lines.append('role = "db"')
            lines.append('volumes = [{ path = "data", size = "4MB" }]')
        return "\n".join(lines) + "\n"


SERVICES = [
    Job("web", Kind.STATELESS, count=4, min_healthy=3),
    Job("api", Kind.STATELESS, count=2, min_healthy=2),
    Job("edge", Kind.STATELESS, count=2, min_healthy=1, port=31099),
    Job("db", Kind.DATABASE, count=2, min_healthy=1),
    Job("ledger", Kind.DATABASE, count=1, min_healthy=0),
]

SCHEDULE_NAME = "tick"
SCHEDULE_PERIOD = 10
SCHEDULE_FILE = f"""\
name = "{SCHEDULE_NAME}"
kind = "scheduled"
command = "exec /run/faults/task.sh scheduled"
schedule.cron = "*/{SCHEDULE_PERIOD} * * * * *"
"""

PADDING_NAME = "padding"


def padding_file(padding: str) -> str:
    """Returns a job that takes space in the log, and is due only on leap days."""
    lines = [
        f'name = "{PADDING_NAME}"',
        'kind = "scheduled"',
        'command = "true"',
        'schedule.cron = "0 0 29 2 *"',
        f'env.PADDING = "{padding}"',
    ]
    return "\n".join(lines) + "\n"
