//! Examples and notes for `mesos volumes`.

pub(in crate::args) const ALL: &str = "Examples:
  mesos volumes                                        list the volumes of all agents
  mesos volumes --pools                                show the capacity for new volumes
  mesos volumes create data --size 10GB
  mesos run --volume data:data 'date > data/file'      use the volume in a task
  mesos volumes grow data --size 20GB
  mesos volumes snapshot data monday
  mesos volumes create copy --from-snapshot monday
  mesos volumes destroy data

Creating a volume requires a storage provider. For one that uses the agent's disk, start
'mesos agent' or 'mesos local' with --local_volumes. See 'mesos help volumes COMMAND' for details.";

pub(in crate::args) const LIST: &str = "Examples:
  mesos volumes list --role db --watch
  mesos volumes list --pools --agent agent7.example
  mesos volumes list --snapshots
  mesos volumes list --owners
  mesos volumes list --json | jq -r '.[] | select(.users == null).name'

The list has the volumes of storage providers, the persistent volumes on the agents' own disks, and
the external volumes that containers use. Agents are queried directly. One that does not respond or
has no storage API is reported on standard error and does not change the exit status.";

pub(in crate::args) const CREATE: &str = "Examples:
  mesos volumes create data --size 10GB
  mesos volumes create orders --size 1TB --profile fast --role db --agent agent7.example
  mesos volumes create copy --from-snapshot monday

The volume is reserved for the role, and the master lists it by the time the command returns. The
command fails if a registered agent has a volume of that name, or if the role would exceed its quota
limit. If the cluster is still starting, it waits for up to 10 seconds each for an agent and a
storage pool.";

pub(in crate::args) const INSPECT: &str = "Examples:
  mesos volumes inspect data
  mesos volumes inspect data --agent agent7.example --json";

pub(in crate::args) const GROW: &str = "Examples:
  mesos volumes grow data --size 20GB

No task may be using the volume. A CSI volume grows if its plugin supports expansion. A persistent
volume on an agent's own disk takes the additional space from the same reservation.";

pub(in crate::args) const SHRINK: &str = "Examples:
  mesos volumes shrink data --size 5GB

No task may be using the volume. Its data is kept, and the freed space stays reserved for its role.
CSI volumes cannot shrink.";

pub(in crate::args) const SNAPSHOT: &str = "Examples:
  mesos volumes snapshot data
  mesos volumes snapshot data monday
  mesos volumes create copy --from-snapshot monday     restore the snapshot to a new volume

Tasks that use the volume are frozen while the snapshot is taken, for up to the agent's
--volume_freeze_timeout. A snapshot outlives its volume. Remove it with
'mesos volumes destroy --snapshot'.";

pub(in crate::args) const EXPORT: &str = "Examples:
  mesos volumes export monday monday.tar
  mesos volumes export monday | zstd > monday.tar.zst
  mesos volumes export db.0.data db.tar      freezes the volume's tasks while the agent copies it

The provider, or the agent's work directory, needs space for a temporary copy. A file appears only
when it is complete, and an existing one is never replaced.";

pub(in crate::args) const IMPORT: &str = "Examples:
  mesos volumes import data monday.tar --size 10GB
  mesos volumes export monday | mesos volumes import data --size 10GB --agent agent7.example

The volume is offered only when it is complete. After a failure, nothing is left of it.";

pub(in crate::args) const DESTROY: &str = "Examples:
  mesos volumes destroy data
  mesos volumes destroy --snapshot monday

No task may be using the volume. A CSI volume is deleted together with its reservation. The space of
any other persistent volume stays reserved for its role. This cannot be undone.";

pub(in crate::args) const RELEASE: &str = "Examples:
  mesos volumes --owners
  mesos volumes release 4e1c2a90-7d1f-4c55-9d0e-6a3b8f1c2d47

An owner is a storage provider or an external volume plugin on one agent. Other agents cannot use
its volumes while it holds them, even if its agent is unreachable. Release an owner only if it no
longer uses its volumes: two machines that write to one volume can corrupt it. No data is deleted.
'mesos agents gone' releases all owners of an agent.";

pub(in crate::args) const RESTORE: &str = "Examples:
  mesos volumes restore db.0.data monday.tar
  mesos volumes restore db.0.data monday.tar.gz --force

Stop the volume's job first. The volume keeps its files unless the whole archive is unpacked.";
