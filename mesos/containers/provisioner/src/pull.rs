//! The puller process, which downloads and unpacks an image.
//!
//! Registry data is untrusted and may be malicious, so the agent neither contacts registries nor unpacks
//! layers. A separate process does both, with a memory limit, and exits when the pull is done. It
//! communicates with the agent in lines of JSON:
//!
//! 1. The agent sends a [`Request`].
//! 2. The puller resolves the image and reports its layers with [`PullerMessage::Layers`].
//! 3. The agent protects those layers from removal and responds with [`Go`].
//! 4. The puller fetches the missing layers, reports its [`Progress`], and sends
//!    [`PullerMessage::Image`] or [`PullerMessage::Failed`].
//!
//! Whenever the puller needs the login of a credential helper, it sends [`PullerMessage::Helper`] and the agent
//! responds with the outcome. The puller exits when the agent closes the pipe or exits.

mod agent;
mod download;
mod files;
mod local;
mod registry;

use std::collections::BTreeSet;
use std::convert::Infallible;
use std::ffi::OsString;
use std::io;
use std::path::PathBuf;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use mesos_images::{Digest, Endpoint, ImageName, Layer, LayerId, Login, Platform, RuntimeConfig};
use nix::sys::resource::{Resource, setrlimit};
use nix::sys::stat::{Mode, umask};
use serde::{Deserialize, Serialize};
use stout::error::chain;

use crate::credential_helper::Call;
use crate::store::{Staging, Store};
use crate::unpack::{Budget, UnpackError, unpack};
use agent::Agent;
use files::{LocalError, Section};
use registry::{Resolved, ServerErrors};

/// The first line that the puller program reads.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Duty {
    Pull(Box<Request>),
    /// Respond to each [`Call`] with its outcome, as a [`HelperRunner`](crate::HelperRunner).
    RunHelpers,
}

/// What the agent sends once the layers are protected from removal.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Go;

/// The agent's request to pull an image.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct Request {
    pub(crate) image: ImageName,
    pub(crate) origin: Origin,
    pub(crate) platform: Platform,
    pub(crate) store: PathBuf,
    pub(crate) staging: PathBuf,
    pub(crate) stall_timeout: Duration,
    pub(crate) budget: Budget,
    pub(crate) downloads_max: usize,
    pub(crate) memory_max: u64,
    pub(crate) id_mapping: Option<String>,
    /// The stored image with this name.
    pub(crate) stored: Option<Pulled>,
    /// The stored layers that need not be fetched. Naming any other is no proof of access to it.
    pub(crate) reusable: BTreeSet<LayerId>,
    /// The digests of the logins that the task has brought.
    pub(crate) own_logins: Vec<Digest>,
}

impl Request {
    fn can_reuse(&self, store: &Store, layer: &LayerId) -> bool {
        self.reusable.contains(layer) && store.has(layer)
    }

    /// Returns the name under which a blob is downloaded. Only a pull with the same logins can resume it.
    fn download_name(&self, blob: &Digest) -> Digest {
        let salted = |name: Digest, login| Digest::of(format!("{login} {name}").as_bytes());
        self.own_logins.iter().fold(blob.clone(), salted)
    }
}

/// The state of a pull's downloads, in bytes.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
pub(crate) struct Progress {
    pub(crate) received: u64,
    pub(crate) total: u64,
}

/// The source of an image.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) enum Origin {
    /// Registry endpoints and logins to try in order.
    Registry(Vec<(Endpoint, Option<Login>)>),
    Directory(PathBuf),
}

/// A message from the puller to the agent.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum PullerMessage {
    /// The image's layers.
    Layers(Vec<LayerId>),
    Helper(Call),
    Progress(Progress),
    /// The whole image is in the store.
    Image(Box<Pulled>),
    Failed(String),
    /// A failure for lack of blocks or inodes.
    OutOfSpace(String),
}

/// An image that was pulled.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Pulled {
    pub(crate) digest: Option<Digest>,
    /// The digest that the name stands for at its registry: that of the index, if the image has one.
    #[serde(default)]
    pub(crate) name_digest: Option<Digest>,
    pub(crate) layers: Vec<LayerId>,
    pub(crate) runtime: RuntimeConfig,
    /// The newly stored layers and their sizes in bytes.
    pub(crate) new: Vec<(LayerId, u64)>,
    /// The digest of the login that the registry has accepted, if it needed one.
    #[serde(default)]
    pub(crate) login: Option<Digest>,
}

