//! `/api/ext/v1/storage/export-volume` and `restore-volume`, which copy the files of a persistent volume on the agent's
//! own disks. Such a volume has no snapshots.

use std::io::{self, BufWriter, Seek};
use std::path::{Path, PathBuf};

use libprocess::http::{Request, Response, pipe};
use libprocess::{Failure, Node, Pid};
use mesos_access::Action;
use mesos_api::ext::v1::StorageVolume;
use mesos_api::v1::resource::disk_info::source;
use mesos_daemon::requests::Audit;
use mesos_fetcher::ArchiveError;
use mesos_resources::Resource;
use mesos_storage::disks::describe;
use mesos_workload::Workload;
use stout::error::chain;

use super::archives::{CHUNK_BYTES, CHUNKS_MAX, Room, TAR, parameters, receive_archive, send_archive};
use super::permissions::{of_creator, of_role};
use super::{authorize, not_found};
use crate::freeze::Users;
use crate::http::{ErrorResponse, common};
use crate::os;
use crate::process::AgentProcess;
use crate::volume_locks::VolumeLock;
use crate::volumes::uses;

/// A persistent volume on the agent's own disks.
#[derive(Clone)]
struct Volume {
    resource: Resource,
    directory: PathBuf,
}

impl Volume {
    fn find(workload: &Workload, role: &str, name: &str) -> Result<Self, ErrorResponse> {
        let is_wanted =
            |it: &&Resource| it.persistence_id() == Some(name) && it.reservation_role() == Some(role);
        let found = workload.checkpointed_resources().iter().find(is_wanted);
        let found = found
            .and_then(|it| Some(Self { directory: workload.layout().volume(it)?, resource: it.clone() }));
        found.ok_or_else(|| {
            not_found(format!("Volume '{name}' of role '{role}' not found on the agent's own disks"))
        })
    }

    fn is(&self, other: &Resource) -> bool {
        other.provider_id().is_none()
            && other.persistence_id() == self.resource.persistence_id()
            && other.reservation_role() == self.resource.reservation_role()
    }

    fn lock(&self, agent: &mut AgentProcess) -> Result<VolumeLock, ErrorResponse> {
        let lock = agent.volume_locks.lock(&self.directory);
        lock.ok_or_else(|| Response::conflict("The volume is already being exported or restored"))
    }

    /// Returns where its new files are unpacked: on the same file system, and outside the directories of roles.
    fn staging_directory(&self) -> Option<PathBuf> {
        let roles = self.directory.parent()?.parent()?;
        let below = self.directory.strip_prefix(roles).ok()?;
        (self.resource.disk_source() != Some(source::Type::Mount))
            .then(|| roles.with_file_name("restoring").join(below))
    }
}

/// Streams the files as they were at one point in time. They are first copied, so that the volume's tasks are frozen
/// only for as long as the disk needs.
pub(in crate::http) async fn export(
    agent: Pid<AgentProcess>,
    request: Request,
) -> Result<Response, ErrorResponse> {
    let view = common::view(&agent).await?;
    let [role, name] = parameters(&view, &request, ["role", "name"])?;
    let started = async {
        let described =
            StorageVolume { role: Some(role.clone()), name: Some(name.clone()), ..Default::default() };
        authorize(&view, &request, vec![(Action::CreateVolume, of_role(&described))]).await?;
        let volume = Volume::find(&view.workload, &role, &name)?;
        let node = agent.node().clone();
        // The thread that copies the files must not outlast the lock, even if the client leaves.
        let copied = node.run(copy(agent.clone(), volume, view.workload.options().work_dir.clone()));
        let mut copy = detach(&node, copied).await.map_err(|error| common::failed(&error))??;
        let (writer, reader) = pipe(CHUNKS_MAX * CHUNK_BYTES);
        node.clone().run(async move {
            match send_archive(&node, move |output| io::copy(&mut copy, output).map(drop), &writer).await {
                Ok(()) => writer.close(),
                Err(error) => writer.fail(error.to_string()),
            }
        });
        Ok(Response::stream(TAR, reader))
    };
    Audit::new(&request, "EXPORT_VOLUME", format!("volume {name} of role {role}")).of(started).await
}

/// Returns a future whose cancellation does not reach the work.
fn detach<T: Send + 'static>(node: &Node, work: libprocess::Future<T>) -> libprocess::Future<T> {
    let (promise, output) = libprocess::Promise::pair();
    node.run(promise.try_fulfil(work));
    output
}

/// Returns an archive in a file without a name.
async fn copy(
    agent: Pid<AgentProcess>,
    volume: Volume,
    work_dir: PathBuf,
) -> Result<std::fs::File, ErrorResponse> {
    let directory = volume.directory.clone();
    let locked = agent.ask(move |agent, _cx| {
        let is_volume =
            |it: &mesos_api::v1::Resource| Resource::from_proto(it.clone()).is_ok_and(|it| volume.is(&it));
        Ok::<_, ErrorResponse>((volume.lock(agent)?, Users::of(agent, is_volume)))
    });
    let (_lock, users) = locked.await.map_err(|error| common::failed(&error))??;
    let inconsistent =
        |error: Failure| Response::conflict(format!("Cannot copy the volume consistently: {error}"));
    let pause = users.freeze().await.map_err(inconsistent)?;
    if !pause.is_complete {
        return Err(Response::conflict(
            "A task that uses the volume cannot be frozen: it is starting or runs in Docker, or \
             --volume_freeze_timeout is zero; stop the task, or try again",
        ));
    }
    let written = agent.node().run_blocking(move || {
        let mut output = BufWriter::with_capacity(CHUNK_BYTES, tempfile::tempfile_in(work_dir)?);
        os::write_archive(&directory, &mut output)?;
        let mut file = output.into_inner()?;
        file.rewind()?;
        Ok::<_, io::Error>(file)
    });
    let written = written.await;
    pause.thaw(agent.node().clone()).await.map_err(inconsistent)?;
    let failed =
        |error| Response::internal_server_error(format!("Failed to copy the volume: {}", chain(&error)));
    written.map_err(|error| common::failed(&error))?.map_err(failed)
}

