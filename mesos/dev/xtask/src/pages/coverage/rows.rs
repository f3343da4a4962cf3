//! The calls and endpoints of Mesos 1.5, with the test that covers each.

/// A v1 API call: its type, its JSON payload, and its test as `directory name`.
pub(super) type Call = (&'static str, &'static str, &'static str);

/// An endpoint: its path, and its test as `directory name`.
pub(super) type Endpoint = (&'static str, &'static str);

const UNKNOWN_AGENT: &str = r#"{"agent_id":{"value":"none"},"resources":[],"volumes":[]}"#;

pub(super) const MASTER_CALLS: &[Call] = &[
    ("GET_HEALTH", "", "mesos/master what_the_master_says_of_itself"),
    ("GET_FLAGS", "", "mesos/master what_the_master_says_of_itself"),
    ("GET_VERSION", "", "mesos/master what_the_master_says_of_itself"),
    ("GET_METRICS", "{}", "mesos/master what_the_master_says_of_itself"),
    ("GET_LOGGING_LEVEL", "", "mesos/master log_is_turned_up_for_a_while"),
    (
        "SET_LOGGING_LEVEL",
        r#"{"level":0,"duration":{"nanoseconds":1}}"#,
        "mesos/master log_is_turned_up_for_a_while",
    ),
    ("LIST_FILES", r#"{"path":"/none"}"#, "mesos/master files_are_listed_and_read"),
    ("READ_FILE", r#"{"path":"/none","offset":0}"#, "mesos/master files_are_listed_and_read"),
    ("GET_STATE", "", "mesos/master protobuf_and_json_say_the_same"),
    ("GET_AGENTS", "", "mesos/master protobuf_and_json_say_the_same"),
    ("GET_FRAMEWORKS", "", "mesos/master protobuf_and_json_say_the_same"),
    ("GET_EXECUTORS", "", "mesos/master protobuf_and_json_say_the_same"),
    ("GET_TASKS", "", "mesos/master protobuf_and_json_say_the_same"),
    ("GET_ROLES", "", "mesos/master protobuf_and_json_say_the_same"),
    ("GET_WEIGHTS", "", "mesos/master weights_are_set_and_shown"),
    ("UPDATE_WEIGHTS", r#"{"weight_infos":[]}"#, "mesos/master weights_are_set_and_shown"),
    ("GET_MASTER", "", "mesos/master what_the_master_says_of_itself"),
    ("SUBSCRIBE", "", "mesos/master operator_hears_of_the_whole_state_and_then_of_every_change"),
    ("RESERVE_RESOURCES", UNKNOWN_AGENT, "mesos/master resources_are_reserved_where_they_are_free"),
    ("UNRESERVE_RESOURCES", UNKNOWN_AGENT, "mesos/master resources_are_reserved_where_they_are_free"),
    ("CREATE_VOLUMES", UNKNOWN_AGENT, "mesos/master resources_are_reserved_where_they_are_free"),
    ("DESTROY_VOLUMES", UNKNOWN_AGENT, "mesos/master resources_are_reserved_where_they_are_free"),
    ("GET_MAINTENANCE_STATUS", "", "mesos/master machines_go_down_for_maintenance_and_come_up_again"),
    ("GET_MAINTENANCE_SCHEDULE", "", "mesos/master machines_go_down_for_maintenance_and_come_up_again"),
    (
        "UPDATE_MAINTENANCE_SCHEDULE",
        r#"{"schedule":{}}"#,
        "mesos/master machines_go_down_for_maintenance_and_come_up_again",
    ),
    ("START_MAINTENANCE", "{}", "mesos/master machines_go_down_for_maintenance_and_come_up_again"),
    ("STOP_MAINTENANCE", "{}", "mesos/master machines_go_down_for_maintenance_and_come_up_again"),
    ("GET_QUOTA", "", "mesos/master quota_is_set_shown_and_removed"),
    ("SET_QUOTA", r#"{"quota_request":{"role":""}}"#, "mesos/master quota_is_set_shown_and_removed"),
    ("REMOVE_QUOTA", r#"{"role":"none"}"#, "mesos/master quota_is_set_shown_and_removed"),
    ("TEARDOWN", r#"{"framework_id":{"value":"none"}}"#, "mesos/master framework_is_torn_down_by_a_call"),
    (
        "MARK_AGENT_GONE",
        r#"{"agent_id":{"value":"none"}}"#,
        "mesos/master agent_is_marked_gone_once_and_for_all",
    ),
];

pub(super) const LATER_MASTER_CALLS: &[Call] = &[
    ("GET_OPERATIONS", "", "mesos/cli resources_are_reserved_made_a_volume_and_given_back"),
    ("DRAIN_AGENT", UNKNOWN_AGENT, "mesos/cli agent_is_deactivated_drained_reactivated_and_gone"),
    ("DEACTIVATE_AGENT", UNKNOWN_AGENT, "mesos/cli agent_is_deactivated_drained_reactivated_and_gone"),
    ("REACTIVATE_AGENT", UNKNOWN_AGENT, "mesos/cli agent_is_deactivated_drained_reactivated_and_gone"),
];

pub(super) const LATER_AGENT_CALLS: &[Call] = &[
    ("GET_OPERATIONS", "", "mesos/cli data_is_kept_by_our_plugin"),
    (
        "MARK_RESOURCE_PROVIDER_GONE",
        r#"{"resource_provider_id":{"value":"none"}}"#,
        "mesos/cli provider_that_is_marked_gone_takes_its_operations_with_it",
    ),
];

const CONTAINER: &str = r#"{"container_id":{"value":"none"}}"#;
const NESTED: &str = r#"{"container_id":{"value":"none","parent":{"value":"none"}}}"#;

pub(super) const AGENT_CALLS: &[Call] = &[
    ("GET_HEALTH", "", "mesos/agent operator_calls_are_checked_in_order"),
    ("GET_FLAGS", "", "mesos/agent views_agree"),
    ("GET_VERSION", "", "mesos/agent what_the_agent_says_of_itself"),
    ("GET_METRICS", "{}", "mesos/agent what_the_agent_says_of_itself"),
    ("GET_LOGGING_LEVEL", "", "mesos/agent views_agree"),
    (
        "SET_LOGGING_LEVEL",
        r#"{"level":0,"duration":{"nanoseconds":1}}"#,
        "mesos/agent operator_calls_are_checked_in_order",
    ),
    ("LIST_FILES", r#"{"path":"/none"}"#, "mesos/agent operator_calls_are_checked_in_order"),
    ("READ_FILE", r#"{"path":"/none","offset":0}"#, "mesos/agent operator_calls_are_checked_in_order"),
    ("GET_STATE", "", "mesos/agent views_agree"),
    ("GET_CONTAINERS", "", "mesos/agent views_agree"),
    ("GET_FRAMEWORKS", "", "mesos/agent views_agree"),
    ("GET_EXECUTORS", "", "mesos/agent views_agree"),
    ("GET_TASKS", "", "mesos/agent views_agree"),
    ("GET_AGENT", "", "mesos/agent views_agree"),
    ("GET_RESOURCE_PROVIDERS", "", "mesos/agent what_the_agent_says_of_itself"),
    ("LAUNCH_NESTED_CONTAINER", NESTED, "mesos/agent containers_are_launched_waited_for_killed_and_removed"),
    ("WAIT_NESTED_CONTAINER", NESTED, "mesos/agent containers_are_launched_waited_for_killed_and_removed"),
    ("KILL_NESTED_CONTAINER", NESTED, "mesos/agent containers_are_launched_waited_for_killed_and_removed"),
    ("REMOVE_NESTED_CONTAINER", NESTED, "mesos/agent containers_are_launched_waited_for_killed_and_removed"),
    ("LAUNCH_NESTED_CONTAINER_SESSION", NESTED, "mesos/agent session_goes_both_ways_and_has_an_exit_status"),
    ("ATTACH_CONTAINER_INPUT", "{}", "mesos/agent records_that_are_no_input_are_refused"),
    (
        "ATTACH_CONTAINER_OUTPUT",
        CONTAINER,
        "mesos/agent terminal_of_a_standalone_container_outlives_the_agent",
    ),
    (
        "LAUNCH_CONTAINER",
        r#"{"container_id":{"value":"a.b"}}"#,
        "mesos/agent standalone_containers_use_what_is_not_reserved",
    ),
    ("WAIT_CONTAINER", CONTAINER, "mesos/agent containers_are_launched_waited_for_killed_and_removed"),
    ("KILL_CONTAINER", CONTAINER, "mesos/agent standalone_containers_use_what_is_not_reserved"),
    ("REMOVE_CONTAINER", NESTED, "mesos/agent standalone_containers_use_what_is_not_reserved"),
    (
        "ADD_RESOURCE_PROVIDER_CONFIG",
        r#"{"info":{"id":{"value":"none"},"type":"none","name":"none"}}"#,
        "mesos/cli provider_is_configured_while_the_agent_runs",
    ),
    (
        "UPDATE_RESOURCE_PROVIDER_CONFIG",
        r#"{"info":{"type":"none","name":"none"}}"#,
        "mesos/cli provider_is_configured_while_the_agent_runs",
    ),
    (
        "REMOVE_RESOURCE_PROVIDER_CONFIG",
        r#"{"type":"none","name":"none"}"#,
        "mesos/cli provider_is_configured_while_the_agent_runs",
    ),
    ("PRUNE_IMAGES", "", "mesos/agent operator_calls_are_checked_in_order"),
];

pub(super) const MASTER_PATHS: &[Endpoint] = &[
    ("/api/v1", "mesos/master request_is_refused_by_the_first_check_that_fails"),
    ("/api/v1/scheduler", "mesos/master task_goes_to_its_agent_and_its_updates_come_back"),
    ("/create-volumes", "mesos/master forms_change_what_they_say"),
    ("/destroy-volumes", "mesos/master forms_change_what_they_say"),
    ("/flags", "mesos/master paths_work_with_and_without_the_name_and_the_ending"),
    ("/frameworks", "mesos/master framework_is_shown_with_its_tasks"),
    ("/health", "mesos/master paths_work_with_and_without_the_name_and_the_ending"),
    ("/machine/down", "mesos/master machines_go_down_for_maintenance_and_come_up_again"),
    ("/machine/up", "mesos/master machines_go_down_for_maintenance_and_come_up_again"),
    ("/maintenance/schedule", "mesos/master machines_go_down_for_maintenance_and_come_up_again"),
    ("/maintenance/status", "mesos/master machines_go_down_for_maintenance_and_come_up_again"),
    ("/quota", "mesos/master quota_endpoint_takes_the_older_form"),
    ("/redirect", "mesos/master leader_redirects_to_itself"),
    ("/registrar(1)/registry", "mesos/cli agent_that_becomes_too_small_for_its_tasks_keeps_them"),
    ("/reserve", "mesos/master forms_change_what_they_say"),
    ("/roles", "mesos/master quota_endpoint_takes_the_older_form"),
    ("/roles.json", "mesos/master paths_work_with_and_without_the_name_and_the_ending"),
    ("/slaves", "mesos/cli slaves_tell_what_is_reserved_and_where_they_are"),
    ("/state", "mesos/master state_of_an_empty_master_has_all_keys"),
    ("/state.json", "mesos/master paths_work_with_and_without_the_name_and_the_ending"),
    ("/state-summary", "mesos/master framework_is_shown_with_its_tasks"),
    ("/tasks", "mesos/master tasks_are_paged_by_the_time_of_their_first_status"),
    ("/tasks.json", "mesos/master paths_work_with_and_without_the_name_and_the_ending"),
    ("/teardown", "mesos/master framework_is_torn_down_by_a_form"),
    ("/unreserve", "mesos/master forms_change_what_they_say"),
    ("/weights", "mesos/master weights_are_set_and_shown"),
];

pub(super) const AGENT_PATHS: &[Endpoint] = &[
    ("/api/v1", "mesos/agent operator_calls_are_checked_in_order"),
    ("/api/v1/executor", "mesos/agent executor_calls_are_checked_in_order"),
    ("/api/v1/resource_provider", "mesos/storage/resource-provider provider_keeps_its_id_when_it_comes_back"),
    ("/containers", "mesos/agent views_agree"),
    ("/flags", "mesos/agent views_agree"),
    ("/health", "mesos/agent paths_work_with_and_without_the_process"),
    ("/monitor/statistics", "mesos/agent views_agree"),
    ("/monitor/statistics.json", "mesos/agent what_the_agent_says_of_itself"),
    ("/state", "mesos/agent state_shows_resources_executors_and_tasks"),
    ("/state.json", "mesos/agent paths_work_with_and_without_the_process"),
];

pub(super) const NODE_PATHS: &[Endpoint] = &[
    ("/__processes__", "libprocess routes_answer_with_and_without_the_name_of_the_delegate"),
    ("/files/browse", "mesos/common/daemon entries_are_listed_by_path_as_clients_know_them"),
    ("/files/debug", "mesos/common/daemon each_path_may_say_who_reads_it"),
    ("/files/download", "mesos/common/daemon downloads_are_whole_and_named"),
    ("/files/read", "mesos/common/daemon parts_are_read_and_the_size_is_told"),
    ("/help", "libprocess routes_answer_with_and_without_the_name_of_the_delegate"),
    ("/logging/toggle", "libprocess endpoint_tells_and_sets_the_level"),
    ("/metrics/snapshot", "libprocess page_is_json_with_floats"),
    ("/profiler/start", "libprocess routes_answer_with_and_without_the_name_of_the_delegate"),
    ("/profiler/stop", "libprocess routes_answer_with_and_without_the_name_of_the_delegate"),
    ("/system/stats.json", "libprocess machine_is_told_as_old_readers_know_it"),
    ("/version", "mesos/master paths_work_with_and_without_the_name_and_the_ending"),
];
