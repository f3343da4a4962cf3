//! The data of a secure cluster with one team, as `stored/generate_team.sh` wrote it with releases 0.1.2 and 0.1.3.

use serde_json::{Value, json};

use super::fixture::{ADMIN, Secure};
use crate::harness::{finish, until};

const RELEASES: [&str; 2] = ["0.1.2", "0.1.3"];

/// The work directories that [`Secure`] gives its daemons.
const MASTER_DIR: &str = "master-127.0.0.1";
const JOBS_DIR: &str = "job serve-127.0.0.1";

fn unpack(release: &str) -> Option<Secure> {
    println!("opening the data of {release}");
    let archive = format!("{}/tests/stored/release-{release}-team.tar.gz", env!("CARGO_MANIFEST_DIR"));
    let secure = Secure::empty()?;
    secure.shell(&format!("tar -xzf '{archive}' --no-same-owner"));
    Some(secure)
}

/// Runs a command of the team's member that must succeed, and returns its output.
#[track_caller]
fn as_member(secure: &Secure, words: &str, more: &[&str]) -> String {
    let finished = finish(&mut secure.command_of("ann", words, more));
    assert_eq!(finished.code, Some(0), "{words}: {finished:?}");
    finished.stdout
}

/// Starts the cluster with a new agent, and checks the content of the registry and of the job log.
fn check_logs(mut secure: Secure, release: &str) {
    secure.start(&[]);
    let admin = secure.client(Some(ADMIN));
    let weights: Value = serde_json::from_str(&admin.get(&secure.masters[0], "/weights").1).unwrap();
    assert_eq!(weights, json!([{ "role": "web", "weight": 2.5 }]));

    let server = secure.node("job serve", "127.0.0.1", &["--master", &secure.masters[0].address]);
    until("the job server", || (admin.get(&server, "/jobs/v1/jobs").0 == 200).then_some(()));
    let job = |words: &str| as_member(&secure, &format!("job {words} --server"), &[&server.address]);
    let status = |name: &str| serde_json::from_str::<Value>(&job(&format!("status {name} --json"))).unwrap();
    assert_eq!(status("server")["instances"][0]["task_id"], "server.0.3");
    assert_eq!(status("report")["runs"].as_array().unwrap().len(), 2);
    // Release 0.1.2 records no authors.
    let author = if release == "0.1.2" { Value::Null } else { json!("ann") };
    let history: Value = serde_json::from_str(&job("history report --json")).unwrap();
    assert_eq!(history["versions"][0]["author"], author);

    // The job's version, the team's user, a secret in the registry, and a secret in the job log.
    assert_eq!(job("run report"), "second daemon sesame mellon\n");
    job("rollback report --detach");
    assert_eq!(status("report")["spec"]["command"], "echo first $(id -un) $STORED $(cat inline)");
}

#[test]
fn registry_and_job_log_keep_secrets_tasks_versions_and_runs() {
    for release in RELEASES {
        let Some(secure) = unpack(release) else { return };
        secure.shell(&format!("mv master {MASTER_DIR} && mv jobs '{JOBS_DIR}'"));
        check_logs(secure, release);
    }
}

#[test]
fn backup_restores_secrets_tasks_versions_and_runs() {
    for release in RELEASES {
        let Some(secure) = unpack(release) else { return };
        secure.succeed(
            "backup restore backup",
            &["--master-work-dir", MASTER_DIR, "--jobs-work-dir", JOBS_DIR],
        );
        check_logs(secure, release);
    }
}

#[test]
fn team_keeps_its_user_and_member_and_accepts_another() {
    for release in RELEASES {
        let Some(mut secure) = unpack(release) else { return };
        secure.succeed("security add-principal operator bob --team web --no-publish", &[]);
        let teams = secure.succeed("security teams", &[]);
        let row: Vec<_> = teams.lines().skip(1).flat_map(str::split_whitespace).collect();
        assert_eq!(row, ["web", "daemon", "ann,", "bob"]);
        secure.add_master("127.0.0.1", &[]);
        let admin = secure.client(Some(ADMIN));
        until("the master to lead", || (admin.get(&secure.masters[0], "/weights").0 == 200).then_some(()));
        for member in ["ann", "bob"] {
            secure.succeed("security can", &[member, "run_tasks", "daemon"]);
            secure.fail("security can", &[member, "run_tasks", "nobody"], "denied");
        }
    }
}

#[test]
fn volume_export_keeps_contents_modes_owners_and_links() {
    for release in RELEASES {
        let Some(mut secure) = unpack(release) else { return };
        secure.start(&["--local_volumes"]);
        until("the storage provider", || {
            let pools: Value =
                serde_json::from_str(&secure.run("volumes --pools --json", &[]).stdout).ok()?;
            (pools[0]["pools"][0]["profile"] == "local").then_some(())
        });
        as_member(&secure, "volumes import copy export.tar --size 10MB", &[]);
        let script = "cd data && readlink link && cat link && stat -c '%a %U' dir/file";
        let output = as_member(&secure, "run --quiet --volume copy:data", &[script]);
        assert_eq!(output, "dir/file\nprecious\n640 daemon\n");
        until("the volume to be destroyed", || {
            secure.run("volumes destroy copy", &[]).code.filter(|code| *code == 0)
        });
    }
}

#[test]
fn principal_of_a_published_policy_authenticates() {
    let Some(mut secure) = unpack("0.1.3") else { return };
    secure.shell(&format!("mv master {MASTER_DIR}"));
    secure.add_master("127.0.0.1", &[]);
    let carl = secure.login("carl", &secure.read("security/operators/carl/secret"));
    until("the master to lead", || (carl.get(&secure.masters[0], "/weights").0 == 200).then_some(()));
    assert_eq!(secure.login("carl", "wrong").get(&secure.masters[0], "/weights").0, 401);
    // The next policy must descend from the stored one.
    secure.succeed("security remove carl", &[]);
    until("the removal", || (carl.get(&secure.masters[0], "/weights").0 == 401).then_some(()));
}
