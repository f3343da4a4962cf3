//! Three real job servers on the simulated cluster, with clients that keep changing jobs.

mod connection;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use connection::{Driver, Handle};
use libprocess::{Node, Upid};
use libprocess_test::{Boot, NodeId, Simulation, find, sweep};
use mesos_api::v1::{FrameworkInfo, TaskInfo};
use mesos_cluster::TaskDetail;
use mesos_job_api::spec::Kind;
use mesos_job_api::view::{JobState, Status};
use mesos_job_api::{Change, Spec};
use mesos_job_server::{Connector, InventoryReader, Parts, Server};
use mesos_jobs::{InventoryError, Scope};
use parking_lot::Mutex;

use crate::cluster::{Cluster, Running, Shape, start_log};
use crate::election::{ENSEMBLE, Election, Ensemble, MASTER_SESSION, OTHER_SESSION};
use crate::faults;
use crate::ledger::SharedLedger;
use crate::operator::Operator;
use crate::supervision::now;

#[derive(Default)]
struct History {
    is_closed: bool,
    changes: u64,
    /// The number of the latest acknowledged change of each job.
    acknowledged: BTreeMap<String, u64>,
    /// The launched tasks for each scheduled time.
    runs: BTreeMap<String, Vec<String>>,
}

type SharedHistory = Arc<Mutex<History>>;

fn add_servers(sim: &mut Simulation, cluster: &mut Cluster, history: &SharedHistory, quorum: usize) {
    let own_ensemble =
        sim.node("job-zookeeper", |boot| drop(boot.node.spawn_as(ENSEMBLE, Ensemble::default())));
    let [own_ensemble, ensemble] = [own_ensemble, cluster.zookeeper].map(|id| sim.address(id));
    let members = Arc::new(OnceLock::<(Vec<NodeId>, Vec<Upid>)>::new());
    for number in 0..3 {
        let (members, running, ledger, history) =
            (members.clone(), cluster.running.clone(), cluster.ledger.clone(), history.clone());
        cluster.schedulers.push(sim.add(&format!("job-server-{number}"), move |boot| {
            let (ids, replicas) = members.get().unwrap();
            let election = Arc::new(Election::start(&boot.node, own_ensemble, MASTER_SESSION, boot.seed));
            let masters = Election::start(&boot.node, ensemble, OTHER_SESSION, boot.seed);
            let parts = Parts {
                id: boot.seed.to_string(),
                framework: FrameworkInfo {
                    name: "jobs".into(),
                    user: "nobody".into(),
                    ..FrameworkInfo::default()
                },
                log: start_log(boot, replicas, quorum),
                election: mesos_job_server::Election { contender: election.clone(), detector: election },
                rejoin: None,
                has_own_agents: false,
                inventory: inventory(boot, running.clone()),
                connector: connector(boot, masters, ledger.clone(), history.clone()),
            };
            let server = Server::start_with(&boot.node, parts);
            drop(boot.node.run(keep_changing(boot.node.clone(), server.clone(), history.clone())));
            running.lock().job_servers.insert(ids[number], server);
        }));
    }
    let replicas =
        cluster.schedulers.iter().map(|id| Upid::new("log-replica(1)", sim.address(*id))).collect();
    members.get_or_init(|| (cluster.schedulers.clone(), replicas));
}

fn connector(boot: &Boot, election: Election, ledger: SharedLedger, history: SharedHistory) -> Connector {
    let on_launch = move |task: &TaskInfo| {
        ledger.lock().launch(&task.task_id.value, "jobs", task.agent_id.clone(), true);
        let mut variables = task.command.iter().flat_map(|it| &it.environment).flat_map(|it| &it.variables);
        if let Some(time) = variables.find(|it| it.name == "MESOS_JOB_RUN_TIME") {
            history.lock().runs.entry(time.value().to_owned()).or_default().push(task.task_id.value.clone());
        }
    };
    let (node, restarts, mut connections) = (boot.node.clone(), boot.restarts, 0);
    Box::new(move |framework, events| {
        connections += 1;
        let driver = Driver {
            framework,
            events,
            election: election.clone(),
            on_launch: Box::new(on_launch.clone()),
            master: None,
            is_subscribed: false,
        };
        Box::new(Handle(node.spawn_as(&format!("driver-{restarts}-{connections}"), driver).unwrap()))
    })
}

/// Reads the inventory directly from a master that has agents, in place of the HTTP request.
fn inventory(boot: &Boot, running: Arc<Mutex<Running>>) -> InventoryReader {
    let node = boot.node.clone();
    Box::new(move |scope| {
        let detail = if scope == Scope::Everything { TaskDetail::Full } else { TaskDetail::Ids };
        let snapshots: Vec<_> = running.lock().masters.values().map(|it| it.master.snapshot()).collect();
        let clock = node.clock().clone();
        node.run(async move {
            for snapshot in snapshots {
                if let Some(Ok(state)) = clock.timeout(Duration::from_secs(1), snapshot).await
                    && !state.agents.is_empty()
                {
                    return Ok(mesos_jobs::ClusterView {
                        state: state.inventory(&|_| true, &|_| true, detail),
                        directory: None,
                    });
                }
            }
            Err(InventoryError::Unavailable("no master has agents".to_owned()))
        })
    })
}

