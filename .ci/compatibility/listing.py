"""The facts of a public API, and their text form in `.ci/released`.

An unindented line is the path of a module, type or trait. Each indented line after it has the facts of one
kind (see `api`). `~` abbreviates the first two segments of that path. `@N` abbreviates a frequent list of
traits, which the start of the file defines.
"""

import re
from collections import Counter, defaultdict
from collections.abc import Iterable
from typing import NamedTuple

WHERE = " where "
AND = " and "
SEPARATOR = " | "


class Fact(NamedTuple):
    """One thing that a program can rely on, such as a function with its signature."""

    path: str
    kind: str
    text: str

    @property
    def member(self) -> str:
        """The text without types and bounds."""
        if self.kind == "impl":
            return re.split(rf"{WHERE}| {{", self.text)[0]
        return re.split(r"[^\w*-]", self.text)[0]

    @property
    def name(self) -> str:
        """The name in reports and in `differences.toml`."""
        return f"{self.path} {self.kind} {self.member}".rstrip()


def prefix_of(path: str) -> str:
    return "::".join(path.split("::")[:2]) + "::"


def write(facts: Iterable[Fact]) -> str:
    groups: defaultdict[tuple[str, str], list[str]] = defaultdict(list)
    for fact in sorted(facts):
        groups[fact.path, fact.kind].append(fact.text.replace(prefix_of(fact.path), "~"))
    counts = Counter(SEPARATOR.join(texts) for (_, kind), texts in groups.items() if kind == "impl")
    frequent = [text for text, count in counts.most_common() if count >= 3]
    labels = {text: f"@{number}" for number, text in enumerate(frequent, 1)}
    lines = [f"{label} {text}" for text, label in labels.items()]
    previous = None
    for (path, kind), texts in groups.items():
        if path != previous:
            lines.append(path)
        previous = path
        text = SEPARATOR.join(texts)
        lines.append(f"  {kind} {labels.get(text, text)}")
    return "".join(f"{line}\n" for line in lines)


def read(listing: str) -> set[Fact]:
    facts: set[Fact] = set()
    labelled = {}
    path = ""
    for line in listing.splitlines():
        word, _, rest = line.strip().partition(" ")
        if line.startswith("@"):
            labelled[word] = rest
        elif line.startswith(" "):
            texts = labelled.get(rest, rest).replace("~", prefix_of(path))
            facts.update(Fact(path, word, text) for text in texts.split(SEPARATOR))
        else:
            path = line
    return facts
