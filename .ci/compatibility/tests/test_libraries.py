"""Runs the API check on two versions of a tiny workspace."""

import os
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from prebuilt.build import Build

from .. import libraries, listing, rules
from .cases import CASES

PACKAGE = '[package]\nname = "{}"\nedition = "2024"\n[lib]\npath = "lib.rs"\n'
WORKSPACE = '[workspace]\n[dependencies]\nother.path = "other"\n'
FEATURES = ['default = ["a"]\na = []\nb = []', "default = []\na = []"]
OTHER = ["pub struct Kept; pub fn changed() {}", "pub struct Kept; pub fn changed(_: u8) {}"]


def build_version(root: Path, version: int) -> Build:
    files = {
        "Cargo.toml": f"{PACKAGE.format('tiny')}{WORKSPACE}[features]\n{FEATURES[version]}",
        "lib.rs": "\n".join(f"pub mod {name} {{ {case[version]} }}" for name, case in CASES.items()),
        "other/Cargo.toml": PACKAGE.format("other"),
        "other/lib.rs": OTHER[version],
    }
    (root / "other").mkdir(parents=True)
    for name, content in files.items():
        (root / name).write_text(content)
    with mock.patch.dict(os.environ, CARGO_TARGET_DIR=str(root / "target"), RUSTFLAGS="--cap-lints=allow"):
        return Build.of_tests(root)


def describe(build: Build) -> rules.Api:
    for name in build.packages:
        libraries.write_json(build, name, build.root)
    return libraries.read_api(build.root, build.packages, ["tiny"])


class Checks(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        scratch = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.old = build_version(scratch / "old", 0)
        cls.new = build_version(scratch / "new", 1)

    def test_each_break_is_reported_and_nothing_else(self) -> None:
        released = listing.read(listing.write(describe(self.old).facts))
        with mock.patch.object(rules, "FROZEN", "tiny::frozen::"):
            reported = {problem.name for _, problem in describe(self.new).problems({"1": released})}
        expected = {f"tiny::{module}{name}" for module, (_, _, names) in CASES.items() for name in names}
        self.assertEqual(reported, expected | {"tiny feature b", "tiny default features"})

    def test_recorded_difference_covers_one_release_and_must_exist(self) -> None:
        problems = [(release, rules.Problem("a", "removed")) for release in ("1", "2")]
        differences = [{"release": "1", "reason": "A reason.", "names": ["a", "b"]}]
        expected = ['2: "a": removed', '1: "b": recorded as a difference, but does not differ']
        self.assertEqual(list(libraries.unexplained(problems, differences)), expected)
