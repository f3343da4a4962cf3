"""Builds the tests and examples of a release, unchanged, against this tree's libraries, and runs them."""

import os
import re
import subprocess
import tomllib
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from prebuilt.build import Build, read_packages
from prebuilt.tools import ROOT, CheckError, in_parallel, run

from .releases import releases

TESTED_PACKAGES = ["libprocess", "libprocess-grpc", "libprocess-test"]
# Only a test that inspects the source layout or pins a wrong result belongs here.
EXEMPT_TESTS = {
    "libprocess": {"layers::inner_layer_imports_only_itself": "it inspects the source layout"},
}
# A test of stale sockets closes a listener, which a concurrent test's child process can inherit.
SERIAL_PACKAGES = ["libprocess-grpc"]


@dataclass
class Program:
    """A test or an example in the extracted tree of a release."""

    release: str
    package: Any
    target: Any

    def __str__(self) -> str:
        return f"{self.target['kind'][0]} {self.target['name']} of {self.package['name']} {self.release}"

    @property
    def directory(self) -> Path:
        return Path(self.package["manifest_path"]).parent

    @property
    def executable(self) -> Path:
        return self.directory / "target" / str(self.target["name"])


def extract(release: str, kind: str, scratch: Path) -> list[Program]:
    """Extracts a release, and returns its targets of one kind."""
    archive = subprocess.check_output(
        ["git", "archive", f"--prefix={release}/", releases()[release]], cwd=ROOT
    )
    subprocess.run(["tar", "-x", "-C", scratch], input=archive, check=True)
    return [
        Program(release, package, target)
        for package in read_packages(scratch / release).values()
        for target in package["targets"]
        if target["kind"] == [kind]
    ]


def compile_program(build: Build, program: Program, *options: str) -> None:
    """Compiles a program with all features of its package."""
    package = program.package
    dependencies = build.libraries_of(package)
    program.executable.parent.mkdir(exist_ok=True)
    arguments = build.arguments(program.target, package["features"], dependencies)
    # Deprecation warnings are expected.
    arguments += ["--cap-lints=allow", "-Cembed-bitcode=no", "-Cstrip=symbols", *options]
    command = ["rustc", *arguments, "-o", str(program.executable)]
    run(f"compiling {program}", command, build.root, build.variables(package))


def run_test(build: Build, test: Program) -> None:
    compile_program(build, test, "--test")
    settings = tomllib.loads((ROOT / ".cargo/config.toml").read_text())["env"]
    variables = {name: os.getenv(name, value) for name, value in settings.items() if isinstance(value, str)}
    skips = [f"--skip={name}" for name in EXEMPT_TESTS.get(test.package["name"], {})]
    command = ["timeout", "--kill-after=10", "10m", str(test.executable), "--quiet", "--exact", *skips]
    if test.package["name"] in SERIAL_PACKAGES:
        command.append("--test-threads=1")
    output = run(str(test), command, test.directory, variables | build.variables(test.package))
    results = re.findall(r"^test result: (.*)", output, re.MULTILINE)
    if not results or " 0 passed" in results[-1]:
        raise CheckError(f"{output}{test} ran no tests")
    print(f"{test}: {results[-1]}", flush=True)


def check_tests(build: Build, scratch: Path) -> None:
    tests = extract(list(releases())[-1], "test", scratch)
    tests = [test for test in tests if test.package["name"] in TESTED_PACKAGES]
    in_parallel(lambda test: run_test(build, test), tests)


def source_of(example: Program) -> tuple[bytes, ...]:
    """Returns the source of an example, which is one file or a directory with `main.rs`."""
    main = Path(example.target["src_path"])
    files = sorted(main.parent.rglob("*.rs")) if main.name == "main.rs" else [main]
    return tuple(file.read_bytes() for file in files)


def run_example(example: Program, framework: Program) -> None:
    command: list[str | Path] = [example.executable]
    if example.target["name"] == "executor":
        command = [framework.executable, "--executor", example.executable]
    run(str(example), ["timeout", "--kill-after=10", "60", *command], example.directory, {})


def check_examples(build: Build, scratch: Path) -> None:
    # The first example with each source.
    distinct: dict[tuple[bytes, ...], Program] = {}
    for release in releases():
        examples = extract(release, "example", scratch)
        examples = [
            each for each in examples if each.directory.is_relative_to(scratch / release / "examples")
        ]
        new = [example for example in examples if source_of(example) not in distinct]
        distinct.update((source_of(example), example) for example in new)
        in_parallel(lambda example: compile_program(build, example), new)
        framework = next(example for example in examples if example.target["name"] == "framework")
        for example in new:
            run_example(example, distinct[source_of(framework)])
        print(f"all {len(examples)} examples of {release} work ({len(new)} new or changed)", flush=True)