/// Replaces the files of an unused volume with those of the request's body, completely or not at all.
pub(in crate::http) async fn restore(
    agent: Pid<AgentProcess>,
    request: Request,
) -> Result<Response, ErrorResponse> {
    let view = common::view(&agent).await?;
    let [role, name, replace] = parameters(&view, &request, ["role", "name", "replace"])?;
    let replace = replace.parse().map_err(|_| Response::bad_request("'replace' must be true or false"))?;
    let restored = async {
        let described =
            StorageVolume { role: Some(role.clone()), name: Some(name.clone()), ..Default::default() };
        authorize(&view, &request, vec![(Action::CreateVolume, of_role(&described))]).await?;
        let volume = Volume::find(&view.workload, &role, &name)?;
        authorize(&view, &request, vec![(Action::DestroyVolume, of_creator(&describe(&volume.resource)))])
            .await?;
        let body = request.take_body().ok_or_else(|| Response::bad_request("The request has no body"))?;
        let replaced = agent.node().run(replace_files(agent.clone(), volume, body, replace));
        detach(agent.node(), replaced).await.map_err(|error| common::failed(&error))??;
        Ok(Response::ok())
    };
    Audit::new(&request, "RESTORE_VOLUME", format!("volume {name} of role {role}")).of(restored).await
}

async fn replace_files(
    agent: Pid<AgentProcess>,
    volume: Volume,
    body: libprocess::http::BodyReader,
    may_erase: bool,
) -> Result<(), ErrorResponse> {
    let staging = volume.staging_directory();
    let staging = staging
        .ok_or_else(|| Response::conflict("A volume that is a whole MOUNT disk cannot be restored"))?;
    let wanted = volume.clone();
    let locked = agent.ask(move |agent, _cx| {
        if uses(&agent.workload).iter().any(|(disk, ..)| wanted.is(disk)) {
            return Err(Response::conflict(
                "The volume is in use: stop its task first, as with 'mesos job stop'",
            ));
        }
        wanted.lock(agent)
    });
    let _lock = locked.await.map_err(|error| common::failed(&error))??;
    let node = agent.node().clone();
    let (directory, new) = (volume.directory.clone(), staging.clone());
    let is_empty = on_disk(&node, move || prepare(&directory, &new)).await?;
    let swapped = async {
        if !is_empty && !may_erase {
            return Err(Response::conflict("The volume is not empty: --force replaces its files"));
        }
        // An export has no limit either: a volume can hold sparse files, and more than its size unless that is enforced.
        receive_archive(node.clone(), body, staging.clone(), Room::Shared).await.map_err(archive_error)?;
        let (directory, new) = (volume.directory.clone(), staging.clone());
        on_disk(&node, move || {
            os::exchange(&new, &directory).and_then(|()| os::flush_file_system(&directory))
        })
        .await
    };
    let outcome = swapped.await;
    on_disk(&node, move || std::fs::remove_dir_all(staging)).await.and(outcome)
}

fn archive_error(failure: Failure) -> ErrorResponse {
    const NO_ROOM: &str = "The agent's disk has no room for the archive's files beside the present ones";
    match failure.error().downcast_ref() {
        Some(ArchiveError::TooLarge(_)) => Response::conflict(NO_ROOM),
        Some(ArchiveError::Write { source, .. }) if source.kind() == io::ErrorKind::StorageFull => {
            Response::conflict(NO_ROOM)
        }
        Some(error @ ArchiveError::Write { .. }) => Response::internal_server_error(chain(error)),
        Some(error) => Response::bad_request(chain(error)),
        None => Response::internal_server_error(failure.to_string()),
    }
}

/// Creates an empty staging directory that only the agent can reach, and returns whether the volume is empty.
fn prepare(volume: &Path, staging: &Path) -> io::Result<bool> {
    if staging.exists() {
        std::fs::remove_dir_all(staging)?;
    }
    std::fs::create_dir_all(staging)?;
    staging.parent().map_or(Ok(()), |parent| mesos_os::set_mode(parent, 0o700))?;
    Ok(volume.read_dir()?.next().is_none())
}

async fn on_disk<T: Send + 'static>(
    node: &Node,
    work: impl FnOnce() -> io::Result<T> + Send + 'static,
) -> Result<T, ErrorResponse> {
    let outcome = node.run_blocking(work).await.map_err(|error| common::failed(&error))?;
    outcome.map_err(|error| {
        Response::internal_server_error(format!("Failed to restore the volume: {}", chain(&error)))
    })
}
