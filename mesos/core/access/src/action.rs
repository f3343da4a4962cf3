//! The table of actions.

use std::fmt;
use std::str::FromStr;

/// An access control list that governs an action.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Rule {
    /// The name of the list, such as `register_frameworks`.
    pub field: &'static str,
    /// The field that holds an entry's objects, such as `roles`.
    pub objects: &'static str,
}

impl Rule {
    /// Returns whether entries can name individual objects. Otherwise an entry must be `ANY` or `NONE`.
    #[must_use]
    pub fn names_objects(&self) -> bool {
        const UNNAMED: [&str; 7] =
            ["logs", "flags", "level", "agents", "machines", "resource_providers", "images"];
        // The agent does not know the user of a standalone container.
        !UNNAMED.contains(&self.objects) && !self.field.ends_with("_standalone_containers")
    }
}

/// The error for an unknown action name.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("'{0}' is not an action")]
pub struct UnknownAction(String);

/// Declares each action with its wire number, its wire name, and the name and object field of each of its
/// access control lists. An action is allowed only if all of its lists allow it.
macro_rules! actions {
    ($(
        $(#[doc = $doc:literal])+
        $action:ident = $number:literal $name:literal { $( $field:ident: $objects:ident ),+ }
    )*) => {
        /// An action that requires authorization.
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
        pub enum Action {
            $( $(#[doc = $doc])+ $action = $number, )*
        }

        impl Action {
            /// Every action, in order of declaration.
            pub const ALL: &'static [Action] = &[$( Action::$action ),*];

            /// Returns the wire name.
            #[must_use]
            pub fn name(self) -> &'static str {
                match self {
                    $( Action::$action => $name, )*
                }
            }

            /// Returns a one-sentence description of the action.
            #[must_use]
            pub fn description(self) -> &'static str {
                match self {
                    $( Action::$action => concat!($($doc),+).trim_ascii(), )*
                }
            }

            /// Returns the access control lists that govern the action.
            #[must_use]
            pub fn rules(self) -> &'static [Rule] {
                match self {
                    $( Action::$action => {
                        &[$( Rule { field: stringify!($field), objects: stringify!($objects) } ),+]
                    } )*
                }
            }
        }
    };
}

