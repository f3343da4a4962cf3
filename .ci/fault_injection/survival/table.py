"""The printed matrix."""

from . import exceptions
from .kinds import KINDS

PASSED = "ok"
FAILED = "FAIL"


class Table:
    def __init__(self, title: str) -> None:
        self.failures: list[str] = []
        self._title = title
        self._columns: list[tuple[str, dict[str, str]]] = []
        self._notes: list[str] = []

    def _note(self, text: str) -> str:
        if text not in self._notes:
            self._notes.append(text)
        return chr(ord("a") + self._notes.index(text))

    def add(self, event: str, problems: dict[str, str | None]) -> None:
        """Adds a column."""
        cells = {}
        for kind, problem in problems.items():
            if problem is not None:
                self.fail(f"{kind} after {event}: {problem}")
                cells[kind] = FAILED
            else:
                cells[kind] = PASSED
        self._columns.append((event, cells))

    def fail(self, text: str) -> None:
        self.failures.append(text)
        print(f"   FAILED: {text}", flush=True)

    def __str__(self) -> str:
        lines = [self._title, " " * 24 + "".join(f"{index:>5}" for index in range(len(self._columns)))]
        for kind in KINDS:
            label = kind.name
            if kind.name in exceptions.NOT_OFFERED:
                label += f" ({self._note(exceptions.NOT_OFFERED[kind.name][1])})"
            lines.append(
                f"{label:<24}" + "".join(f"{cells.get(kind.name, '-'):>5}" for _, cells in self._columns)
            )
        lines.append(", ".join(f"{index} {event}" for index, (event, _) in enumerate(self._columns)))
        lines += [f"({self._note(note)}) {note}" for note in self._notes]
        lines += [f"FAILED: {failure}" for failure in self.failures]
        return "\n".join(lines)
