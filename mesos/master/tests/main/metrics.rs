//! Tests of the metrics under `master/`.

use mesos_api::internal::{FrameworkRegisteredMessage, RegisterFrameworkMessage, UnregisterFrameworkMessage};
use mesos_api::v1::FrameworkInfo;
use serde_json::json;

use crate::fixture::Fixture;
use crate::peer::{Peer, task};

/// The metrics that always exist, regardless of activity.
const FIXED: &str = "\
uptime_secs elected slaves_connected slaves_disconnected slaves_active slaves_inactive slaves_unreachable \
slaves_unhealthy conditions/disk_pressure conditions/disk_full conditions/disk_failed conditions/disk_stalled \
conditions/no_processes conditions/no_descriptors conditions/oversize conditions/damaged_record \
frameworks_connected frameworks_disconnected frameworks_active frameworks_inactive outstanding_offers \
tasks_staging tasks_starting tasks_running tasks_unreachable tasks_killing \
event_queue_messages event_queue_dispatches event_queue_http_requests \
operator_event_stream_subscribers operator_event_stream_subscribers_cut_off \
cpus_total cpus_used cpus_percent cpus_revocable_total cpus_revocable_used cpus_revocable_percent \
gpus_total gpus_used gpus_percent gpus_revocable_total gpus_revocable_used gpus_revocable_percent \
mem_total mem_used mem_percent mem_revocable_total mem_revocable_used mem_revocable_percent \
disk_total disk_used disk_percent disk_revocable_total disk_revocable_used disk_revocable_percent \
tasks_finished tasks_failed tasks_killed tasks_lost tasks_error tasks_dropped tasks_gone tasks_gone_by_operator \
dropped_messages messages_register_framework messages_reregister_framework messages_unregister_framework \
messages_deactivate_framework messages_kill_task messages_status_update_acknowledgement \
messages_resource_request messages_launch_tasks messages_decline_offers messages_revive_offers \
messages_suppress_offers messages_reconcile_tasks messages_framework_to_executor \
messages_executor_to_framework messages_register_slave messages_reregister_slave messages_unregister_slave \
messages_status_update messages_exited_executor messages_update_slave messages_authenticate \
valid_framework_to_executor_messages invalid_framework_to_executor_messages \
valid_executor_to_framework_messages invalid_executor_to_framework_messages valid_status_updates \
invalid_status_updates valid_status_update_acknowledgements invalid_status_update_acknowledgements \
recovery_slave_removals slave_registrations slave_reregistrations slave_removals \
slave_removals/reason_unhealthy slave_removals/reason_unregistered slave_removals/reason_registered \
slave_shutdowns_scheduled slave_shutdowns_completed slave_shutdowns_canceled slave_unreachable_scheduled \
slave_unreachable_completed slave_unreachable_canceled messages_reconcile_operations \
messages_operation_status_update_acknowledgement valid_operation_status_update_acknowledgements \
invalid_operation_status_update_acknowledgements";

#[tokio::test]
async fn fresh_master_has_every_fixed_metric_and_no_other() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let snapshot = fixture.node.metrics().snapshot(None).await;
    let mut expected: Vec<String> = FIXED.split_whitespace().map(|name| format!("master/{name}")).collect();
    let types = "/ /reserve/ /unreserve/ /create/ /destroy/ /grow_volume/ /shrink_volume/ /create_disk/ /destroy_disk/";
    for state in
        "total pending recovering unreachable finished failed error dropped gone_by_operator".split(' ')
    {
        expected.extend(types.split(' ').map(|kind| format!("master/operations{kind}{state}")));
    }
    expected.sort_unstable();
    let found: Vec<String> = snapshot.into_keys().filter(|name| name.starts_with("master/")).collect();
    assert_eq!(found, expected);
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn metrics_reflect_cluster_activity() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let (_agent, _) = Peer::agent(&fixture, "cpus:4;mem:1024;disk:1024").await;
    let mut scheduler = fixture.framework().await;
    let offer = scheduler.offer().await;
    assert_eq!(fixture.metric("master/outstanding_offers").await, Some(1.0));
    let tasks = json!([task("fits", &offer, 1.0), task("too-large", &offer, 100.0)]);
    fixture.launch(&scheduler, &offer, tasks).await;
    let error = scheduler.events.expect("UPDATE").await;
    assert_eq!(error["update"]["status"]["state"], "TASK_ERROR");
    for (name, value) in [
        ("elected", 1.0),
        ("slaves_active", 1.0),
        ("slaves_disconnected", 0.0),
        ("frameworks_active", 1.0),
        ("tasks_staging", 1.0),
        ("tasks_error", 1.0),
        ("task_error/source_master/reason_task_invalid", 1.0),
        ("cpus_total", 4.0),
        ("cpus_used", 1.0),
        ("cpus_percent", 0.25),
        ("slave_registrations", 1.0),
        ("messages_register_slave", 1.0),
        ("messages_register_framework", 1.0),
        ("messages_launch_tasks", 1.0),
    ] {
        assert_eq!(fixture.metric(&format!("master/{name}")).await, Some(value), "{name}");
    }
    fixture.node.shutdown().await;
}

