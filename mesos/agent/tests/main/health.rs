//! Tests of the conditions that the agent reports.

use std::time::Duration;

use libprocess::{Upid, WireMessage};
use mesos_agent::AgentFlags;
use mesos_api::ext::v1::ConfirmationExtension;
use mesos_api::ext::v1::agent_condition::Kind;
use mesos_api::internal::{PingSlaveMessage, SlaveRegisteredMessage};
use mesos_api::protobuf;
use mesos_testing::SmallDisk;

use crate::fixture::{AGENT_ID, Fixture, run, tests};
use crate::master::Received;

tests![full_disk_is_reported_only_to_a_master_that_accepts_conditions_and_clears];

fn confirm(fixture: &Fixture, agent: &Upid, accepts_conditions: Option<bool>) {
    let message = SlaveRegisteredMessage { slave_id: AGENT_ID.into(), connection: None };
    let extension = ConfirmationExtension { accepts_conditions };
    let (agent, bytes) = (agent.clone(), [message.encode_wire(), protobuf::encode(&extension)].concat());
    fixture.master.pid.tell(move |_, cx| cx.send_raw(&agent, SlaveRegisteredMessage::wire_name(), bytes));
}

async fn until_disk_is_reported(fixture: &mut Fixture, is_full: bool) {
    loop {
        if let (_, Received::Conditions(all)) = fixture.master.next().await
            && all.iter().any(|it| it.kind() == Kind::DiskFull && it.prevents_launches()) == is_full
        {
            return;
        }
    }
}

fn full_disk_is_reported_only_to_a_master_that_accepts_conditions_and_clears() {
    run(|mut fixture| async move {
        let Some(disk) = SmallDisk::mount(&fixture.work_dir(), 64) else { return };
        let flags = AgentFlags { registration_backoff_factor: Duration::ZERO, ..fixture.flags() };
        let _agent = fixture.agent(flags).await;
        let (agent, _) = fixture.master.next().await;
        disk.fill();
        confirm(&fixture, &agent, Some(true));
        until_disk_is_reported(&mut fixture, true).await;

        // The first pong follows what was already on its way, and the second one the response to the confirmation.
        for is_after_first_pong in [false, true] {
            confirm(&fixture, &agent, None);
            fixture.master.send(&agent, PingSlaveMessage { connected: true });
            loop {
                match fixture.master.next().await {
                    (_, Received::Pong) => break,
                    (_, Received::Conditions(all)) => assert!(!is_after_first_pong, "{all:?}"),
                    _ => {}
                }
            }
        }

        confirm(&fixture, &agent, Some(true));
        until_disk_is_reported(&mut fixture, true).await;
        disk.free();
        until_disk_is_reported(&mut fixture, false).await;
    });
}
