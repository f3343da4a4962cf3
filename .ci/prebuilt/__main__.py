"""The entry point for `.ci/clippy` and `.ci/docs`."""

import subprocess
import sys

from . import clippy, docs
from .build import Build
from .tools import ROOT, CheckError


def main(arguments: list[str]) -> None:
    match arguments:
        case ["clippy", *packages]:
            clippy.check(Build.of_tests_and_benchmarks(ROOT), packages)
        case ["docs"]:
            docs.check(Build.of_tests(ROOT))
        case _:
            raise CheckError(f"unknown arguments {arguments}; run .ci/clippy or .ci/docs")


if __name__ == "__main__":
    try:
        main(sys.argv[1:])
    except (CheckError, subprocess.CalledProcessError) as error:
        sys.exit(str(error))
