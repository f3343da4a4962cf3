//! Tests against simulated Apache Mesos 1.4 and 1.5 masters, whose messages are encoded from the wire format
//! tables.

use libprocess::{Context, Node, Process, Upid};
use mesos_agent::{Agent, AgentFlags};
use mesos_api::v1::{MasterInfo, executor::event::Type};
use mesos_testing::wire;
use serde_json::{Value, json};
use tokio::sync::mpsc;

use crate::fixture::{Executor, Fixture, run, send_update, tests, until};

tests![
    task_survives_a_failover_between_apache_masters,
    reconfigured_agent_requires_a_master_with_agent_update,
    agent_info_checkpoint_is_readable_by_apache_mesos,
];

const V1_4: &str = "1.4.1";
const V1_5: &str = "1.5.0";

struct Listener(mpsc::UnboundedSender<(&'static str, Vec<u8>)>);

impl Process for Listener {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        for name in ["RegisterSlave", "ReregisterSlave", "UpdateSlave", "StatusUpdate", "PongSlave"] {
            cx.install_raw(&full(name), move |listener, _cx, _from, body| {
                let _ = listener.0.send((name, body.to_vec()));
            });
        }
    }
}

fn full(name: &str) -> String {
    format!("mesos.internal.{name}Message")
}

struct Master {
    node: Node,
    pid: Upid,
    /// The `MasterInfo` that the master would publish in ZooKeeper.
    info: MasterInfo,
    received: mpsc::UnboundedReceiver<(&'static str, Vec<u8>)>,
}

impl Master {
    async fn start(version: &str) -> Self {
        let node = Node::builder().start().await.unwrap();
        let (sender, received) = mpsc::unbounded_channel();
        let pid = node.spawn_as("master", Listener(sender)).unwrap().upid().clone();
        let info = json!({"id": version, "ip": 16_777_343, "port": node.address().port(), "pid": pid.to_string(),
            "version": version, "capabilities": (version == V1_5).then(|| json!([{"type": "AGENT_UPDATE"}]))});
        let info = mesos_api::json::from_str(&info.to_string()).unwrap();
        Self { node, pid, info, received }
    }

    fn send(&self, agent: &Agent, name: &str, message: &Value) {
        self.node.send_raw(&self.pid, agent.upid(), &full(name), wire::encode(&full(name), message));
    }

    /// Returns the next message with this name. Skipped messages must also decode successfully.
    async fn receive(&mut self, wanted: &str) -> Value {
        loop {
            let (name, body) = self.received.recv().await.unwrap();
            let message = wire::decode(&full(name), &body);
            if name == wanted {
                return message;
            }
        }
    }

    /// Waits for a `Register` or `Reregister` message, confirms it, and returns it.
    async fn admit(&mut self, agent: &Agent, kind: &str) -> Value {
        let message = self.receive(&format!("{kind}Slave")).await;
        assert_eq!(message["version"], "1.5.3");
        for capability in ["MULTI_ROLE", "HIERARCHICAL_ROLE", "RESERVATION_REFINEMENT"] {
            assert!(message["agent_capabilities"].as_array().unwrap().contains(&json!({"type": capability})));
        }
        let response = json!({"slave_id": {"value": "S0"}, "connection": {"total_ping_timeout_seconds": 75}});
        self.send(agent, &format!("Slave{kind}ed"), &response);
        self.send(agent, "PingSlave", &json!({"connected": true}));
        message
    }

    /// Waits for an update with this state, and returns its acknowledgement.
    async fn update(&mut self, agent: &Agent, state: &str) -> Value {
        loop {
            let message = self.receive("StatusUpdate").await;
            // Apache Mesos aborts if the PID is missing.
            assert_eq!(message["pid"], agent.upid().to_string());
            let update = &message["update"];
            assert_eq!(update["uuid"], update["status"]["uuid"]);
            if update["status"]["state"] == state {
                return json!({"slave_id": update["slave_id"], "framework_id": update["framework_id"],
                    "task_id": update["status"]["task_id"], "uuid": update["uuid"]});
            }
        }
    }
}

fn reserved() -> Value {
    json!({"name": "cpus", "type": "SCALAR", "scalar": {"value": 1.0},
        "reservations": [{"type": "DYNAMIC", "role": "web", "principal": "ops"}]})
}

fn run_task(version: &str, registration: &Value) -> Value {
    let mut cpus = reserved();
    cpus["allocation_info"] = json!({"role": "web"});
    let versions = (version == V1_5).then(|| json!([{"uuid": registration["resource_version_uuid"]}]));
    json!({
        "framework": {"user": "nobody", "name": "old", "id": {"value": "F"}, "role": "web", "checkpoint": true},
        "pid": "@0.0.0.0:0",
        "resource_version_uuids": versions,
        "task": {"name": "t", "task_id": {"value": "t"}, "agent_id": {"value": "S0"}, "resources": [cpus],
            "executor": {"executor_id": {"value": "e"}, "framework_id": {"value": "F"},
                "command": {"value": "sleep 1000"}}},
    })
}

fn task_survives_a_failover_between_apache_masters() {
    for (before, after) in [(V1_4, V1_5), (V1_5, V1_4)] {
        run(|fixture| async move {
            let (mut first, mut second) = (Master::start(before).await, Master::start(after).await);
            let (agent, detector) = fixture.follower(fixture.flags()).await;
            detector.appoint(Some(first.info.clone()));
            let registration = first.admit(&agent, "Register").await;
            first.receive("PongSlave").await;
            first.send(&agent, "CheckpointResources", &json!({"resources": [reserved()]}));
            let launch = run_task(before, &registration);
            first.send(&agent, "RunTask", &launch);
            let mut executor = Executor::subscribe(&fixture, "e").await;
            assert_eq!(executor.kind().await, Some(Type::Subscribed));
            assert_eq!(executor.kind().await, Some(Type::Launch));
            send_update(&fixture, "e", "t", "TASK_RUNNING", 0x41).await;
            let running = first.update(&agent, "TASK_RUNNING").await;

            detector.appoint(Some(second.info.clone()));
            let report = second.admit(&agent, "Reregister").await;
            assert_eq!(report["slave"]["id"]["value"], "S0");
            assert_eq!(report["checkpointed_resources"], json!([reserved()]));
            assert_eq!(report["frameworks"], json!([launch["framework"]]));
            assert_eq!(report["executor_infos"], json!([launch["task"]["executor"]]));
            let task = &report["tasks"][0];
            assert_eq!(task["resources"], launch["task"]["resources"]);
            assert_eq!(task["status_update_state"], "TASK_RUNNING");
            assert_eq!(task["status_update_uuid"], running["uuid"]);
            assert_eq!(second.update(&agent, "TASK_RUNNING").await, running);
            // The agent sends the next update only if it understands this acknowledgement.
            second.send(&agent, "StatusUpdateAcknowledgement", &running);
            send_update(&fixture, "e", "t", "TASK_FINISHED", 0x42).await;
            second.update(&agent, "TASK_FINISHED").await;
            agent.stop().await;
        });
    }
}

/// Leaves the checkpoints of a registered agent in the work directory.
async fn was_registered(fixture: &mut Fixture) {
    fixture.registered().await;
    until(|| fixture.work_dir().join("meta/slaves/latest").exists()).await;
    fixture.crash().await;
}

fn reconfigured_agent_requires_a_master_with_agent_update() {
    run(|mut fixture| async move {
        was_registered(&mut fixture).await;
        let grown = |fixture: &Fixture| AgentFlags {
            resources: Some("cpus:3;mem:1024;disk:1024;ports:[31000-32000]".into()),
            reconfiguration_policy: "additive".into(),
            ..fixture.flags()
        };
        let old = Master::start(V1_4).await;
        let (agent, detector) = fixture.follower(grown(&fixture)).await;
        detector.appoint(Some(old.info.clone()));
        let reason = agent.finished().await.unwrap_err();
        assert!(format!("{reason:?}").contains("lacks the AGENT_UPDATE capability"), "{reason}");
        assert!(old.received.is_empty());
        // The change was not checkpointed, so both fixes work: reverting the flags and upgrading the master.
        for (version, flags, cpus) in [(V1_4, fixture.flags(), 2.0), (V1_5, grown(&fixture), 3.0)] {
            fixture.crash().await;
            let mut master = Master::start(version).await;
            let (_agent, detector) = fixture.follower(flags).await;
            detector.appoint(Some(master.info.clone()));
            assert_eq!(
                master.receive("ReregisterSlave").await["slave"]["resources"][0]["scalar"]["value"],
                cpus
            );
        }
    });
}

fn agent_info_checkpoint_is_readable_by_apache_mesos() {
    run(|mut fixture| async move {
        was_registered(&mut fixture).await;
        let file = std::fs::read(fixture.work_dir().join("meta/slaves/latest/slave.info")).unwrap();
        let info = wire::decode("mesos.SlaveInfo", &file[4..]);
        assert_eq!(info["id"]["value"], "S0");
        // Apache Mesos also compares this field.
        assert_eq!(info["checkpoint"], true);
    });
}