actions! {
    /// Subscribe a framework with its roles.
    RegisterFramework = 1 "REGISTER_FRAMEWORK" { register_frameworks: roles }
    /// Launch a task as its user.
    RunTask = 2 "RUN_TASK" { run_tasks: users }
    /// Tear down a framework.
    TeardownFramework = 3 "TEARDOWN_FRAMEWORK" { teardown_frameworks: framework_principals }
    /// Reserve resources for a role.
    ReserveResources = 4 "RESERVE_RESOURCES" { reserve_resources: roles }
    /// Remove a reservation.
    UnreserveResources = 5 "UNRESERVE_RESOURCES" { unreserve_resources: reserver_principals }
    /// Create a persistent volume for a role.
    CreateVolume = 6 "CREATE_VOLUME" { create_volumes: roles }
    /// Destroy a persistent volume.
    DestroyVolume = 7 "DESTROY_VOLUME" { destroy_volumes: creator_principals }
    /// Read an endpoint of a daemon.
    GetEndpointWithPath = 8 "GET_ENDPOINT_WITH_PATH" { get_endpoints: paths }
    /// View a role.
    ViewRole = 9 "VIEW_ROLE" { view_roles: roles }
    /// Change the weight of a role.
    UpdateWeight = 10 "UPDATE_WEIGHT" { update_weights: roles }
    /// View the quota of a role.
    GetQuota = 11 "GET_QUOTA" { get_quotas: roles }
    /// Set or remove the quota of a role.
    UpdateQuota = 12 "UPDATE_QUOTA" { update_quotas: roles }
    /// View a framework.
    ViewFramework = 13 "VIEW_FRAMEWORK" { view_frameworks: users }
    /// View a task.
    ViewTask = 14 "VIEW_TASK" { view_tasks: users }
    /// View an executor.
    ViewExecutor = 15 "VIEW_EXECUTOR" { view_executors: users }
    /// Read files in a sandbox.
    AccessSandbox = 16 "ACCESS_SANDBOX" { access_sandboxes: users }
    /// Read the log of a daemon.
    AccessMesosLog = 17 "ACCESS_MESOS_LOG" { access_mesos_logs: logs }
    /// View the flags of a daemon.
    ViewFlags = 18 "VIEW_FLAGS" { view_flags: flags }
    /// Launch a nested container.
    LaunchNestedContainer = 19 "LAUNCH_NESTED_CONTAINER" {
        launch_nested_containers_as_user: users,
        launch_nested_containers_under_parent_with_user: users
    }
    /// Kill a nested container.
    KillNestedContainer = 20 "KILL_NESTED_CONTAINER" { kill_nested_containers: users }
    /// Wait for a nested container to exit.
    WaitNestedContainer = 21 "WAIT_NESTED_CONTAINER" { wait_nested_containers: users }
    /// Launch a nested container whose lifetime is tied to the connection.
    LaunchNestedContainerSession = 22 "LAUNCH_NESTED_CONTAINER_SESSION" {
        launch_nested_container_sessions_as_user: users,
        launch_nested_container_sessions_under_parent_with_user: users
    }
    /// Write to the input of a container.
    AttachContainerInput = 23 "ATTACH_CONTAINER_INPUT" { attach_containers_input: users }
    /// Read the output of a container.
    AttachContainerOutput = 24 "ATTACH_CONTAINER_OUTPUT" { attach_containers_output: users }
    /// View a container.
    ViewContainer = 25 "VIEW_CONTAINER" { view_containers: users }
    /// Change the log level of a daemon.
    SetLogLevel = 26 "SET_LOG_LEVEL" { set_log_level: level }
    /// Remove the artifacts of a terminated nested container.
    RemoveNestedContainer = 27 "REMOVE_NESTED_CONTAINER" { remove_nested_containers: users }
    /// Register an agent.
    RegisterAgent = 28 "REGISTER_AGENT" { register_agents: agents }
    /// Change the maintenance schedule.
    UpdateMaintenanceSchedule = 29 "UPDATE_MAINTENANCE_SCHEDULE" { update_maintenance_schedules: machines }
    /// View the maintenance schedule.
    GetMaintenanceSchedule = 30 "GET_MAINTENANCE_SCHEDULE" { get_maintenance_schedules: machines }
    /// Take a machine down.
    StartMaintenance = 31 "START_MAINTENANCE" { start_maintenances: machines }
    /// Bring a machine up.
    StopMaintenance = 32 "STOP_MAINTENANCE" { stop_maintenances: machines }
    /// View which machines are draining or down.
    GetMaintenanceStatus = 33 "GET_MAINTENANCE_STATUS" { get_maintenance_statuses: machines }
    /// Mark an agent as permanently gone.
    MarkAgentGone = 34 "MARK_AGENT_GONE" { mark_agents_gone: agents }
    /// Launch a standalone container.
    LaunchStandaloneContainer = 35 "LAUNCH_STANDALONE_CONTAINER" { launch_standalone_containers: users }
    /// Kill a standalone container.
    KillStandaloneContainer = 36 "KILL_STANDALONE_CONTAINER" { kill_standalone_containers: users }
    /// Wait for a standalone container to exit.
    WaitStandaloneContainer = 37 "WAIT_STANDALONE_CONTAINER" { wait_standalone_containers: users }
    /// Remove the artifacts of a terminated standalone container.
    RemoveStandaloneContainer = 38 "REMOVE_STANDALONE_CONTAINER" { remove_standalone_containers: users }
    /// Add, change or remove the configuration of a resource provider.
    ModifyResourceProviderConfig = 39 "MODIFY_RESOURCE_PROVIDER_CONFIG" {
        modify_resource_provider_configs: resource_providers
    }
    /// View a standalone container.
    ViewStandaloneContainer = 40 "VIEW_STANDALONE_CONTAINER" { view_standalone_containers: users }
    /// Remove unused container images.
    PruneImages = 41 "PRUNE_IMAGES" { prune_images: images }
    /// Grow or shrink a volume of a role.
    ResizeVolume = 42 "RESIZE_VOLUME" { resize_volumes: roles }
    /// Convert a RAW disk of a role to a BLOCK disk.
    CreateBlockDisk = 43 "CREATE_BLOCK_DISK" { create_block_disks: roles }
    /// Destroy a BLOCK disk of a role.
    DestroyBlockDisk = 44 "DESTROY_BLOCK_DISK" { destroy_block_disks: roles }
    /// Convert a RAW disk of a role to a MOUNT or PATH disk.
    CreateMountDisk = 45 "CREATE_MOUNT_DISK" { create_mount_disks: roles }
    /// Destroy a MOUNT or PATH disk of a role.
    DestroyMountDisk = 46 "DESTROY_MOUNT_DISK" { destroy_mount_disks: roles }
    /// View the resource providers of an agent.
    ViewResourceProvider = 47 "VIEW_RESOURCE_PROVIDER" { view_resource_providers: resource_providers }
    /// Mark a resource provider as permanently gone.
    MarkResourceProviderGone = 48 "MARK_RESOURCE_PROVIDER_GONE" {
        mark_resource_providers_gone: resource_providers
    }
    /// Delete the CSI volume behind a RAW disk of a role.
    DestroyRawDisk = 49 "DESTROY_RAW_DISK" { destroy_raw_disks: roles }
    /// Drain an agent by killing all of its tasks.
    DrainAgent = 51 "DRAIN_AGENT" { drain_agents: agents }
    /// Stop scheduling new tasks on an agent.
    DeactivateAgent = 52 "DEACTIVATE_AGENT" { deactivate_agents: agents }
    /// Resume scheduling new tasks on an agent.
    ReactivateAgent = 53 "REACTIVATE_AGENT" { reactivate_agents: agents }
    /// Kill a task of any framework. If this list is omitted, `teardown_frameworks` applies. Not in Apache Mesos.
    KillTask = 1001 "KILL_TASK" { kill_tasks: users }
}

