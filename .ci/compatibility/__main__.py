"""The entry point for `.ci/compat`."""

import gc
import subprocess
import sys
import tempfile
from pathlib import Path

from prebuilt.build import Build
from prebuilt.tools import ROOT, CheckError

from . import libraries, programs


def main(arguments: list[str], build: Build, scratch: Path) -> None:
    match arguments:
        case ["libraries"]:
            libraries.check(libraries.describe(build, scratch))
        case ["record", release]:
            libraries.record(libraries.describe(build, scratch), release)
        case ["tests"]:
            programs.check_tests(build, scratch)
        case ["examples"]:
            programs.check_examples(build, scratch)
        case _:
            raise CheckError(f"unknown arguments {arguments}; run .ci/compat")


if __name__ == "__main__":
    # The collector would scan the large JSON documents many times.
    gc.disable()
    try:
        with tempfile.TemporaryDirectory() as directory:
            main(sys.argv[1:], Build.of_tests(ROOT), Path(directory).resolve())
    except (CheckError, subprocess.CalledProcessError) as error:
        sys.exit(str(error))
