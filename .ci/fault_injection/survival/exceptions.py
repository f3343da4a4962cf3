"""The cells in which less is promised, each with its reason."""

from enum import Enum


class Promise(Enum):
    PROCESS = "same process"
    LIMITS = "limits"
    PORT = "port"
    DATA = "data"
    FEATURE = "feature"
    CHECKS = "checks"
    LOGS = "logs"
    EXEC = "exec"
    STATE = "state"


# What a kind lacks after every event.
NOT_OFFERED: dict[str, tuple[set[Promise], str]] = {
    "docker": ({Promise.EXEC}, "the agent does not enter a Docker container; `docker exec` does"),
    "custom-executor": ({Promise.CHECKS}, "checks are the job of the executor, and this one has none"),
    "sidecar": ({Promise.CHECKS}, "only the main task of an instance has checks"),
    "standalone": ({Promise.CHECKS, Promise.STATE}, "it has no checks, and the master does not know it"),
}


def promises(kind: str) -> list[Promise]:
    missing, _ = NOT_OFFERED.get(kind, (set(), ""))
    return [promise for promise in Promise if promise not in missing]
