//! The checks that all changes share, and what rollbacks and stops must leave alone.

use mesos_job_api::view::JobState;
use mesos_job_api::{Change, Volumes};

use crate::harness::Harness;

const BACK: Change = Change::Rollback { version: None, volumes: Volumes::MustStay };

#[test]
fn rollback_and_resumption_check_fixed_ports() {
    let mut harness = Harness::new(&["a", "b"]);
    harness.apply("command = 'one'; ports.http = 1000").run(20);
    harness.apply("command = 'two'").run(30);
    harness.apply_named("stopped", "command = 'a'; ports.http = 1000").run(20);
    harness.try_change("stopped", Change::Stop { purge: false }).unwrap();
    harness.apply_named("proxy", "command = 'a'; kind = 'system'; ports.http = 1000").run(20);
    for (job, change) in
        [("job", BACK), ("stopped", Change::Scale { count: 1 }), ("stopped", Change::Restart { pull: false })]
    {
        let refusal = harness.try_change(job, change).unwrap_err().to_string();
        assert!(refusal.contains("job 'proxy' has port 1000"), "{refusal}");
    }
}

#[test]
fn job_that_already_breaks_a_rule_stays_operable() {
    let mut harness = Harness::new(&["a", "b"]);
    let lines = r#"command = 'a'; files = [{ path = 'f', template = '{{ endpoints("db", "sql") }}' }]"#;
    harness.apply_named("db", "command = 'a'; ports.sql = 0").apply(lines).run(20);
    harness.try_change("db", Change::Stop { purge: true }).unwrap();
    harness.run(20);
    assert!(harness.refusal("job", lines).to_string().contains("there is no job 'db'"));
    harness.change(Change::Scale { count: 2 }).change(Change::Restart { pull: false });
}

#[test]
fn names_and_agents_are_checked() {
    let mut harness = Harness::new(&["a"]);
    harness.apply("command = 'a'; role = 'r'; volumes = [{ path = 'data', size = 1 }]").run(20);
    assert!(harness.refusal("Job", "command = 'a'").to_string().contains("differs only in case"));
    let refusal =
        harness.try_change("job", Change::Pin { instance: 0, agent: "nonsense".to_owned() }).unwrap_err();
    assert!(refusal.to_string().contains("knows no agent 'nonsense'"), "{refusal}");
}

#[test]
fn rollback_respects_keep_count() {
    let mut harness = Harness::new(&["a", "b"]);
    for command in ["one", "two", "three"] {
        harness.apply(&format!("command = '{command}'; keep_count = true")).run(30);
    }
    harness.change(Change::Scale { count: 3 }).run(30);
    harness.fail_over(0).change(BACK).run(60);
    assert_eq!(harness.commands(), "two two two");
}

#[test]
fn only_a_promotion_spreads_a_canary() {
    let lines = |command| format!("command = '{command}'; count = 3; update.canaries = 1");
    let mut harness = Harness::new(&["a", "b"]);
    harness.apply(&lines("old")).run(30);
    harness.apply(&lines("new")).run(30);
    for pause in [Change::Stop { purge: false }, Change::Scale { count: 0 }] {
        harness.change(pause).run(30);
        assert!(harness.try_change("job", Change::Promote {}).is_err());
        harness.change(Change::Scale { count: 3 }).run(30);
        assert_eq!(
            (harness.commands().as_str(), harness.state()),
            ("new old old", JobState::AwaitingPromotion)
        );
    }
    harness.change(Change::Promote {}).run(60);
    let tasks = harness.tasks();
    harness.change(Change::Restart { pull: false }).run(30);
    harness.change(BACK).run(30);
    assert_eq!((harness.commands().as_str(), harness.tasks()), ("new new new", tasks));
}
