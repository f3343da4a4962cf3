"""Selects steps by the names on the command line."""

from argparse import ArgumentParser
from collections.abc import Sequence

from .step import Step


def select(parser: ArgumentParser, steps: Sequence[Step], names: Sequence[str]) -> list[Step]:
    """Returns the named steps, or all if there are no names. An unknown name is a usage error."""
    known = {step.name for step in steps}
    for name in names:
        if name not in known:
            parser.error(f"unknown name '{name}'; see {parser.prog} --list")
    return [step for step in steps if not names or step.name in names]


def dependencies(steps: Sequence[Step], candidates: Sequence[Step]) -> list[Step]:
    """Returns the candidates that the steps need, directly or indirectly."""
    needed = {name for step in steps for name in step.needs}
    for candidate in reversed(candidates):
        if candidate.name in needed:
            needed.update(candidate.needs)
    return [candidate for candidate in candidates if candidate.name in needed]
