"""The command line of `.ci/release`."""

import sys
from argparse import ArgumentParser
from collections.abc import Sequence

from . import environment, plan, report
from .records import Records
from .scheduler import Scheduler
from .selection import dependencies, select
from .step import REPOSITORY, Step

MODIFIED = "The working tree has been modified. No result is recorded from then on; see `git status`."


def make_parser() -> ArgumentParser:
    parser = ArgumentParser(
        prog=".ci/release",
        description="Runs the longer checks that have not passed on this commit.",
        allow_abbrev=False,
    )
    parser.add_argument("names", nargs="*", metavar="CHECK", help="run only these, even if they have passed")
    queries = parser.add_mutually_exclusive_group()
    queries.add_argument("--list", action="store_true", help="print the checks and their commands")
    queries.add_argument(
        "--status",
        action="store_true",
        help="print which check passed on which commit, and fail unless all have passed on this one",
    )
    return parser


def print_status(checks: Sequence[Step], records: Records) -> None:
    print(f"\n{'check':<22}last passed on")
    for check in checks:
        commit = records.last_pass(check.name) or "-"
        note = " (this commit)" if records.is_current(check.name) else ""
        print(f"{check.name:<22}{commit[:12]}{note}")
    if records.current_commit is None:
        print(MODIFIED)


def main(arguments: Sequence[str]) -> int:
    parser = make_parser()
    options = parser.parse_args(arguments)
    checks = select(parser, plan.RELEASE, options.names)
    if options.list:
        report.print_steps(checks)
        return 0
    directory = REPOSITORY / "target/ci/release"
    records = Records(REPOSITORY, directory / "passed.json")
    due = [check for check in checks if options.names or not records.is_current(check.name)]
    results = []
    if due and not options.status:
        if records.current_commit is None:
            print(MODIFIED)
        environment.prepare()
        results = Scheduler(dependencies(due, plan.PREPARATION) + due, directory, records.add).run()
    print_status(checks, records)
    is_recorded = all(records.is_current(check.name) for check in checks)
    return 0 if is_recorded and all(result.passed for result in results) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
