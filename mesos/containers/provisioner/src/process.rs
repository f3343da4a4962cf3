//! The actor that tracks stored images and the containers that use them.

mod access;
mod metrics;
mod prune;
mod pulls;
mod recover;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::io::ErrorKind;
use std::sync::Arc;

pub(crate) use access::Rules;
use libprocess::{Context, Future, Process, Promise};
use mesos_api::v1::image::Type;
use mesos_api::v1::{ContainerId, Image, secret};
use mesos_images::{Credentials, ImageName, LayerId};
use metrics::Metrics;
use pulls::{Pull, PullKey};
use tracing::{info, warn};
use uuid::Uuid;

use crate::containers::{Container, Containers, Provision};
use crate::error::is_out_of_space;
use crate::store::{Contents, Lock, Record, Store, bytes_of};
use crate::{Backend, Options, ProvisionError, StartError};
use crate::{ImageSummary, Provisioned};

/// The number of containers whose digests are remembered.
const DIGESTS_MAX: usize = 1024;

/// The actor that manages images and creates root file systems.
pub(crate) struct ProvisionerProcess {
    options: Arc<Options>,
    /// `None` while the disk has been full or read-only, which rules out a trial.
    backend: Option<Backend>,
    store: Store,
    /// Releases the store's lock when this actor terminates.
    _lock: Lock,
    contents: Contents,
    directories: Containers,
    containers: BTreeMap<Container, State>,
    pulls: BTreeMap<PullKey, Pull>,
    pull_count: u64,
    /// The digests of the latest containers' images. A container may be gone by the time its status is sent.
    digests: VecDeque<(Container, String)>,
    /// Set while layers are being moved to the `gc` directory. Operations that acquire layers are deferred
    /// until then.
    retiring: bool,
    waiting: Vec<Deferred>,
    /// The number of deletions of removed layers in progress, and those who wait for their end.
    sweeps: usize,
    on_swept: Vec<Promise<()>>,
    /// Frees what else is garbage on the disk, before images are removed for a pull.
    pub(crate) remove_other_garbage: Box<dyn Fn() -> Future<()> + Send>,
    /// Whether recovery has completed, so that all containers are known.
    recovered: bool,
    metrics: Option<Metrics>,
}

type Deferred = Box<dyn FnOnce(&mut ProvisionerProcess, &mut Context<ProvisionerProcess>) + Send>;

/// The provisioner's state for one container.
#[derive(Default)]
struct State {
    provisions: Vec<Provision>,
    /// Additional layers that the container may need.
    others: BTreeSet<LayerId>,
    /// Number of root file systems being provisioned.
    busy: usize,
    /// The callers waiting for the container to be destroyed, once that has begun.
    destroying: Option<Vec<Promise<()>>>,
}

/// A pending request for a root file system.
struct RootfsRequest {
    container: Container,
    backend: Backend,
    /// Whether a stored image will do without a request to its registry.
    accepts_stored: bool,
    promise: Promise<Provisioned>,
}

impl Process for ProvisionerProcess {
    const ID_PREFIX: &'static str = "provisioner";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        self.metrics = Metrics::register(cx.node().metrics(), cx.pid());
        self.measure();
        self.watch_disk(cx);
    }
}

impl ProvisionerProcess {
    /// Locks the store and loads its contents. Blocks.
    pub(crate) fn open(options: Options) -> Result<Self, StartError> {
        let failed = |directory: &std::path::Path| {
            let directory = directory.to_owned();
            move |cause| StartError { directory, cause }
        };
        let (store, lock) = Store::open(&options.store_dir).map_err(failed(&options.store_dir))?;
        let contents = store.recover(options.id_mapping.as_deref()).map_err(failed(&options.store_dir))?;
        let directories =
            Containers::open(&options.provisioner_dir).map_err(failed(&options.provisioner_dir))?;
        let backend = match options.backend.map_or_else(|| Backend::best(directories.path()), Ok) {
            Ok(backend) => Some(backend),
            Err(error) if is_out_of_space(&error) || error.kind() == ErrorKind::ReadOnlyFilesystem => None,
            Err(error) => return Err(failed(&options.provisioner_dir)(error)),
        };
        let (path, images) = (store.path().display(), contents.images.len());
        info!(store = %path, backend = backend.map(tracing::field::display), images, "opened the image store");
        Ok(Self {
            options: Arc::new(options),
            backend,
            store,
            _lock: lock,
            contents,
            directories,
            containers: BTreeMap::new(),
            pulls: BTreeMap::new(),
            pull_count: 0,
            digests: VecDeque::new(),
            retiring: false,
            waiting: Vec::new(),
            sweeps: 0,
            on_swept: Vec::new(),
            remove_other_garbage: Box::new(|| Future::ready(())),
            recovered: false,
            metrics: None,
        })
    }

