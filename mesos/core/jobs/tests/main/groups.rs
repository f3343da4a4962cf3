//! Init steps, sidecars and files.

use mesos_api::v1::TaskState;
use mesos_job_api::Change;
use mesos_jobs::{Error, Event};
use mesos_resources::Resources;
use mesos_task_options::TaskOptions;
use mesos_task_options::messages::{Report, Service};

use crate::harness::Harness;
use crate::images::variables;

const BACKEND: &str = "command = 'db'; ports.sql = 0";

fn user_of(job: &str, on_change: &str) -> String {
    let template = format!(r#"{{{{ endpoints("{job}", "sql") | join }}}}"#);
    format!("{BACKEND}; files = [{{ path = 'conf', on_change = '{on_change}', template = '{template}' }}]")
}

fn large_cluster() -> Harness {
    let mut harness = Harness::new(&[]);
    let resources = Resources::parse("cpus:4;mem:4096;disk:4096;ports:[1000-1099]", "*").unwrap();
    harness.cluster.agents.insert("a".to_owned(), resources);
    harness
}

/// Responds to the latest message as its executor would, and returns the message.
fn confirm(harness: &mut Harness, needs_restart: bool) -> Service {
    let (executor, service) = std::mem::take(&mut harness.cluster.messages).pop().expect("a message");
    let report = Report { hashes: [(service.job.clone(), service.hash)].into(), needs_restart, error: None };
    harness.send(Event::Message(executor.into(), report.encode())).run(1);
    service
}

#[test]
fn group_shares_the_user_the_variables_and_the_volumes() {
    let mut harness = large_cluster();
    harness.apply(
        "command = 'main'; role = 'db'; user = 'ann'; env.A = 'a'; secrets.KEY.value = 'hidden'; \
         volumes = [{ path = 'data', size = 10 }, { path = 'tmp', temporary = true }]; \
         init = [{ name = 'prepare', command = 'first' }]; \
         sidecars = [{ name = 'ship', command = 'beside', env.B = 'b' }]; \
         files = [{ path = 'conf', template = '{{ secrets.KEY }}' }]",
    );
    harness.run(3);
    let group = &harness.cluster.groups[0];
    let [main, init, sidecar] = &group.task_group.tasks[..] else { panic!("expected three tasks") };
    assert_eq!([&init.task_id.value, &sidecar.task_id.value], ["job.0.1.prepare", "job.0.1.ship"]);
    let order = TaskOptions::of(main).unwrap().unwrap().group.unwrap();
    assert_eq!((order.init.len(), order.sidecars.len(), order.directories, order.files.len()), (1, 1, 1, 1));
    assert_eq!((variables(sidecar)["A"], variables(sidecar)["B"]), ("a", "b"));
    let mounts = sidecar.container.as_ref().unwrap().volumes.iter().map(|volume| &volume.container_path);
    assert_eq!(Vec::from_iter(mounts), ["data", "tmp", "conf"]);
    let executor = group.executor.command.as_ref().unwrap();
    assert_eq!(executor.user(), "ann");
    assert_eq!(executor.environment.as_ref().unwrap().variables[0].name, "MESOS_TEMPLATE_SECRET_KEY");
    assert!(!String::from_utf8_lossy(main.data()).contains("hidden"));
}

#[test]
fn endpoints_are_sent_until_they_are_confirmed_and_again_after_a_change() {
    let mut harness = large_cluster();
    harness.apply_named("db", BACKEND).apply(&user_of("db", "SIGHUP")).run(10);
    assert!(harness.cluster.messages.len() > 1, "a lost message is repeated");
    assert_eq!(confirm(&mut harness, false).tasks[0].task_id, "db.0.1");
    harness.run(100);
    assert!(harness.cluster.messages.is_empty());

    harness.try_change("db", Change::Scale { count: 2 }).unwrap();
    harness.run(1);
    assert_eq!(confirm(&mut harness, false).tasks.len(), 2);
    harness.fail_over(0).run(1);
    assert_eq!(confirm(&mut harness, false).tasks.len(), 2);
    harness.run(100);
    assert!(harness.cluster.messages.is_empty() && harness.tasks().contains(&"job.0.2".to_owned()));
}

#[test]
fn task_with_an_outdated_file_is_replaced_without_a_gap() {
    let mut harness = large_cluster();
    harness.apply_named("db", BACKEND).apply(&user_of("db", "restart")).run(15);
    confirm(&mut harness, false);
    harness.end_task("db.0.1", TaskState::TaskKilled).run(2);
    confirm(&mut harness, true);
    for _ in 0..30 {
        harness.tick(&mut |harness, _| assert_eq!(harness.summary().healthy, 1));
    }
    assert_eq!(harness.tasks(), ["db.0.3", "job.0.4"]);
    assert_eq!(harness.summary().version, 1);
}

#[test]
fn outdated_file_replaces_no_stable_task_while_canaries_await_promotion() {
    let mut harness = large_cluster();
    let lines = format!("{}; count = 2; update.canaries = 1", user_of("db", "restart"));
    harness.apply_named("db", BACKEND).apply(&lines).run(30);
    harness.apply(&format!("{lines}; env.V = '2'")).run(30);
    let tasks = harness.tasks();
    harness.cluster.messages.retain(|(executor, _)| executor.starts_with("job.1."));
    confirm(&mut harness, true);
    harness.run(100);
    assert_eq!(harness.tasks(), tasks);
    assert!(harness.reason().contains("its files have changed"), "{}", harness.reason());
    harness.change(Change::Promote {}).run(60);
    assert_eq!(harness.summary().done, 2);
}

#[test]
fn unknown_endpoints_and_restart_cycles_are_refused() {
    let mut harness = large_cluster();
    harness.apply_named("db", BACKEND).apply(&user_of("db", "restart"));
    for (name, lines, expected) in [
        ("web", user_of("nothing", "SIGHUP"), "there is no job 'nothing'"),
        ("web", user_of("db", "SIGHUP").replace("\"sql\"", "\"x\""), "job 'db' has no port 'x'"),
        ("web", user_of("web", "restart"), "the restarts form a cycle: web -> web"),
        ("db", user_of("job", "restart"), "the restarts form a cycle: db -> job -> db"),
    ] {
        let Error::Field(problem) = harness.refusal(name, &lines) else { panic!("{lines}") };
        assert_eq!((&*problem.field, problem.template_line), ("files[0].template", Some(1)));
        assert!(problem.text.starts_with(expected), "{problem}");
    }
    harness.apply_named("db", &user_of("job", "SIGHUP"));
}

#[test]
fn another_team_can_neither_use_the_endpoints_nor_share_the_dns_name() {
    let mut harness = large_cluster();
    harness.apply_named("db", BACKEND);
    for (name, lines) in [("web", user_of("db", "SIGHUP")), ("DB", BACKEND.to_owned())] {
        let outcome = harness.apply_as("ann", name, &lines);
        assert!(matches!(outcome, Err(Error::Field(_))), "{name}: {outcome:?}");
    }
}
