"""The directories of a run."""

import ctypes
import os
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

PACKAGE = Path(__file__).resolve().parent
REPOSITORY = PACKAGE.parent.parent
CLONE_NEWNS = 0x20000


def mount_tmpfs(path: Path, size: str) -> None:
    path.mkdir(parents=True, exist_ok=True)
    subprocess.run(["mount", "-t", "tmpfs", "-o", f"size={size},mode=755", "tmpfs", path], check=True)


def mount_ext4(path: Path, megabytes: int, inodes: int) -> None:
    """Mounts a new file system that is kept in memory. Its loop device ends with the mount."""
    backing = path.with_name(f"{path.name}-image")
    mount_tmpfs(backing, f"{megabytes + 1}m")
    image = backing / "ext4"
    make = ["mkfs.ext4", "-q", "-b", "4096", "-m", "0", "-N", str(inodes), str(image), f"{megabytes}M"]
    subprocess.run(make, check=True, stdout=subprocess.DEVNULL)
    path.mkdir()
    subprocess.run(["mount", "-o", "loop", image, path], check=True)


def make_mounts_private() -> None:
    """Moves this process to a new mount namespace, so that its mounts and named namespaces end with it."""
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.unshare(CLONE_NEWNS) != 0:
        raise OSError(ctypes.get_errno(), "cannot create a mount namespace")
    subprocess.run(["mount", "--make-rprivate", "/"], check=True)
    mount_tmpfs(Path("/run/netns"), "1m")


class Layout:
    def __init__(self, root: Path) -> None:
        self.root = root
        self.logs = root / "logs"
        self.hosts = root / "hosts"
        # Every host sees these three as /usr/bin, /run/faults and /var/backups.
        self.programs = root / "programs"
        self.shared = root / "shared"
        self.backups = root / "backups"

    def create(self, mesos: Path) -> None:
        for directory in (self.logs, self.programs, self.shared, self.backups):
            directory.mkdir()
        mount_tmpfs(self.hosts, "64m")
        shutil.copy(mesos, self.programs / "mesos")
        shutil.copy(REPOSITORY / "mesos/packaging/start", self.shared / "start")
        shutil.copy(PACKAGE / "task.sh", self.shared / "task.sh")
        shutil.copy(PACKAGE / "systemctl.py", self.shared / "systemctl.py")
        command = shlex.join([sys.executable, "-I", "/run/faults/systemctl.py"])
        shim = self.programs / "systemctl"
        shim.write_text(f'#!/bin/sh\nexec {command} "$@"\n')
        for program in (shim, self.programs / "mesos", self.shared / "start", self.shared / "task.sh"):
            program.chmod(0o755)

    def clear_backups(self) -> None:
        empty(self.backups)

    def release(self) -> None:
        """Removes the hosts' disks and the copy of the binary. The logs remain."""
        if os.path.ismount(self.hosts):
            subprocess.run(["umount", "--lazy", self.hosts], check=True)
        shutil.rmtree(self.programs, ignore_errors=True)


def empty(directory: Path) -> None:
    for entry in directory.iterdir():
        if entry.is_dir():
            shutil.rmtree(entry)
        else:
            entry.unlink()
