//! The weaknesses of a daemon's configuration, for `mesos security check` and the startup log.

use libprocess::Node;
use mesos_access::{Acls, Action, Object, Subject};
use mesos_api::v1::FrameworkInfo;
use mesos_auth::Role;
use serde::Serialize;
use serde_json::{Map, Value};
use stout::flags::Flags;
use tracing::warn;

use super::closing::Access;
use super::gate::{Networks, Stage};
use super::sync::Status;

const PROFILE: &str = "use --profile=secure";

/// One weakness.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct Finding {
    /// A stable identifier.
    pub id: &'static str,
    /// The consequence.
    pub problem: &'static str,
    /// The remedy.
    pub fix: &'static str,
}

/// What is known about a daemon, which may be one of Apache Mesos.
#[derive(Debug)]
pub struct Daemon {
    /// Its flags, as `/flags` reports them.
    pub flags: Map<String, Value>,
    /// Whether it accepts connections without TLS.
    pub accepts_plaintext: bool,
    /// Whether it rejects messages with a forged sender.
    pub authenticates_peers: bool,
    /// The state of its security directory, if it has a certificate.
    pub directory: Option<Status>,
    /// Whom it admits. Apache Mesos and earlier releases do not report that.
    pub access: Option<Access>,
}

/// A condition for being safe, then the fields of a [`Finding`].
type Check = (fn(&Daemon) -> bool, &'static str, &'static str, &'static str);

const UNAUTHENTICATED_PEERS: &str = "legacy-peers";

/// The finding about a daemon that is open because of its inherited state.
pub const INHERITED: Finding = Finding {
    id: "inherited",
    problem: "anyone who can reach it can run commands, because it has the state of an open cluster",
    fix: "run 'mesos security close' on a master's machine, or accept this with --profile=open",
};

/// The findings that do not apply to a closed daemon. For one that has yet to be closed, [`INHERITED`] stands for them.
const ABOUT_STRANGERS: [&str; 8] =
    ["tls", "peers", UNAUTHENTICATED_PEERS, "http-read", "http-write", "agents", "frameworks", "executors"];

const COMMON: &[Check] = &[
    (|it| it.stage() != Some(Stage::Inherited), INHERITED.id, INHERITED.problem, INHERITED.fix),
    (
        |it| {
            it.stage() != Some(Stage::Closed)
                || !it.access.iter().flat_map(Access::networks).any(Networks::has_everyone)
        },
        "trusted-everyone",
        "its trusted networks have every address, so anyone can run commands",
        "list only the machines that have no credential",
    ),
    (|it| !it.accepts_plaintext, "tls", "traffic and passwords are not encrypted", PROFILE),
    (
        |it| it.authenticates_peers,
        "peers",
        "anyone can impersonate a master, agent or log replica",
        "give the daemon credentials, or use --profile=secure",
    ),
    (
        |it| !it.authenticates_peers || it.is_secure(),
        UNAUTHENTICATED_PEERS,
        "peers of Apache Mesos or without credentials can be impersonated",
        PROFILE,
    ),
    (
        |it| it.is_on("authenticate_http_readonly"),
        "http-read",
        "anyone can read state and files",
        "set --authenticate_http_readonly",
    ),
    (
        |it| it.is_on("authenticate_http_readwrite"),
        "http-write",
        "anyone can make changes through the API",
        "set --authenticate_http_readwrite",
    ),
    (
        |it| it.has_acls_of_authority() || it.acls().is_none_or(|acls| !acls.is_permissive()),
        "acls",
        "actions without an ACL are allowed",
        "set permissive to false in the ACLs",
    ),
    (
        |it| !it.is_secure() || !it.uses_acls() || it.acls().is_some(),
        "acls-file",
        "acls.json is invalid, so the previous ACLs apply and a restart will fail",
        "run 'mesos security sync' and copy the daemon's directory again",
    ),
    (
        |it| it.directory.as_ref().is_none_or(|status| !status.certificate.is_overdue()),
        "expiry",
        "the certificate or its CA expires soon, and the daemon then loses its connections",
        "run 'mesos security delegate', or 'mesos security rotate' and copy the directory; for the CA, see 'replace-ca'",
    ),
    (
        |it| {
            (it.is_gated() || it.flags.get("allowed_hosts").is_some_and(Value::is_string))
                && !it.lists("allowed_hosts", "*")
        },
        "hosts",
        "a website can reach the daemon by DNS rebinding",
        "set --allowed_hosts",
    ),
    (
        |it| {
            it.text("allow_jsonp") == "false" || (it.is_gated() || it.is_secure()) && !it.is_on("allow_jsonp")
        },
        "jsonp",
        "a website can read endpoints with JSONP",
        "set --no-allow_jsonp",
    ),
];

const ROOT: Check = (
    |it| it.has_acls_of_authority() || it.acls().is_none_or(|acls| !allows_root(&acls)),
    "root",
    "any principal can run tasks as root",
    "restrict run_tasks in the ACLs",
);

const ZOOKEEPER: Check = (
    |it| it.text("zk").is_empty() || it.text("zk").contains('@'),
    "zookeeper",
    "any ZooKeeper client can change the leader",
    "add user:password@ to --zk",
);

const MASTER: &[Check] = &[
    (|it| it.is_on("authenticate_agents"), "agents", "any agent can join", "set --authenticate_agents"),
    (
        |it| it.is_on("authenticate_frameworks") && it.is_on("authenticate_http_frameworks"),
        "frameworks",
        "any framework can run tasks",
        "set --authenticate_frameworks and --authenticate_http_frameworks",
    ),
    ROOT,
    ZOOKEEPER,
];

const AGENT: &[Check] = &[
    (
        |it| it.is_on("authenticate_http_executors"),
        "executors",
        "anyone can impersonate an executor",
        "set --jwt_secret_key and --authenticate_http_executors",
    ),
    (
        |it| it.stage() != Some(Stage::Closed) || it.recognizes_tasks(),
        "owner-tasks",
        "without cgroups, a task that runs as the agent's user or as root cannot be told from the owner, and may do everything",
        "run the agent as root with cgroups and --launcher=linux, or run tasks as other users",
    ),
    (|it| it.is_on("switch_user"), "task-user", "tasks run as the agent's user", "set --switch_user"),
    (
        |it| {
            it.isolates(&["cgroups/cpu", "cgroups/mem"])
                || it.isolates(&["cgroups/all"])
                || it.isolates(&["cgroups"])
        },
        "limits",
        "tasks have no CPU or memory limit",
        "add cgroups/cpu and cgroups/mem to --isolation",
    ),
    (
        |it| {
            it.isolates(&["linux/seccomp"])
                && !it.text("seccomp_profile_name").is_empty()
                && it.text("allow_unconfined_seccomp") == "false"
        },
        "seccomp",
        "tasks can make any system call",
        "use linux/seccomp with --seccomp_profile_name and --no-allow_unconfined_seccomp",
    ),
    (
        |it| {
            it.isolates(&["linux/nnp", "linux/capabilities"]) && !it.text("bounding_capabilities").is_empty()
        },
        "privileges",
        "tasks can gain privileges",
        "use linux/nnp and linux/capabilities with --bounding_capabilities",
    ),
    (
        |it| it.is_on("private_sandboxes") && it.isolates(&["filesystem/linux"]),
        "sandboxes",
        "tasks can read each other's sandboxes",
        "use filesystem/linux with --private_sandboxes",
    ),
    (
        |it| it.isolates(&["namespaces/pid"]) && it.is_on("disallow_sharing_agent_pid_namespace"),
        "processes",
        "a task can see, or ask to see, the processes of others",
        "use namespaces/pid with --disallow_sharing_agent_pid_namespace",
    ),
    (
        |it| it.flags.contains_key("profile") && !it.lists("allowed_host_paths", "/"),
        "host-paths",
        "tasks can request any host path as a volume",
        "set --allowed_host_paths",
    ),
    (
        |it| !it.lists("containerizers", "docker"),
        "docker",
        "a Docker task can take over the host",
        "remove docker from --containerizers, and use --image_providers",
    ),
];

impl Daemon {
    /// Returns the weaknesses of a master, an agent, or a job server, which has the role of a framework.
    #[must_use]
    pub fn findings(&self, role: Role) -> Vec<Finding> {
        let specific = match role {
            Role::Master => MASTER,
            Role::Agent => AGENT,
            Role::Framework | Role::Operator => &[ROOT, ZOOKEEPER],
        };
        COMMON
            .iter()
            .chain(specific)
            .filter(|(is_safe, id, ..)| !(is_safe(self) || self.is_gated() && ABOUT_STRANGERS.contains(id)))
            .map(|&(_, id, problem, fix)| Finding { id, problem, fix })
            .collect()
    }

    /// Returns its stage, if it has one.
    #[must_use]
    pub fn stage(&self) -> Option<Stage> {
        self.access.as_ref()?.stage
    }

    /// Returns whether it is closed, or has yet to be.
    fn is_gated(&self) -> bool {
        matches!(self.stage(), Some(Stage::Closed | Stage::Inherited))
    }

    fn has_acls_of_authority(&self) -> bool {
        self.is_gated() && self.text("acls").is_empty()
    }

    /// An unset `--launcher` shows in the isolators that need the one with cgroups. Windows has a credential file.
    fn recognizes_tasks(&self) -> bool {
        let has_isolator =
            |prefix| self.text("isolation").split(',').any(|name| name.trim().starts_with(prefix));
        match self.text("launcher") {
            "" => ["cgroups", "namespaces/", "filesystem/linux", "windows/"].into_iter().any(has_isolator),
            launcher => launcher != "posix",
        }
    }

    fn text(&self, flag: &str) -> &str {
        self.flags.get(flag).and_then(Value::as_str).unwrap_or_default()
    }

    fn is_on(&self, flag: &str) -> bool {
        self.text(flag) == "true"
    }

    fn is_secure(&self) -> bool {
        self.text("profile") == "secure"
    }

    fn lists(&self, flag: &str, item: &str) -> bool {
        self.text(flag).split([',', ':']).any(|it| it.trim() == item)
    }

    fn isolates(&self, isolators: &[&str]) -> bool {
        isolators.iter().all(|name| self.lists("isolation", name))
    }

    fn uses_acls(&self) -> bool {
        // A job server has neither flag.
        ["authorizer", "authorizers"].iter().all(|flag| matches!(self.text(flag), "" | "local"))
    }

    /// Returns the ACLs, or `None` if a module decides or their format is unknown.
    #[must_use]
    pub fn acls(&self) -> Option<Acls> {
        match self.text("acls") {
            _ if !self.uses_acls() => None,
            "" if self.is_secure() => None,
            "" => Some(Acls::default()),
            text => Acls::from_json(&serde_json::from_str(text).ok()?).ok(),
        }
    }
}

fn allows_root(acls: &Acls) -> bool {
    let framework = FrameworkInfo { user: "root".to_owned(), ..FrameworkInfo::default() };
    acls.approver(&Subject::unknown(), Action::RunTask).approved(&Object::any().with_framework(framework))
}

/// Logs the weaknesses of a daemon that is starting. On loopback, only the limit of peer authentication matters.
pub fn log(node: &Node, flags: &impl Flags, role: Role) {
    match super::gate::Gate::of(node).map(|gate| gate.stage()) {
        Some(Stage::Closed) => return,
        Some(Stage::Inherited) => {
            return warn!(id = INHERITED.id, "security: {}; {}", INHERITED.problem, INHERITED.fix);
        }
        Some(Stage::Open) | None => {}
    }
    let daemon = Daemon {
        flags: super::effective_flags(flags),
        accepts_plaintext: node.tls().is_none_or(|tls| tls.settings().support_downgrade),
        authenticates_peers: node
            .access_policy()
            .is_some_and(|policy| policy.token(node.address()).is_some()),
        directory: None,
        access: None,
    };
    let is_local = daemon.text("ip").parse::<std::net::IpAddr>().is_ok_and(|ip| ip.is_loopback());
    for Finding { id, problem, fix } in daemon.findings(role) {
        if !is_local || id == UNAUTHENTICATED_PEERS {
            warn!(id, "security: {problem}; {fix}");
        }
    }
}
