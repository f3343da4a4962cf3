"""The records that tasks write about themselves, which do not depend on any daemon's view."""

import fcntl
from dataclasses import dataclass
from enum import Enum
from pathlib import Path


class Event(Enum):
    STARTED = "started"
    READY = "ready"
    TERMINATED = "terminated"
    RUN = "run"


@dataclass(frozen=True)
class Record:
    event: Event
    time: float
    task: str
    job: str
    instance: int
    host: str
    details: dict[str, str]


def parse(line: str) -> Record:
    fields = dict(field.split("=", 1) for field in line.split())
    return Record(
        event=Event(fields.pop("event")),
        time=float(fields.pop("time")),
        task=fields.pop("id"),
        job=fields.pop("job"),
        instance=int(fields.pop("instance")),
        host=fields.pop("host"),
        details=fields,
    )


class Journal:
    def __init__(self, shared: Path) -> None:
        self._locks = shared / "locks"
        self._locks.mkdir()
        self._locks.chmod(0o777)
        (shared / "www").mkdir()
        (shared / "www/health").write_text("ok\n")
        path = shared / "journal"
        path.touch()
        path.chmod(0o666)
        self._file = path.open()
        self._partial_line = ""

    def read(self) -> list[Record]:
        """Returns the records that were appended since the last call."""
        text = self._partial_line + self._file.read()
        *lines, self._partial_line = text.split("\n")
        return [parse(line) for line in lines]

    def is_alive(self, task: str) -> bool:
        with (self._locks / task).open() as file:
            try:
                fcntl.flock(file, fcntl.LOCK_SH | fcntl.LOCK_NB)
            except BlockingIOError:
                return True
        return False
