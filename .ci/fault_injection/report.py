"""Progress output, violations, and the number of healthy tasks that each scenario stopped."""

import time
from collections import Counter
from dataclasses import dataclass, field
from enum import Enum
from pathlib import Path


class Stop(Enum):
    """Why a healthy task stopped."""

    REPLACED = "replaced"  # Its instance had another healthy task.
    REQUESTED = "requested"  # The operator's change required it, and enough instances stayed healthy.
    MACHINE = "machine"  # The scenario took its machine down.
    UNJUSTIFIED = "unjustified"


@dataclass
class Tally:
    runs: int = 0
    stops: Counter[Stop] = field(default_factory=Counter)
    violations: list[str] = field(default_factory=list)


class Report:
    def __init__(self, log: Path) -> None:
        self._log = log
        self._tallies: dict[str, Tally] = {}
        self._current = Tally()

    def begin(self, scenario: str) -> None:
        self._current = self._tallies.setdefault(scenario, Tally())
        self._current.runs += 1
        self._print(f"== {scenario}")

    def progress(self, text: str) -> None:
        self._print(f"   {text}")

    def detail(self, text: str) -> None:
        """Writes to the log file only."""
        with self._log.open("a") as log:
            log.write(f"{time.strftime('%T')} {text}\n")

    def _print(self, text: str) -> None:
        self.detail(text)
        print(f"{time.strftime('%T')} {text}", flush=True)

    def violation(self, text: str) -> None:
        self._current.violations.append(text)
        self.progress(f"VIOLATION: {text}")

    def stopped(self, stop: Stop, description: str) -> None:
        self._current.stops[stop] += 1
        if stop is Stop.UNJUSTIFIED:
            self.violation(f"unjustified stop: {description}")
        else:
            self.detail(f"   {stop.value}: {description}")

    def passed(self) -> bool:
        return not any(tally.violations for tally in self._tallies.values())

    def summarize(self) -> None:
        rows = [["SCENARIO", "RUNS", *(stop.name for stop in Stop), "VIOLATIONS"]]
        for name, tally in self._tallies.items():
            numbers = [tally.runs, *(tally.stops[stop] for stop in Stop), len(tally.violations)]
            rows.append([name, *map(str, numbers)])
        print("\nHealthy tasks that were stopped:")
        for name, *cells in rows:
            print(name.ljust(32) + "".join(cell.rjust(12) for cell in cells))
        for name, tally in self._tallies.items():
            for violation in tally.violations:
                print(f"{name}: {violation}")
