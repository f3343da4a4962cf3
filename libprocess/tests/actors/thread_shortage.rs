//! A node while no thread can be started.

use std::os::unix::process::CommandExt;
use std::process::Command;
use std::sync::mpsc;
use std::time::Duration;

use futures::FutureExt;
use libprocess::{Clock, Node};
use rustix::process::{Resource, Rlimit, geteuid, getrlimit, setrlimit};

const INSIDE: &str = "LIBPROCESS_TEST_NO_THREADS";

/// Runs in a child process, whose limit affects no other test.
#[test]
fn work_waits_until_a_thread_can_be_started() {
    if std::env::var_os(INSIDE).is_some() {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
        return runtime.block_on(run_out());
    }
    let name = "actors::thread_shortage::work_waits_until_a_thread_can_be_started";
    // Another user may be unable to reach the program by its path.
    let mut command = Command::new("/proc/self/exe");
    if geteuid().is_root() {
        // The limit does not apply to root.
        command.uid(65534);
    }
    let output = command.args(["--exact", name, "--nocapture"]).env(INSIDE, "1").output().unwrap();
    let stderr = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success() && !stderr.contains("panicked"), "{stderr}");
    assert!(String::from_utf8_lossy(&output.stdout).contains("1 passed"));
}

/// Keeps this process from starting threads while it exists.
struct Shortage(Rlimit);

impl Shortage {
    fn begin() -> Self {
        let limit = getrlimit(Resource::Nproc);
        setrlimit(Resource::Nproc, Rlimit { current: Some(1), ..limit }).unwrap();
        assert!(std::thread::Builder::new().spawn(|| ()).is_err());
        Self(limit)
    }
}

impl Drop for Shortage {
    fn drop(&mut self) {
        setrlimit(Resource::Nproc, self.0).unwrap();
    }
}

async fn run_out() {
    let node = Node::builder().start().await.unwrap();

    // Without any thread, work and the timers of a new clock wait.
    let shortage = Shortage::begin();
    assert!(Node::builder().start().await.is_err());
    let mut first = node.run_blocking(|| 1);
    let clock = Clock::system();
    let slept = clock.sleep(Duration::from_millis(1));
    node.clock().sleep(Duration::from_millis(1)).await.unwrap();
    assert_eq!((&mut first).now_or_never(), None);
    drop(shortage);
    assert_eq!(first.await, Ok(1));
    assert_eq!(slept.await, Ok(()));

    // The idle thread keeps working.
    let shortage = Shortage::begin();
    assert_eq!(node.run_blocking(|| 2).await, Ok(2));

    // Work does not stay behind a long job when the shortage ends.
    let (release, held) = mpsc::channel::<()>();
    let long = node.run_blocking(move || held.recv().is_err());
    let behind = libprocess::run_blocking(|| 3);
    drop(shortage);
    assert_eq!(behind.await, Ok(3));
    drop(release);
    assert_eq!(long.await, Ok(true));
}
