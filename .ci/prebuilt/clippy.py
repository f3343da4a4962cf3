"""Runs clippy on the targets of a build.

A target with unit tests is linted only with them, because that form contains the other. The warnings that
rustc has only for the other form, such as unused code, come from the build.
"""

import tempfile
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from .build import Build
from .lints import lint_options
from .tools import CheckError, in_parallel, run


def linted_targets(packages: Iterable[Any]) -> Iterator[tuple[Any, Any]]:
    """Omits a target that requires a feature, because the build lacks that feature's dependencies."""
    for package in packages:
        for target in package["targets"]:
            if not target.get("required-features"):
                yield package, target


def lint(build: Build, package: Any, target: Any) -> None:
    # There is no unit for a build script, or for a library that has neither tests nor dependents.
    unit = build.test_unit(target) or build.unit(target)
    features = unit.features if unit else package["features"]
    dependencies = build.dependencies(unit) if unit else build.libraries_of(package)
    with tempfile.TemporaryDirectory() as output:
        command = [
            "clippy-driver",
            "--test" if unit and unit.is_test else f"--crate-type={target['crate_types'][0]}",
            "--emit=metadata",
            f"--out-dir={output}",
            *build.arguments(target, features, dependencies),
            *(f"--cfg={cfg}" for script in build.scripts_of(package) for cfg in script["cfgs"]),
            *lint_options(build.root, package, "clippy"),
            "--deny=warnings",
        ]
        # Nothing runs, so these paths need not exist.
        variables = {f"CARGO_BIN_EXE_{each['name']}": output for each in package["targets"]}
        variables |= {"CARGO_TARGET_TMPDIR": output, **build.variables(package)}
        name = f"clippy for {Path(target['src_path']).relative_to(build.root)}"
        run(name, command, build.root, variables)


def check(build: Build, names: list[str]) -> None:
    """Lints the named packages, or all if there are no names."""
    for name in names:
        if name not in build.packages:
            raise CheckError(f"the workspace has no package '{name}'")
    targets = list(linted_targets(build.packages[name] for name in names or build.packages))
    in_parallel(lambda pair: lint(build, *pair), targets)
    if build.warnings:
        raise CheckError(f"{''.join(build.warnings)}the build has warnings")
    print(f"{len(targets)} targets have no warnings")
