//! Tests of the output for people, which commands print on a terminal.

use nix::sys::signal::Signal;
use serde_json::Value;

use crate::harness::{
    Cluster, Framework, Scratch, Shell, Terminal, command_task, framework_info, get, mesos_in_a_session,
    until,
};

const TASK: &str = "web.4e1c2a90-7d1f-4c55-9d0e-6a3b8f1c2d47.1";
const SHORT_TASK: &str = "web.4e1c2a90.1";

/// Runs a command on a terminal and returns its output.
fn shown(cluster: &Cluster, line: &str) -> String {
    let mut command = mesos_in_a_session(&cluster.scratch);
    command.env("MESOS_MASTER", cluster.master()).args(line.split(' '));
    Terminal::start(command, 30, 100).output()
}

/// Returns the lines of a table on a terminal, with `|` between the cells and `Ns` for an age in seconds.
fn table(cluster: &Cluster, line: &str) -> Vec<String> {
    let is_age = |cell: &str| cell.strip_suffix('s').is_some_and(|number| number.parse::<u32>().is_ok());
    let row = |row: &str| {
        let cells = row.split("  ").map(str::trim).filter(|cell| !cell.is_empty());
        cells.map(|cell| if is_age(cell) { "Ns" } else { cell }).collect::<Vec<_>>().join("|")
    };
    shown(cluster, line).lines().map(row).collect()
}

/// Returns the short form of an ID that starts with a UUID.
fn short(id: &str) -> String {
    format!("{}{}", &id[..8], &id[36..])
}

/// Starts a framework with one running task, and returns it with the ID of the task's agent.
fn shop(cluster: &Cluster) -> (Framework, String) {
    let mut framework = Framework::subscribe(cluster.master(), framework_info("shop"));
    let status = framework.run(|offer| {
        let mut task = command_task(TASK, offer, "sleep 1000");
        task["name"] = "web\u{1b}[2J".into();
        task
    });
    let agent = status["agent_id"]["value"].as_str().expect("an agent ID").to_owned();
    (framework, agent)
}

#[test]
fn listings_show_names_units_and_ages_only_on_a_terminal() {
    let resources = "--resources=cpus:2;cpus(db):1;mem:2048;disk:512;licenses:4;ports:[31000-31009]";
    let cluster = Cluster::separate(1, &[], &["--hostname=node1", resources]);
    let (framework, agent) = shop(&cluster);
    let shell = Shell::of(&cluster);
    let user = framework.info["user"].as_str().expect("a user");

    let agent_row =
        format!("{}|node1|yes|0.1/3|32 MB/2 GB|0/512 MB|licenses 0/4|Ns|db: cpus 1", short(&agent));
    assert_eq!(
        table(&cluster, "agents"),
        ["ID|HOSTNAME|ACTIVE|CPUS|MEMORY|DISK|OTHER|AGE|RESERVED", &agent_row]
    );
    let framework_row = format!("{}|shop|{user}|active|0.1|32 MB|0|Ns", short(framework.id()));
    assert_eq!(table(&cluster, "frameworks"), ["ID|NAME|USER|STATE|CPUS|MEMORY|DISK|AGE", &framework_row]);
    let task_row = format!("{SHORT_TASK}|web\u{fffd}[2J|running|shop|node1|0.1|32 MB|Ns");
    assert_eq!(table(&cluster, "tasks"), ["ID|NAME|STATE|FRAMEWORK|AGENT|CPUS|MEMORY|AGE", &task_row]);
    let processes = table(&cluster, "ps");
    assert!(processes[1].starts_with(&format!("{user}|shop|{SHORT_TASK}|node1|")), "{processes:?}");
    // A role's allocation includes offers, and the framework keeps its offer of all unreserved resources.
    let role_row = "*|1|1|2/3|2 GB/2 GB|512 MB/512 MB|licenses 4/4";
    until("the role's row", || table(&cluster, "roles").iter().any(|row| row == role_row).then_some(()));
    shell.output("quota set db --limit cpus:1;mem:1536");
    assert_eq!(table(&cluster, "quota list")[1], "db|none|cpus 1, mem 1.5 GB");
    assert!(shown(&cluster, "explain role db").contains("  cpus 1, mem 1.5 GB\n"));

    let piped_row = format!("{TASK} web\u{fffd}[2J TASK_RUNNING {} {agent}", framework.id());
    assert_eq!(shell.rows("tasks"), [piped_row]);
    assert_eq!(shell.rows("quota list"), ["db none cpus:1;mem:1536"]);
    assert!(shell.output("agents").contains("ports:[31000-31009]"));
    let json: Value = serde_json::from_str(&shown(&cluster, "tasks --json")).expect("JSON");
    assert_eq!(json["get_tasks"]["tasks"][0]["task_id"]["value"], TASK);
}