    pub(crate) fn provision(
        &mut self,
        cx: &mut Context<Self>,
        id: &ContainerId,
        image: &Image,
        rules: Rules,
    ) -> Future<Provisioned> {
        let (name, credentials) = match self.parse_image(image) {
            Ok(parsed) => parsed,
            Err(error) => return Future::failed(error),
        };
        let Some(container) = Container::new(id) else {
            return Future::failed(ProvisionError::Unsupported(format!(
                "invalid container ID '{}'",
                id.value
            )));
        };
        // Their directories are created too, and must be removed with them even if they have no image.
        for ancestor in container.ancestors() {
            self.containers.entry(ancestor).or_default();
        }
        let state = self.containers.entry(container.clone()).or_default();
        if state.destroying.is_some() {
            return Future::failed(ProvisionError::Destroyed(container.to_string()));
        }
        state.busy += 1;
        let (promise, provisioned) = Promise::pair();
        let (key, accepts_stored) = (PullKey { name, credentials, rules }, image.cached.unwrap_or(true));
        self.with_backend(cx, move |p, cx, backend| match backend {
            Ok(backend) => p.obtain(cx, key, RootfsRequest { container, backend, accepts_stored, promise }),
            Err(source) => {
                promise.fail(ProvisionError::Rootfs { image: key.name.to_string(), source });
                p.finish_operation(cx, &container);
            }
        });
        provisioned
    }

    /// Continues with the backend, after a trial if none has been selected yet.
    fn with_backend(
        &mut self,
        cx: &mut Context<Self>,
        then: impl FnOnce(&mut Self, &mut Context<Self>, std::io::Result<Backend>) + Send + 'static,
    ) {
        if let Some(backend) = self.backend {
            return then(self, cx, Ok(backend));
        }
        let directories = self.directories.clone();
        cx.run_blocking(
            move || Backend::best(directories.path()),
            |p, cx, best| {
                p.backend = p.backend.or(best.as_ref().ok().copied());
                then(p, cx, best);
            },
        );
    }

    /// Returns the directories that hold what a container has written to its images.
    pub(crate) fn written_layers(&self, id: &ContainerId) -> Vec<std::path::PathBuf> {
        let Some((container, state)) = Container::new(id).and_then(|it| self.containers.get_key_value(&it))
        else {
            return Vec::new();
        };
        let overlays = state.provisions.iter().filter(|made| made.backend == Backend::Overlay);
        overlays.map(|made| self.directories.rootfs(container, made).upper()).collect()
    }

    /// Finds the image for a request in the store, or else pulls it.
    fn obtain(&mut self, cx: &mut Context<Self>, key: PullKey, request: RootfsRequest) {
        // Layers cannot be acquired during a prune.
        if self.retiring {
            return self.waiting.push(Box::new(move |p, cx| p.obtain(cx, key, request)));
        }
        let Some(request) = self.unless_destroyed(cx, request) else { return };
        let is_usable = |record: &&Record| {
            request.accepts_stored
                && record.id_mapping == self.options.id_mapping
                && self.can_serve(&key, record)
        };
        let has_digest = |record: &&Record| {
            record.name.shares_repository(&key.name)
                && record.name_digest.as_ref().is_some_and(|own| Some(own.as_str()) == key.name.digest())
        };
        let images = &self.contents.images;
        if images.get(&key.name).is_some_and(|record| is_usable(&record)) {
            self.serve(cx, key, request);
        } else if let Some(record) = images.values().filter(has_digest).find(is_usable).cloned() {
            self.copy_record(cx, key, request, record);
        } else {
            self.pull(cx, key, request);
        }
    }

