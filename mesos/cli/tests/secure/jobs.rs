//! The job server under the secure profile.

use super::fixture::{ADMIN, Secure};
use crate::harness::until;

#[test]
fn job_server_grants_no_user_that_the_operator_lacks() {
    let Some(mut secure) = Secure::init("") else { return };
    secure.succeed(
        "security add-principal framework jobs --job-server --host 127.0.0.1 --user nobody --user root",
        &[],
    );
    secure.succeed("security add-principal operator viewer --read-only", &[]);
    secure.start(&[]);
    let server = secure.node("job serve", "127.0.0.1", &["--master", &secure.masters[0].address]);
    let [admin, viewer, agent] =
        [ADMIN, "security/operators/viewer", "security/agents/localhost"].map(|it| secure.client(Some(it)));
    until("the server", || (admin.get(&server, "/jobs/v1/jobs").0 == 200).then_some(()));
    for path in admin
        .routes(&server)
        .iter()
        .map(|path| path.replace(['{', '}'], ""))
        .filter(|path| path != "/jobs/health")
    {
        let excluded = if path == "/jobs/v1/discovery" { &admin } else { &agent };
        assert_eq!(
            [secure.client(None).post(&server, &path, "").0, excluded.post(&server, &path, "").0],
            [401, 403],
            "{path}"
        );
    }

    let report = secure.succeed("security check --job-server", &[&server.address]);
    assert_eq!(report, "daemons checked: 3, findings: 0\n");

    let (option, job) = (
        ["--server", &server.address],
        "name = 'web'\ncommand = 'id -un; exec sleep 1000'\nupdate.healthy_for = 0",
    );
    secure.scratch.file("web.toml", job);
    secure.scratch.file("root.toml", &format!("{job}\nuser = 'root'"));
    secure.succeed("job plan web.toml", &option);
    secure.succeed("job apply web.toml", &option);
    until("the output", || secure.succeed("job logs web", &option).find("nobody\n"));
    secure.fail(
        "job apply root.toml",
        &option,
        "with user 'root' and role '*': the principal lacks run_tasks;",
    );
    assert_eq!(viewer.post(&server, "/jobs/v1/backup", "").0, 403);
    secure.succeed("backup save copy", &option);
    assert!(agent.get(&server, "/jobs/v1/discovery").1.contains(r#""job":"web""#));
    let inventory = "/master/api/ext/v1/scheduler/inventory?name=jobs";
    let framework = secure.client(Some("security/frameworks/jobs"));
    assert!(framework.get(&secure.masters[0], inventory).1.contains("web.0.1"));
    assert!(!admin.get(&secure.masters[0], inventory).1.contains("web.0.1"));
    let [full, ids, invalid] = ["full", "ids", "all"]
        .map(|it| framework.get(&secure.masters[0], &format!("{inventory}&tasks={it}")));
    assert!(full.1.contains("mesos.jobs.definition"), "{full:?}");
    assert!(ids.1.contains("web.0.1") && !ids.1.contains("mesos.jobs.definition"), "{ids:?}");
    assert_eq!(invalid.0, 400);
    let (status, text) = viewer.get(&server, "/jobs/v1/jobs/web");
    assert_eq!([status, viewer.post(&server, "/jobs/v1/jobs/web/stop", "").0], [200, 403]);

    let framework = &serde_json::from_str::<serde_json::Value>(&text).unwrap()["framework_id"];
    let kill = serde_json::json!({ "type": "KILL_TASK", "kill_task": { "framework_id": { "value": framework }, "task_id": { "value": "web.0.1" } } });
    assert_eq!(
        [viewer, admin].map(|it| it.post(&secure.masters[0], "/api/ext/v1", &kill.to_string()).0),
        [403, 202]
    );
    secure.succeed("job stop web", &option);
}
