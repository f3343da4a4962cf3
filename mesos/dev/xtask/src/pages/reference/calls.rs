//! Descriptions of the operator API calls.

use Effect::{Changes, Reads};

/// Whether a call modifies state.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Effect {
    Reads,
    Changes,
}

/// A call's type, effect and description.
pub(super) type Call = (&'static str, Effect, &'static str);

pub(super) const BOTH: &[Call] = &[
    ("GET_HEALTH", Reads, "Checks whether the daemon is responding."),
    ("GET_FLAGS", Reads, "Returns the flags that the daemon was started with."),
    ("GET_VERSION", Reads, "Returns the Mesos version whose protocols the daemon implements."),
    ("GET_METRICS", Reads, "Returns [all metrics](monitoring.md), omitting those that exceed the timeout."),
    ("GET_LOGGING_LEVEL", Reads, "Returns the logging level."),
    ("SET_LOGGING_LEVEL", Changes, "Temporarily raises the logging level: 1 is debug, 2 is trace."),
    ("LIST_FILES", Reads, "Lists a directory that the daemon exposes."),
    ("READ_FILE", Reads, "Returns part of a file that the daemon exposes, and its total size."),
    ("GET_STATE", Reads, "Returns a consistent snapshot of the daemon's state."),
    ("GET_FRAMEWORKS", Reads, "Lists frameworks, including completed ones."),
    ("GET_EXECUTORS", Reads, "Lists executors."),
    ("GET_TASKS", Reads, "Lists tasks, including recently completed ones."),
    ("GET_OPERATIONS", Reads, "Lists pending operations and unacknowledged terminal operations."),
];

pub(super) const MASTER: &[Call] = &[
    ("GET_AGENTS", Reads, "Lists agents, including those yet to reregister after a failover."),
    ("GET_ROLES", Reads, "Lists the roles in use and their allocated resources."),
    ("GET_WEIGHTS", Reads, "Lists the roles that have an explicit weight."),
    ("UPDATE_WEIGHTS", Changes, "Sets the weights of the given roles."),
    ("GET_MASTER", Reads, "Returns information about this master, including its election time."),
    ("SUBSCRIBE", Reads, "Streams `Event` messages in RecordIO: a snapshot, then changes and heartbeats."),
    ("RESERVE_RESOURCES", Changes, "Reserves agent resources for a role; 409 if they are in use."),
    ("UNRESERVE_RESOURCES", Changes, "Releases a reservation; 409 if it is in use."),
    ("CREATE_VOLUMES", Changes, "Creates persistent volumes on reserved disk."),
    ("DESTROY_VOLUMES", Changes, "Destroys persistent volumes and their data."),
    ("GROW_VOLUME", Changes, "Adds reserved disk to an unused persistent volume, keeping its data."),
    ("SHRINK_VOLUME", Changes, "Reduces the size of an unused persistent volume, keeping its data."),
    ("GET_MAINTENANCE_STATUS", Reads, "Lists the machines that are down or draining."),
    ("GET_MAINTENANCE_SCHEDULE", Reads, "Returns the maintenance schedule."),
    ("UPDATE_MAINTENANCE_SCHEDULE", Changes, "Replaces the entire maintenance schedule."),
    ("START_MAINTENANCE", Changes, "Takes scheduled machines down, stopping their agents and tasks."),
    ("STOP_MAINTENANCE", Changes, "Brings machines back up after maintenance."),
    ("GET_QUOTA", Reads, "Returns the quotas of all roles."),
    ("SET_QUOTA", Changes, "Sets the quota of a role that has none."),
    ("REMOVE_QUOTA", Changes, "Removes the quota of a role."),
    ("UPDATE_QUOTA", Changes, "Atomically sets or removes the guarantees and limits of the given roles."),
    ("TEARDOWN", Changes, "Permanently removes a framework and kills its tasks and executors."),
    ("MARK_AGENT_GONE", Changes, "Marks an agent as permanently gone."),
    ("DRAIN_AGENT", Changes, "Kills all tasks on an agent and prevents new launches on it."),
    ("DEACTIVATE_AGENT", Changes, "Prevents new launches on an agent."),
    ("REACTIVATE_AGENT", Changes, "Allows launches on a drained or deactivated agent again."),
];