/// The resolved digest, layers and configuration of an image.
struct Image {
    digest: Option<Digest>,
    name_digest: Option<Digest>,
    layers: Vec<Layer>,
    runtime: RuntimeConfig,
}

/// The location of an image's layer archives.
enum Archives {
    /// In the first of these registries that delivers them.
    Remote(Arc<[registry::Server]>),
    /// In local files, one section per layer.
    Local(Vec<Section>),
}

/// An error in the puller process.
#[derive(Debug, thiserror::Error)]
enum PullError {
    #[error("failed to start the image puller")]
    Start(#[source] io::Error),
    #[error(transparent)]
    Resolve(#[from] ServerErrors),
    #[error(transparent)]
    Local(#[from] LocalError),
    #[error(transparent)]
    Report(io::Error),
    #[error("failed to {operation}")]
    File { operation: &'static str, source: io::Error },
    #[error("the download task failed")]
    DownloadTask(#[source] tokio::task::JoinError),
    #[error("layer {digest}")]
    Download { digest: Digest, source: ServerErrors },
    #[error("layer {0} was not downloaded")]
    NotDownloaded(Digest),
    #[error("a layer of the image is missing")]
    MissingLayer,
    #[error(transparent)]
    Unpack(#[from] UnpackError),
}

impl PullError {
    fn is_out_of_space(&self) -> bool {
        match self {
            Self::Download { source, .. } => source.is_out_of_space,
            other => crate::error::is_out_of_space(other),
        }
    }

    /// Returns a constructor for use with `map_err`.
    fn file(operation: &'static str) -> impl FnOnce(io::Error) -> Self {
        move |source| Self::File { operation, source }
    }
}

/// Entry point of the puller program named by [`Options::puller`](crate::Options::puller). Takes no
/// arguments.
pub fn pull_main(_arguments: Vec<OsString>) -> ExitCode {
    let duty = Agent::connect().and_then(|agent| Ok((agent.receive::<Duty>()?, agent)));
    let pulled = match duty {
        Ok((Duty::Pull(request), agent)) => pull(&request, &agent),
        Ok((Duty::RunHelpers, agent)) => {
            // The agent reports the end of this process at its next call.
            let Err(_) = run_helpers(&agent);
            return ExitCode::FAILURE;
        }
        Err(error) => Err(PullError::Start(error)),
    };
    let (message, result) = match pulled {
        Ok(image) => (PullerMessage::Image(Box::new(image)), ExitCode::SUCCESS),
        Err(error) if error.is_out_of_space() => {
            (PullerMessage::OutOfSpace(chain(&error)), ExitCode::FAILURE)
        }
        Err(error) => (PullerMessage::Failed(chain(&error)), ExitCode::FAILURE),
    };
    // If the agent is gone, it later finds the layers without an image record and pulls again.
    let _ = agent::send(&message);
    result
}

fn run_helpers(agent: &Agent) -> io::Result<Infallible> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    loop {
        agent::send(&runtime.block_on(agent.receive::<Call>()?.run()))?;
    }
}

fn apply_limits(request: &Request) -> io::Result<()> {
    // Limit the memory that a registry can make this process allocate.
    setrlimit(Resource::RLIMIT_DATA, request.memory_max, request.memory_max)?;
    setrlimit(Resource::RLIMIT_CORE, 0, 0)?;
    // Images specify the modes of their files.
    umask(Mode::empty());
    Ok(())
}

/// Encodes a message between the agent and the puller.
pub(crate) fn line_of(message: &impl Serialize) -> io::Result<Vec<u8>> {
    let mut line = serde_json::to_vec(message)?;
    line.push(b'\n');
    Ok(line)
}

fn pull(request: &Request, agent: &Agent) -> Result<Pulled, PullError> {
    apply_limits(request).map_err(PullError::Start)?;
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(request.downloads_max.clamp(1, 8))
        .enable_all()
        .build()
        .map_err(PullError::Start)?;
    let store = Store::at(&request.store);
    let (mut image, archives, login) = match &request.origin {
        Origin::Registry(servers) => {
            let (resolved, servers) = runtime.block_on(registry::find(request, servers, agent))?;
            let login = servers.first().and_then(registry::Server::login).map(login_digest);
            match resolved {
                Resolved::Image(image) => (image, Archives::Remote(servers), login),
                Resolved::Unchanged(stored) => {
                    protect(stored.layers.clone(), agent)?;
                    return Ok(Pulled { login, ..stored });
                }
            }
        }
        Origin::Directory(directory) => {
            let found = local::find(directory, &request.image, &request.platform)?;
            (found.0, Archives::Local(found.1), None)
        }
    };
    if let Some(mapping) = &request.id_mapping {
        image.layers.iter_mut().for_each(|layer| layer.id = layer.id.under(mapping));
    }
    let ids: Vec<LayerId> = image.layers.iter().map(|layer| layer.id.clone()).collect();
    protect(ids.clone(), agent)?;

    let staging = Staging::of(&store, request.staging.clone());
    let unpacked = match archives {
        Archives::Remote(servers) => {
            let missing: Vec<&Layer> =
                image.layers.iter().filter(|layer| !request.can_reuse(&store, &layer.id)).collect();
            let mut downloads = download::start(&runtime, request, &servers, &staging, &missing)?;
            unpack_all(request, &image.layers, &store, &staging, |_, layer| {
                Ok(Section::whole(runtime.block_on(downloads.wait(&layer.blob.digest))?)?)
            })
        }
        Archives::Local(sections) => unpack_all(request, &image.layers, &store, &staging, |index, _| {
            sections.get(index).cloned().ok_or(PullError::MissingLayer)
        }),
    }?;
    staging.publish(&unpacked).map_err(PullError::file("store the layers"))?;
    Ok(Pulled {
        digest: image.digest,
        name_digest: image.name_digest,
        layers: ids,
        runtime: image.runtime,
        new: unpacked,
        login,
    })
}

/// Waits until the agent protects the layers from removal.
fn protect(layers: Vec<LayerId>, agent: &Agent) -> Result<(), PullError> {
    agent.ask(&PullerMessage::Layers(layers)).map(|Go| ()).map_err(PullError::Report)
}

/// Identifies a login without revealing it.
pub(crate) fn login_digest(login: &Login) -> Digest {
    Digest::of(&serde_json::to_vec(login).unwrap_or_default())
}

/// Unpacks the missing layers from the base up, each on top of those below it. `archive` is called in the
/// same order to obtain each layer's archive.
fn unpack_all(
    request: &Request,
    layers: &[Layer],
    store: &Store,
    staging: &Staging,
    mut archive: impl FnMut(usize, &Layer) -> Result<Section, PullError>,
) -> Result<Vec<(LayerId, u64)>, PullError> {
    let mut budget = request.budget;
    let mut below: Vec<PathBuf> = Vec::new();
    let mut unpacked = Vec::new();
    for (index, layer) in layers.iter().enumerate() {
        if request.can_reuse(store, &layer.id) {
            below.insert(0, store.rootfs(&layer.id));
            continue;
        }
        let rootfs = staging.layer(&layer.id).map_err(PullError::file("create a layer directory"))?;
        let archive = archive(index, layer)?;
        let reader = archive.open().map_err(PullError::file("read a layer"))?;
        let bytes = unpack(reader, &rootfs, &below, layer.content.as_ref(), &mut budget)?;
        unpacked.push((layer.id.clone(), bytes));
        if !layers.iter().skip(index + 1).any(|later| later.blob.digest == layer.blob.digest) {
            archive.discard_if_downloaded(staging.path());
        }
        below.insert(0, rootfs);
    }
    Ok(unpacked)
}

fn has_digest(bytes: &[u8], digest: &Digest) -> bool {
    let mut hasher = digest.hasher();
    hasher.update(bytes);
    hasher.finish() == *digest
}

/// Truncates untrusted text and strips its control characters for use in a message.
pub(crate) fn sanitize(text: &str) -> String {
    const LENGTH_MAX: usize = 500;
    let text = text.trim();
    let cut: String = text.chars().filter(|c| !c.is_control() || *c == '\n').take(LENGTH_MAX).collect();
    if cut.len() < text.len() { format!("{cut}...") } else { cut }
}
