//! Two teams on one cluster. `ann` of the team `web` tries everything on the objects of the team `zebra`.

mod calls;
mod processes;

use std::process::Command;

use mesos_testing::TestImage;
use serde_json::{Value, json};

use super::fixture::{ADMIN, Client, Node, Secure};
use crate::harness::{Daemon, Finished, finish, until};

/// Texts that occur only in the objects of the other team: its name, its user and its member.
const MARKERS: [&str; 3] = ["zebra", "games", "zoltan"];

struct Teams {
    /// The other team's own framework.
    _framework: Daemon,
    job_server: Node,
    has_image: bool,
    secure: Secure,
}

impl Teams {
    fn start() -> Option<Self> {
        let mut secure = Secure::init("")?;
        secure.succeed("security add-principal framework jobs --job-server --host 127.0.0.1", &[]);
        secure.succeed("security add-team web --user daemon --member ann", &[]);
        secure.succeed("security add-team zebra --user games --member zoltan", &[]);
        let image = TestImage::new();
        if let Some(image) = &image {
            image.set_user(secure.shell("id -u games").trim());
            image.save(&secure.scratch.path().join("app:1.tar"), "app:1");
        }
        let [archives, store] = ["", "store"].map(|name| secure.scratch.join(name));
        secure.start(&[
            "--local_volumes",
            "--image_providers=docker",
            "--docker_registry",
            &archives,
            "--docker_store_dir",
            &store,
        ]);
        let job_server = secure.node("job serve", "127.0.0.1", &["--master", &secure.masters[0].address]);
        let words = "execute --checkpoint --name=zebra-task";
        let mut framework = Daemon::spawn(
            &secure.scratch,
            "framework",
            secure.command_of("zoltan", words, &["--command=exec sleep 1000"]),
        );
        framework.until_printed("the task", |output| output.find("TASK_RUNNING"));
        let teams = Self { _framework: framework, job_server, has_image: image.is_some(), secure };
        until("the job server", || {
            (teams.client("ann").get(&teams.job_server, "/jobs/v1/jobs").0 == 200).then_some(())
        });
        teams.create_objects("zoltan", "zebra");
        teams.create_objects("ann", "web");
        // A task's status repeats its reference, so this name has no marker.
        teams.succeed("zoltan", "secrets set foreign --file zebra.txt", &[]);
        Some(teams)
    }

    /// Creates a secret, a job that prints it, and a volume with a snapshot, all with the member's defaults.
    fn create_objects(&self, member: &str, team: &str) {
        let value = self.secure.scratch.file(&format!("{team}.txt"), &format!("password-of-{team}"));
        self.succeed(member, &format!("secrets set {team}-key --file"), &[&value]);
        let job = format!(
            "name = '{team}-job'\ncommand = 'echo $KEY $(id -un) | tee data/file; exec sleep 1000'\nupdate.healthy_for = 0\n\
             secrets.KEY = {{ reference = '{team}-key' }}\nvolumes = [{{ path = 'data', size = '10MB' }}]"
        );
        self.succeed(member, "job apply", &[&self.secure.scratch.file(&format!("{team}.toml"), &job)]);
        let user = if team == "web" { "daemon" } else { "games" };
        let logs = || self.succeed(member, &format!("job logs {team}-job"), &[]);
        until("the job's output", || logs().find(&format!("password-of-{team} {user}\n")));
        until("the storage provider", || {
            self.run(member, &format!("volumes create {team}-disk --size 10MB"), &[])
                .code
                .filter(|code| *code == 0)
        });
        self.succeed(member, &format!("volumes snapshot {team}-disk {team}-snapshot"), &[]);
    }

    fn command(&self, member: &str, words: &str, more: &[&str]) -> Command {
        let mut command = self.secure.command_of(member, words, more);
        command.env("MESOS_JOB_SERVER", &self.job_server.address);
        command
    }

    fn run(&self, member: &str, words: &str, more: &[&str]) -> Finished {
        finish(&mut self.command(member, words, more))
    }

    #[track_caller]
    fn succeed(&self, member: &str, words: &str, more: &[&str]) -> String {
        let finished = self.run(member, words, more);
        assert_eq!(finished.code, Some(0), "{member}: {words} {more:?}: {finished:?}");
        finished.stdout
    }

    fn client(&self, member: &str) -> Client {
        self.secure.client(Some(&format!("security/operators/{member}")))
    }

    /// Makes a call to the master as the first operator.
    fn ask(&self, kind: &str) -> Value {
        let call = json!({ "type": kind }).to_string();
        let (_, text) = self.secure.client(Some(ADMIN)).post(&self.secure.masters[0], "/api/v1", &call);
        serde_json::from_str::<Value>(&text)
            .map_or(Value::Null, |response| response[kind.to_lowercase()].clone())
    }

