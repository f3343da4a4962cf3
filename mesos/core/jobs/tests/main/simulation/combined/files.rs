//! Job files with random combinations of all keys.

use mesos_job_api::Spec;
use rand::seq::IndexedRandom;
use rand::{Rng, RngExt};

/// The jobs, and the part of each file that never changes. Together they need more than the cluster has.
pub(super) const JOBS: [(&str, &str); 6] = [
    ("web", "role = 'a'"),
    ("front", "role = 'b'; update.stop_first = true"),
    ("db", "role = 'b'"),
    ("log", "role = 'a'; kind = 'system'"),
    ("filler", "role = 'c'"),
    ("tick", "role = 'c'"),
];

/// A file gets at most one entry of each group. An entry that makes the file invalid is left out.
const OPTIONS: &[&[&str]] = &[
    &["keep_count = true"],
    &["priority = 5", "priority = -5"],
    &[
        "image = 'base'",
        "image = 'base'; edition = 2; image_user = '999:999'; image_credentials = 'registry'",
        "image = 'base'; edition = 2; stop_signal = 'SIGINT'; working_dir = '.'",
    ],
    &["expand = true"],
    &["user = 'app'; uris = ['http://files/a.tgz']; kill_grace_period = 3"],
    &[
        "resources = { cpus = 0.2, mem = 64, disk = 1, gpus = 0 }",
        "resources.cpus = 0.05",
        "limits = { cpus = 1, mem = 512 }",
    ],
    &["secrets = { A = { value = 'a' }, B = { reference = 'b', key = 'c' } }"],
    &["network = 'bridge'"],
    &["ports.admin = 1099", "ports.admin = { container = 53, protocol = 'udp' }"],
    &[
        "health = { port = 'http', path = '/', https = true, headers = { Host = 'a' } }",
        "health = { command = 'true', interval = 1, timeout = 1, grace_period = 1, failures = 6 }",
        "health.args = ['true']",
    ],
    &[
        "readiness = { port = 'http', path = '/', https = true, headers = { Host = 'a' } }",
        "readiness = { command = 'true', interval = 1, timeout = 1 }",
        "readiness.args = ['true']",
    ],
    &[
        "init = [{ name = 'one', command = 'true', env = { A1 = 1 }, resources = { cpus = 0.01, mem = 8 } }]",
        "init = [{ name = 'one', args = ['true'], resources.cpus = 0.01 }]",
        "init = [{ name = 'one', args = ['true'], stop_signal = 'INT', working_dir = '/', resources.cpus = 0.01 }]",
    ],
    &[
        "sidecars = [{ name = 'two', command = 'serve', restart_alone = true, resources.cpus = 0.01 }]",
        "sidecars = [{ name = 'two', image = 'base', entrypoint_args = ['a'], resources.cpus = 0.01 }]",
    ],
    &[
        "files = [{ path = 'f', template = 'EDIT', literal = true, mode = 600, on_edit = 'SIGHUP' }]",
        r#"files = [{ path = 'f', template = 'EDIT {{ instances("http") }}', on_change = 'nothing', on_edit = 'nothing' }]"#,
        r#"files = [{ path = 'f', template = '{{ endpoints("web", "http") }}', on_change = 'SIGHUP' }]"#,
    ],
    &["placement.attributes.zone = 'a'", "placement.spread = 'zone'", "placement.max_per_agent = 1"],
    &["restart = { retries = 3, delay = 2, max_delay = 4 }", "restart.unreachable_delay = 20"],
    &["update.parallel = 1", "update.parallel = 2"],
    &["update.min_healthy = 1", "update.min_healthy = 0"],
    &["update.healthy_for = 2; update.max_failures = 2; update.timeout = 90"],
    &["update.auto_rollback = false"],
    &["update.canaries = 1", "update.canaries = 2", "update.canaries = 1; update.promote = 'auto'"],
    &["timeout = 60; parameters.DAY = 'today'"],
];

const GOOD_PROGRAMS: [&str; 4] =
    ["command = 'serve'", "command = 'serve'", "args = ['serve']", "entrypoint_args = ['serve']"];
const BAD_PROGRAMS: [&str; 4] =
    ["command = 'fail'", "command = 'hang'", "command = 'crash'", "command = 'unpullable'"];

const RUNS: [&str; 4] = [
    "kind = 'scheduled'; schedule = { cron = '*/20 * * * * *', time_zone = 'UTC', overlap = 'queue', missed = 'skip' }",
    "kind = 'scheduled'; schedule.every = 30",
    "kind = 'batch'",
    "kind = 'batch'; manual = true",
];

/// The lines of a job file, without its release.
#[derive(Clone)]
pub(super) struct Lines(Vec<String>);

impl Lines {
    /// Returns a file without options.
    pub(super) fn plain(job: &str, random: &mut impl Rng) -> Self {
        let (_, fixed) = JOBS.iter().find(|(name, _)| *name == job).unwrap();
        let own = match job {
            "db" => "count = 2; volumes = [{ path = 'data', size = 10, id = 'data' }]".to_owned(),
            "log" => "volumes = [{ path = 'logs', host_path = '/var/log', read_only = true }]".to_owned(),
            "filler" => format!("count = {}", random.random_range(0..9)),
            "tick" => (*RUNS.choose(random).unwrap()).to_owned(),
            _ => format!("count = {}", random.random_range(1..5)),
        };
        let program =
            if job == "tick" { "command = 'work'" } else { "command = 'serve'; update.drain_delay = 0" };
        let text = format!("name = '{job}'; {fixed}; {own}; ports.http = 0; {program}");
        Self(text.split("; ").map(str::to_owned).collect())
    }

    pub(super) fn random(job: &str, is_good: bool, random: &mut impl Rng) -> Self {
        let mut lines = Self::plain(job, random);
        for group in OPTIONS {
            if random.random_bool(0.3) {
                lines.try_to_add(group.choose(random).unwrap());
            }
        }
        if random.random_bool(0.1) {
            lines.try_to_add("volumes = [{ path = 'scratch', temporary = true }]");
        }
        if job == "tick" && random.random_bool(0.1) {
            lines.try_to_add("volumes = [{ path = 'absent', name = 'absent-{instance}' }]");
        }
        let program = if is_good { &GOOD_PROGRAMS } else { &BAD_PROGRAMS }.choose(random).unwrap();
        let mut other = lines.clone();
        other.0.retain(|line| !line.starts_with("command"));
        if job != "tick" && other.try_to_add(program) { other } else { lines }
    }

    fn try_to_add(&mut self, text: &str) -> bool {
        let mut longer = self.clone();
        longer.0.extend(text.split("; ").map(str::to_owned));
        // The model reports the digest of the main task only.
        let is_valid =
            Spec::parse(&longer.text(0, 0)).is_ok_and(|spec| spec.images().all(|_| spec.image.is_some()));
        if is_valid {
            *self = longer;
        }
        is_valid
    }

    /// `release` identifies the tasks, and `edit` the content of a file.
    pub(super) fn text(&self, release: usize, edit: usize) -> String {
        format!("{}\nenv.RELEASE = {release}", self.0.join("\n").replace("EDIT", &edit.to_string()))
    }
}
