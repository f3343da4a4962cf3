"""The artifacts of `cargo test --workspace --no-run`, as arguments for the compiler's tools.

Cargo compiles some crates twice, for build scripts and for the product, and its messages do not show which
copy a target uses. Its fingerprint files do, so the dependencies are read from there.
"""

import json
import subprocess
from collections import deque
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from .tools import CheckError


@dataclass
class Unit:
    """One compilation of a target."""

    target: Any
    features: list[str]
    is_test: bool
    file: Path
    fingerprint: int
    # The fingerprint of each dependency, by its name in the source.
    dependencies: dict[str, int]


def original_file(file: Path) -> Path:
    """Returns the path of an artifact in `build/PACKAGE/HASH/out`. Cargo reports programs by a link to it."""
    if file.parent.name == "out":
        return file
    profile = file.parents[1] if file.parent.name == "examples" else file.parent
    copies = profile.glob(f"build/*/*/out/{file.stem.replace('-', '_')}*")
    return next((copy for copy in copies if copy.samefile(file)), file)


def is_shared_library(message: Any) -> bool:
    """Returns whether an artifact is a `cdylib`, which has no hash in its name and no dependents."""
    return message["target"]["kind"] == ["cdylib"] and not message["profile"]["test"]


def read_unit(message: Any) -> Unit:
    # A library with several crate types has a file for each, and dependents link the rlib.
    files = sorted(map(Path, message["filenames"]), key=lambda file: file.suffix != ".rlib")
    file = original_file(files[0])
    record = next(file.parents[1].glob("fingerprint/*.json"), None)
    if record is None:
        raise CheckError(f"failed to find Cargo's fingerprint of {file}; adapt {__file__} to this Cargo")
    return Unit(
        target=message["target"],
        features=message["features"],
        is_test=message["profile"]["test"],
        file=file,
        fingerprint=int.from_bytes(bytes.fromhex(record.with_suffix("").read_text()), "little"),
        dependencies={name: value for _, name, _, value in json.loads(record.read_text())["deps"]},
    )


def diagnostics(messages: list[Any]) -> list[str]:
    """Returns the compiler's errors and warnings, which Cargo repeats for a target that is up to date."""
    found = (message["message"] for message in messages if message["reason"] == "compiler-message")
    return list(dict.fromkeys(diagnostic["rendered"] for diagnostic in found))


def compile_targets(root: Path, *selection: str) -> list[Any]:
    """Builds targets with the features of the tests, and returns Cargo's messages."""
    command = ["cargo", "--quiet", "test", "--workspace", "--no-run", "--message-format=json", *selection]
    finished = subprocess.run(command, cwd=root, stdout=subprocess.PIPE, text=True, check=False)
    messages = [json.loads(line) for line in finished.stdout.splitlines()]
    if finished.returncode != 0:
        raise CheckError(f"{''.join(diagnostics(messages))}the build failed")
    return messages


def read_packages(root: Path) -> dict[str, Any]:
    """Returns the metadata of a workspace's packages by name."""
    command = ["cargo", "--quiet", "metadata", "--no-deps", "--offline", "--format-version=1"]
    metadata = json.loads(subprocess.check_output(command, cwd=root))
    return {package["name"]: package for package in metadata["packages"]}


def crate_name(target: Any) -> str:
    return str(target["name"]).replace("-", "_")


class Build:
    """A finished build of a workspace."""

    def __init__(self, root: Path, messages: list[Any]) -> None:
        self.root = root
        self.packages = read_packages(root)
        self.units: dict[int, Unit] = {}
        self.scripts: list[Any] = []
        self.warnings = diagnostics(messages)
        for message in messages:
            if message["reason"] == "build-script-executed":
                self.scripts.append(message)
            is_artifact = message["reason"] == "compiler-artifact"
            if (
                is_artifact
                and message["target"]["kind"][0] != "custom-build"
                and not is_shared_library(message)
            ):
                unit = read_unit(message)
                self.units[unit.fingerprint] = unit

    @staticmethod
    def of_tests(root: Path) -> "Build":
        """Builds the tests, unless they are up to date."""
        return Build(root, compile_targets(root))

    @staticmethod
    def of_tests_and_benchmarks(root: Path) -> "Build":
        return Build(root, compile_targets(root) + compile_targets(root, "--benches"))

    def unit(self, target: Any) -> Unit | None:
        """Returns the compilation of a target with the most features, preferably not as a test."""
        units = [unit for unit in self.units.values() if unit.target["src_path"] == target["src_path"]]
        return min(units, key=lambda unit: (-len(unit.features), unit.is_test), default=None)

    def test_unit(self, target: Any) -> Unit | None:
        """Returns the compilation of a target as a test."""
        tests = (unit for unit in self.units.values() if unit.is_test)
        return next((unit for unit in tests if unit.target["src_path"] == target["src_path"]), None)

    def dependencies(self, unit: Unit) -> dict[str, Unit]:
        return {name: self.units[value] for name, value in unit.dependencies.items() if value in self.units}

    def libraries(self) -> dict[str, Unit]:
        """Returns the libraries that the programs link. Of two versions, the more direct one is chosen."""
        queue = deque(unit for unit in self.units.values() if not unit.file.suffix)
        found: dict[str, Unit] = {}
        while queue:
            for name, unit in self.dependencies(queue.popleft()).items():
                if name not in found and unit.target["kind"] != ["proc-macro"]:
                    queue.append(unit)
                found.setdefault(name, unit)
        return found

    def libraries_of(self, package: Any) -> dict[str, Unit]:
        """Returns the libraries that a package's manifest names, for a target that Cargo has not compiled."""
        names = {crate_name(dependency) for dependency in [package, *package["dependencies"]]}
        return {name: unit for name, unit in self.libraries().items() if name in names}

    def arguments(self, target: Any, features: Iterable[str], dependencies: dict[str, Unit]) -> list[str]:
        """Returns the arguments that rustc, clippy and rustdoc have in common."""
        return [
            target["src_path"],
            f"--crate-name={crate_name(target)}",
            f"--edition={target['edition']}",
            *(f'--cfg=feature="{feature}"' for feature in features),
            *(f"--extern={name}={unit.file}" for name, unit in dependencies.items()),
            # Each library has its own directory, and the compiler also loads the indirect dependencies.
            *(f"-Ldependency={unit.file.parent}" for unit in self.units.values() if unit.file.suffix),
            *(f"-L{path}" for script in self.scripts for path in script["linked_paths"]),
        ]

    def variables(self, package: Any) -> dict[str, str]:
        """Returns the environment variables that a package's source can read with `env!`."""
        variables = {"CARGO": "cargo", "CARGO_MANIFEST_DIR": str(Path(package["manifest_path"]).parent)}
        for key in ("name", "version", "description", "rust_version"):
            variables[f"CARGO_PKG_{key.upper()}"] = package[key] or ""
        for script in self.scripts_of(package):
            variables["OUT_DIR"] = script["out_dir"]
            variables.update(script["env"])
        return variables

    def scripts_of(self, package: Any) -> list[Any]:
        return [script for script in self.scripts if script["package_id"] == package["id"]]
