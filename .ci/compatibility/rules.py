"""Compares the facts of a release with those of this tree."""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from .listing import AND, WHERE, Fact

# The types of these crates gain no fields or variants, even if they are `#[non_exhaustive]`.
FROZEN = ("mesos_api::", "mesos_modules::")
PATH = re.compile(r"\w+(?:::\w+)+")


class Problem(NamedTuple):
    name: str
    description: str


def bounds_of(fact: Fact) -> set[str]:
    return set(fact.text.partition(WHERE)[2].split(AND)) - {""}


def is_relaxed(old: Fact, new: Fact) -> bool:
    """Returns whether a function or an implementation differs only by weaker bounds."""
    if old.kind not in ("fn", "impl") or old.text.partition(WHERE)[0] != new.text.partition(WHERE)[0]:
        return False
    added = bounds_of(new) - bounds_of(old)
    removed = bounds_of(old) - bounds_of(new)
    return all(bound.endswith("?Sized") for bound in added) and not any(
        "?Sized" in bound for bound in removed
    )


def paths_of(facts: set[Fact], *declarations: str) -> set[str]:
    return {fact.path for fact in facts if fact.kind == "is" and fact.member in declarations}


class Api:
    """The facts of the tree that is checked."""

    def __init__(self, facts: Iterable[Fact]) -> None:
        self.facts = set(facts)
        self.by_name: defaultdict[str, list[Fact]] = defaultdict(list)
        self.aliases: dict[str, str] = {}
        for fact in sorted(self.facts):
            self.by_name[fact.name].append(fact)
            if fact.kind == "use":
                self.aliases[f"{fact.path}::{fact.member}"] = fact.text.partition(" = ")[2]

    def translate(self, released: Iterable[Fact]) -> set[Fact]:
        """Replaces the paths that have become aliases with their targets."""

        def replace(text: str) -> str:
            return PATH.sub(lambda path: self.aliases.get(path[0], path[0]), text)

        return {Fact(replace(fact.path), fact.kind, replace(fact.text)) for fact in released}

    def holds(self, fact: Fact) -> bool:
        if fact.kind == "use" and fact.text.endswith(f" = {fact.path}::{fact.member}"):
            # The alias has become the path under which the type is listed.
            return any(other.path == f"{fact.path}::{fact.member}" for other in self.facts)
        return fact in self.facts or any(is_relaxed(fact, other) for other in self.by_name[fact.name])

    def changes(self, released: set[Fact]) -> Iterator[Problem]:
        for fact in released - self.facts:
            if not self.holds(fact):
                now = " | ".join(other.text for other in self.by_name[fact.name]) or "missing"
                yield Problem(fact.name, f"removed or changed\n    was: {fact.text}\n    now: {now}")

    def additions(self, released: set[Fact]) -> list[Fact]:
        names = {fact.name for fact in released}
        return [fact for fact in self.facts - released if fact.name not in names]

    def breaking_additions(self, released: set[Fact]) -> Iterator[Problem]:
        exhaustive = paths_of(released, "exhaustive")
        traits = paths_of(released, "trait")
        for fact in self.additions(released):
            if fact.kind in ("field", "variant") and fact.path in exhaustive:
                yield Problem(fact.name, "added to an exhaustive type")
            is_required = fact.kind == "item" and Fact(fact.path, "provided", fact.member) not in self.facts
            if is_required and fact.path in traits:
                yield Problem(fact.name, "added to a trait without a default")

    def policy_violations(self, released: set[Fact]) -> Iterator[Problem]:
        """Checks the two rules that go beyond semantic versioning, against the last release."""
        old_types = paths_of(released, "struct", "enum")
        new_types = paths_of(self.facts, "struct", "enum") - old_types
        for path in new_types & paths_of(self.facts, "exhaustive"):
            yield Problem(path, "new type: make it #[non_exhaustive] or give it a private field")
        for fact in self.additions(released):
            if fact.kind in ("field", "variant") and fact.path in old_types and fact.path.startswith(FROZEN):
                yield Problem(fact.name, "added to a frozen type: put new data into a new type")

    def problems(self, listings: dict[str, set[Fact]]) -> Iterator[tuple[str, Problem]]:
        """Yields each problem with its release. Each listing has only what its release adds."""
        released: set[Fact] = set()
        for release, listing in listings.items():
            added = self.translate(listing)
            released |= added
            found = [*self.changes(added), *self.breaking_additions(released)]
            if release == list(listings)[-1]:
                found.extend(self.policy_violations(released))
            yield from ((release, problem) for problem in sorted(found))
