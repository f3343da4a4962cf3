#!/usr/bin/env python3
"""Checks two rules that cargo-semver-checks does not know.

* A new public type is `#[non_exhaustive]` or has a private field, so that it can grow.
* The public types of mesos-api and mesos-modules gain no fields or variants.

Usage: .ci/public-types.py RELEASE CURRENT

Each argument is a directory with the rustdoc JSON of the libraries, including their private items.
"""

import json
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

FROZEN = {"mesos_api", "mesos_modules"}


@dataclass(frozen=True)
class PublicType:
    """A public struct or enum."""

    members: frozenset[str]
    can_grow: bool


def describe(item: Any, index: Any) -> PublicType:
    is_non_exhaustive = "non_exhaustive" in item["attrs"]
    if "enum" in item["inner"]:
        variants = frozenset(index[str(number)]["name"] for number in item["inner"]["enum"]["variants"])
        return PublicType(variants, is_non_exhaustive)
    kind = item["inner"]["struct"]["kind"]
    numbers = [] if kind == "unit" else kind["tuple"] if "tuple" in kind else kind["plain"]["fields"]
    fields = [index[str(number)] for number in numbers]
    public = frozenset(field["name"] for field in fields if field["visibility"] == "public")
    return PublicType(public, is_non_exhaustive or len(public) < len(fields))


def public_types(file: Path) -> dict[str, list[PublicType]]:
    """Returns the types by name. A type may move between private modules, except in mesos-api."""
    crate = json.loads(file.read_text())
    types: dict[str, list[PublicType]] = {}
    for number, item in crate["index"].items():
        is_type = "struct" in item["inner"] or "enum" in item["inner"]
        if is_type and item["crate_id"] == 0 and item["visibility"] == "public":
            name = item["name"]
            if file.stem == "mesos_api":
                name = "::".join(crate["paths"][number]["path"][1:])
            types.setdefault(name, []).append(describe(item, crate["index"]))
    return types


def problems(release: Path, current: Path) -> Iterator[str]:
    for file in sorted(current.glob("*.json")):
        released = public_types(release / file.name) if (release / file.name).exists() else {}
        for name, types in sorted(public_types(file).items()):
            earlier = released.get(name, [])
            for new in types:
                keeps_shape = any(new.members <= old.members for old in earlier)
                if not earlier and not new.can_grow:
                    yield f"{file.stem}::{name} is new: make it #[non_exhaustive] or give it a private field"
                if earlier and file.stem in FROZEN and not keeps_shape:
                    yield f"{file.stem}::{name} has a new field or variant: put new data into a new type"


def main() -> int:
    if len(sys.argv) != 3:
        print(__doc__, file=sys.stderr)
        return 2
    found = list(problems(Path(sys.argv[1]), Path(sys.argv[2])))
    print("\n".join(found) or "all new public types can grow, and the frozen ones have not")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
