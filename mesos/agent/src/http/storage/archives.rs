//! `/api/ext/v1/storage/export` and `import`, which stream the files of a volume as a tar archive.

use std::io::{self, BufWriter, Write};
use std::path::PathBuf;
use std::time::Duration;

use libprocess::http::{BodyReader, Request, Response, Writer, pipe};
use libprocess::{Failure, Node, Pid};
use mesos_access::Action;
use mesos_api::ContentType;
use mesos_api::ext::v1::storage_call::CreateVolume;
use mesos_api::ext::v1::{StorageCall, StorageProvider, VolumeSnapshot};
use mesos_daemon::media;
use mesos_daemon::requests::Audit;
use mesos_fetcher::{ArchiveError, ArchiveLimits};
use mesos_resource_provider::storage::Transfer;
use tokio::sync::{mpsc, oneshot};

use super::permissions::{of_role, permissions};
use super::{authorize, not_found, ready_provider, rejection, volume_after};
use crate::admissions::admitted;
use crate::http::view::View;
use crate::http::{ErrorResponse, common};
use crate::os;
use crate::process::AgentProcess;

pub(in crate::http) const TAR: &str = "application/x-tar";

/// How long a transfer waits for its client.
pub(in crate::http) const IDLE_TIMEOUT: Duration = Duration::from_mins(5);

pub(super) const CHUNK_BYTES: usize = 256 << 10;
/// The number of chunks between the connection and the thread that works on the files.
pub(super) const CHUNKS_MAX: usize = 4;
const ENTRIES_MAX: u64 = 100_000_000;

/// Checks the method, and returns the values of the query parameters, which are all required.
pub(super) fn parameters<const N: usize>(
    view: &View,
    request: &Request,
    names: [&str; N],
) -> Result<[String; N], ErrorResponse> {
    common::is_recovered(view)?;
    common::is_post(request)?;
    if let Some((name, _)) = request.query.iter().find(|(name, _)| !names.contains(name)) {
        return Err(Response::bad_request(format!("Unknown query parameter '{name}'")));
    }
    if let Some(name) = names.iter().find(|name| request.query.get(name).is_none()) {
        return Err(Response::bad_request(format!("Missing query parameter '{name}'")));
    }
    Ok(names.map(|name| request.query.get(name).unwrap_or_default().to_owned()))
}

/// Streams a snapshot. A failure after the start aborts the response.
pub(in crate::http) async fn export(
    agent: Pid<AgentProcess>,
    request: Request,
) -> Result<Response, ErrorResponse> {
    let view = common::view(&agent).await?;
    let [provider, name] = parameters(&view, &request, ["provider", "snapshot"])?;
    let started = async {
        let (provider, status) = ready_provider(&view, &provider).await?;
        let snapshot = status.snapshots.iter().find(|snapshot| snapshot.name == name);
        let snapshot = snapshot.ok_or_else(|| not_found(format!("Snapshot '{name}' not found")))?;
        let source = of_role(&snapshot.source.clone().unwrap_or_default());
        authorize(&view, &request, vec![(Action::CreateVolume, source)]).await?;
        let copy = temporary_copy(snapshot, &status)?;
        let (writer, reader) = pipe(CHUNKS_MAX * CHUNK_BYTES);
        let writer = std::sync::Arc::new(writer);
        let (start, started) = oneshot::channel();
        let (node, output) = (agent.node().clone(), std::sync::Arc::clone(&writer));
        let transfer = Transfer::export(move |directory| async move {
            let _ = start.send(());
            send_archive(&node, move |output| os::write_archive(&directory, output), &output).await
        });
        let principal = common::subject(&request).principal;
        let exported = agent.node().run(async move {
            let outcome = provider.transfer(copy, principal, transfer).await;
            match &outcome {
                Ok(_) => writer.close(),
                Err(error) => writer.fail(error.to_string()),
            }
            outcome
        });
        if started.await.is_err() {
            exported.await.map_err(|error| common::failed(&error))?.map_err(rejection)?;
        }
        Ok(Response::stream(TAR, reader))
    };
    Audit::new(&request, "EXPORT_SNAPSHOT", format!("snapshot {name}")).of(started).await
}

/// Describes the volume through which a snapshot is read. CSI has no other way to read one.
fn temporary_copy(
    snapshot: &VolumeSnapshot,
    provider: &StorageProvider,
) -> Result<CreateVolume, ErrorResponse> {
    let source = snapshot.source.clone().unwrap_or_default();
    let profile = source.profile.clone().or_else(|| Some(provider.pools.first()?.profile.clone()));
    Ok(CreateVolume {
        name: format!("export-{:016x}", rand::random::<u64>()),
        profile: profile.ok_or_else(|| Response::conflict("The provider has no disk profile for a copy"))?,
        bytes: source.bytes(),
        role: source.role.unwrap_or_else(|| "volumes".to_owned()),
        snapshot: Some(snapshot.name.clone()),
    })
}