async fn keep_changing(node: Node, server: Server, history: SharedHistory) {
    while node.clock().sleep(Duration::from_secs(3)).await.is_ok() && !history.lock().is_closed {
        let Ok(jobs) = server.read(|jobs, _| Ok(jobs.list(&|_| true))).await else { continue };
        history.lock().changes += 1;
        let number = history.lock().changes;
        let api = jobs.iter().find(|job| job.name == "api");
        let definition = match number % 7 {
            1 => "name = 'cron'\nkind = 'scheduled'\ncommand = 'finish'\nschedule.cron = '*/15 * * * * *'"
                .to_owned(),
            2 => format!(
                "name = 'web'\ncommand = 'serve'\ncount = {}\nupdate.auto_rollback = false",
                1 + number % 3
            ),
            3 if api.is_none() => "name = 'api'\ncommand = 'serve'\ncount = 2".to_owned(),
            // Without a health check, it would pass as healthy while a partition delays its failure.
            3 if api.is_some_and(|it| it.state == JobState::Running) => {
                "name = 'api'\ncommand = 'fail'\ncount = 2\nhealth.command = 'fail'".to_owned()
            }
            _ => format!("name = 'idle-{number}'\ncommand = 'serve'\ncount = 0"),
        };
        let spec = Arc::new(
            Spec::parse(&format!("{definition}\nresources.cpus = 1\nenv.CHANGE = '{number}'")).unwrap(),
        );
        let outcome = server.change(spec.name.clone(), Change::apply(spec.clone()), |_| true).await;
        // A broken version is meant to be rolled back.
        if outcome.is_ok() && spec.command.as_deref() != Some("fail") {
            history.lock().acknowledged.insert(spec.name.clone(), number);
        }
    }
}

/// Returns the leading server and its jobs.
fn leader(sim: &mut Simulation, cluster: &Cluster) -> Option<(NodeId, Vec<Status>)> {
    let servers = cluster.running.lock().job_servers.clone();
    servers.into_iter().find_map(|(id, server)| {
        let reply = sim.get(id)?.run(async move {
            server
                .read(|jobs, now| {
                    jobs.list(&|_| true).iter().map(|job| jobs.status(&job.name, &|_| true, now)).collect()
                })
                .await
        });
        Some((id, now(sim, reply)?.ok()?))
    })
}

/// Returns the jobs once the machines run exactly the tasks that each service should have.
fn converged(sim: &mut Simulation, cluster: &Cluster) -> Result<Vec<Status>, String> {
    let (_, jobs) = leader(sim, cluster).ok_or("no job server is the leader")?;
    let running: Vec<_> = cluster.machines.iter().flat_map(|machine| machine.tasks()).collect();
    for Status { summary, instances, .. } in jobs.iter().filter(|job| job.summary.kind == Kind::Service) {
        let real: BTreeSet<_> =
            running.iter().filter(|task| task.split('.').next() == Some(&summary.name)).collect();
        let known = instances.iter().flat_map(|it| &it.task_id).collect();
        if real != known
            || [real.len(), summary.healthy] != [summary.count as usize; 2]
            || summary.rollout.state.is_active()
        {
            return Err(format!("{real:?} are running for {summary:?} with {instances:?}"));
        }
    }
    Ok(jobs)
}

fn survive(sim: &mut Simulation, quorum: usize) {
    let shape =
        Shape { masters: 3, replicas: 0, quorum: 2, agents: 4, schedulers: Vec::new(), quotas: Vec::new() };
    let (mut cluster, history) = (Cluster::new(sim, shape), SharedHistory::default());
    add_servers(sim, &mut cluster, &history, quorum);
    faults::prepare(sim, &cluster);
    cluster.all().into_iter().for_each(|id| sim.start(id));
    cluster.run_until(sim, |_, _| {
        history.lock().acknowledged.get("web").copied().ok_or("no change was stored".to_owned())
    });
    for _ in 0..2 {
        match (leader(sim, &cluster), sim.random_range(0..8)) {
            (Some((id, _)), 0 | 1) => sim.isolate(id),
            (Some(_), 2) => cluster.schedulers.iter().for_each(|id| sim.crash(*id)),
            (Some((id, _)), changes) => sim.crash_at_change(id, changes),
            (None, _) => {}
        }
        faults::inject(sim, &cluster, &mut Operator::default(), 5);
    }
    history.lock().is_closed = true;
    let jobs = cluster.run_until(sim, converged);
    let (history, ledger) = (history.lock(), cluster.ledger.lock());
    for (name, number) in &history.acknowledged {
        let stored = jobs
            .iter()
            .find(|job| job.spec.name == *name)
            .and_then(|job| job.spec.env["CHANGE"].parse().ok());
        assert!(stored >= Some(*number), "change {number} of {name} was lost: found {stored:?}");
    }
    for tasks in history.runs.values() {
        assert!(
            tasks.iter().filter(|task| ledger.tasks[*task].started).count() <= 1,
            "a run was started twice: {tasks:?}"
        );
    }
}

#[test]
fn jobs_survive_the_faults_of_8_seeds() {
    sweep(0..8, |sim| survive(sim, 2));
}

/// The second of three leaders is an hour ahead, and the third is less than a minute behind the first.
#[test]
fn run_is_not_repeated_after_a_leader_with_a_wrong_clock() {
    sweep([16150], |sim| survive(sim, 2));
}

#[test]
#[ignore = "endurance run; see CONTRIBUTING.md"]
fn endurance_jobs_survive_the_faults_of_50_seeds() {
    sweep(0..50, |sim| survive(sim, 2));
}

#[test]
#[ignore = "long: cargo test --release -p mesos-testing --test cluster jobs -- --ignored --nocapture"]
fn jobs_survive_the_faults_of_10_000_seeds() {
    sweep(10_000..20_000, |sim| survive(sim, 2));
}

#[test]
fn simulation_detects_lost_state_without_a_majority_quorum() {
    let found = find(0..100, |sim| survive(sim, 1)).expect("no seed lost a change");
    assert!(["was lost", "twice"].iter().any(|text| found.message().contains(text)), "{found}");
}