    /// Returns the running task whose ID starts with `prefix`.
    fn task(&self, prefix: &str) -> Value {
        until("a running task", || {
            let is_wanted = |task: &&Value| {
                task["task_id"]["value"].as_str().unwrap().starts_with(prefix)
                    && task["state"] == "TASK_RUNNING"
            };
            self.ask("GET_TASKS")["tasks"].as_array()?.iter().find(is_wanted).cloned()
        })
    }

    fn container(&self, prefix: &str) -> String {
        let task = self.task(prefix);
        let statuses = task["statuses"].as_array().unwrap();
        statuses.last().unwrap()["container_status"]["container_id"]["value"].as_str().unwrap().to_owned()
    }

    /// Returns what must not change: the other team's containers, volumes and secrets.
    fn state_of_the_other_team(&self) -> Vec<String> {
        let lists = ["volumes --snapshots --json", "secrets list --json", "job list --json"];
        let mut state = Vec::from(lists.map(|words| self.succeed("zoltan", words, &[])));
        state.extend([self.container("zebra-task"), self.container("zebra-job")]);
        state
    }
}

#[track_caller]
fn assert_no_marker(what: &str, text: &str) {
    for marker in MARKERS {
        if let Some(at) = text.find(marker) {
            panic!(
                "{what} shows the other team: {}",
                &text[text.floor_char_boundary(at.saturating_sub(200))..text.floor_char_boundary(at + 100)]
            );
        }
    }
}

#[test]
fn member_gets_nothing_of_another_team_before_and_after_a_failover() {
    let Some(mut teams) = Teams::start() else { return };
    calls::reserve(&teams);
    let before = teams.state_of_the_other_team();
    let framework = teams.task("zebra-task")["framework_id"].clone();
    calls::check(&teams);
    processes::check(&teams);
    assert_eq!(teams.state_of_the_other_team(), before);

    // No agent reports the framework's principal yet.
    teams.secure.agents[0].daemon.signal(nix::sys::signal::SIGSTOP);
    teams.secure.fail_over();
    until("the master", || teams.ask("GET_AGENTS").as_object().map(drop));
    calls::check_takeover(&teams, &framework);
    teams.secure.agents[0].daemon.signal(nix::sys::signal::SIGCONT);
    teams.secure.until_agents(1);
    calls::check(&teams);
    processes::check(&teams);
    assert_eq!(teams.state_of_the_other_team(), before);

    let stored = teams.secure.shell("grep -rl password-of- master-127.0.0.1 master-127.0.0.1.log || true");
    assert_eq!(stored, "", "a secret is stored in plain text");
    teams.succeed("ann", "volumes destroy --snapshot web-snapshot", &[]);
    teams.succeed("ann", "volumes destroy web-disk", &[]);
    teams.succeed("ann", "secrets remove web-key", &[]);
    check_streams_end(&teams);
    check_removal(&teams);
}

fn check_removal(teams: &Teams) {
    let secure = &teams.secure;
    secure.shell("cp -a security outdated");
    secure.succeed("security remove-team zebra", &[]);
    until("the removal", || {
        (!teams.run("zoltan", "job list", &[]).stdout.contains("zebra-job")).then_some(())
    });
    teams.succeed("admin", "job stop zebra-job", &[]);
    secure.fail("security add-team zebra --user man", &[], "would inherit its data");
    secure.fail("security add-team horse --user games", &[], "would inherit its data");
    secure.fail("security add-team horse --user nobody", &[], "default user");
    secure.fail("security join web ann --dir outdated", &[], "an outdated copy");
    let absent = format!("127.0.0.1:{}", mesos_testing::free_port());
    secure.succeed("security join web ann --master", &[&absent]);
    secure.fail("security leave web ann --master", &[&absent], "only the directory has this change");
}

/// Opens each kind of stream as a member, who then leaves the team.
fn check_streams_end(teams: &Teams) {
    let (ann, secure) = (teams.client("ann"), &teams.secure);
    let id = json!({ "value": "session", "parent": { "value": teams.container("web-job") } });
    let session = json!({ "container_id": id, "command": { "value": "sleep 1000" } });
    let session =
        json!({ "type": "LAUNCH_NESTED_CONTAINER_SESSION", "launch_nested_container_session": session });
    let streams = [
        ann.stream(&secure.masters[0], "/api/v1", &json!({ "type": "SUBSCRIBE" })),
        calls::subscribe(teams, &Value::Null),
        ann.stream(&secure.agents[0], "/api/v1", &session),
    ];
    secure.succeed("security leave web ann", &[]);
    streams.into_iter().for_each(|mut stream| stream.until_closed());
}
