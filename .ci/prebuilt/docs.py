"""Runs rustdoc on the targets of a build."""

from collections.abc import Iterator
from typing import Any

from .build import Build, crate_name
from .lints import lint_options
from .tools import in_parallel, run


def rustdoc(build: Build, package: Any, target: Any, options: list[str]) -> None:
    # The test build omits a library that has neither tests nor dependents.
    unit = build.unit(target)
    features = unit.features if unit else package["features"]
    dependencies = build.dependencies(unit) if unit else build.libraries_of(package)
    command = [
        "rustdoc",
        "-Zunstable-options",
        f"--crate-type={target['crate_types'][0]}",
        *build.arguments(target, features, dependencies),
        *(f"--cfg={cfg}" for script in build.scripts_of(package) for cfg in script["cfgs"]),
        *options,
    ]
    variables = {**build.variables(package), "RUSTC_BOOTSTRAP": "1"}
    run(f"rustdoc for {package['name']}", command, build.root, variables)


def documented_targets(build: Build) -> Iterator[tuple[Any, Any]]:
    """Yields the packages and targets of `cargo doc`, which omits a binary with the name of its library."""
    for package in build.packages.values():
        targets = [target for target in package["targets"] if target["doc"]]
        libraries = {crate_name(target) for target in targets if target["kind"] != ["bin"]}
        for target in targets:
            if target["kind"] != ["bin"] or crate_name(target) not in libraries:
                yield package, target


def lint(build: Build, package: Any, target: Any) -> None:
    options = ["--check", *lint_options(build.root, package, "rustdoc"), "--deny=warnings"]
    if target["kind"] == ["bin"]:
        options += ["--document-private-items", "--allow=rustdoc::private-intra-doc-links"]
    rustdoc(build, package, target, options)


def check(build: Build) -> None:
    targets = list(documented_targets(build))
    in_parallel(lambda pair: lint(build, *pair), targets)
    print(f"the documentation of {len(targets)} targets has no warnings")
