"""Stores the commit on which each release check last passed."""

import json
import subprocess
from dataclasses import dataclass
from pathlib import Path

from .step import Result, Status


def git(repository: Path, *arguments: str) -> str:
    return subprocess.check_output(["git", *arguments], cwd=repository, text=True)


@dataclass(frozen=True)
class CleanTree:
    commit: str
    # These reveal an edit that was reverted during a check.
    modification_times: list[int]


def clean_tree(repository: Path) -> CleanTree | None:
    """Returns `None` if any file is changed or untracked."""
    if git(repository, "status", "--porcelain", "--untracked-files=normal"):
        return None
    files = git(repository, "ls-files", "-z").split("\0")[:-1]
    times = [(repository / file).lstat().st_mtime_ns for file in files]
    return CleanTree(git(repository, "rev-parse", "HEAD").strip(), times)


def read_commits(file: Path) -> dict[str, str]:
    try:
        commits = json.loads(file.read_bytes())
    except FileNotFoundError:
        return {}
    except ValueError:
        commits = None
    if not isinstance(commits, dict) or not all(isinstance(commit, str) for commit in commits.values()):
        raise SystemExit(f"{file} is corrupt; delete it to run all checks again")
    return commits


class Records:
    def __init__(self, repository: Path, file: Path) -> None:
        self._repository = repository
        self._file = file
        self._tree = clean_tree(repository)
        self._commits: dict[str, str] = read_commits(file)

    @property
    def current_commit(self) -> str | None:
        """The commit under test, or `None` if the tree has been modified before or during this run."""
        return self._tree.commit if self._tree else None

    def last_pass(self, name: str) -> str | None:
        return self._commits.get(name)

    def is_current(self, name: str) -> bool:
        return self.current_commit is not None and self.last_pass(name) == self.current_commit

    def add(self, result: Result) -> None:
        # Later checks may use what was built from the modified files, so they do not count either.
        if clean_tree(self._repository) != self._tree:
            self._tree = None
        if self._tree is None or result.status is Status.INTERRUPTED:
            return
        if result.passed:
            self._commits[result.name] = self._tree.commit
        elif self.is_current(result.name):
            del self._commits[result.name]
        temporary = self._file.with_suffix(".new")
        temporary.write_text(json.dumps(self._commits, indent=2) + "\n")
        temporary.replace(self._file)
