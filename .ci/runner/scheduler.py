"""Starts each step as soon as its dependencies and its kind allow. Earlier steps take precedence."""

import signal
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path

from . import report
from .execution import Execution
from .step import Kind, Result, Status, Step

POLL_SECONDS = 0.05
# The second step fills the serial phases of the first. Each one takes about 1.5% of a busy machine.
IDLE_STEPS_MAX = 2
# These steps have deadlines. Each one takes about a tenth of a core, but more while its cluster starts.
ISOLATED_STEPS_MAX = 3


def may_start(kind: Kind, running: Sequence[Kind]) -> bool:
    foreground = set(running) - {Kind.IDLE}
    match kind:
        case Kind.INSTALL:
            return foreground <= {Kind.INSTALL, Kind.BUILD}
        case Kind.BUILD:
            return foreground <= {Kind.INSTALL, Kind.ISOLATED}
        case Kind.EXCLUSIVE:
            return not foreground
        case Kind.ISOLATED:
            has_room = running.count(Kind.ISOLATED) < ISOLATED_STEPS_MAX
            return has_room and foreground <= {Kind.ISOLATED, Kind.BUILD}
        case Kind.IDLE:
            return running.count(Kind.IDLE) < IDLE_STEPS_MAX


@contextmanager
def catch_interrupts() -> Iterator[threading.Event]:
    interrupted = threading.Event()
    with ExitStack() as handlers:
        for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
            # `nohup` must keep its effect.
            if signal.getsignal(number) != signal.SIG_IGN:
                previous = signal.signal(number, lambda *_: interrupted.set())
                handlers.callback(signal.signal, number, previous)
        yield interrupted


class Scheduler:
    def __init__(
        self, steps: Sequence[Step], logs: Path, on_result: Callable[[Result], None] = lambda _: None
    ) -> None:
        self._names = [step.name for step in steps]
        self._logs = logs
        self._on_result = on_result
        self._pending = list(steps)
        self._running: list[Execution] = []
        self._results: dict[str, Result] = {}
        self._started = time.monotonic()

    def run(self) -> list[Result]:
        """Runs the steps, prints their table, and returns their results in the order of the steps."""
        self._logs.mkdir(parents=True, exist_ok=True)
        print(f"The logs are in {self._logs}.", flush=True)
        cpu_before = report.machine_cpu_seconds()
        with catch_interrupts() as interrupted:
            try:
                while (self._pending or self._running) and not interrupted.is_set():
                    self._start_ready_steps()
                    time.sleep(POLL_SECONDS)
                    self._collect_results()
            finally:
                self._stop_all()
            self._collect_results()
        results = [self._results.get(name, Result(name, Status.SKIPPED)) for name in self._names]
        report.print_table(results, self._elapsed(), report.machine_cpu_seconds() - cpu_before)
        return results

    def _elapsed(self) -> float:
        return time.monotonic() - self._started

    def _start_ready_steps(self) -> None:
        for step in list(self._pending):
            needs = [name for name in step.needs if name in self._names]
            if any(name not in self._results for name in needs):
                continue
            failed = [name for name in needs if not self._results[name].passed]
            if failed:
                self._pending.remove(step)
                self._results[step.name] = Result(step.name, Status.SKIPPED)
                report.print_event(self._elapsed(), step.name, f"skipped: needs {', '.join(failed)}")
            elif may_start(step.kind, [execution.step.kind for execution in self._running]):
                self._pending.remove(step)
                self._running.append(Execution(step, self._logs / f"{step.name}.log", self._started))
                report.print_event(self._elapsed(), step.name, f"started: {step.command}")

    def _collect_results(self) -> None:
        for execution in list(self._running):
            result = execution.poll()
            if result is None:
                continue
            self._running.remove(execution)
            self._results[result.name] = result
            self._on_result(result)
            report.print_event(self._elapsed(), result.name, result.status)
            if not result.passed:
                report.print_log(execution.log)

    def _stop_all(self) -> None:
        """Prints nothing, so that it also works after the terminal has closed."""
        for execution in self._running:
            execution.stop(Status.INTERRUPTED)
        while None in [execution.poll() for execution in self._running]:
            time.sleep(POLL_SECONDS)
