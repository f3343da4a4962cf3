"""The releases that `.ci/released` describes."""

from prebuilt.tools import ROOT

RELEASED = ROOT / ".ci/released"


def releases() -> dict[str, str]:
    """Returns the commit of each release number, oldest first."""
    rows = [line.split() for line in (RELEASED / "commits.txt").read_text().splitlines()]
    return {number: commit for number, commit in rows}
