"""Checks the lists of steps, and that the documentation agrees with them."""

import os
import re
import unittest

from .. import plan
from ..step import REPOSITORY, Kind

STEPS = [*plan.PREPARATION, plan.FIRST_COMMAND, *plan.GATE, *plan.RELEASE]


def read(path: str) -> str:
    return (REPOSITORY / path).read_text()


class PlanTest(unittest.TestCase):
    def test_names_are_unique(self) -> None:
        names = [step.name for step in STEPS]
        self.assertCountEqual(names, set(names))

    def test_steps_need_only_earlier_preparation(self) -> None:
        for index, step in enumerate(STEPS):
            earlier = {other.name for other in plan.PREPARATION[:index]}
            self.assertLessEqual(set(step.needs), earlier, step.name)

    def test_idle_steps_do_not_lock_the_target_directory_of_the_tests(self) -> None:
        idle = [step for step in STEPS if step.kind is Kind.IDLE]
        compiling = [step for step in idle if re.search(r"cargo (?!fmt)", step.command)]
        self.assertTrue(compiling)
        for step in compiling:
            self.assertTrue(step.command.startswith(plan.SEPARATE_TARGET), step.name)

    def test_every_documented_longer_check_is_a_step(self) -> None:
        section = read("CONTRIBUTING.md").split("\n## Longer checks\n")[1].split("\n## ")[0]
        rows = [line for line in section.splitlines() if line.startswith("| ")][1:]
        self.assertTrue(rows)
        for row in rows:
            usage = row.split(" | ")[1].strip("`")
            without_options = usage.partition(" [")[0]
            self.assertIn(without_options, [step.command for step in STEPS])

    def test_readme_has_the_test_command_of_the_gate(self) -> None:
        commands = re.findall(r"^cargo test.*", read("README.md"), re.MULTILINE)
        self.assertEqual(commands[0], "cargo test --workspace")

    def test_index_lists_every_script(self) -> None:
        index = read(".ci/README.md")
        for path in (REPOSITORY / ".ci").iterdir():
            if path.is_file() and os.access(path, os.X_OK):
                self.assertTrue(f"`{path.name}`" in index, f".ci/README.md does not list {path.name}")
