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

OLD_AGENT_KILLS = (
    "an agent of 0.1.2 kills the tasks with a provider's volume when it starts; the job restarts them"
)

# The tasks that an event replaces, by kind and event.
REPLACED: dict[tuple[str, str], str] = {
    ("built-in-csi-volume", "roll-back"): OLD_AGENT_KILLS,
    ("provider-volume", "roll-back"): OLD_AGENT_KILLS,
}


def promises(kind: str) -> list[Promise]:
    missing, _ = NOT_OFFERED.get(kind, (set(), ""))
    return [promise for promise in Promise if promise not in missing]
