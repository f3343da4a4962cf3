"""Runs programs, and reports their output if they fail."""

import os
import subprocess
import tempfile
from collections.abc import Callable, Iterable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import TypeVar

ROOT = Path(__file__).resolve().parents[2]

Input = TypeVar("Input")
Output = TypeVar("Output")


class CheckError(Exception):
    """A failed check. Its message is the whole report."""


def run(name: str, command: Sequence[str | Path], directory: Path, variables: Mapping[str, str]) -> str:
    """Returns the standard output and error of a command that must succeed."""
    # A process that a failed test leaves behind would keep a pipe open.
    with tempfile.TemporaryFile("w+", errors="replace") as log:
        environment = {**os.environ, **variables}
        status = subprocess.call(
            command, cwd=directory, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log
        )
        log.seek(0)
        output = log.read()
    if status != 0:
        raise CheckError(f"{output}{name} failed with status {status}")
    return output


def in_parallel(function: Callable[[Input], Output], inputs: Iterable[Input]) -> list[Output]:
    """Makes one call per CPU at a time, and reports all failures together."""
    with ThreadPoolExecutor(len(os.sched_getaffinity(0))) as pool:
        calls = [pool.submit(function, value) for value in inputs]
    failures = [str(call.exception()) for call in calls if isinstance(call.exception(), CheckError)]
    if failures:
        raise CheckError("\n".join(failures))
    return [call.result() for call in calls]
