"""Runs both command lines with a small plan in a temporary repository."""

import io
import os
import tempfile
import unittest
from collections.abc import Callable, Sequence
from contextlib import redirect_stderr, redirect_stdout
from pathlib import Path
from unittest.mock import patch

from .. import gate, plan, release
from ..records import git
from ..step import Step


def step(name: str, *needs: str) -> Step:
    """Returns a step that logs its name, and then evaluates the variable `ACTION_name`."""
    return Step(name, f'echo {name} >>target/ran; eval "${{ACTION_{name}-}}"', needs=needs)


class CommandTest(unittest.TestCase):
    def setUp(self) -> None:
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.output = self.enterContext(redirect_stdout(io.StringIO()))
        self.enterContext(redirect_stderr(io.StringIO()))
        variables = {"PATH": os.environ["PATH"], "GIT_CONFIG_NOSYSTEM": "1"}
        self.enterContext(patch.dict(os.environ, variables, clear=True))
        self.enterContext(patch("runner.scheduler.POLL_SECONDS", 0.005))
        for module in ("execution", "gate", "release"):
            self.enterContext(patch(f"runner.{module}.REPOSITORY", self.root))
        checks = [step("a", "tool"), step("b")]
        self.enterContext(patch.multiple(plan, PREPARATION=[step("tool")], GATE=checks, RELEASE=checks))
        self.enterContext(patch.object(plan, "FIRST_COMMAND", step("first")))
        (self.root / "target").mkdir()
        (self.root / ".gitignore").write_text("target\n")
        git(self.root, "init", "--quiet", "--initial-branch=main")
        self.commit("one")

    def commit(self, text: str) -> None:
        (self.root / "source").write_text(text)
        os.utime(self.root / "source", (1, 1))
        git(self.root, "add", ".")
        git(self.root, "-c", "user.name=Test", "-c", "user.email=test@example.com", "commit", "-m", text)

    def call(self, main: Callable[[Sequence[str]], int], *arguments: str, **actions: str) -> tuple[int, str]:
        """Returns the exit status and the steps that ran."""
        ran = self.root / "target/ran"
        ran.write_text("")
        with patch.dict(os.environ, {f"ACTION_{name}": action for name, action in actions.items()}):
            status = main(arguments)
        return status, " ".join(ran.read_text().split())

    def test_gate_fails_if_any_step_fails(self) -> None:
        self.assertEqual(self.call(gate.main), (0, "first tool a b"))
        self.assertEqual(self.call(gate.main, first="false"), (1, "first tool a b"))

    def test_gate_runs_only_the_named_steps(self) -> None:
        self.assertEqual(self.call(gate.main, "a"), (0, "a"))

    def test_unknown_arguments_are_errors(self) -> None:
        for main in (gate.main, release.main):
            for argument in ("c", "--lis"):
                with self.assertRaisesRegex(SystemExit, "2"):
                    main(["a", argument])

    def test_release_resumes(self) -> None:
        self.assertEqual(self.call(release.main, b="false"), (1, "tool a b"))
        self.assertEqual(self.call(release.main), (0, "b"))
        self.assertEqual(self.call(release.main), (0, ""))

    def test_corrupt_records_are_reported(self) -> None:
        self.call(release.main)
        for content in (b"{", b"[]", b'{"a": 1}', b"\xff"):
            (self.root / "target/ci/release/passed.json").write_bytes(content)
            with self.assertRaisesRegex(SystemExit, "passed.json is corrupt"):
                release.main(["--status"])

    def test_pass_counts_only_for_its_commit(self) -> None:
        self.call(release.main)
        tested = git(self.root, "rev-parse", "HEAD")[:12]
        self.commit("another")
        self.assertEqual(self.call(release.main, "--status"), (1, ""))
        self.assertTrue(self.output.getvalue().endswith(f"{tested}\n"))
        self.assertEqual(self.call(release.main), (0, "tool a b"))

    def test_failure_revokes_a_pass_on_the_same_commit(self) -> None:
        self.call(release.main)
        self.assertEqual(self.call(release.main, "a", a="false"), (1, "tool a"))
        self.assertEqual(self.call(release.main), (0, "tool a"))

    def test_run_on_a_modified_tree_is_not_recorded(self) -> None:
        (self.root / "untracked").touch()
        self.assertEqual(self.call(release.main, tool="rm untracked"), (1, "tool a b"))
        self.assertEqual(self.call(release.main), (0, "tool a b"))

    def test_run_with_a_reverted_edit_is_not_recorded(self) -> None:
        self.call(release.main, b="echo edit >source; git checkout source")
        self.assertEqual(self.call(release.main), (0, "b"))
