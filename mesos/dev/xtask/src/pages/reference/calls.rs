//! What each call of operators is for.

use Effect::{Changes, Reads};

/// Whether something is different after a call.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Effect {
    Reads,
    Changes,
}

/// A type of calls, and a sentence.
pub(super) type Call = (&'static str, Effect, &'static str);

pub(super) const BOTH: &[Call] = &[
    ("GET_HEALTH", Reads, "Whether it answers."),
    ("GET_FLAGS", Reads, "The flags that it was started with."),
    ("GET_VERSION", Reads, "The version of Mesos whose protocols it speaks."),
    ("GET_METRICS", Reads, "[All metrics](monitoring.md), but those that take longer than the timeout."),
    ("GET_LOGGING_LEVEL", Reads, "How much is logged."),
    ("SET_LOGGING_LEVEL", Changes, "Logs more for a while: 1 is debug, 2 is trace."),
    ("LIST_FILES", Reads, "What is in a directory that it shows."),
    ("READ_FILE", Reads, "A part of a file that it shows, and the size of the whole."),
    ("GET_STATE", Reads, "All lists at one moment."),
    ("GET_FRAMEWORKS", Reads, "The frameworks, also those that are over."),
    ("GET_EXECUTORS", Reads, "The executors."),
    ("GET_TASKS", Reads, "The tasks, also the last ones that are over."),
    ("GET_OPERATIONS", Reads, "The operations that are under way, or whose end is not acknowledged."),
];

pub(super) const MASTER: &[Call] = &[
    ("GET_AGENTS", Reads, "The agents, also those that are expected back after a failover."),
    ("GET_ROLES", Reads, "The roles that are in use, with what they have."),
    ("GET_WEIGHTS", Reads, "The roles that have a weight of their own."),
    ("UPDATE_WEIGHTS", Changes, "Sets the weights of some roles."),
    ("GET_MASTER", Reads, "Who this master is, and since when it leads."),
    ("SUBSCRIBE", Reads, "A stream of `Event` in RecordIO: the state, then each change, and heartbeats."),
    ("RESERVE_RESOURCES", Changes, "Sets resources of an agent aside for a role; 409 if they are in use."),
    ("UNRESERVE_RESOURCES", Changes, "Takes a reservation back; 409 if it is in use."),
    ("CREATE_VOLUMES", Changes, "Makes persistent volumes of reserved disk."),
    ("DESTROY_VOLUMES", Changes, "Destroys persistent volumes with all that is in them."),
    ("GET_MAINTENANCE_STATUS", Reads, "The machines that are down or are to go down."),
    ("GET_MAINTENANCE_SCHEDULE", Reads, "Which machines are planned to be away, and when."),
    ("UPDATE_MAINTENANCE_SCHEDULE", Changes, "Replaces the whole plan."),
    ("START_MAINTENANCE", Changes, "Takes planned machines down: their agents end with all tasks."),
    ("STOP_MAINTENANCE", Changes, "Takes machines back that were down."),
    ("GET_QUOTA", Reads, "What roles are guaranteed."),
    ("SET_QUOTA", Changes, "Gives a quota to a role that has none."),
    ("REMOVE_QUOTA", Changes, "Takes the quota of a role away."),
    ("TEARDOWN", Changes, "Ends a framework for good, with all that it runs."),
    ("MARK_AGENT_GONE", Changes, "Says that an agent never comes back."),
    ("DRAIN_AGENT", Changes, "Ends all that runs on an agent, and lets nothing new run there."),
    ("DEACTIVATE_AGENT", Changes, "Lets nothing new run on an agent."),
    ("REACTIVATE_AGENT", Changes, "Lets tasks run again on an agent that was drained or deactivated."),
];

pub(super) const MASTER_EXTENSION: &[Call] = &[
    ("EXPLAIN_ROLE", Reads, "Why a role gets nothing now."),
    ("GET_QUOTA", Reads, "The quotas of all roles, with their limits."),
    ("UPDATE_QUOTA", Changes, "Sets or removes the quotas of some roles: of all of them, or of none."),
    (
        "PLAN_MAINTENANCE",
        Changes,
        "Plans maintenance of some machines, or cancels it, and leaves that of others.",
    ),
    ("LIST_TASKS", Reads, "A part of the list of tasks, filtered and counted."),
    ("LIST_OFFERS", Reads, "A part of the list of outstanding offers."),
    ("LIST_ABSENT_AGENTS", Reads, "The agents that the master knows, but does not hear of."),
    ("GET_HISTORY", Reads, "How some metrics were in the last hour."),
];

pub(super) const AGENT: &[Call] = &[
    ("GET_CONTAINERS", Reads, "The containers, with what they use."),
    ("GET_AGENT", Reads, "Who this agent is, and what it has."),
    ("GET_RESOURCE_PROVIDERS", Reads, "The resource providers, with what they have."),
    ("LAUNCH_NESTED_CONTAINER", Changes, "The older form of `LAUNCH_CONTAINER`, within another container."),
    ("WAIT_NESTED_CONTAINER", Reads, "The older form of `WAIT_CONTAINER`."),
    ("KILL_NESTED_CONTAINER", Changes, "The older form of `KILL_CONTAINER`."),
    ("REMOVE_NESTED_CONTAINER", Changes, "The older form of `REMOVE_CONTAINER`."),
    ("LAUNCH_NESTED_CONTAINER_SESSION", Changes, "Launches a container that ends with its stream of output."),
    ("ATTACH_CONTAINER_INPUT", Changes, "Is a stream in RecordIO itself: the container, then its input."),
    ("ATTACH_CONTAINER_OUTPUT", Reads, "A stream of `ProcessIO` in RecordIO: what a container prints."),
    ("LAUNCH_CONTAINER", Changes, "Launches a container, nested or [alone](standalone-containers.md)."),
    ("WAIT_CONTAINER", Reads, "Is answered when the container has ended."),
    ("KILL_CONTAINER", Changes, "Sends a container a signal: SIGKILL unless another one is named."),
    ("REMOVE_CONTAINER", Changes, "Forgets a container that has ended, with its sandbox."),
    ("ADD_RESOURCE_PROVIDER_CONFIG", Changes, "Starts a [resource provider](csi.md), also after restarts."),
    ("UPDATE_RESOURCE_PROVIDER_CONFIG", Changes, "Gives a resource provider another configuration."),
    ("REMOVE_RESOURCE_PROVIDER_CONFIG", Changes, "Ends a resource provider; 409 if it is in use."),
    (
        "MARK_RESOURCE_PROVIDER_GONE",
        Changes,
        "Removes a resource provider for good; 409 if it is connected, configured or in use.",
    ),
    ("PRUNE_IMAGES", Changes, "Removes the images that no container needs."),
];

pub(super) const AGENT_EXTENSION: &[Call] = &[
    ("LIST_IMAGES", Reads, "The [images](images.md) that the agent keeps."),
    ("PRUNE_IMAGES", Changes, "Removes images that no container needs, and tells what was done."),
];
