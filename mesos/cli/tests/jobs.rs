//! The job framework with real tasks.

mod commands;
mod console;
mod failover;
mod full_disk;
mod getting_started;
mod groups;
mod hidden_state;
mod history;
mod images;
mod migration;
mod protection;
mod recovery;
mod restarts;
mod tools;
mod webui;

use crate::harness::{Daemon, Shell, get, until};

const SERVICE: &str = "command = 'exec sleep 1000'\nupdate.healthy_for = '100ms'";

/// Writes `NAME.toml`.
fn write(shell: &Shell<'_>, name: &str, lines: &[&str]) {
    shell.scratch.file(
        &format!("{name}.toml"),
        &format!("name = '{name}'\nresources.mem = 32\n{}\n", lines.join("\n")),
    );
}

/// Returns a field of each running instance.
fn running(shell: &Shell<'_>, job: &str, field: &str) -> Vec<String> {
    let status = shell.json(&format!("job status {job}"));
    let instances = status["instances"].as_array().unwrap().iter().filter(|it| it["state"] == "running");
    instances.map(|it| it[field].as_str().unwrap().to_owned()).collect()
}

/// Starts the job `web`, which stops first. Returns its agent, and a file without which its next task is not healthy.
fn start_job_that_cannot_restart(shell: &Shell<'_>, flags: &str) -> (String, String) {
    let file = shell.scratch.file("may-start", "");
    let command = format!("command = 'test -e {file} && touch up; exec sleep 1000'");
    let health = format!(
        "health = {{ command = 'test -e up || test -e {file}', interval = '200ms', grace_period = '1h' }}"
    );
    write(shell, "web", &[&command, &health, "update = { stop_first = true, healthy_for = '100ms' }"]);
    shell.output(&format!("job apply web.toml{flags}"));
    std::fs::remove_file(&file).unwrap();
    (running(shell, &format!("web{flags}"), "agent_id").remove(0), file)
}

/// Starts a job server.
pub(crate) fn serve(shell: &Shell<'_>, port: u16, flags: &str) -> Daemon {
    let command =
        shell.command(&format!("job serve --ip=127.0.0.1 --port={port} --work_dir=jobs-{port}{flags}"));
    let daemon = Daemon::spawn(shell.scratch, &format!("server-{port}"), command);
    until("the server", || std::net::TcpStream::connect(("127.0.0.1", port)).ok());
    until("its API", || (get(&format!("127.0.0.1:{port}"), "/jobs/v1/jobs").status != 404).then_some(()));
    daemon
}