    /// Fails a request if its container is being destroyed, and returns it otherwise.
    fn unless_destroyed(&mut self, cx: &mut Context<Self>, request: RootfsRequest) -> Option<RootfsRequest> {
        if self.containers.get(&request.container).is_some_and(|state| state.destroying.is_none()) {
            return Some(request);
        }
        request.promise.fail(ProvisionError::Destroyed(request.container.to_string()));
        self.finish_operation(cx, &request.container);
        None
    }

    pub(crate) fn digest_of(&self, id: &ContainerId) -> Option<String> {
        let container = Container::new(id)?;
        self.digests.iter().rfind(|(other, _)| *other == container).map(|(_, digest)| digest.clone())
    }

    /// Returns the image's name and the credentials from its pull secret, if any.
    fn parse_image(&self, image: &Image) -> Result<(ImageName, Option<Credentials>), ProvisionError> {
        let unsupported = |text: &str| ProvisionError::Unsupported(text.to_owned());
        let docker = match image.r#type() {
            Type::Docker => image.docker.as_ref().ok_or_else(|| unsupported("'docker' is required"))?,
            Type::Appc => return Err(unsupported("APPC images are no longer supported; use DOCKER")),
        };
        let name = ImageName::parse(&docker.name, &self.options.source)?;
        let Some(config) = &docker.config else { return Ok((name, None)) };
        let value = config.value.as_ref().filter(|_| config.r#type() == secret::Type::Value);
        let value = value.ok_or_else(|| unsupported("'config' must be a secret of type VALUE"))?;
        let text =
            std::str::from_utf8(&value.data).map_err(|_| unsupported("'config' is not valid UTF-8"))?;
        let credentials = Credentials::parse(text)
            .map_err(|error| ProvisionError::Unsupported(format!("invalid 'config': {error}")))?;
        Ok((name, Some(credentials)))
    }

    /// Creates a root file system from a stored image.
    fn serve(&mut self, cx: &mut Context<Self>, key: PullKey, request: RootfsRequest) {
        if self.retiring {
            return self.waiting.push(Box::new(move |p, cx| p.serve(cx, key, request)));
        }
        let Some(request) = self.unless_destroyed(cx, request) else { return };
        let logins = self.logins(&key);
        let Some(state) = self.containers.get_mut(&request.container) else { return };
        let now = cx.now().as_secs_f64();
        let is_usable = |record: &&mut Record| access::is_held(record, &logins);
        let Some(record) = self.contents.images.get_mut(&key.name).filter(is_usable) else {
            // The image was pruned or replaced while this request was deferred.
            return self.pull(cx, key, request);
        };
        record.last_used = now;
        let record = record.clone();
        let is_only_image = state.busy == 1 && state.provisions.is_empty();
        if let Some(digest) = record.name_digest.as_ref().filter(|_| is_only_image) {
            if self.digests.len() == DIGESTS_MAX {
                self.digests.pop_front();
            }
            self.digests.push_back((request.container.clone(), digest.to_string()));
        }
        let provision = Provision {
            id: Uuid::new_v4().to_string(),
            image: key.name,
            layers: record.layers.clone(),
            backend: request.backend,
        };
        // This protects the layers from pruning.
        state.provisions.push(provision.clone());
        let (store, directories, container) =
            (self.store.clone(), self.directories.clone(), request.container.clone());
        let work = move || make(&store, &directories, &container, &provision, &record);
        cx.run_blocking(work, move |p, cx, made| p.made(cx, request, made));
    }

    fn made(
        &mut self,
        cx: &mut Context<Self>,
        request: RootfsRequest,
        made: Result<Provisioned, ProvisionError>,
    ) {
        let Some(request) = self.unless_destroyed(cx, request) else { return };
        match made {
            Ok(provisioned) => request.promise.set(provisioned),
            Err(error) => request.promise.fail(error),
        }
        self.finish_operation(cx, &request.container);
    }

    /// Marks one provisioning operation as finished, and resumes a pending destroy if it was the last.
    fn finish_operation(&mut self, cx: &mut Context<Self>, container: &Container) {
        let Some(state) = self.containers.get_mut(container) else { return };
        state.busy = state.busy.saturating_sub(1);
        if state.busy == 0 && state.destroying.is_some() {
            self.remove(cx, container.clone());
        }
    }

