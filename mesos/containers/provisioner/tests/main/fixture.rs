//! A provisioner in a temporary directory.

use std::fs;
use std::future::Future;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::Duration;

use libprocess::Node;
use mesos_api::v1::{ContainerId, Image, image};
use mesos_provisioner::{Backend, Options, Provisioned, Provisioner, Puller};
pub(crate) use mesos_testing::tests;
use mesos_testing::{Access, LAUNCH, Leftovers, Registry, TestImage, processes_with};
use tempfile::TempDir;

/// An upper limit on the duration of any test.
const TEST_TIMEOUT: Duration = Duration::from_secs(120);

pub(crate) struct Fixture {
    pub(crate) directory: TempDir,
    pub(crate) node: Node,
    pub(crate) provisioner: Provisioner,
    pub(crate) options: Options,
}

/// Runs a test against its own provisioner, and asserts that no processes are left behind.
pub(crate) fn run<T: Future<Output = Fixture>>(
    change: impl FnOnce(&mut Options),
    test: impl FnOnce(Fixture) -> T,
) {
    let directory = TempDir::new().unwrap();
    let guard = Leftovers(directory.path().display().to_string());
    let mut options = Options::new(directory.path().join("store"), directory.path().join("work/provisioner"));
    options.puller = Puller { arguments: vec![LAUNCH.to_owned()], ..Puller::default() };
    // The copy backend needs no privileges and leaves no mounts behind if a test fails.
    options.backend = Some(Backend::Copy);
    change(&mut options);
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build().unwrap();
    runtime.block_on(async {
        let fixture = Fixture::start(directory, options).await;
        fixture.provisioner.recover(Vec::new()).await.unwrap();
        let fixture = tokio::time::timeout(TEST_TIMEOUT, test(fixture)).await.expect("the test timed out");
        fixture.node.shutdown().await;
        drop(fixture.directory);
    });
    drop(runtime);
    assert_eq!(processes_with(&guard.0), Vec::<u32>::new(), "processes are still running");
}

impl Fixture {
    async fn start(directory: TempDir, options: Options) -> Self {
        let node = Node::builder().start().await.unwrap();
        // Retry until the previous provisioner's actor has terminated and released the store.
        let provisioner = loop {
            match Provisioner::start(&node, options.clone()).await {
                Ok(provisioner) => break provisioner,
                Err(error) if error.cause.to_string().contains("another agent") => {
                    tokio::time::sleep(Duration::from_millis(5)).await;
                }
                Err(error) => panic!("{error}"),
            }
        };
        Self { directory, node, provisioner, options }
    }

    /// Simulates an agent restart. Returns the new provisioner before recovery.
    pub(crate) async fn restarted(self) -> Self {
        let Self { directory, node, provisioner, options } = self;
        node.shutdown().await;
        drop((node, provisioner));
        Self::start(directory, options).await
    }

    pub(crate) async fn provision(&self, container: &str, name: &str) -> Result<Provisioned, String> {
        let provisioned = self.provisioner.provision(&ContainerId::from(container), docker(name)).await;
        provisioned.map_err(|error| error.to_string())
    }

    /// Returns the names of the stored images.
    pub(crate) async fn images(&self) -> Vec<String> {
        self.provisioner.images().await.unwrap().iter().map(|image| image.name.to_string()).collect()
    }

    pub(crate) fn layers(&self) -> usize {
        fs::read_dir(self.options.store_dir.join("layers")).unwrap().count()
    }
}

pub(crate) fn docker(name: &str) -> Image {
    Image {
        r#type: image::Type::Docker as i32,
        docker: Some(image::Docker { name: name.to_owned(), ..Default::default() }),
        ..Default::default()
    }
}

/// Asserts that a root file system matches the [`TestImage`].
pub(crate) fn check(provisioned: &Provisioned) {
    let root = &provisioned.rootfs;
    assert_eq!(fs::read_to_string(root.join("etc/os-release")).unwrap(), "ID=mesos-test\n");
    assert_eq!(fs::read_to_string(root.join("second")).unwrap(), "two\n");
    assert!(!root.join("gone").exists() && root.join("bin/sh").symlink_metadata().is_ok());
    let runtime = &provisioned.runtime;
    assert_eq!(
        (runtime.entrypoint.as_slice(), runtime.cmd.as_slice()),
        (&["/bin/echo".into()][..], &["hello".into()][..])
    );
    assert_eq!(
        (runtime.env.as_slice(), runtime.working_dir.as_deref()),
        (&["GREETING=hi".into()][..], Some("/tmp"))
    );
}

/// State shared by concurrent tests: an image, and a registry that serves it as `test/image:1`.
pub(crate) struct Shared {
    pub(crate) image: TestImage,
    pub(crate) registry: Registry,
}

pub(crate) fn shared() -> Option<Arc<Shared>> {
    static SHARED: Mutex<Weak<Shared>> = Mutex::new(Weak::new());
    let mut shared = SHARED.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(running) = shared.upgrade() {
        return Some(running);
    }
    let (image, registry) = (TestImage::new()?, Registry::start(Access::default())?);
    registry.push(&image, "test/image:1", "v2s2");
    let started = Arc::new(Shared { image, registry });
    *shared = Arc::downgrade(&started);
    Some(started)
}

/// Returns whether a directory is empty.
pub(crate) fn is_empty(path: &Path) -> bool {
    fs::read_dir(path).unwrap().next().is_none()
}
