//! Getting an image: a program of its own.
//!
//! What registries send is made by strangers, and may be made to harm. So the agent neither speaks to a registry nor
//! unpacks anything: a process does, which may use only so much memory, and which ends with the pull. It speaks to
//! the agent in lines of JSON:
//!
//! 1. the agent sends a [`Request`];
//! 2. the process finds out what the image consists of, and tells the layers, [`Told::Layers`];
//! 3. the agent sees to it that none of them is removed, and says `go`;
//! 4. the process gets those that are missing, and tells the image, [`Told::Image`], or [`Told::Failed`].
//!
//! When the agent closes its end, or ends itself, the process does, too.

mod download;
mod files;
mod local;
mod registry;

use std::ffi::OsString;
use std::io::{self, BufRead, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::mpsc;
use std::thread;
use std::time::Duration;

use mesos_images::{Digest, Endpoint, ImageName, Layer, LayerId, Login, Platform, RuntimeConfig};
use nix::sys::resource::{Resource, setrlimit};
use nix::sys::stat::{Mode, umask};
use serde::{Deserialize, Serialize};

use crate::store::{Staging, Store};
use crate::unpack::{Budget, unpack};
use files::Section;

/// What the agent says once the layers are safe.
pub(crate) const GO: &str = "go";

/// What is to be pulled.
#[derive(Debug, Serialize, Deserialize)]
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
}

/// Where an image comes from.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Origin {
    /// The first of these servers that has it.
    Registry(Vec<(Endpoint, Option<Login>)>),
    Directory(PathBuf),
}

/// What the process tells the agent.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum Told {
    /// The image consists of these.
    Layers(Vec<LayerId>),
    /// All of it is in the store.
    Image(Pulled),
    Failed(String),
}

/// An image that was pulled.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Pulled {
    pub(crate) digest: Option<Digest>,
    pub(crate) layers: Vec<LayerId>,
    pub(crate) runtime: RuntimeConfig,
    /// The layers that were not here before, with their bytes.
    pub(crate) new: Vec<(LayerId, u64)>,
}

/// What an image consists of.
struct Image {
    digest: Option<Digest>,
    layers: Vec<Layer>,
    runtime: RuntimeConfig,
}

/// Where the archives of layers are.
enum Archives {
    /// Still at a registry.
    Remote(Box<registry::Server>),
    /// In files of this machine, one for each layer.
    Local(Vec<Section>),
}

/// The `main` of the process that pulls an image, for the program that
/// [`Options::puller`](crate::Options::puller) names. There are no arguments.
pub fn pull_main(_arguments: Vec<OsString>) -> ExitCode {
    let (told, result) = match begin() {
        Ok((request, agent)) => match pull(&request, &agent) {
            Ok(image) => (Told::Image(image), ExitCode::SUCCESS),
            Err(problem) => (Told::Failed(problem), ExitCode::FAILURE),
        },
        Err(error) => (Told::Failed(format!("the puller cannot start: {error}")), ExitCode::FAILURE),
    };
    // Whoever is not there to be told finds the layers, but no image, and pulls again.
    let _ = tell(&told);
    result
}

/// Reads the request. What the agent says after it comes through the channel.
fn begin() -> io::Result<(Request, mpsc::Receiver<String>)> {
    let mut line = String::new();
    io::stdin().lock().read_line(&mut line)?;
    let request: Request = serde_json::from_str(&line)?;
    // Whatever a registry makes us remember.
    setrlimit(Resource::RLIMIT_DATA, request.memory_max, request.memory_max)?;
    setrlimit(Resource::RLIMIT_CORE, 0, 0)?;
    // Images say themselves who may do what with their files.
    umask(Mode::empty());
    let (said, agent) = mpsc::channel();
    thread::Builder::new().stack_size(256 * 1024).spawn(move || {
        for line in io::stdin().lock().lines().map_while(Result::ok) {
            let _ = said.send(line);
        }
        // Nobody wants the image any more.
        std::process::exit(1);
    })?;
    Ok((request, agent))
}

fn tell(told: &Told) -> io::Result<()> {
    let mut line = serde_json::to_vec(told)?;
    line.push(b'\n');
    let mut stdout = io::stdout().lock();
    stdout.write_all(&line)?;
    stdout.flush()
}

