"""The options of `.ci/survival`."""

import argparse
import os
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

from ..command_line import missing_requirements
from ..layout import REPOSITORY, make_mounts_private
from ..runner import INTERRUPTS
from . import events, runner
from .events import Event, Programs

DESCRIPTION = """
Starts one task of every kind on a highly available cluster, and applies events in turn. After each, every
task must have the same process, limits, data and logs, respond on its port, be checked, and accept `exec`. At
the end it must stop on its signal and leave nothing behind. Needs root, the packages of
.ci/debian-packages, and MESOS_TEST_PYTHON (see .ci/python-clients).
"""
EVENTS = {events.name_of(event): event for event in events.ALL}
GROUPS = {"restarts": events.RESTARTS, "shortages": events.SHORTAGES}
TARGET = Path(os.environ.get("CARGO_TARGET_DIR", REPOSITORY / "target"))


def event_list(text: str) -> list[Event]:
    if text in GROUPS:
        return GROUPS[text]
    for name in text.split(","):
        if name not in EVENTS:
            raise argparse.ArgumentTypeError(f"unknown event '{name}'; see --help")
    return [EVENTS[name] for name in text.split(",")]


def make_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog=".ci/survival", description=DESCRIPTION)
    parser.add_argument(
        "--only",
        type=event_list,
        metavar="EVENT,...",
        help=f"'restarts', 'shortages', or some of: {', '.join(EVENTS)}. Without it, all events run, and a"
        " second cluster starts on the last release",
    )
    parser.add_argument("--profile", choices=["default", "secure"], help="only this profile (default: both)")
    parser.add_argument(
        "--mesos",
        type=Path,
        default=TARGET / "debug/mesos",
        metavar="PATH",
        help="the binary to test (default: the debug build, which must exist)",
    )
    parser.add_argument("--old", type=Path, metavar="PATH", help="the last release (default: built from git)")
    return parser


def build_last_release() -> Path:
    program = TARGET / "released" / f"mesos-{events.LAST_RELEASE}"
    if not program.exists():
        with tempfile.TemporaryDirectory(dir="/var/tmp") as tree:
            archive = subprocess.check_output(["git", "archive", events.LAST_COMMIT], cwd=REPOSITORY)
            subprocess.run(["tar", "-x", "-C", tree], input=archive, check=True)
            variables = os.environ | {"CARGO_TARGET_DIR": f"{tree}/target", "OPENSSL_NO_VENDOR": "1"}
            build = ["cargo", "build", "--package", "mesos-cli", "--bin", "mesos"]
            subprocess.run(build, cwd=tree, env=variables, check=True)
            program.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(f"{tree}/target/debug/mesos", program)
    return program


def make_plans(options: argparse.Namespace, python: Path) -> list[runner.Plan]:
    chosen: list[Event] = list(options.only or events.ALL)
    if events.close in chosen and events.upgrade not in chosen:
        chosen.insert(chosen.index(events.close), events.upgrade)
    changes = [event for event in chosen if event in (events.roll_back, events.upgrade)]
    old = options.old or (build_last_release() if changes else None)
    programs = Programs(options.mesos, old)
    first = old if old and changes[:1] == [events.upgrade] else options.mesos
    plans = []
    for profile in [options.profile] if options.profile else ["default", "secure"]:
        is_secure = profile == "secure"
        excluded = events.DEFAULT_ONLY if is_secure else events.SECURE_ONLY
        applicable = [event for event in chosen if event not in excluded]
        plans.append(runner.Plan(f"{profile} profile", is_secure, first, programs, python, applicable))
        if options.only is None and old is not None:
            title = f"{profile} profile, tasks of the last release"
            applicable = [event for event in events.FROM_LAST_RELEASE if event not in excluded]
            plans.append(runner.Plan(title, is_secure, old, programs, python, applicable))
    return plans


def main() -> int:
    parser = make_parser()
    options = parser.parse_args()
    missing = missing_requirements() + [
        name for name in ("docker", "dockerd", "mkfs.ext4", "pgrep") if shutil.which(name) is None
    ]
    missing += [] if "MESOS_TEST_PYTHON" in os.environ else ["MESOS_TEST_PYTHON"]
    missing += [str(path) for path in (options.mesos, options.old) if path is not None and not path.is_file()]
    if missing:
        parser.error(f"missing: {', '.join(missing)}")
    plans = make_plans(options, Path(os.environ["MESOS_TEST_PYTHON"]).parent.parent)
    for number in INTERRUPTS:
        signal.signal(number, signal.default_int_handler)
    # Tasks run as an unprivileged user, and must be able to read the shared files.
    os.umask(0o022)
    make_mounts_private()
    try:
        tables = [runner.run(plan) for plan in plans]
    except KeyboardInterrupt:
        return 130
    for table in tables:
        print(f"\n{table}")
    return 1 if any(table.failures for table in tables) else 0
