"""Finds and signals the processes of a step. Its process group is not enough: `timeout` creates another."""

import os
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple


class Process(NamedTuple):
    pid: int
    parent: int
    session: int


def live_processes() -> Iterator[Process]:
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            stat = Path("/proc", pid, "stat").read_bytes()
        except OSError:
            continue
        state, parent, _group, session = stat.rpartition(b")")[2].split()[:4]
        if state not in (b"Z", b"X"):
            yield Process(int(pid), int(parent), int(session))


class Sessions:
    """The Unix session of a step, and those of its descendants that have not been orphaned."""

    def __init__(self, leader: int) -> None:
        self._ids = {leader}

    def members(self) -> set[int]:
        processes = list(live_processes())
        while True:
            members = {process.pid for process in processes if process.session in self._ids}
            of_children = {process.session for process in processes if process.parent in members}
            if of_children <= self._ids:
                return members
            self._ids |= of_children

    def send(self, signal: int) -> None:
        for pid in self.members():
            with suppress(ProcessLookupError):
                os.kill(pid, signal)
