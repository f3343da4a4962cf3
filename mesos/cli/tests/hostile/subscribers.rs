//! Tests of event subscribers that stop reading.

use serde_json::json;

use crate::harness::{Cluster, Events, Framework, framework_info, get, resident_bytes};

/// Payload size of one event.
const EVENT_BYTES: usize = 512 << 10;

/// Number of events, which total 256 MB if all are buffered.
const EVENTS: usize = 512;

/// Limit on the master's memory growth with a stalled subscriber: half the size of the events.
const GROWTH_BYTES_MAX: u64 = 128 << 20;

/// Uses the default buffer size. The tests of `mesos-master` check the disconnect with a small buffer.
#[test]
#[ignore = "endurance run; see CONTRIBUTING.md"]
fn endurance_stalled_subscriber_is_disconnected_and_others_are_served() {
    let mut cluster = Cluster::separate(0, &[], &[]);
    let mut info = framework_info("large");
    info["labels"] = json!({ "labels": [{ "key": "large", "value": "x".repeat(EVENT_BYTES) }] });
    let mut framework = Framework::subscribe(cluster.master(), info);
    let before = resident_bytes(cluster.daemon().pid());
    let mut stalled = Events::operator(cluster.master());
    let mut reader = Events::operator(cluster.master());
    let mut most = before;
    for _ in 0..EVENTS {
        framework.fail_over();
        // The active subscriber receives every event.
        let event = reader.next_of("FRAMEWORK_UPDATED");
        assert_eq!(event["framework_updated"]["framework"]["framework_info"]["id"]["value"], framework.id());
        most = most.max(resident_bytes(cluster.daemon().pid()));
    }
    assert!(most - before < GROWTH_BYTES_MAX, "from {before} to {most} bytes");
    assert_eq!(get(cluster.master(), "/health").status, 200);
    // The stalled subscriber can still read the earlier events, but not all of the later ones.
    let mut read = 0;
    while let Some(chunk) = stalled.connection.try_chunk() {
        assert!(!chunk.is_empty());
        read += 1;
    }
    assert!(read < EVENTS, "the subscriber was not disconnected: it got {read} events");
}
