"""Extracts the procedures from the manual's page on backup and recovery.

A procedure is the `sh` block under a heading. A comment such as `# On every master:` starts each step, and
names the machines up to the first comma or colon.
"""

import re
from dataclasses import dataclass
from enum import Enum
from pathlib import Path

from .layout import REPOSITORY

PAGE = REPOSITORY / "mesos/docs/recovery.md"


class Procedure(Enum):
    """The headings of the procedures that the scenarios perform."""

    BACK_UP = "Back up the registry and the jobs"
    COPY_OFFLINE = "Copy the logs offline"
    EXPORT_SETTINGS = "Export the settings"
    BACK_UP_AUTHORITY = "Back up the certificate authority"
    REPLACE_MASTER = "Replace a master"
    RESTORE_REGISTRY = "Lost quorum of masters"
    RESTORE_REGISTRY_COPY = "Restore an offline copy of the registry"
    NO_REGISTRY = "No copy of the registry"
    REPLACE_JOB_SERVER = "Replace a job server"
    RESTORE_JOB_LOG = "Lost quorum of job servers"
    RESTORE_JOB_LOG_COPY = "Restore an offline copy of the job log"
    NO_JOB_LOG = "No copy of the job log"
    REPAIR_RESOURCES = "Repair the record of reservations and volumes"
    RESET_AGENT = "Reset an agent"
    GROW = "Grow from one master to three"


# The headings of blocks that no scenario performs, each with the reason.
EXEMPT: dict[str, str] = {}


class Machines(Enum):
    WORKSTATION = "the workstation"
    AUTHORITY = "the machine with the certificate authority"
    ONE_ZOOKEEPER = "one ZooKeeper server"
    EVERY_MASTER = "every master"
    LEADING_MASTER = "the leading master"
    FIRST_MASTER = "the first master"
    NEW_MASTER = "the new master"
    NEW_MASTERS = "the two new masters"
    EVERY_JOB_SERVER = "every job server"
    LEADING_JOB_SERVER = "the leading job server"
    NEW_JOB_SERVER = "the new job server"
    EVERY_AGENT = "every agent"
    AGENT = "the agent"


@dataclass(frozen=True)
class Step:
    machines: Machines
    script: str


class PageError(Exception):
    """The page and the scenarios disagree."""


def read_blocks(page: Path) -> dict[str, str]:
    """Returns the `sh` blocks by their headings."""
    blocks: dict[str, str] = {}
    heading = ""
    pattern = r"^#+ (?P<heading>[^\n]+)|^ *```(?P<language>\w*)\n(?P<text>.*?)^ *```"
    for match in re.finditer(pattern, page.read_text(), re.MULTILINE | re.DOTALL):
        if match["heading"]:
            heading = match["heading"]
        elif match["language"] in ("sh", "bash"):
            if heading in blocks:
                raise PageError(f"'{heading}' has several blocks; give each its own heading")
            blocks[heading] = match["text"]
    return blocks


def split_steps(heading: str, block: str) -> list[Step]:
    steps = []
    for script in filter(None, re.split(r"^(?=# On )", block, flags=re.MULTILINE)):
        comment = re.match(r"# On ([^,:\n]+)", script)
        if comment is None or comment[1] not in [machines.value for machines in Machines]:
            raise PageError(f"a step of '{heading}' names no known machines: {script.splitlines()[0]}")
        steps.append(Step(Machines(comment[1]), script.rstrip()))
    return steps


def read_procedures(page: Path) -> dict[Procedure, list[Step]]:
    blocks = read_blocks(page)
    known = {procedure.value for procedure in Procedure} | EXEMPT.keys()
    if unknown := blocks.keys() - known:
        raise PageError(f"blocks that are neither performed nor exempt: {sorted(unknown)}")
    if missing := known - blocks.keys():
        raise PageError(f"headings that are missing or have no block: {sorted(missing)}")
    return {procedure: split_steps(procedure.value, blocks[procedure.value]) for procedure in Procedure}