fn pull(request: &Request, agent: &mpsc::Receiver<String>) -> Result<Pulled, String> {
    let runtime = tokio::runtime::Builder::new_multi_thread()
        .worker_threads(request.downloads_max.clamp(1, 8))
        .enable_all()
        .build()
        .map_err(|error| format!("the puller cannot start: {error}"))?;
    let (image, archives) = match &request.origin {
        Origin::Registry(servers) => {
            let found = runtime.block_on(registry::find(request, servers))?;
            (found.0, Archives::Remote(Box::new(found.1)))
        }
        Origin::Directory(directory) => {
            let found = local::find(directory, &request.image, &request.platform)?;
            (found.0, Archives::Local(found.1))
        }
    };
    let ids: Vec<LayerId> = image.layers.iter().map(|layer| layer.id.clone()).collect();
    tell(&Told::Layers(ids.clone())).map_err(|error| error.to_string())?;
    if !agent.recv().is_ok_and(|line| line == GO) {
        return Err("the agent does not want the image any more".to_owned());
    }
    let store = Store::at(&request.store);
    let staging = Staging::of(&store, request.staging.clone());
    let unpacked = match archives {
        Archives::Remote(server) => {
            let missing: Vec<&Layer> = image.layers.iter().filter(|layer| !store.has(&layer.id)).collect();
            let mut downloads = download::start(&runtime, request, &server, &staging, &missing)?;
            unpack_all(request, &image.layers, &store, &staging, |_, layer| {
                Section::whole(runtime.block_on(downloads.wait(&layer.blob.digest))?)
            })
        }
        Archives::Local(sections) => unpack_all(request, &image.layers, &store, &staging, |index, _| {
            sections.get(index).cloned().ok_or_else(|| "the image lacks a layer".to_owned())
        }),
    }?;
    staging.publish(&unpacked).map_err(|error| format!("the layers cannot be stored: {error}"))?;
    Ok(Pulled { digest: image.digest, layers: ids, runtime: image.runtime, new: unpacked })
}

/// Unpacks the layers that are not here, the lowest first, each onto those below it. `archive` gets the
/// archive of a layer, in the same order.
fn unpack_all(
    request: &Request,
    layers: &[Layer],
    store: &Store,
    staging: &Staging,
    mut archive: impl FnMut(usize, &Layer) -> Result<Section, String>,
) -> Result<Vec<(LayerId, u64)>, String> {
    let mut budget = request.budget;
    let mut below: Vec<PathBuf> = Vec::new();
    let mut unpacked = Vec::new();
    for (index, layer) in layers.iter().enumerate() {
        let present = store.has(&layer.id);
        let rootfs = match present {
            true => store.rootfs(&layer.id),
            false => {
                staging.layer(&layer.id).map_err(|error| format!("there is no place for a layer: {error}"))?
            }
        };
        if !present {
            let archive = archive(index, layer)?;
            let reader = archive.open().map_err(|error| format!("a layer cannot be read: {error}"))?;
            let bytes = unpack(reader, &rootfs, &below, layer.content.as_ref(), &mut budget);
            unpacked.push((layer.id.clone(), bytes.map_err(|error| error.to_string())?));
            let later = layers.iter().skip(index + 1);
            if !later.into_iter().any(|later| later.blob.digest == layer.blob.digest) {
                archive.discard_if_downloaded(staging.path());
            }
        }
        below.insert(0, rootfs);
    }
    Ok(unpacked)
}

/// A text that was made by strangers, short enough to be shown.
fn shown(text: &str) -> String {
    const SHOWN_MAX: usize = 500;
    let text = text.trim();
    let cut: String = text.chars().filter(|c| !c.is_control() || *c == '\n').take(SHOWN_MAX).collect();
    if cut.len() < text.len() { format!("{cut}...") } else { cut }
}

/// A path that a document names, if it is one below the document.
fn below(directory: &Path, name: &str) -> Result<PathBuf, String> {
    use std::path::Component;
    let relative = Path::new(name);
    match relative.components().all(|part| matches!(part, Component::Normal(_) | Component::CurDir)) {
        true => Ok(directory.join(relative)),
        false => Err(format!("'{}' leads out of the image", shown(name))),
    }
}
