//! Crash tests: `kill -9` before each step of startup, pull, provisioning, launch, destroy and image removal,
//! followed by recovery.
//!
//! The steps are discovered automatically: they are the system calls through which the [`victim`] and its
//! puller change state. After each kill, running containers must survive and the store must be intact. Once
//! everything that the next agent knows about has been removed, the [`machine`] must be back in its original
//! state. `.ci/crash-points` tries every crash point; on its own, this test tries a few.

mod machine;
pub(crate) mod victim;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use mesos_api::v1::ContainerId;
use mesos_provisioner::Prune;
use mesos_testing::{Access, Leftovers, Registry, TestImage};
use tokio::task::JoinSet;
use tokio::time::timeout;

use super::Cgroups;
use super::networks::has_plugins;
use crate::fixture::{self, exited, nested, signalled};
use machine::{Agent, Machine};

fixture::tests![
    killed_agent_leaks_nothing_and_loses_nothing,
    images_are_removed_while_fifty_containers_start_and_stop
];

/// One in this many crash points is tried, unless `MESOS_TEST_CRASH_STRIDE` overrides it.
const STRIDE: usize = 61;

/// A script that succeeds if both layers of the image are intact.
const CHECK_IMAGE: &str = "test \"$(cat /etc/os-release /second)\" = 'ID=mesos-test\ntwo' && test ! -e /gone";

/// Runs a test alongside a container of another image, which must be unaffected.
fn with_bystander(test: impl AsyncFnOnce(&Machine)) {
    if !nix::unistd::geteuid().is_root() {
        return mesos_testing::skip("container isolation requires root");
    }
    let (true, Some(image), Some(registry)) =
        (has_plugins(), TestImage::new(), Registry::start(Access::default()))
    else {
        return;
    };
    // Use two formats, so that the images share no layers.
    registry.push(&image, "bystander:1", "v2s1");
    registry.push(&image, "victim:1", "v2s2");
    let (directory, cgroups) = (tempfile::tempdir().unwrap(), Cgroups::new());
    let machine = Machine::new(directory.path(), &cgroups.0, &registry.host());
    let _guard = (machine::Mounts(directory.path()), Leftovers(directory.path().display().to_string()));
    tokio::runtime::Runtime::new().unwrap().block_on(async {
        let bystander = ContainerId::from("bystander");
        let agent = machine.agent().await;
        let script = format!("trap : TERM; sleep 86400 & wait; {CHECK_IMAGE}");
        agent.launch(&bystander, "bystander", &script).await;
        agent.stop().await;

        test(&machine).await;

        let agent = machine.agent().await;
        assert_eq!(
            agent.containerizer.kill(&bystander, mesos_linux_containerizer::Signal::SIGTERM).await,
            Ok(true)
        );
        assert_eq!(agent.containerizer.wait(&bystander).await, Ok(Some(exited(0))));
        agent.stop().await;
    });
}

fn killed_agent_leaks_nothing_and_loses_nothing() {
    let mut leaks = 0;
    with_bystander(async |machine| leaks = try_points(machine).await);
    assert_eq!(leaks, 0);
}

fn images_are_removed_while_fifty_containers_start_and_stop() {
    with_bystander(async |machine| {
        let (before, agent) = (machine.inventory(), Arc::new(machine.agent().await));
        let prune = async || agent.provisioner.prune(Prune::default()).await.unwrap();
        let live = |agent: Arc<Agent>, id: ContainerId| async move {
            agent.launch(&id, "victim", CHECK_IMAGE).await;
            assert_eq!(agent.containerizer.wait(&id).await, Ok(Some(exited(0))));
            agent.containerizer.remove(&id).await.unwrap();
        };
        // The image is unused between waves.
        for _ in 0..5 {
            let ids = (0..10).map(|number| ContainerId::from(number.to_string().as_str()));
            let mut wave: JoinSet<()> = ids.map(|id| live(Arc::clone(&agent), id)).collect();
            while !wave.is_empty() {
                prune().await;
                if let Ok(Some(lived)) = timeout(Duration::from_millis(10), wave.join_next()).await {
                    lived.unwrap();
                }
            }
        }
        live(Arc::clone(&agent), "last".into()).await;
        let (full, report) = (machine.bytes_of_layers(), prune().await);
        assert_eq!((report.removed.len(), report.freed_bytes), (1, full - machine.bytes_of_layers()));
        assert_eq!(machine.inventory_within(&before).await.difference(&before).next(), None);
        agent.stop().await;
    });
}

/// Tries the crash points, prints the findings, and returns the number of leaks.
async fn try_points(machine: &Machine) -> usize {
    let number = |name| std::env::var(name).map_or(STRIDE, |text| text.parse().unwrap());
    let (first, stride) = (number("MESOS_TEST_CRASH_FIRST"), number("MESOS_TEST_CRASH_STRIDE"));
    let mut before = machine.inventory();
    let (mut tried, mut leaks) = (BTreeMap::<String, usize>::new(), 0);
    for point in (first..).step_by(stride) {
        let Some(crash) = victim::kill_at(machine, point) else { break };
        println!("{crash:?}");
        let agent = machine.agent().await;
        check_and_clean_up(machine, &agent, &crash).await;
        let after = machine.inventory_within(&before).await;
        agent.stop().await;
        for leak in after.difference(&before) {
            println!("{crash:?} leaks {leak}");
            leaks += 1;
        }
        let lost: Vec<_> = before.difference(&after).filter(|what| what.contains("bystander")).collect();
        assert!(lost.is_empty(), "{crash:?} loses {lost:?}");
        before = after;
        *tried.entry(crash.phase).or_default() += 1;
    }
    println!("points tried: {} {tried:?}; leaks found: {leaks}", tried.values().sum::<usize>());
    assert!(!tried.is_empty());
    leaks
}

/// Checks the state that the victim left and removes it using the operations available to an operator.
async fn check_and_clean_up(machine: &Machine, agent: &Agent, crash: &victim::Crash) {
    let (id, containerizer) = (ContainerId::from("victim"), &agent.containerizer);
    if crash.phase == victim::NESTING {
        let probe = nested(&id, "probe");
        agent.launch(&probe, "victim", CHECK_IMAGE).await;
        assert_eq!(containerizer.wait(&probe).await, Ok(Some(exited(0))), "{crash:?}");
    }
    let end = containerizer.destroy(&id).await.unwrap();
    if [victim::NESTING, victim::DESTROYING].contains(&crash.phase.as_str()) {
        assert_eq!(end, Some(signalled(9)), "{crash:?}");
    }
    // Both the ID and whatever remains of the image must be reusable.
    if machine.has_more_than_one_image() {
        agent.launch(&id, "victim", CHECK_IMAGE).await;
        assert_eq!(containerizer.wait(&id).await, Ok(Some(exited(0))), "{crash:?}");
    }
    containerizer.remove(&id).await.unwrap();
    agent.provisioner.prune(Prune::default()).await.unwrap();
}
