"""Prints progress, the output of failed steps, and the final table."""

import os
from collections import deque
from collections.abc import Sequence
from pathlib import Path

from .step import Result, Status, Step

LOG_LINES = 200


def machine_cpu_seconds() -> float:
    """Unlike the CPU time of a step, this includes daemons whose parent did not wait for them."""
    user, nice, system, _idle, _iowait, irq, softirq = map(int, Path("/proc/stat").read_text().split()[1:8])
    return (user + nice + system + irq + softirq) / os.sysconf("SC_CLK_TCK")


def duration(seconds: float) -> str:
    minutes, remainder = divmod(round(seconds), 60)
    return f"{minutes}:{remainder:02}"


def print_steps(steps: Sequence[Step]) -> None:
    for step in steps:
        print(f"{step.name:<22}{step.command}")


def print_event(elapsed: float, name: str, event: str) -> None:
    print(f"[{duration(elapsed):>6}] {name} {event}", flush=True)


def print_log(log: Path) -> None:
    with log.open(errors="replace") as lines:
        tail = "".join(deque(lines, LOG_LINES))
    print(f"---- last lines of {log}\n{tail.rstrip()}\n----", flush=True)


def print_row(name: str, status: str, start: str = "", wall: str = "", cpu: str = "") -> None:
    print(f"{name:<22}{status:<12}{start:>8}{wall:>8}{cpu:>8}".rstrip(), flush=True)


def print_table(results: Sequence[Result], wall: float, machine_cpu: float) -> None:
    print()
    print_row("step", "result", "start", "wall", "CPU")
    for result in results:
        times = [] if result.status is Status.SKIPPED else [result.start, result.wall, result.cpu]
        print_row(result.name, result.status, *map(duration, times))
    status = Status.PASSED if all(result.passed for result in results) else Status.FAILED
    print_row("all steps", status, wall=duration(wall), cpu=duration(sum(result.cpu for result in results)))
    print_row("whole machine", "", cpu=duration(machine_cpu))
