//! Unfinished rollouts in the logs of earlier releases.

use std::time::Duration;

use mesos_job_api::RolloutState;

use crate::harness::Harness;

const SERVICE: &str = "update.healthy_for = '20s'; update.timeout = '40s'";

/// Removes the fields that describe a rollout and that a server of 0.1.2 does not write.
fn reduce_log_to_0_1_2(harness: &mut Harness) {
    fn reduce(value: &mut serde_json::Value) {
        match value {
            serde_json::Value::Array(items) => items.iter_mut().for_each(reduce),
            serde_json::Value::Object(fields) => {
                let newer = ["evidence", "is_updating", "is_being_killed", "created", "room"];
                fields.retain(|name, _| !newer.contains(&&**name));
                fields.values_mut().for_each(reduce);
            }
            _ => {}
        }
    }
    for entry in &mut harness.log {
        let mut records = serde_json::from_slice(entry).unwrap();
        reduce(&mut records);
        *entry = serde_json::to_vec(&records).unwrap();
    }
}

const ZONE_A: &str = "; placement.attributes.zone = 'a'";

/// Returns the update of a system job at a moment, as 0.1.2 has stored it. The old task takes ten seconds to stop.
fn system_update_of_0_1_2(old_placement: &str, command: &str, placement: &str, moment: u64) -> Harness {
    let mut harness = Harness::new(&["a"]);
    harness.apply(&format!("kind = 'system'; command = 'old'; {SERVICE}{old_placement}")).run(60);
    harness.cluster.kill_delay = Duration::from_secs(10);
    harness.apply(&format!("kind = 'system'; command = '{command}'; {SERVICE}{placement}")).run(moment);
    reduce_log_to_0_1_2(&mut harness);
    harness
}

#[test]
fn upgrade_of_the_server_alone_does_not_fail_a_system_update() {
    for (placement, commands) in [("", "new"), (ZONE_A, "new"), ("; placement.attributes.zone = 'c'", "")] {
        for moment in 1..20 {
            let mut harness = system_update_of_0_1_2("", "new", placement, moment);
            harness.fail_over(3).run(150);
            let outcome = (harness.summary().rollout.state, harness.commands());
            assert_eq!(outcome, (RolloutState::Succeeded, commands.to_owned()), "{moment} s{placement}");
        }
    }
}

#[test]
fn stored_doubt_of_0_1_3_is_decided_by_a_new_observation() {
    for evidence in ["MayHavePassed", "Revoked"] {
        for (command, outcome) in [("new", RolloutState::Succeeded), ("hang", RolloutState::RolledBack)] {
            let mut harness = system_update_of_0_1_2("", command, "", 15);
            let mut headers = 0;
            for entry in &mut harness.log {
                let mut records: Vec<serde_json::Value> = serde_json::from_slice(entry).unwrap();
                for header in records.iter_mut().filter_map(|record| record.pointer_mut("/Job/1")) {
                    header["evidence"] = evidence.into();
                    headers += 1;
                }
                *entry = serde_json::to_vec(&records).unwrap();
            }
            assert!(headers > 0);
            harness.fail_over(3).run(150);
            assert_eq!(harness.summary().rollout.state, outcome, "{evidence}, {command}");
        }
    }
}