/// Uses more agents than are summed inline.
#[tokio::test]
async fn resources_of_many_agents_are_summed() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let mut agents = Vec::new();
    for count in [70, 71] {
        while agents.len() < count {
            agents.push(Peer::agent(&fixture, "cpus:2;mem:100").await);
        }
        let snapshot = fixture.node.metrics().snapshot(None).await;
        let sums =
            ["slaves_active", "cpus_total", "mem_total"].map(|name| snapshot[&format!("master/{name}")]);
        assert_eq!(sums, [1.0, 2.0, 100.0].map(|each| each * count as f64));
    }
    fixture.node.shutdown().await;
}

#[tokio::test]
async fn messages_of_a_principal_are_counted_while_it_has_a_framework() {
    let fixture = Fixture::start().await;
    fixture.recovered().await;
    let mut driver = Peer::start(&fixture, "scheduler-1").await;
    let framework = FrameworkInfo {
        user: "u".into(),
        name: "n".into(),
        principal: Some("ops".into()),
        ..FrameworkInfo::default()
    };
    driver.send(RegisterFrameworkMessage { framework });
    let registered: FrameworkRegisteredMessage = driver.expect().await;
    assert_eq!(fixture.metric("frameworks/ops/messages_received").await, Some(0.0));
    driver.round_trip(&fixture).await;
    assert_eq!(fixture.metric("frameworks/ops/messages_received").await, Some(1.0));
    assert_eq!(fixture.metric("frameworks/ops/messages_processed").await, Some(1.0));
    driver.send(UnregisterFrameworkMessage { framework_id: registered.framework_id });
    driver.round_trip(&fixture).await;
    assert_eq!(fixture.metric("frameworks/ops/messages_received").await, None);
    fixture.node.shutdown().await;
}

/// Every metric in `/metrics` has an explicit name, unit and description, rather than a generated fallback.
#[tokio::test]
async fn metrics_page_passes_promtool() {
    let fixture = Fixture::start().await;
    let (_agent, _) = Peer::agent(&fixture, "cpus:8;mem:4096").await;
    let mut scheduler = fixture.subscribe(json!({"user": "u", "name": "n", "principal": "p\"\\/q"})).await;
    scheduler.expect_subscribed().await;
    scheduler.offer().await;
    let page = fixture.get("/metrics").await.text().to_owned();
    for line in [
        "# TYPE mesos_master_agents gauge",
        "mesos_master_agents{state=\"active\"} 1",
        "mesos_master_memory_bytes{revocable=\"no\",amount=\"total\"} 4294967296",
        "mesos_framework_messages_total{principal=\"p\\\"\\\\/q\",step=\"received\"} 0",
        "mesos_allocator_offer_filters{role=\"*\"} 0",
    ] {
        assert!(page.lines().any(|found| found == line), "no {line} in\n{page}");
    }
    let guessed: Vec<&str> = page.lines().filter(|line| line.contains("in /metrics/snapshot")).collect();
    assert_eq!(guessed, [""; 0]);
    let mut check = std::process::Command::new("promtool");
    let check = check.args(["check", "metrics"]).stdin(std::process::Stdio::piped());
    let check = check.stdout(std::process::Stdio::piped()).stderr(std::process::Stdio::piped()).spawn();
    let Ok(mut check) = check else {
        return mesos_testing::skip("promtool is not installed (Debian package: prometheus)");
    };
    std::io::Write::write_all(&mut check.stdin.take().unwrap(), page.as_bytes()).unwrap();
    let checked = check.wait_with_output().unwrap();
    let faults = [checked.stdout, checked.stderr].concat();
    assert!(checked.status.success(), "{}", String::from_utf8_lossy(&faults));
    fixture.node.shutdown().await;
}
