"""Runs clippy and rustdoc on a tiny workspace."""

import os
import tempfile
import unittest
from pathlib import Path
from unittest import mock

from .. import clippy, docs
from ..build import Build
from ..tools import CheckError

MANIFEST = """
[package]
name = "tiny"
edition = "2024"
[dependencies]
other.path = "other"
[workspace.lints]
rust.missing_docs = "warn"
clippy.dbg_macro = "warn"
[lints]
workspace = true
"""
OTHER_MANIFEST = '[package]\nname = "other"\nedition = "2024"\n[lints]\n'
PROGRAM = "//! A program.\nfn main() { tiny::call(); }\n"
CLEAN = {
    "Cargo.toml": MANIFEST,
    "build.rs": "//! A script.\nfn main() {}\n",
    "src/lib.rs": "//! A library.\npub use other::call;\n",
    "src/main.rs": PROGRAM,
    "benches/bench.rs": PROGRAM,
    "examples/example.rs": PROGRAM,
    "tests/test.rs": '//! Tests.\n#[test] fn test() { println!("{}", env!("CARGO_BIN_EXE_tiny")); }\n',
    "other/Cargo.toml": OTHER_MANIFEST,
    "other/src/lib.rs": "pub fn call() {}\n",
}


class Lints(unittest.TestCase):
    def build(self, additions: dict[str, str]) -> Build:
        root = Path(self.enterContext(tempfile.TemporaryDirectory())).resolve()
        for name, content in CLEAN.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(content + additions.get(name, ""))
        with mock.patch.dict(os.environ, CARGO_TARGET_DIR=str(root / "target")):
            return Build.of_tests_and_benchmarks(root)

    def test_clean_workspace_passes(self) -> None:
        build = self.build({})
        clippy.check(build, [])
        docs.check(build)
        with self.assertRaisesRegex(CheckError, "no package 'tinny'"):
            clippy.check(build, ["tinny"])

    def test_clippy_lints_every_kind_of_target_with_the_levels_of_the_manifest(self) -> None:
        files = [name for name in CLEAN if name.endswith(".rs") and not name.startswith("other/")]
        with self.assertRaises(CheckError) as raised:
            clippy.check(self.build(dict.fromkeys(files, "fn _print() { dbg!(1); }")), [])
        for file in files:
            self.assertIn(f"clippy for {file} failed", str(raised.exception))

    def test_clippy_lints_the_public_api_and_unit_tests(self) -> None:
        code = "pub unsafe fn raw() {} #[test] fn test() { let _ = &&1 == &&2; }"
        with self.assertRaises(CheckError) as raised:
            clippy.check(self.build({"other/src/lib.rs": code}), ["other"])
        self.assertIn("missing_safety_doc", str(raised.exception))
        self.assertIn("op_ref", str(raised.exception))

    def test_code_that_only_tests_use_is_reported(self) -> None:
        build = self.build({"src/lib.rs": "fn helper() {} #[test] fn test() { helper(); }"})
        with self.assertRaisesRegex(CheckError, "`helper` is never used"):
            clippy.check(build, [])

    def test_compiler_error_is_reported(self) -> None:
        with self.assertRaisesRegex(CheckError, "cannot find type `Missing`"):
            self.build({"src/lib.rs": "type Alias = Missing;"})

    def test_broken_link_and_missing_documentation_are_reported(self) -> None:
        with self.assertRaises(CheckError) as raised:
            docs.check(self.build({"src/lib.rs": "/** [Missing] */ pub fn one() {} pub fn two() {}"}))
        self.assertIn("error: unresolved link to `Missing`", str(raised.exception))
        self.assertIn("error: missing documentation", str(raised.exception))
