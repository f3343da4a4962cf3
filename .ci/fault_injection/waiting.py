"""Polling with a deadline."""

import time
from collections.abc import Callable


class ScenarioFailed(Exception):
    """The scenario cannot continue, and the cluster's state is unknown."""


def wait_until(description: str, seconds: float, condition: Callable[[], bool]) -> None:
    """Raises `ScenarioFailed` unless the condition holds within the time."""
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise ScenarioFailed(f"timed out after {seconds:.0f} s waiting until {description}")
        time.sleep(0.25)
