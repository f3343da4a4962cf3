//! The calls and endpoints of Mesos 1.5, with the test that covers each.

/// A v1 API call: its type, its JSON payload, and its test as `directory name`.
pub(super) type Call = (&'static str, &'static str, &'static str);

/// An endpoint: its path, and its test as `directory name`.
pub(super) type Endpoint = (&'static str, &'static str);

const UNKNOWN_AGENT: &str = r#"{"agent_id":{"value":"none"},"resources":[],"volumes":[]}"#;
const UNKNOWN_VOLUME: &str = r#"{"agent_id":{"value":"none"},"volume":{"name":"disk","type":"SCALAR"},
    "addition":{"name":"disk","type":"SCALAR"},"subtract":{"value":1}}"#;

pub(super) const MASTER_CALLS: &[Call] = &[
    ("GET_HEALTH", "", "mesos/master master_reports_its_health_version_info_flags_and_metrics"),
    ("GET_FLAGS", "", "mesos/master master_reports_its_health_version_info_flags_and_metrics"),
    ("GET_VERSION", "", "mesos/master master_reports_its_health_version_info_flags_and_metrics"),
    ("GET_METRICS", "{}", "mesos/master master_reports_its_health_version_info_flags_and_metrics"),
    ("GET_LOGGING_LEVEL", "", "mesos/master log_level_is_raised_temporarily"),
    (
        "SET_LOGGING_LEVEL",
        r#"{"level":0,"duration":{"nanoseconds":1}}"#,
        "mesos/master log_level_is_raised_temporarily",
    ),
    ("LIST_FILES", r#"{"path":"/none"}"#, "mesos/master files_are_listed_and_read"),
    ("READ_FILE", r#"{"path":"/none","offset":0}"#, "mesos/master files_are_listed_and_read"),
    ("GET_STATE", "", "mesos/master protobuf_and_json_responses_are_equivalent"),
    ("GET_AGENTS", "", "mesos/master protobuf_and_json_responses_are_equivalent"),
    ("GET_FRAMEWORKS", "", "mesos/master protobuf_and_json_responses_are_equivalent"),
    ("GET_EXECUTORS", "", "mesos/master protobuf_and_json_responses_are_equivalent"),
    ("GET_TASKS", "", "mesos/master protobuf_and_json_responses_are_equivalent"),
    ("GET_ROLES", "", "mesos/master protobuf_and_json_responses_are_equivalent"),
    ("GET_WEIGHTS", "", "mesos/master weights_can_be_set_and_read"),
    ("UPDATE_WEIGHTS", r#"{"weight_infos":[]}"#, "mesos/master weights_can_be_set_and_read"),
    ("GET_MASTER", "", "mesos/master master_reports_its_health_version_info_flags_and_metrics"),
    ("SUBSCRIBE", "", "mesos/master operator_receives_the_full_state_and_then_every_change"),
    ("RESERVE_RESOURCES", UNKNOWN_AGENT, "mesos/master only_available_resources_can_be_reserved"),
    ("UNRESERVE_RESOURCES", UNKNOWN_AGENT, "mesos/master only_available_resources_can_be_reserved"),
    ("CREATE_VOLUMES", UNKNOWN_AGENT, "mesos/master only_available_resources_can_be_reserved"),
    ("DESTROY_VOLUMES", UNKNOWN_AGENT, "mesos/master only_available_resources_can_be_reserved"),
    ("GET_MAINTENANCE_STATUS", "", "mesos/master machines_go_down_for_maintenance_and_come_up_again"),
    ("GET_MAINTENANCE_SCHEDULE", "", "mesos/master machines_go_down_for_maintenance_and_come_up_again"),
    (
        "UPDATE_MAINTENANCE_SCHEDULE",
        r#"{"schedule":{}}"#,
        "mesos/master machines_go_down_for_maintenance_and_come_up_again",
    ),
    ("START_MAINTENANCE", "{}", "mesos/master machines_go_down_for_maintenance_and_come_up_again"),
    ("STOP_MAINTENANCE", "{}", "mesos/master machines_go_down_for_maintenance_and_come_up_again"),
    ("GET_QUOTA", "", "mesos/master quota_can_be_set_read_and_removed"),
    ("SET_QUOTA", r#"{"quota_request":{"role":""}}"#, "mesos/master quota_can_be_set_read_and_removed"),
    ("REMOVE_QUOTA", r#"{"role":"none"}"#, "mesos/master quota_can_be_set_read_and_removed"),
    ("TEARDOWN", r#"{"framework_id":{"value":"none"}}"#, "mesos/master teardown_call_removes_the_framework"),
    (
        "MARK_AGENT_GONE",
        r#"{"agent_id":{"value":"none"}}"#,
        "mesos/master marking_an_agent_gone_is_permanent_and_idempotent",
    ),
];

pub(super) const LATER_MASTER_CALLS: &[Call] = &[
    ("GET_OPERATIONS", "", "mesos/cli reservations_and_volumes_are_created_and_released"),
    ("GROW_VOLUME", UNKNOWN_VOLUME, "mesos/cli resized_volume_keeps_its_data"),
    ("SHRINK_VOLUME", UNKNOWN_VOLUME, "mesos/cli resized_volume_keeps_its_data"),
    ("UPDATE_QUOTA", "{}", "mesos/cli quota_config_limits_offers_after_a_failover"),
    ("DRAIN_AGENT", UNKNOWN_AGENT, "mesos/cli agent_is_deactivated_drained_reactivated_and_marked_gone"),
    ("DEACTIVATE_AGENT", UNKNOWN_AGENT, "mesos/cli agent_is_deactivated_drained_reactivated_and_marked_gone"),
    ("REACTIVATE_AGENT", UNKNOWN_AGENT, "mesos/cli agent_is_deactivated_drained_reactivated_and_marked_gone"),
];

pub(super) const LATER_AGENT_CALLS: &[Call] = &[
    ("GET_OPERATIONS", "", "mesos/cli data_persists_with_the_built_in_plugin"),
    (
        "MARK_RESOURCE_PROVIDER_GONE",
        r#"{"resource_provider_id":{"value":"none"}}"#,
        "mesos/cli marking_a_provider_gone_terminates_its_operations",
    ),
];

/// The other additions up to Mesos 1.11: version, description and test.
pub(super) const LATER_FEATURES: &[(&str, &str, &str)] = &[
    ("1.6", "`max_completion_time`", "mesos/cli task_fails_at_its_max_completion_time"),
    ("1.6", "Operations `GROW_VOLUME` and `SHRINK_VOLUME`", "mesos/cli resized_volume_keeps_its_data"),
    ("1.6", "Operation feedback", "mesos/cli marking_a_provider_gone_terminates_its_operations"),
    ("1.7", "Per-framework metrics", "mesos/cli role_change_rescinds_offers_and_keeps_tasks"),
    ("1.8", "Executor call `HEARTBEAT`", "mesos/cli executor_heartbeat_is_accepted"),
    ("1.8", "`seccomp`", "mesos/cli task_seccomp_profile_replaces_the_default"),
    ("1.8", "`offer_filters`", "mesos/core/allocation offer_filters_replace_the_default_minimum"),
    ("1.9", "Scheduler call `UPDATE_FRAMEWORK`", "mesos/cli role_change_rescinds_offers_and_keeps_tasks"),
    ("1.9", "`ipc_mode` and `shm_size`", "mesos/cli ipc_mode_selects_the_namespace_and_shared_memory"),
    ("1.9", "Registry format", "mesos/core/registry quotas_and_drains_of_mesos_1_11_survive_a_rewrite"),
    ("1.10", "`limits` and `share_cgroups`", "mesos/cli memory_limit_replaces_the_request_as_the_hard_limit"),
    ("1.10", "Reservation updates", "mesos/cli reservation_update_moves_a_volume_with_its_data"),
    (
        "1.10",
        "Executor domain socket",
        "mesos/cli domain_socket_serves_only_the_executor_api_and_survives_a_restart",
    ),
    ("1.11", "`CSI_VOLUME`", "mesos/cli multi_writer_volume_is_published_on_two_agents"),
    ("1.11", "`offer_constraints`", "mesos/cli offer_constraints_select_agents_and_are_listed"),
];

const CONTAINER: &str = r#"{"container_id":{"value":"none"}}"#;
const NESTED: &str = r#"{"container_id":{"value":"none","parent":{"value":"none"}}}"#;

pub(super) const AGENT_CALLS: &[Call] = &[
    ("GET_HEALTH", "", "mesos/agent operator_calls_are_checked_in_order"),
    ("GET_FLAGS", "", "mesos/agent api_calls_and_endpoints_are_consistent"),
    ("GET_VERSION", "", "mesos/agent agent_reports_its_version_metrics_and_providers"),
    ("GET_METRICS", "{}", "mesos/agent agent_reports_its_version_metrics_and_providers"),
    ("GET_LOGGING_LEVEL", "", "mesos/agent api_calls_and_endpoints_are_consistent"),
    (
        "SET_LOGGING_LEVEL",
        r#"{"level":0,"duration":{"nanoseconds":1}}"#,
        "mesos/agent operator_calls_are_checked_in_order",
    ),
    ("LIST_FILES", r#"{"path":"/none"}"#, "mesos/agent operator_calls_are_checked_in_order"),
    ("READ_FILE", r#"{"path":"/none","offset":0}"#, "mesos/agent operator_calls_are_checked_in_order"),
    ("GET_STATE", "", "mesos/agent api_calls_and_endpoints_are_consistent"),
    ("GET_CONTAINERS", "", "mesos/agent api_calls_and_endpoints_are_consistent"),
    ("GET_FRAMEWORKS", "", "mesos/agent api_calls_and_endpoints_are_consistent"),
    ("GET_EXECUTORS", "", "mesos/agent api_calls_and_endpoints_are_consistent"),
    ("GET_TASKS", "", "mesos/agent api_calls_and_endpoints_are_consistent"),
    ("GET_AGENT", "", "mesos/agent api_calls_and_endpoints_are_consistent"),
    ("GET_RESOURCE_PROVIDERS", "", "mesos/agent agent_reports_its_version_metrics_and_providers"),
    ("LAUNCH_NESTED_CONTAINER", NESTED, "mesos/agent containers_are_launched_waited_for_killed_and_removed"),
    ("WAIT_NESTED_CONTAINER", NESTED, "mesos/agent containers_are_launched_waited_for_killed_and_removed"),
    ("KILL_NESTED_CONTAINER", NESTED, "mesos/agent containers_are_launched_waited_for_killed_and_removed"),
    ("REMOVE_NESTED_CONTAINER", NESTED, "mesos/agent containers_are_launched_waited_for_killed_and_removed"),
    ("LAUNCH_NESTED_CONTAINER_SESSION", NESTED, "mesos/agent session_has_input_output_and_an_exit_status"),
    ("ATTACH_CONTAINER_INPUT", "{}", "mesos/agent invalid_input_records_are_rejected"),
    (
        "ATTACH_CONTAINER_OUTPUT",
        CONTAINER,
        "mesos/agent terminal_of_a_standalone_container_outlives_the_agent",
    ),
    (
        "LAUNCH_CONTAINER",
        r#"{"container_id":{"value":"a.b"}}"#,
        "mesos/agent standalone_containers_use_only_unreserved_resources",
    ),
    ("WAIT_CONTAINER", CONTAINER, "mesos/agent containers_are_launched_waited_for_killed_and_removed"),
    ("KILL_CONTAINER", CONTAINER, "mesos/agent standalone_containers_use_only_unreserved_resources"),
    ("REMOVE_CONTAINER", NESTED, "mesos/agent standalone_containers_use_only_unreserved_resources"),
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
    ("/api/v1", "mesos/master request_is_rejected_by_the_first_failing_check"),
    ("/api/v1/scheduler", "mesos/master task_reaches_the_agent_and_its_updates_reach_the_scheduler"),
    ("/create-volumes", "mesos/master forms_manage_reservations_and_volumes"),
    ("/destroy-volumes", "mesos/master forms_manage_reservations_and_volumes"),
    ("/flags", "mesos/master master_prefix_and_json_suffix_are_optional"),
    ("/frameworks", "mesos/master state_includes_frameworks_with_their_tasks"),
    ("/health", "mesos/master master_prefix_and_json_suffix_are_optional"),
    ("/machine/down", "mesos/master machines_go_down_for_maintenance_and_come_up_again"),
    ("/machine/up", "mesos/master machines_go_down_for_maintenance_and_come_up_again"),
    ("/maintenance/schedule", "mesos/master machines_go_down_for_maintenance_and_come_up_again"),
    ("/maintenance/status", "mesos/master machines_go_down_for_maintenance_and_come_up_again"),
    ("/quota", "mesos/master quota_endpoint_accepts_the_v0_format"),
    ("/redirect", "mesos/master leader_redirects_to_itself"),
    ("/registrar(1)/registry", "mesos/cli agent_shrunk_below_its_task_usage_keeps_the_tasks"),
    ("/reserve", "mesos/master forms_manage_reservations_and_volumes"),
    ("/roles", "mesos/master quota_endpoint_accepts_the_v0_format"),
    ("/roles.json", "mesos/master master_prefix_and_json_suffix_are_optional"),
    ("/slaves", "mesos/cli slaves_endpoint_reports_reservations_and_pids"),
    ("/state", "mesos/master state_of_an_empty_master_has_all_keys"),
    ("/state.json", "mesos/master master_prefix_and_json_suffix_are_optional"),
    ("/state-summary", "mesos/master state_includes_frameworks_with_their_tasks"),
    ("/tasks", "mesos/master tasks_are_paged_by_the_time_of_their_first_status"),
    ("/tasks.json", "mesos/master master_prefix_and_json_suffix_are_optional"),
    ("/teardown", "mesos/master teardown_form_removes_the_framework"),
    ("/unreserve", "mesos/master forms_manage_reservations_and_volumes"),
    ("/weights", "mesos/master weights_can_be_set_and_read"),
];

pub(super) const AGENT_PATHS: &[Endpoint] = &[
    ("/api/v1", "mesos/agent operator_calls_are_checked_in_order"),
    ("/api/v1/executor", "mesos/agent executor_calls_are_checked_in_order"),
    (
        "/api/v1/resource_provider",
        "mesos/storage/resource-provider provider_keeps_its_id_when_it_resubscribes",
    ),
    ("/containers", "mesos/agent api_calls_and_endpoints_are_consistent"),
    ("/flags", "mesos/agent api_calls_and_endpoints_are_consistent"),
    ("/health", "mesos/agent paths_work_with_and_without_the_process_prefix"),
    ("/monitor/statistics", "mesos/agent api_calls_and_endpoints_are_consistent"),
    ("/monitor/statistics.json", "mesos/agent agent_reports_its_version_metrics_and_providers"),
    ("/state", "mesos/agent state_shows_resources_executors_and_tasks"),
    ("/state.json", "mesos/agent paths_work_with_and_without_the_process_prefix"),
];

pub(super) const NODE_PATHS: &[Endpoint] = &[
    ("/__processes__", "libprocess routes_are_served_with_and_without_the_delegate_prefix"),
    ("/files/browse", "mesos/common/daemon browse_lists_entries_under_their_virtual_paths"),
    ("/files/debug", "mesos/common/daemon attached_paths_are_authorized_individually"),
    ("/files/download", "mesos/common/daemon download_returns_whole_file_with_sanitized_name"),
    ("/files/read", "mesos/common/daemon read_returns_requested_range_or_file_size"),
    ("/help", "libprocess routes_are_served_with_and_without_the_delegate_prefix"),
    ("/logging/toggle", "libprocess endpoint_reports_and_sets_the_level"),
    ("/metrics/snapshot", "libprocess snapshot_is_json_with_floats"),
    ("/profiler/start", "libprocess routes_are_served_with_and_without_the_delegate_prefix"),
    ("/profiler/stop", "libprocess routes_are_served_with_and_without_the_delegate_prefix"),
    ("/system/stats.json", "libprocess system_stats_use_the_legacy_names"),
    ("/version", "mesos/master master_prefix_and_json_suffix_are_optional"),
];
