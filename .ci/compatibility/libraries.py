"""Checks the public API of the libraries against the listings in `.ci/released`, and writes them."""

import tomllib
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from prebuilt.build import Build, crate_name
from prebuilt.docs import rustdoc
from prebuilt.tools import CheckError, in_parallel

from . import listing
from .api import feature_facts, item_facts
from .crates import Crates
from .listing import Fact
from .releases import RELEASED, releases
from .rules import Api, Problem

# The libraries that are offered to users. All other crates are internal.
LIBRARIES = (RELEASED / "libraries.txt").read_text().split()
# Internal crates of which a library re-exports items. Only those items are checked.
REEXPORTED = ["mesos-paxos", "mesos-storage"]


def write_json(build: Build, name: str, directory: Path) -> None:
    package = build.packages[name]
    target = next(target for target in package["targets"] if "lib" in target["kind"])
    # Deprecated aliases are hidden.
    options = [
        "--output-format=json",
        "--document-hidden-items",
        "--cap-lints=allow",
        f"--out-dir={directory}",
    ]
    rustdoc(build, package, target, options)


def read_api(directory: Path, packages: dict[str, Any], names: list[str]) -> Api:
    libraries = [packages[name] for name in names]
    crates = Crates(directory, map(crate_name, libraries), map(crate_name, packages.values()))
    features = [fact for library in libraries for fact in feature_facts(library)]
    return Api([*item_facts(crates), *features])


def describe(build: Build, scratch: Path) -> Api:
    in_parallel(lambda name: write_json(build, name, scratch), LIBRARIES + REEXPORTED)
    return read_api(scratch, build.packages, LIBRARIES)


def read_listing(release: str) -> set[Fact]:
    return listing.read((RELEASED / release / "api.txt").read_text())


def record(api: Api, release: str) -> None:
    """Writes the facts that a release adds to the earlier ones."""
    facts = set(api.facts)
    for earlier in releases():
        if earlier == release:
            break
        facts -= api.translate(read_listing(earlier))
    (RELEASED / release / "api.txt").write_text(listing.write(facts))


def unexplained(problems: Iterable[tuple[str, Problem]], differences: list[Any]) -> Iterator[str]:
    """Yields the problems without a recorded reason, and the records without a problem."""
    recorded = {
        (entry["release"], name) for entry in differences if entry["reason"] for name in entry["names"]
    }
    found = set()
    for release, problem in problems:
        found.add((release, problem.name))
        if (release, problem.name) not in recorded:
            yield f'{release}: "{problem.name}": {problem.description}'
    for release, name in sorted(recorded - found):
        yield f'{release}: "{name}": recorded as a difference, but does not differ'


def check(api: Api) -> None:
    listings = {release: read_listing(release) for release in releases()}
    differences = tomllib.loads((RELEASED / "differences.toml").read_text())["difference"]
    report = "\n".join(unexplained(api.problems(listings), differences))
    if report:
        advice = "restore the API, or record a compatible difference in .ci/released/differences.toml"
        raise CheckError(f"{report}\n{advice}")
    print(f"the {len(LIBRARIES)} libraries keep the public API of {', '.join(listings)}")