pub(super) const MASTER_EXTENSION: &[Call] = &[
    ("EXPLAIN_ROLE", Reads, "Explains why a role is not receiving offers."),
    ("GET_QUOTA", Reads, "Returns the quotas of all roles, including limits."),
    ("UPDATE_QUOTA", Changes, "Atomically sets or removes the quotas of the given roles."),
    (
        "PLAN_MAINTENANCE",
        Changes,
        "Schedules or cancels maintenance for the given machines without affecting others.",
    ),
    ("KILL_TASK", Changes, "Kills a task of any framework."),
    ("LIST_TASKS", Reads, "Returns a filtered page of tasks, with counts."),
    ("LIST_OFFERS", Reads, "Returns a page of outstanding offers."),
    ("LIST_ABSENT_AGENTS", Reads, "Lists agents that are recovered, unreachable or gone."),
    ("GET_HISTORY", Reads, "Returns the last hour of samples for selected metrics."),
];

pub(super) const AGENT: &[Call] = &[
    ("GET_CONTAINERS", Reads, "Lists containers and their resource usage."),
    ("GET_AGENT", Reads, "Returns information about this agent, including its resources."),
    ("GET_RESOURCE_PROVIDERS", Reads, "Lists resource providers and their resources."),
    ("LAUNCH_NESTED_CONTAINER", Changes, "Older form of `LAUNCH_CONTAINER`, for nested containers."),
    ("WAIT_NESTED_CONTAINER", Reads, "Older form of `WAIT_CONTAINER`."),
    ("KILL_NESTED_CONTAINER", Changes, "Older form of `KILL_CONTAINER`."),
    ("REMOVE_NESTED_CONTAINER", Changes, "Older form of `REMOVE_CONTAINER`."),
    (
        "LAUNCH_NESTED_CONTAINER_SESSION",
        Changes,
        "Launches a container that is destroyed when its output stream closes.",
    ),
    ("ATTACH_CONTAINER_INPUT", Changes, "Takes a RecordIO request stream: the container ID, then its input."),
    ("ATTACH_CONTAINER_OUTPUT", Reads, "Streams a container's output as `ProcessIO` messages in RecordIO."),
    ("LAUNCH_CONTAINER", Changes, "Launches a nested or [standalone](standalone-containers.md) container."),
    ("WAIT_CONTAINER", Reads, "Waits for a container to terminate."),
    ("KILL_CONTAINER", Changes, "Sends a signal to a container (SIGKILL by default)."),
    ("REMOVE_CONTAINER", Changes, "Removes a terminated container and its sandbox."),
    (
        "ADD_RESOURCE_PROVIDER_CONFIG",
        Changes,
        "Starts a [resource provider](csi.md) that persists across restarts.",
    ),
    ("UPDATE_RESOURCE_PROVIDER_CONFIG", Changes, "Replaces the configuration of a resource provider."),
    ("REMOVE_RESOURCE_PROVIDER_CONFIG", Changes, "Stops a resource provider; 409 if it is in use."),
    (
        "MARK_RESOURCE_PROVIDER_GONE",
        Changes,
        "Permanently removes a resource provider; 409 if it is connected, configured or in use.",
    ),
    ("PRUNE_IMAGES", Changes, "Removes unused images."),
];

pub(super) const AGENT_EXTENSION: &[Call] = &[
    ("LIST_IMAGES", Reads, "Lists the [images](images.md) stored on the agent."),
    ("PRUNE_IMAGES", Changes, "Removes unused images and reports the result."),
];

pub(super) const STORAGE: &[Call] = &[
    ("GET_STORAGE", Reads, "Agent: returns `storage`, with all providers, pools, volumes and snapshots."),
    (
        "CREATE_VOLUME",
        Changes,
        "Agent: creates a CSI volume as a role's persistent volume; returns `volume`.",
    ),
    ("GROW_VOLUME", Changes, "Agent: expands a CSI volume that no task uses; returns `volume`."),
    ("DESTROY_VOLUME", Changes, "Agent: deletes an unused CSI volume, with its data and its reservation."),
    ("CREATE_SNAPSHOT", Changes, "Agent: takes a snapshot of a CSI volume; returns `snapshot`."),
    ("DESTROY_SNAPSHOT", Changes, "Agent: deletes a snapshot."),
    ("LIST_OWNERS", Reads, "Master: returns `owners`, the owners of CSI volumes with their claims."),
    ("RELEASE_OWNER", Changes, "Master: releases the volumes of an owner that will not return."),
];
