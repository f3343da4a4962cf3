"""The steps of `.ci/run` and `.ci/release`. An entry works unchanged in either `GATE` or `RELEASE`."""

from .step import Kind, Step

TOOLS = ("build-tools",)
PACKAGES = (*TOOLS, "packages")
FETCHED = (*PACKAGES, "fetch")
INSTALLED = (*PACKAGES, "python-clients")
RUNNABLE = (*INSTALLED, "build")
RUNNABLE_WITH_IMAGES = (*RUNNABLE, "stack-images")
BUILT = (*INSTALLED, "test-build")

# Leaves target/debug and its lock to the tests, and avoids a second build of OpenSSL.
SEPARATE_TARGET = "CARGO_TARGET_DIR=target/check OPENSSL_NO_VENDOR=1"
CLIPPY = "cargo clippy --workspace --all-targets -- -D warnings"
RUSTDOC = 'RUSTDOCFLAGS="-D warnings" cargo doc --workspace --no-deps'
UNIT_TESTS = "python3 -B -m unittest discover --buffer --top-level-directory .ci --start-directory"

# Each of these runs if a check needs it. Their dependencies keep the steps that call apt in sequence.
PREPARATION = [
    Step("build-tools", ".ci/debian-packages build", Kind.INSTALL),
    Step("packages", ".ci/debian-packages tests", Kind.INSTALL, TOOLS),
    Step("python-clients", ".ci/python-clients target/python", Kind.INSTALL, TOOLS),
    Step("install-linters", ".ci/lint install", Kind.INSTALL, TOOLS),
    Step("stack-images", ".ci/stack images", Kind.INSTALL, PACKAGES),
    # A download could time out at the priority of an idle step.
    Step("fetch", "cargo fetch --target host-tuple && .ci/windows fetch", Kind.INSTALL, PACKAGES),
    # The test build has the same features, so it does not replace `mesos` under a step that runs it.
    Step("build", "cargo build --bin mesos", Kind.BUILD, TOOLS),
    Step("test-build", "cargo test --workspace --no-run", Kind.BUILD, TOOLS),
]

FIRST_COMMAND = Step("first-command", ".ci/readme first-command", Kind.BUILD, TOOLS)

GATE = [
    # These mostly wait, so they run during the test build. The idle steps fill the waits of the tests.
    Step("stack-default", ".ci/stack default", Kind.ISOLATED, RUNNABLE_WITH_IMAGES, timeout_minutes=15),
    Step("stack-secure", ".ci/stack secure", Kind.ISOLATED, RUNNABLE_WITH_IMAGES, timeout_minutes=15),
    Step("stack-network", ".ci/stack-network", Kind.ISOLATED, RUNNABLE, timeout_minutes=10),
    Step("tests", ".ci/tests", needs=BUILT, timeout_minutes=45),
    Step("examples", ".ci/examples", needs=BUILT, timeout_minutes=20),
    Step("runner", f"{UNIT_TESTS} .ci/runner", timeout_minutes=5),
    Step("compat", ".ci/compat", needs=BUILT, timeout_minutes=20),
    Step("modules", ".ci/modules", needs=BUILT, timeout_minutes=20),
    # The longest steps come first, so that none is left to run alone at the end.
    Step("clippy", f"{SEPARATE_TARGET} {CLIPPY}", Kind.IDLE, FETCHED),
    Step("clippy-windows", ".ci/windows clippy", Kind.IDLE, FETCHED),
    Step("lint", ".ci/lint check", Kind.IDLE, (*PACKAGES, "install-linters")),
    Step("format", "cargo fmt --all --check", Kind.IDLE),
]


def long_check(name: str, command: str, needs: tuple[str, ...] = INSTALLED) -> Step:
    return Step(name, command, Kind.EXCLUSIVE, needs, timeout_minutes=240)


RELEASE = [
    long_check("readme", ".ci/readme fresh-clone"),
    long_check("system-openssl", "OPENSSL_NO_VENDOR=1 cargo test --workspace --target-dir target/system-ssl"),
    long_check("endurance", "cargo test --workspace --no-fail-fast -- --ignored --test-threads=1 endurance"),
    long_check("modules-standalone", ".ci/modules standalone", BUILT),
    long_check("postgres", ".ci/postgres", BUILT),
    long_check("benchmarks", ".ci/benchmarks", BUILT),
    long_check("jvm", ".ci/jvm"),
    long_check("faults", ".ci/faults"),
    long_check("survival", ".ci/survival", BUILT),
    long_check("csi-kills", "cargo test --workspace --test main storage::crashes -- --ignored --nocapture"),
    long_check("screenshots", "MESOS_TEST_SCREENSHOTS=/tmp/webui cargo test --workspace --test main webui"),
    long_check("random", ".ci/random"),
    long_check("docs", RUSTDOC),
    long_check("clippy-features", ".ci/features"),
    long_check("libprocess-minimal", "cargo test -p libprocess --no-default-features"),
    long_check(
        "loom",
        'RUSTFLAGS="--cfg libprocess_loom" cargo test -p libprocess --lib --target-dir target/loom models',
    ),
    long_check("tsan", ".ci/tsan"),
    long_check("windows", ".ci/windows"),
    long_check("aarch64", ".ci/aarch64"),
    long_check("crates", ".ci/crates"),
    long_check("two-machines", ".ci/two-machines"),
    long_check("libprocess-seeds", "cargo test --release -p libprocess-test -- --ignored"),
    long_check("sharding-seeds", "cargo test --release -p libprocess-cluster -- --ignored"),
    long_check("paxos-seeds", "cargo test --release -p mesos-paxos -- --ignored"),
    long_check(
        "cluster-seeds",
        "cargo test --release -p mesos-testing --test cluster -- --ignored --nocapture --skip jobs",
    ),
    long_check("stack-etcd", ".ci/stack-etcd"),
    long_check("stack-programs", ".ci/stack-programs"),
    long_check("oidc", ".ci/oidc", BUILT),
    long_check("openapi-client", ".ci/openapi-client", BUILT),
    long_check("job-seeds", "cargo test --release -p mesos-jobs --test main 10_000 -- --ignored"),
    long_check(
        "job-server-seeds",
        "cargo test --release -p mesos-testing --test cluster jobs -- --ignored --nocapture",
    ),
    long_check(
        "storage-seeds",
        "cargo test --release -p mesos-storage --test simulation -- --include-ignored --nocapture",
    ),
    long_check(
        "webui-scale",
        "cargo test --release -p mesos-cli --test main 100_000_tasks -- --ignored --nocapture",
    ),
    long_check("kill-leaders", ".ci/kill-leaders"),
    long_check("stop-leaders", ".ci/kill-leaders --stop"),
    long_check("kill-others", ".ci/kill-leaders --others"),
    long_check("crash-points", ".ci/crash-points"),
    long_check("guest", ".ci/guest"),
    long_check("fuzz", ".ci/fuzz"),
    long_check("dist", ".ci/dist"),
    long_check("server", ".ci/server"),
]