/// Streams what `write` writes on another thread.
pub(super) async fn send_archive(
    node: &Node,
    write: impl FnOnce(&mut dyn Write) -> io::Result<()> + Send + 'static,
    output: &Writer,
) -> Result<(), Failure> {
    let (sender, mut chunks) = mpsc::channel(CHUNKS_MAX);
    let packed = node.run_blocking(move || {
        let mut output = BufWriter::with_capacity(CHUNK_BYTES, ChunkWriter(sender));
        write(&mut output)?;
        output.flush()
    });
    while let Some(chunk) = chunks.recv().await {
        if !output.write(chunk) || node.clock().timeout(IDLE_TIMEOUT, output.drained()).await.is_none() {
            break;
        }
    }
    // The thread must have closed its files before the volume can be unmounted.
    let is_complete = chunks.is_closed() && chunks.is_empty() && output.is_drained();
    drop(chunks);
    packed.await??;
    if is_complete { Ok(()) } else { Err(client_left().into()) }
}

fn client_left() -> io::Error {
    io::Error::other("the client stopped reading the archive")
}

struct ChunkWriter(mpsc::Sender<Vec<u8>>);

impl Write for ChunkWriter {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let chunk = bytes.get(..CHUNK_BYTES).unwrap_or(bytes);
        self.0.blocking_send(chunk.to_vec()).map_err(|_| client_left())?;
        Ok(chunk.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Creates a volume with the files of the request's body.
pub(in crate::http) async fn import(
    agent: Pid<AgentProcess>,
    request: Request,
) -> Result<Response, ErrorResponse> {
    let view = common::view(&agent).await?;
    let [provider, name, profile, role, bytes] =
        parameters(&view, &request, ["provider", "name", "profile", "role", "bytes"])?;
    let bytes = bytes.parse().map_err(|_| Response::bad_request("'bytes' must be a whole number"))?;
    let object = format!("volume {name} of role {role}");
    let create = CreateVolume { name, profile, bytes, role, snapshot: None };
    let imported = async {
        let (provider, status) = ready_provider(&view, &provider).await?;
        let call = StorageCall::create_volume(create.clone());
        authorize(&view, &request, permissions(&call, &status)?).await?;
        let body = request.take_body().ok_or_else(|| Response::bad_request("The request has no body"))?;
        let (node, principal) = (agent.node().clone(), common::subject(&request).principal);
        let (blame_client, mut client_error) = oneshot::channel();
        let transfer = Transfer::import(move |directory| async move {
            let outcome = receive_archive(node, body, directory, Room::Own { bytes }).await;
            if let Some(text) = outcome.as_ref().err().and_then(|error| fault_of_archive(error, bytes)) {
                let _ = blame_client.send(text);
            }
            outcome
        });
        let creation = async move { provider.transfer(create, principal, transfer).await };
        let volume = volume_after(&call, &status).unwrap_or_default();
        let response = admitted(&agent, volume, creation).await.map_err(|error| common::failed(&error))?;
        if let Ok(text) = client_error.try_recv() {
            return Err(Response::bad_request(text));
        }
        Ok(media::respond(ContentType::Json, &response.map_err(rejection)?))
    };
    Audit::new(&request, "IMPORT_VOLUME", object).of(imported).await
}

/// Describes a failed import for the client, if the archive was the cause.
fn fault_of_archive(failure: &Failure, bytes: u64) -> Option<String> {
    let too_small = || format!("the files do not fit into a volume of {bytes} bytes: increase its size");
    match failure.error().downcast_ref()? {
        ArchiveError::TooLarge(_) => Some(too_small()),
        ArchiveError::Write { source, .. } => (source.kind() == io::ErrorKind::StorageFull).then(too_small),
        error => Some(stout::error::chain(error)),
    }
}

/// The space into which an archive is unpacked.
#[derive(Clone, Copy)]
pub(super) enum Room {
    /// A volume of this size.
    Own { bytes: u64 },
    /// A file system that tasks use too.
    Shared,
}

pub(super) async fn receive_archive(
    node: Node,
    mut body: BodyReader,
    directory: PathBuf,
    room: Room,
) -> Result<(), Failure> {
    let (sender, chunks) = mpsc::channel(CHUNKS_MAX);
    let unpacked = node.run_blocking(move || -> Result<(), Failure> {
        let limits = |bytes_max| ArchiveLimits { entries_max: ENTRIES_MAX, bytes_max };
        let input = ChunkReader { chunks, current: io::Cursor::default() };
        // The target path may be a link, whose own owner and time are not the volume's.
        let directory = directory.canonicalize()?;
        match room {
            Room::Own { bytes } => mesos_fetcher::restore_tar(input, &directory, limits(bytes))?,
            Room::Shared => mesos_fetcher::restore_tar_leaving_room(input, &directory, limits(u64::MAX))?,
        }
        Ok(os::flush_file_system(&directory)?)
    });
    while let Some(chunk) = body.read().await {
        let is_last = chunk.is_err();
        if sender.send(chunk.map(Vec::from).map_err(io::Error::other)).await.is_err() || is_last {
            break;
        }
    }
    drop(sender);
    unpacked.await?
}

struct ChunkReader {
    chunks: mpsc::Receiver<io::Result<Vec<u8>>>,
    current: io::Cursor<Vec<u8>>,
}

impl io::Read for ChunkReader {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        loop {
            let count = self.current.read(buffer)?;
            if count > 0 || buffer.is_empty() {
                return Ok(count);
            }
            let Some(chunk) = self.chunks.blocking_recv() else { return Ok(0) };
            self.current = io::Cursor::new(chunk?);
        }
    }
}