    pub(crate) fn destroy(&mut self, cx: &mut Context<Self>, id: &ContainerId) -> Future<()> {
        let Some(container) = Container::new(id) else { return Future::ready(()) };
        let all: Vec<Container> = self
            .containers
            .keys()
            .filter(|other| **other == container || other.is_within(&container))
            .cloned()
            .collect();
        let ends: Vec<Future<()>> =
            all.into_iter().rev().map(|container| self.begin_destroy(cx, container)).collect();
        libprocess::collect(ends).then(|_| ())
    }

    fn begin_destroy(&mut self, cx: &mut Context<Self>, container: Container) -> Future<()> {
        let Some(state) = self.containers.get_mut(&container) else { return Future::ready(()) };
        let (promise, destroyed) = Promise::pair();
        if let Some(waiting) = &mut state.destroying {
            waiting.push(promise);
            return destroyed;
        }
        state.destroying = Some(vec![promise]);
        // Cancel the container's pending pulls.
        for request in self.withdraw(&container) {
            request.promise.fail(ProvisionError::Destroyed(container.to_string()));
            if let Some(state) = self.containers.get_mut(&container) {
                state.busy = state.busy.saturating_sub(1);
            }
        }
        if self.containers.get(&container).is_some_and(|state| state.busy == 0) {
            self.remove(cx, container);
        }
        destroyed
    }

    fn remove(&mut self, cx: &mut Context<Self>, container: Container) {
        let (directories, removed) = (self.directories.clone(), container.clone());
        cx.run_blocking(
            move || directories.remove(&removed),
            move |p, _cx, removed| {
                let failure = removed.err().map(Arc::new);
                let waiting = match &failure {
                    None => p.containers.remove(&container).and_then(|state| state.destroying),
                    // Keep the container and its layers, so that the destroy can be retried.
                    Some(error) => {
                        warn!(%container, %error, "failed to remove the container's root file systems");
                        if let Some(metrics) = &p.metrics {
                            metrics.remove_errors.inc();
                            metrics.bind_errors.add(u64::from(p.backend == Some(Backend::Bind)));
                        }
                        p.containers.get_mut(&container).and_then(|state| state.destroying.take())
                    }
                };
                for promise in waiting.into_iter().flatten() {
                    match failure.clone() {
                        None => promise.set(()),
                        Some(source) => {
                            promise.fail(ProvisionError::Destroy { container: container.to_string(), source })
                        }
                    }
                }
            },
        );
    }

    pub(crate) fn images(&self) -> Vec<ImageSummary> {
        let summary = |record: &Record| {
            let users = self.containers.iter().filter(|(_, state)| {
                state.provisions.iter().any(|made| made.image == record.name && made.layers == record.layers)
            });
            ImageSummary {
                name: record.name.clone(),
                digest: record.digest.clone(),
                bytes: bytes_of(&self.contents.layers, &record.layers),
                layers: record.layers.len(),
                pulled: stout::Time::from_secs_f64(record.pulled),
                last_used: record.last_used(),
                containers: users.map(|(container, _)| container.to_string()).collect(),
            }
        };
        self.contents.images.values().map(summary).collect()
    }

    fn measure(&self) {
        if let Some(metrics) = &self.metrics {
            metrics.measure(&self.contents);
            metrics.measure_pulls(self.pulls.values().map(|pull| pull.progress));
        }
    }
}

/// Creates a root file system for a container. Blocks.
fn make(
    store: &Store,
    directories: &Containers,
    container: &Container,
    provision: &Provision,
    record: &Record,
) -> Result<Provisioned, ProvisionError> {
    let failed = |source| ProvisionError::Rootfs { image: provision.image.to_string(), source };
    directories.record(container, provision).map_err(failed)?;
    if let Err(error) = store.record_use(record) {
        // Not fatal: the image only appears less recently used than it is.
        warn!(image = %record.name, %error, "failed to record the image's last use");
    }
    let layers: Vec<_> = provision.layers.iter().rev().map(|layer| store.rootfs(layer)).collect();
    let rootfs = directories.rootfs(container, provision);
    provision.backend.provision(&layers, &rootfs).map_err(failed)?;
    Ok(Provisioned { rootfs: rootfs.path, runtime: record.runtime.clone() })
}
