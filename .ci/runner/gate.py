"""The command line of `.ci/run`."""

import sys
from argparse import ArgumentParser
from collections.abc import Sequence

from . import environment, plan, report
from .scheduler import Scheduler
from .selection import dependencies, select
from .step import REPOSITORY, Step


def all_steps() -> list[Step]:
    preparation = dependencies(plan.GATE, plan.PREPARATION)
    # The first command precedes the test build, which runs even if that command fails.
    return [plan.FIRST_COMMAND, *preparation, *plan.GATE]


def main(arguments: Sequence[str]) -> int:
    parser = ArgumentParser(
        prog=".ci/run", description="Runs the checks that every change must pass.", allow_abbrev=False
    )
    parser.add_argument("names", nargs="*", metavar="STEP", help="run only these, without their dependencies")
    parser.add_argument("--list", action="store_true", help="print the steps and their commands")
    options = parser.parse_args(arguments)
    steps = select(parser, all_steps(), options.names)
    if options.list:
        report.print_steps(steps)
        return 0
    environment.prepare()
    results = Scheduler(steps, REPOSITORY / "target/ci/run").run()
    remaining = [result.name for result in results if not result.passed]
    if remaining:
        print(f"\nTo repeat the steps that did not pass: .ci/run {' '.join(remaining)}")
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
