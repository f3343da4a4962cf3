"""The environment variables that all steps share."""

import os

from .step import REPOSITORY


def prepare() -> None:
    # Every step that uses target/debug must agree with the README's build, or Cargo compiles again.
    os.environ.pop("OPENSSL_NO_VENDOR", None)
    os.environ.pop("CARGO_TARGET_DIR", None)
    os.environ.update(
        CARGO_TERM_COLOR="never",
        MESOS_TEST_DOCKER_SECCOMP=str(REPOSITORY / "target/docker/seccomp.json"),
        MESOS_TEST_ETCD=str(REPOSITORY / "target/etcd/usr/bin/etcd"),
        MESOS_TEST_PYTHON=str(REPOSITORY / "target/python/bin/python"),
        # A test fails instead of skipping if a component is missing.
        MESOS_TEST_SKIP_FORBIDDEN="1",
    )
