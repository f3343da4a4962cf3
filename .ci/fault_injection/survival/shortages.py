"""Takes a resource from a daemon. Only its host's disk, its cgroup and its limits change."""

import errno
import fcntl
import itertools
import os
import resource
import shutil
import struct
import threading
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from pathlib import Path

from ..unit import Unit

Shortage = Callable[[Unit], AbstractContextManager[None]]

RENEWAL_SECONDS = 0.2
BLOCK_BYTES = 4096
STANDARD_STREAMS = 3
FS_IOC_GETFLAGS = 0x80086601
FS_IOC_SETFLAGS = 0x40086602
FS_IMMUTABLE_FL = 0x10


@contextmanager
def renewed(take: Callable[[], None]) -> Iterator[None]:
    """Calls `take` now and repeatedly, so that neither a clean-up nor a restart ends the shortage."""
    ended = threading.Event()

    def repeat() -> None:
        while not ended.wait(RENEWAL_SECONDS):
            take()

    take()
    thread = threading.Thread(target=repeat, daemon=True)
    thread.start()
    try:
        yield
    finally:
        ended.set()
        thread.join()


@contextmanager
def until_full() -> Iterator[None]:
    try:
        yield
    except OSError as error:
        if error.errno != errno.ENOSPC:
            raise


@contextmanager
def blocks(unit: Unit) -> Iterator[None]:
    filler = unit.host.disk / "filler"

    def take() -> None:
        with filler.open("ab") as file:
            for size in (BLOCK_BYTES << 12, BLOCK_BYTES << 6, BLOCK_BYTES):
                with until_full():
                    while True:
                        os.posix_fallocate(file.fileno(), os.fstat(file.fileno()).st_size, size)

    try:
        with renewed(take):
            yield
    finally:
        filler.unlink()


@contextmanager
def inodes(unit: Unit) -> Iterator[None]:
    filler = unit.host.disk / "filler"
    filler.mkdir()
    numbers = itertools.count()

    def take() -> None:
        with until_full():
            while True:
                os.mknod(filler / str(next(numbers)))

    try:
        with renewed(take):
            yield
    finally:
        shutil.rmtree(filler)


def set_immutable(path: Path, is_immutable: bool) -> None:
    """Changes a tree. A directory is immutable while it is listed, so no entry escapes."""
    with suppress(FileNotFoundError):
        # Links and sockets have no attributes.
        if path.is_symlink() or not (path.is_dir() or path.is_file()):
            return
        descriptor = os.open(path, os.O_RDONLY | os.O_NOFOLLOW)
        try:
            (flags,) = struct.unpack("i", fcntl.ioctl(descriptor, FS_IOC_GETFLAGS, bytes(4)))
            fcntl.ioctl(descriptor, FS_IOC_SETFLAGS, struct.pack("i", flags | FS_IMMUTABLE_FL))
            for entry in path.iterdir() if path.is_dir() else []:
                set_immutable(entry, is_immutable)
            if not is_immutable:
                fcntl.ioctl(descriptor, FS_IOC_SETFLAGS, struct.pack("i", flags & ~FS_IMMUTABLE_FL))
        finally:
            os.close(descriptor)


@contextmanager
def writes(unit: Unit) -> Iterator[None]:
    """Makes every write fail, also to an open file, with EPERM instead of EROFS.

    A file system with open files cannot be remounted read-only, and an aborted ext4 stays so until it is
    unmounted.
    """
    try:
        set_immutable(unit.host.disk, True)
        yield
    finally:
        set_immutable(unit.host.disk, False)


def pids_hierarchy() -> tuple[Path, str]:
    """Returns the mount point of the pids controller, and its name in /proc/PID/cgroup."""
    v1 = Path("/sys/fs/cgroup/pids")
    return (v1, "pids") if v1.is_dir() else (v1.parent, "")


@contextmanager
def processes(unit: Unit) -> Iterator[None]:
    """Keeps the daemon in a cgroup in which no process or thread can start."""
    hierarchy, name = pids_hierarchy()
    cgroup = hierarchy / f"mesos-shortage-{os.getpid()}-{unit.name}"
    own = (line.split(":", 2) for line in Path("/proc/self/cgroup").read_text().splitlines())
    origin = hierarchy / next(path for _, controllers, path in own if controllers == name).lstrip("/")

    def take() -> None:
        if (pid := unit.mesos_pid()) is not None:
            with suppress(ProcessLookupError):
                (cgroup / "cgroup.procs").write_text(str(pid))

    cgroup.mkdir()
    try:
        (cgroup / "pids.max").write_text("0")
        with renewed(take):
            yield
    finally:
        for member in (cgroup / "cgroup.procs").read_text().split():
            with suppress(ProcessLookupError):
                (origin / "cgroup.procs").write_text(member)
        cgroup.rmdir()


@contextmanager
def descriptors(unit: Unit) -> Iterator[None]:
    """Leaves the daemon the descriptors that it has, and allows no new one."""
    originals: dict[int, tuple[int, int]] = {}

    def take() -> None:
        if (pid := unit.mesos_pid()) is not None:
            with suppress(ProcessLookupError):
                soft, hard = resource.prlimit(pid, resource.RLIMIT_NOFILE)
                if soft != STANDARD_STREAMS:
                    originals[pid] = resource.prlimit(pid, resource.RLIMIT_NOFILE, (STANDARD_STREAMS, hard))

    try:
        with renewed(take):
            yield
    finally:
        if (pid := unit.mesos_pid()) in originals:
            with suppress(ProcessLookupError):
                resource.prlimit(pid, resource.RLIMIT_NOFILE, originals[pid])