impl Action {
    /// Returns a list that can allow the action where its own lists do not. It allows nothing by default. Apache
    /// Mesos has no such lists.
    #[must_use]
    pub fn alternative_rule(self) -> Option<Rule> {
        let (field, objects) = match self {
            Self::UnreserveResources => ("unreserve_resources_of_roles", "roles"),
            Self::DestroyVolume => ("destroy_volumes_of_roles", "roles"),
            Self::ViewFramework => ("view_frameworks_of_principals", "framework_principals"),
            _ => return None,
        };
        Some(Rule { field, objects })
    }

    /// Returns the wire number.
    #[must_use]
    pub fn number(self) -> i32 {
        self as i32
    }

    /// Returns the action with the given wire number.
    #[must_use]
    pub fn from_number(number: i32) -> Option<Action> {
        Action::ALL.iter().copied().find(|action| action.number() == number)
    }
}

impl fmt::Display for Action {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.pad(self.name())
    }
}

impl FromStr for Action {
    type Err = UnknownAction;

    fn from_str(name: &str) -> Result<Action, UnknownAction> {
        let action = Action::ALL.iter().copied().find(|action| action.name() == name);
        action.ok_or_else(|| UnknownAction(name.to_owned()))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn names_and_numbers_round_trip_and_cover_all_mesos_actions() {
        for action in Action::ALL {
            assert_eq!(action.name().parse(), Ok(*action));
            assert_eq!(Action::from_number(action.number()), Some(*action));
        }
        let numbers: BTreeSet<i32> = Action::ALL.iter().map(|action| action.number()).collect();
        // All actions of Mesos 1.5, plus the supported actions of later versions, and our own.
        assert_eq!(numbers, (1..=49).chain(51..=53).chain([1001]).collect());
        assert_eq!(Action::from_number(0), None);
    }

    #[test]
    fn no_two_actions_share_a_list() {
        let fields: Vec<&str> =
            Action::ALL.iter().flat_map(|action| action.rules()).map(|rule| rule.field).collect();
        assert_eq!(fields.iter().collect::<BTreeSet<_>>().len(), fields.len());
    }
}
