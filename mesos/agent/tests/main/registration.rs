//! Tests of registration with the master.

use std::time::Duration;

use mesos_agent::{Agent, AgentFlags};
use mesos_api::internal::{PingSlaveMessage, ShutdownMessage};

use crate::fixture::{AGENT_ID, Fixture, agent_pid, paused, run, tests};
use crate::master::{Master, Received};

tests![
    registration_is_retried_until_the_master_responds,
    agent_reregisters_after_a_ping_timeout,
    agent_reregisters_if_the_master_considers_it_disconnected,
    agent_exits_on_a_shutdown_message,
    agent_that_leaves_during_registration_unregisters,
    leaving_agent_waits_for_the_master_until_a_timeout,
];

fn registration_is_retried_until_the_master_responds() {
    paused(|mut fixture| async move {
        fixture.agent(fixture.flags()).await;
        for _ in 0..3 {
            while fixture.master.received.is_empty() {
                fixture.clock.advance(Duration::from_millis(100)).await;
                tokio::task::yield_now().await;
            }
            let (_, received) = fixture.master.next().await;
            let Received::Register(message) = received else { panic!("{received:?}") };
            assert_eq!(message.version.as_deref(), Some(mesos_daemon::version::MESOS_VERSION));
            assert!(message.slave.id.is_none());
        }
        fixture.clock.resume();
        let (agent, _) = fixture.master.register().await;
        assert_eq!(agent.id(), "slave(1)");
        let info = fixture.work_dir().join("meta/slaves/S0/slave.info");
        crate::fixture::until(|| info.exists()).await;
    });
}

fn agent_reregisters_after_a_ping_timeout() {
    paused(|mut fixture| async move {
        fixture.clock.resume();
        let agent = fixture.registered().await;
        // The agent may have sent more registration attempts before the response arrived.
        fixture.master.send(&agent_pid(&agent), PingSlaveMessage { connected: true });
        while !matches!(fixture.master.next().await, (_, Received::Pong)) {}
        fixture.clock.pause();
        let before = fixture.clock.now();
        let message = loop {
            fixture.clock.advance(Duration::from_secs(5)).await;
            tokio::time::sleep(Duration::from_millis(2)).await;
            if let Ok((_, Received::Reregister(message))) = fixture.master.received.try_recv() {
                break message;
            }
        };
        assert!(fixture.clock.now() - before >= Duration::from_secs(75));
        assert_eq!(message.slave.id.map(|id| id.value).as_deref(), Some("S0"));
    });
}

fn agent_reregisters_if_the_master_considers_it_disconnected() {
    paused(|mut fixture| async move {
        fixture.clock.resume();
        let agent = fixture.registered().await;
        // The agent applies its registration asynchronously, so keep pinging.
        loop {
            fixture.master.send(&agent_pid(&agent), PingSlaveMessage { connected: false });
            match fixture.master.next().await {
                (_, Received::Reregister(_)) => break,
                (_, Received::Pong | Received::Register(_)) => {}
                (_, received) => panic!("{received:?}"),
            }
        }
    });
}

fn agent_exits_on_a_shutdown_message() {
    paused(|mut fixture| async move {
        fixture.clock.resume();
        let agent = fixture.registered().await;
        fixture.master.send(&agent_pid(&agent), ShutdownMessage { message: Some("gone".into()) });
        agent.finished().await.unwrap();
    });
}

/// Makes the agent leave while running `master`, and returns the agent's final message.
async fn leave_and_receive(fixture: &mut Fixture, agent: &Agent, master: impl FnOnce(&Master)) -> Received {
    let request = async {
        master(&fixture.master);
        loop {
            match fixture.master.next().await {
                (_, Received::Register(_) | Received::Reregister(_) | Received::Pong) => {}
                (_, received) => return received,
            }
        }
    };
    tokio::join!(agent.leave(), request).1
}

fn agent_that_leaves_during_registration_unregisters() {
    run(|mut fixture| async move {
        let unregistered =
            |received: &Received| matches!(received, Received::Unregister(id) if id == AGENT_ID);
        let eager =
            |fixture: &Fixture| AgentFlags { registration_backoff_factor: Duration::ZERO, ..fixture.flags() };
        // The agent has no ID yet.
        let agent = fixture.agent(eager(&fixture)).await;
        let (pid, request) = fixture.master.next().await;
        let received =
            leave_and_receive(&mut fixture, &agent, |master| assert!(master.admit(&pid, &request))).await;
        assert!(unregistered(&received), "{received:?}");

        // The agent has an ID but cannot checkpoint it.
        fixture.crash().await;
        let info = fixture.work_dir().join("meta/slaves/S0/slave.info");
        std::fs::create_dir_all(&info).unwrap();
        let agent = fixture.registered().await;
        fixture.master.send(&agent_pid(&agent), PingSlaveMessage { connected: true });
        while !matches!(fixture.master.next().await, (_, Received::Pong)) {}
        let received = leave_and_receive(&mut fixture, &agent, |_| ()).await;
        assert!(unregistered(&received), "{received:?}");

        // The agent is reregistering after a crash.
        std::fs::remove_dir(&info).unwrap();
        fixture.crash().await;
        fixture.registered().await;
        crate::fixture::until(|| fixture.work_dir().join("meta/slaves/latest").exists()).await;
        fixture.crash().await;
        let agent = fixture.agent(eager(&fixture)).await;
        let (pid, request) = loop {
            let (pid, request) = fixture.master.next().await;
            if matches!(request, Received::Reregister(_)) {
                break (pid, request);
            }
        };
        let received =
            leave_and_receive(&mut fixture, &agent, |master| assert!(master.admit(&pid, &request))).await;
        assert!(unregistered(&received), "{received:?}");
    });
}

fn leaving_agent_waits_for_the_master_until_a_timeout() {
    paused(|mut fixture| async move {
        fixture.clock.resume();
        let agent = fixture.agent(fixture.flags()).await;
        fixture.master.next().await;
        fixture.clock.pause();
        let before = fixture.clock.now();
        let passing = async {
            loop {
                fixture.clock.advance(Duration::from_millis(500)).await;
                tokio::task::yield_now().await;
            }
        };
        tokio::select! {
            () = agent.leave() => {}
            () = passing => {}
        }
        assert!(fixture.clock.now() - before >= Duration::from_secs(5));
    });
}