#[test]
fn commands_accept_short_ids() {
    let cluster = Cluster::local(2);
    let (mut framework, agent) = shop(&cluster);
    let shell = Shell::of(&cluster);
    let (short_agent, short_framework) = (short(&agent), short(framework.id()));

    // Both agents have the same hostname, so the table names the task's agent by its ID.
    let tasks = table(&cluster, "tasks");
    assert!(tasks[1].contains(&format!("|shop|{short_agent}|")), "{tasks:?}");
    assert!(shell.output(&format!("ls --framework {short_framework} {SHORT_TASK}")).contains("stdout"));
    let agents = shell.rows(&format!("maintenance deactivate {short_agent}"));
    let deactivated: Vec<_> = agents.iter().filter(|row| row.contains(" deactivated ")).collect();
    assert!(matches!(deactivated[..], [row] if row.starts_with(&agent)), "{agents:?}");
    assert_eq!(shell.output(&format!("tasks kill {SHORT_TASK}")), format!("killing task {TASK}\n"));
    framework.updates_to(TASK, "TASK_KILLED");
    shell.output(&format!("frameworks teardown {short_framework}"));
    let frameworks = table(&cluster, "frameworks --all");
    let row = frameworks.iter().find(|row| row.starts_with(&short_framework));
    assert!(row.is_some_and(|row| row.contains("|completed|")), "{frameworks:?}");
}

/// Starts `mesos local` on a terminal, and returns it with its output up to the suggested command.
fn local(scratch: &Scratch, flags: &[&str]) -> (Terminal, String) {
    let mut command = super::local::in_scratch(scratch, mesos_in_a_session(scratch));
    command.env_remove("RUST_LOG").args(["local", "--port=0"]).args(flags);
    let mut terminal = Terminal::start(command, 30, 100);
    let text = terminal.read_through("'echo hello'");
    (terminal, text)
}

#[test]
fn local_cluster_prints_its_address_and_a_next_command_instead_of_its_log() {
    let scratch = Scratch::new();
    let (terminal, text) = local(&scratch, &[]);
    assert!(text.starts_with("The cluster is ready"), "{text}");
    let master = text.lines().find_map(|line| line.strip_prefix("  Web UI  http://")).expect("an address");
    assert_eq!(get(master, "/").status, 200);
    let next = text.lines().last().and_then(|line| line.strip_prefix("  mesos ")).expect("a command");
    assert_eq!(Shell { scratch: &scratch, master }.output(next), "hello\n");
    let log = text.lines().find_map(|line| line.strip_prefix("  Log     ")).expect("a path");
    assert!(std::fs::read_to_string(log).expect("the log").contains("mesos_master"));
    terminal.signal(Signal::SIGINT);
    assert_eq!(terminal.output(), "\n");
}

#[test]
fn logging_flag_restores_the_log_of_a_local_cluster() {
    let scratch = Scratch::new();
    for (flag, log) in [
        ("--no-quiet", "standard error"),
        ("--logging_level=INFO", "standard error"),
        ("--log_dir=logs", "logs/mesos-local.INFO"),
    ] {
        let (terminal, text) = local(&scratch, &[flag]);
        assert!(text.contains(&format!("  Log     {log}\n")), "{text}");
        terminal.signal(Signal::SIGINT);
        let all = text + &terminal.output();
        assert!(all.contains("mesos_master"), "{all}");
    }
}
