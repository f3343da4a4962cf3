//! Notifications to the service manager, in the protocol of `sd_notify(3)`.

use std::ffi::OsString;
use std::time::Duration;

use libprocess::{Future, Node};
use tracing::warn;

use crate::os;

/// The number of keep-alive messages per watchdog timeout.
const KEEP_ALIVES: u32 = 4;

/// The service manager that started this process. Without one, its methods do nothing.
#[derive(Clone, Debug)]
pub struct ServiceManager {
    socket: Option<OsString>,
    watchdog_timeout: Option<Duration>,
}

impl ServiceManager {
    /// Reads the variables that the service manager has set.
    #[must_use]
    pub fn from_environment() -> Self {
        let number = |name| std::env::var(name).ok()?.parse::<u64>().ok();
        let is_watched = number("WATCHDOG_PID").is_none_or(|pid| pid == u64::from(std::process::id()));
        let timeout = number("WATCHDOG_USEC").filter(|micros| is_watched && *micros > 0);
        Self {
            socket: std::env::var_os("NOTIFY_SOCKET"),
            watchdog_timeout: timeout.map(Duration::from_micros),
        }
    }

    /// Reports that the daemon is ready once its main actor has responded to `ping`. Then sends keep-alive
    /// messages to the watchdog, each after another response, until that actor terminates.
    pub fn supervise(&self, node: &Node, ping: impl Fn() -> Future<()> + Send + 'static) {
        if self.socket.is_none() {
            return;
        }
        let manager = self.clone();
        let clock = node.clock().clone();
        let address = node.address();
        node.run_io(async move {
            if ping().await.is_err() {
                return;
            }
            manager.notify(&format!("READY=1\nSTATUS=listening at {address}"));
            let Some(timeout) = manager.watchdog_timeout else { return };
            while clock.sleep(timeout / KEEP_ALIVES).await.is_ok() && ping().await.is_ok() {
                manager.notify("WATCHDOG=1");
            }
        });
    }

    /// Reports that the daemon has begun to stop, which also ends the watchdog.
    pub fn stopping(&self) {
        self.notify("STOPPING=1");
    }

    fn notify(&self, message: &str) {
        let Some(socket) = &self.socket else { return };
        if let Err(error) = os::notify_service_manager(socket, message) {
            warn!(socket = %socket.display(), %error, "failed to notify the service manager");
        }
    }
}

#[cfg(all(test, unix))]
mod tests {
    use libprocess::Process;
    use tokio::net::UnixDatagram;

    use super::*;

    struct Main;

    impl Process for Main {}

    async fn receive(socket: &UnixDatagram) -> String {
        let mut buffer = [0; 256];
        let length = socket.recv(&mut buffer).await.unwrap();
        String::from_utf8_lossy(&buffer[..length]).into_owned()
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn keep_alives_stop_while_the_main_actor_is_stuck() {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("notify");
        let socket = UnixDatagram::bind(&path).unwrap();
        let manager =
            ServiceManager { socket: Some(path.into()), watchdog_timeout: Some(Duration::from_millis(4)) };
        let node = Node::builder().start().await.unwrap();
        let main = node.spawn(Main);

        // The third ping is queued behind a handler that blocks.
        let (release, blocked) = std::sync::mpsc::channel::<()>();
        let (report, mut stuck) = tokio::sync::mpsc::unbounded_channel();
        let steps = std::sync::Mutex::new([None, None, Some(blocked)].into_iter());
        manager.supervise(&node, move || {
            if let Some(blocked) = steps.lock().unwrap().next().flatten() {
                let report = report.clone();
                main.tell(move |_main, _cx| {
                    report.send(()).unwrap();
                    blocked.recv().unwrap();
                });
            }
            main.ask(|_main, _cx| ())
        });
        assert_eq!(receive(&socket).await, format!("READY=1\nSTATUS=listening at {}", node.address()));
        assert_eq!(receive(&socket).await, "WATCHDOG=1");

        stuck.recv().await.unwrap();
        node.clock().sleep(Duration::from_millis(50)).await.unwrap();
        manager.stopping();
        assert_eq!(receive(&socket).await, "STOPPING=1");

        release.send(()).unwrap();
        assert_eq!(receive(&socket).await, "WATCHDOG=1");
        node.shutdown().await;
    }
}
