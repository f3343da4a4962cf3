"""Runs the scheduler on small shell commands."""

import io
import os
import tempfile
import unittest
from contextlib import redirect_stdout
from pathlib import Path
from unittest.mock import patch

from ..scheduler import Scheduler, may_start
from ..sessions import live_processes
from ..step import Kind, Status, Step


def wait_for(file: str) -> str:
    return f"until [ -s $SCRATCH/{file} ]; do sleep 0.01; done"


# The tests make this process leave the step's process group or session.
SLEEPER = "sh -c 'echo $$ >$SCRATCH/pid; exec sleep 600'"


class SchedulerTest(unittest.TestCase):
    def setUp(self) -> None:
        self.scratch = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.output = self.enterContext(redirect_stdout(io.StringIO()))
        self.enterContext(patch.dict(os.environ, SCRATCH=str(self.scratch)))

    def statuses(self, *steps: Step) -> list[Status]:
        return [result.status for result in Scheduler(steps, self.scratch).run()]

    def assert_sleeper_exited(self) -> None:
        pid = int((self.scratch / "pid").read_text())
        self.assertNotIn(pid, [process.pid for process in live_processes()])

    def test_failure_skips_only_dependent_steps(self) -> None:
        statuses = self.statuses(
            Step("a", "false"),
            Step("b", "true", needs=("a",)),
            Step("c", "true", needs=("b",)),
            Step("d", "true", needs=("not-selected",)),
        )
        self.assertEqual(statuses, [Status.FAILED, Status.SKIPPED, Status.SKIPPED, Status.PASSED])

    def test_only_the_output_of_failed_steps_is_shown(self) -> None:
        self.statuses(Step("a", r"printf 'bad%s\xff' ' news' >&2; false"), Step("b", "echo good' 'news"))
        self.assertIn("bad news", self.output.getvalue())
        self.assertNotIn("good news", self.output.getvalue())
        self.assertEqual((self.scratch / "b.log").read_text(), "good news\n")

    def test_installation_and_build_run_concurrently(self) -> None:
        statuses = self.statuses(
            Step("a", f"echo; {wait_for('b.log')}", Kind.INSTALL, timeout_minutes=1),
            Step("b", f"echo; {wait_for('a.log')}", Kind.BUILD, timeout_minutes=1),
        )
        self.assertEqual(statuses, [Status.PASSED, Status.PASSED])

    def test_builds_run_in_their_order(self) -> None:
        steps = [Step("a", "false", Kind.BUILD), Step("b", "true", Kind.BUILD)]
        first, second = Scheduler(steps, self.scratch).run()
        self.assertGreaterEqual(second.start, first.start + first.wall)

    def test_only_idle_steps_run_beside_an_exclusive_one(self) -> None:
        for kind in Kind:
            self.assertEqual(may_start(kind, [Kind.EXCLUSIVE]), kind is Kind.IDLE)
            self.assertEqual(may_start(Kind.EXCLUSIVE, [kind]), kind is Kind.IDLE)

    def test_isolated_steps_run_three_at_a_time_and_beside_a_build_and_idle_steps(self) -> None:
        for kind in Kind:
            is_allowed = kind in (Kind.BUILD, Kind.IDLE, Kind.ISOLATED)
            self.assertEqual(may_start(kind, [Kind.ISOLATED]), is_allowed)
            self.assertEqual(may_start(Kind.ISOLATED, [kind]), is_allowed)
        self.assertTrue(may_start(Kind.ISOLATED, [Kind.ISOLATED] * 2))
        self.assertFalse(may_start(Kind.ISOLATED, [Kind.ISOLATED] * 3))

    def test_idle_step_has_the_lowest_priority(self) -> None:
        self.statuses(Step("a", "chrt --pid $$; cat /proc/self/autogroup", Kind.IDLE))
        log = (self.scratch / "a.log").read_text()
        self.assertIn("SCHED_IDLE", log)
        if os.geteuid() == 0 and Path("/proc/self/autogroup").exists():
            self.assertIn("nice 19", log)

    def test_build_yields_to_an_isolated_step(self) -> None:
        self.statuses(Step("a", "nice", Kind.BUILD), Step("b", "cat /proc/self/autogroup", Kind.ISOLATED))
        self.assertEqual((self.scratch / "a.log").read_text(), "19\n")
        if os.geteuid() == 0 and Path("/proc/self/autogroup").exists():
            self.assertIn("nice -10", (self.scratch / "b.log").read_text())

    def test_cpu_time_includes_child_processes(self) -> None:
        busy = "python3 -c 'import time\nwhile time.process_time() < 0.2: pass'; true"
        (result,) = Scheduler([Step("a", busy)], self.scratch).run()
        self.assertGreater(result.cpu, 0.15)

    def test_step_is_stopped_at_its_timeout(self) -> None:
        self.assertEqual(self.statuses(Step("a", "sleep 600", timeout_minutes=0.001)), [Status.TIMED_OUT])

    def test_leaked_process_that_ignores_sigterm_is_killed(self) -> None:
        with patch("runner.execution.GRACE_SECONDS", 1):
            statuses = self.statuses(Step("a", f"set -m; trap '' TERM; {SLEEPER} & {wait_for('pid')}"))
        self.assertEqual(statuses, [Status.PASSED])
        self.assert_sleeper_exited()

    def test_interrupt_lets_steps_clean_up_and_stops_their_descendants(self) -> None:
        command = f"trap 'echo cleaned' EXIT; setsid {SLEEPER} & {wait_for('pid')}; kill {os.getpid()}; wait"
        statuses = self.statuses(Step("a", command), Step("b", "true"))
        self.assertEqual(statuses, [Status.INTERRUPTED, Status.SKIPPED])
        self.assertIn("cleaned", (self.scratch / "a.log").read_text())
        self.assert_sleeper_exited()
