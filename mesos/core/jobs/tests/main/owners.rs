//! Names, limits and authors on a server that teams share.

use mesos_job_api::Change;

use crate::harness::Harness;

const DATABASE: &str = "command = 'a'; ports.sql = 0";

fn purge(harness: &mut Harness, name: &str) {
    harness.try_change(name, Change::Stop { purge: true }).unwrap();
    harness.run(30);
    harness.fail_over(0).run(5);
}

#[track_caller]
fn assert_only_ann_gets_the_name(harness: &mut Harness, lines: &str) {
    let error = harness.apply_as("bob", "db", DATABASE).unwrap_err().to_string();
    assert!(error.contains("belongs to an earlier job") && !error.contains("ann"), "{error}");
    harness.apply_as("ann", "db", lines).unwrap();
}

#[test]
fn name_of_a_lost_log_stays_with_its_tasks() {
    let mut harness = Harness::new(&["a"]);
    harness.apply_as("ann", "db", DATABASE).unwrap();
    harness.run(15);
    let tasks = harness.tasks();
    harness.restore(Vec::new()).run(100);
    assert_only_ann_gets_the_name(&mut harness, DATABASE);
    harness.run(15);
    assert_eq!(harness.tasks(), tasks);
}

#[test]
fn name_of_a_purged_job_stays_with_its_volumes() {
    let mut harness = Harness::new(&["a"]);
    let lines = format!("{DATABASE}; role = 'r'; volumes = [{{ path = 'data', size = 10 }}]");
    harness.apply_as("ann", "db", &lines).unwrap();
    harness.run(15);
    purge(&mut harness, "db");
    assert_only_ann_gets_the_name(&mut harness, &lines);
}

#[test]
fn name_of_a_lost_log_stays_with_its_volumes() {
    let mut harness = Harness::new(&["a"]);
    let lines = format!("{DATABASE}; role = 'r'; volumes = [{{ path = 'data', size = 10 }}]");
    harness.apply_as("ann", "db", &lines).unwrap();
    harness.run(15);
    purge(&mut harness, "db");
    harness.restore(Vec::new()).run(100);
    assert_only_ann_gets_the_name(&mut harness, &lines);
}

#[test]
fn name_of_a_purged_job_stays_while_files_use_it() {
    let mut harness = Harness::new(&["a"]);
    harness.apply_as("ann", "db", DATABASE).unwrap();
    let client =
        r#"command = 'a'; files = [{ path = 'f', template = '{{ endpoints("db", "sql") | length }}' }]"#;
    harness.apply_as("ann", "client", client).unwrap();
    harness.run(15);
    purge(&mut harness, "db");
    assert_only_ann_gets_the_name(&mut harness, DATABASE);
    purge(&mut harness, "db");
    purge(&mut harness, "client");
    harness.apply_as("bob", "db", DATABASE).unwrap();
}

#[test]
fn role_with_a_limit_leaves_room_on_the_server() {
    let mut harness = Harness::new(&["a"]);
    harness.cluster.limits.insert("r".to_owned(), 1);
    let yearly = |role: &str, count: u32| {
        format!(
            "role = '{role}'; kind = 'scheduled'; schedule.cron = '0 0 1 6 *'; command = 'a'; count = {count}"
        )
    };
    harness.apply_as("ann", "small", "role = 'r'; command = 'a'; count = 2").unwrap();
    harness.run(1);
    let error = harness.fail_over(0).apply_as("ann", "large", &yearly("r", 99_998)).unwrap_err();
    assert!(error.to_string().contains("the master has not responded yet"), "{error}");
    harness.run(15);
    let error = harness.apply_as("ann", "large", &yearly("r/sub", 49_999)).unwrap_err();
    assert!(error.to_string().contains("at most 50000 instances"), "{error}");
    harness.apply_as("ann", "large", &yearly("r", 49_998)).unwrap();
    harness.apply_as("bob", "other", &yearly("s", 50_000)).unwrap();
    harness.apply_as("ann", "large", &yearly("r", 49_998)).unwrap();
}

#[test]
fn history_keeps_authors_through_a_takeover_and_hides_foreign_versions() {
    let mut harness = Harness::new(&["a"]);
    for user in ["ann", "bob"] {
        let change = Change::apply(crate::harness::named_spec("db", &format!("user = '{user}'; {DATABASE}")));
        harness
            .scheduler
            .change_by(Some(user.to_owned()), "db", change, &|_| true, harness.cluster.now)
            .unwrap();
    }
    harness.try_change("db", Change::Scale { count: 2 }).unwrap();
    harness.run(5);
    harness.fail_over(0).run(5);
    let authors = |visible: mesos_jobs::Permission<'_>| -> Vec<String> {
        harness
            .scheduler
            .history("db", visible)
            .unwrap()
            .versions
            .into_iter()
            .flat_map(|it| it.author)
            .collect()
    };
    assert_eq!(authors(&|_| true), ["bob", "ann"]);
    assert_eq!(authors(&|spec| spec.user.as_deref() == Some("bob")), ["bob"]);
}
