//! The agent whitelist, reloaded from a file that operators edit.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use libprocess::{Context, Process};
use mesos_allocator::{Allocator, Input};
use tracing::{info, warn};

/// The interval between reloads.
const INTERVAL: Duration = Duration::from_secs(5);

/// The maximum file size. A larger file is unlikely to be a whitelist.
const BYTES_MAX: u64 = 64 << 20;

/// An actor that reloads the file periodically and notifies the allocator of changes.
pub(crate) struct Whitelist {
    path: PathBuf,
    allocator: Arc<dyn Allocator>,
    current: Option<BTreeSet<String>>,
}

impl Whitelist {
    pub(crate) fn new(path: PathBuf, allocator: Arc<dyn Allocator>) -> Self {
        Self { path, allocator, current: None }
    }

    fn reload(&mut self, cx: &mut Context<Self>) {
        let path = self.path.clone();
        cx.run_blocking(
            move || read(&path),
            |whitelist, cx, hosts| {
                match hosts {
                    Ok(hosts) => whitelist.update(hosts),
                    // The previous whitelist stays in effect.
                    Err(error) => {
                        warn!(path = %whitelist.path.display(), %error, "failed to read the whitelist");
                    }
                }
                cx.delay(INTERVAL, Self::reload);
            },
        );
    }

    fn update(&mut self, hosts: BTreeSet<String>) {
        if self.current.as_ref() != Some(&hosts) {
            info!(hosts = hosts.len(), "whitelist updated");
            self.allocator.apply(Input::UpdateWhitelist(Some(hosts.clone())));
            self.current = Some(hosts);
        }
    }
}

/// Reads the hostnames in the file, one per line.
fn read(path: &std::path::Path) -> std::io::Result<BTreeSet<String>> {
    let text = stout::fs::read_text(path, BYTES_MAX)?;
    Ok(text.lines().map(str::trim).filter(|host| !host.is_empty()).map(str::to_owned).collect())
}

impl Process for Whitelist {
    const ID_PREFIX: &'static str = "whitelist";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        self.reload(cx);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use libprocess::{Clock, Node, Time};
    use parking_lot::Mutex;

    #[derive(Default)]
    struct RecordingAllocator(Mutex<Vec<Input>>);

    impl Allocator for RecordingAllocator {
        fn apply(&self, input: Input) {
            self.0.lock().push(input);
        }
    }

    #[tokio::test]
    async fn allocator_is_notified_when_the_file_changes() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("hosts");
        let node = Node::builder().clock(Clock::paused(Time::EPOCH)).start().await.unwrap();
        let allocator = Arc::new(RecordingAllocator::default());
        std::fs::write(&path, "b\n a \n\n").unwrap();
        node.spawn(Whitelist::new(path.clone(), Arc::clone(&allocator) as Arc<dyn Allocator>));
        node.clock().settle().await;
        node.clock().advance(INTERVAL).await;
        std::fs::remove_file(&path).unwrap();
        node.clock().advance(INTERVAL).await;
        std::fs::write(&path, "").unwrap();
        node.clock().advance(INTERVAL).await;
        let hosts = |names: &[&str]| {
            Input::UpdateWhitelist(Some(names.iter().map(|name| (*name).to_owned()).collect()))
        };
        assert_eq!(*allocator.0.lock(), [hosts(&["a", "b"]), hosts(&[])]);
        node.shutdown().await;
    }
}
