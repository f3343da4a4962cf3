"""The options of `.ci/faults`."""

import argparse
import json
import os
import random
import shutil
import subprocess
from pathlib import Path

from . import manual, runner
from .layout import REPOSITORY

DESCRIPTION = """
Runs ZooKeeper, three masters, three job servers and four agents on test hosts in network namespaces, under
kills, pauses, packet loss, full disks, operator actions and the procedures of mesos/docs/recovery.md. Fails
if a healthy task is stopped without justification, an instance starts on other data, a run is repeated, a
command reports a false success, a program panics, or the cluster does not converge. Needs root, and the
Debian packages busybox-static, curl, iproute2, iptables and zookeeper.
"""
FULL_RUN_MINUTES = 60
PROGRAMS = ["busybox", "curl", "flock", "ip", "iptables", "java", "nsenter", "unshare"]
ZOOKEEPER_JAR = Path("/usr/share/java/zookeeper.jar")


def scenario_names(text: str) -> list[str]:
    names = text.split(",")
    for name in names:
        if name not in runner.SCENARIOS:
            raise argparse.ArgumentTypeError(f"unknown scenario '{name}'; see --help")
    return names


def make_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog=".ci/faults", description=DESCRIPTION, epilog=f"Scenarios: {', '.join(runner.SCENARIOS)}"
    )
    parser.add_argument(
        "--minutes",
        type=float,
        metavar="N",
        help=f"start no scenario after this time (default: {FULL_RUN_MINUTES}, or 0 with --only); with --only"
        f" or at least {FULL_RUN_MINUTES} minutes, every scenario runs at least once",
    )
    parser.add_argument("--seed", type=int, metavar="S", help="determines the order, targets and durations")
    parser.add_argument("--mesos", type=Path, metavar="PATH", help="the binary (default: a debug build)")
    parser.add_argument("--only", type=scenario_names, metavar="NAME,...", help="the scenarios to run")
    return parser


def missing_requirements() -> list[str]:
    missing = [program for program in PROGRAMS if shutil.which(program) is None]
    if not ZOOKEEPER_JAR.exists():
        missing.append("zookeeper")
    if os.geteuid() != 0:
        missing.append("root privileges")
    return missing


def build() -> Path:
    # The tests of the workspace need the binary, and their build is usually up to date.
    subprocess.run(["cargo", "test", "--quiet", "--workspace", "--no-run"], cwd=REPOSITORY, check=True)
    query = ["cargo", "metadata", "--format-version=1", "--no-deps"]
    metadata = subprocess.check_output(query, cwd=REPOSITORY)
    return Path(json.loads(metadata)["target_directory"]) / "debug/mesos"


def main() -> int:
    parser = make_parser()
    options = parser.parse_args()
    if missing := missing_requirements():
        parser.error(f"missing: {', '.join(missing)}")
    if options.mesos is not None and not options.mesos.is_file():
        parser.error(f"{options.mesos} is not a file")
    try:
        page = manual.read_procedures(manual.PAGE)
    except (manual.PageError, OSError) as error:
        parser.exit(1, f"{manual.PAGE}: {error}\n")

    scenarios = options.only or list(runner.SCENARIOS)
    minutes = options.minutes
    if minutes is None:
        minutes = 0 if options.only else FULL_RUN_MINUTES
    must_run_all = options.only or minutes >= FULL_RUN_MINUTES
    plan = runner.Plan(
        mesos=options.mesos or build(),
        seed=random.randrange(1_000_000) if options.seed is None else options.seed,
        scenarios=scenarios,
        minutes=minutes,
        minimum=len(scenarios) if must_run_all else 0,
    )
    # Tasks run as an unprivileged user, and must be able to read the shared files.
    os.umask(0o022)
    return runner.run(plan, page)
