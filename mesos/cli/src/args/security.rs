//! Arguments of `mesos security`.

pub(crate) mod close;
pub(crate) mod tokens;

use std::path::PathBuf;
use std::time::Duration;

use clap::builder::{NonEmptyStringValueParser, PossibleValuesParser, TypedValueParser};
use clap::{Args, Subcommand, value_parser};
use mesos_access::Action;
use mesos_auth::Role;
use mesos_daemon::security::DEFAULT_DIRECTORY;

use self::tokens::{Location, TakeOver, Token, Tokens};
use super::examples::security as examples;
use super::{List, Login, Master};
use crate::address::Address;
use crate::leader::Leader;

/// Subcommands of `mesos security`.
#[derive(Debug, Subcommand)]
pub(crate) enum Security {
    /// Make a token with which a daemon, an operator or a framework joins the cluster
    #[command(after_help = examples::TOKEN)]
    Token(Token),
    /// List the tokens that are still valid, or withdraw one
    #[command(after_help = examples::TOKENS)]
    Tokens(Tokens),
    /// Make this machine's master hold the authority, after the loss of the one that had it
    #[command(after_help = examples::TAKE_OVER)]
    TakeOver(TakeOver),
    /// Create a certificate authority and the files for --profile=secure
    #[command(after_help = examples::INIT)]
    Init(Init),
    /// Create the files for another master or agent
    #[command(after_help = examples::ADD_NODE)]
    AddNode(AddNode),
    /// Create a certificate, a secret and ACLs for an operator or framework
    #[command(after_help = examples::ADD_PRINCIPAL)]
    AddPrincipal(AddPrincipal),
    /// Replace certificates and secrets
    #[command(after_help = examples::ROTATE)]
    Rotate(Rotate),
    /// Revoke the certificates that a rotation has replaced
    #[command(after_help = examples::REVOKE)]
    Revoke(Revoke),
    /// Revoke a node's or principal's certificates, secret and permissions
    #[command(after_help = examples::REMOVE)]
    Remove {
        /// Name of the node or principal, ROLE/NAME, or oidc:NAME
        name: String,
        #[command(flatten)]
        change: Change,
        #[command(flatten)]
        daemons: Daemons,
    },
    /// Create a team: a role, a Unix user, and permissions for only those
    #[command(after_help = examples::ADD_TEAM)]
    AddTeam(AddTeam),
    /// Take a team's permissions away from its members
    #[command(after_help = examples::REMOVE_TEAM)]
    RemoveTeam {
        /// Name of the team
        name: String,
        #[command(flatten)]
        change: Change,
    },
    /// Add principals to a team
    #[command(after_help = examples::JOIN)]
    Join(Membership),
    /// Remove principals from a team
    #[command(after_help = examples::LEAVE)]
    Leave(Membership),
    /// List the teams and their members
    #[command(after_help = examples::TEAMS)]
    Teams {
        #[command(flatten)]
        location: Location,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Let the masters renew the certificates of all daemons
    #[command(after_help = examples::DELEGATE)]
    Delegate(Delegate),
    /// Replace the certificate authority in three steps, without stopping tasks
    #[command(subcommand, after_help = examples::REPLACE_CA)]
    ReplaceCa(ReplaceCa),
    /// Send the revocations, ACLs and credentials to the masters, which pass them to all daemons
    #[command(after_help = examples::PUBLISH)]
    Publish {
        #[command(flatten)]
        directory: Directory,
        /// Masters or ZooKeeper URL. Defaults to the masters in the directory, on port 5050
        #[arg(long, env = "MESOS_MASTER", value_name = "HOST:PORT", hide_env_values = true)]
        master: Option<Leader>,
    },
    /// Bring a restored copy of the authority's directory up to the cluster's policy
    #[command(after_help = examples::CATCH_UP)]
    CatchUp(CatchUp),
    /// List the nodes and principals, and when their certificates expire
    #[command(after_help = examples::LIST)]
    List {
        #[command(flatten)]
        location: Location,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Validate acls.json, add the permissions that this release needs, and copy it to each node's subdirectory
    #[command(after_help = examples::SYNC)]
    Sync(Change),
    /// Report the weaknesses of a running cluster and how to fix them
    #[command(after_help = examples::CHECK)]
    Check(Check),
    /// Close an upgraded cluster, without a restart
    #[command(after_help = examples::CLOSE)]
    Close(close::Close),
    /// Explain whether the ACLs allow an action
    #[command(after_help = examples::CAN)]
    Can(Can),
}

#[derive(Debug, Args)]
pub(crate) struct Check {
    #[command(flatten)]
    pub(crate) list: List,
    #[command(flatten)]
    pub(crate) job_servers: JobServers,
    /// Directory of the certificate authority, to find changes that no daemon has yet, and expired agents
    #[arg(long, env = "MESOS_SECURITY_DIR", hide_env_values = true)]
    pub(crate) dir: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub(crate) struct JobServers {
    /// Job servers to check as well, separated by commas
    #[arg(
        long,
        env = "MESOS_JOB_SERVER",
        value_name = "HOST:PORT",
        value_delimiter = ',',
        hide_env_values = true
    )]
    pub(crate) job_server: Vec<Address>,
}

#[derive(Debug, Args)]
pub(crate) struct Revoke {
    /// Nodes or principals, each as NAME or ROLE/NAME. Defaults to all, except daemons that may still use them
    pub(crate) names: Vec<String>,
    #[command(flatten)]
    pub(crate) change: Change,
    #[command(flatten)]
    pub(crate) daemons: Daemons,
    /// Also revoke those that a daemon may still use
    #[arg(long)]
    pub(crate) force: bool,
}

#[derive(Debug, Args)]
pub(crate) struct CatchUp {
    #[command(flatten)]
    pub(crate) directory: Directory,
    /// All masters, or a ZooKeeper URL
    #[arg(long, env = "MESOS_MASTER", value_name = "HOST:PORT", hide_env_values = true)]
    pub(crate) master: Leader,
    #[command(flatten)]
    pub(crate) daemons: Daemons,
    /// Keep this copy's teams and ACLs if the cluster's policy is from release 0.1.2 or earlier
    #[arg(long)]
    pub(crate) force: bool,
}

/// How to ask the daemons for their certificates.
#[derive(Debug, Args)]
pub(crate) struct Daemons {
    #[command(flatten)]
    pub(crate) job_servers: JobServers,
    #[command(flatten)]
    login: Login,
}

impl Daemons {
    pub(crate) fn of(&self, master: &Leader) -> Master {
        Master { master: master.clone(), timeout: Duration::from_secs(5), login: self.login.clone() }
    }
}

/// The options of a command that changes what daemons must know.
#[derive(Debug, Args)]
pub(crate) struct Change {
    #[command(flatten)]
    pub(crate) directory: Directory,
    #[command(flatten)]
    pub(crate) publication: Publication,
}

#[derive(Debug, Args)]
pub(crate) struct Publication {
    /// Masters or ZooKeeper URL to send the change to
    #[arg(long, env = "MESOS_MASTER", value_name = "HOST:PORT", hide_env_values = true)]
    pub(crate) master: Option<Leader>,
    /// Only change the directory, until 'mesos security publish'
    #[arg(long)]
    pub(crate) no_publish: bool,
}

/// An organization's own CA.
#[derive(Debug, Args)]
pub(crate) struct OwnCa {
    /// Certificate of an existing CA to use, in PEM format. Defaults to a new, self-signed one
    #[arg(long, value_name = "FILE", requires = "ca_key")]
    pub(crate) ca_cert: Option<PathBuf>,
    /// Unencrypted private key of that CA, in PEM format
    #[arg(long, value_name = "FILE", requires = "ca_cert")]
    pub(crate) ca_key: Option<PathBuf>,
}

#[derive(Debug, Args)]
pub(crate) struct AddTeam {
    /// Name of the team and of its role
    pub(crate) name: String,
    /// Unix user that its tasks run as. Defaults to the team's name
    #[arg(long)]
    pub(crate) user: Option<String>,
    /// Principal that joins it; can be repeated. A new name becomes an operator with only this team's permissions
    #[arg(long = "member", value_name = "NAME")]
    pub(crate) members: Vec<String>,
    #[command(flatten)]
    pub(crate) issuer: Issuer,
    #[command(flatten)]
    pub(crate) publication: Publication,
}

#[derive(Debug, Args)]
pub(crate) struct Membership {
    /// Name of the team
    pub(crate) team: String,
    /// Operators, frameworks, or users and groups of the OIDC provider as oidc:NAME and oidc-group:NAME
    #[arg(required = true, value_name = "PRINCIPAL")]
    pub(crate) principals: Vec<String>,
    #[command(flatten)]
    pub(crate) change: Change,
}

#[derive(Debug, Args)]
pub(crate) struct Delegate {
    /// Validity of renewed certificates. A daemon that is down for half of it needs new files
    #[arg(long, default_value = "30days", value_name = "DURATION", value_parser = validity)]
    pub(crate) valid_for: Duration,
    /// Stop the renewals
    #[arg(long, conflicts_with = "valid_for")]
    pub(crate) off: bool,
    #[command(flatten)]
    pub(crate) change: Change,
}

/// The steps of `mesos security replace-ca`.
#[derive(Debug, Subcommand)]
pub(crate) enum ReplaceCa {
    /// Make all members trust a new CA as well
    #[command(after_help = examples::REPLACE_CA)]
    Start {
        #[command(flatten)]
        ca: OwnCa,
        #[command(flatten)]
        change: Change,
    },
    /// Issue all certificates from the new CA, once all daemons trust it
    #[command(after_help = examples::REPLACE_CA)]
    Switch {
        #[command(flatten)]
        issuer: Issuer,
        #[command(flatten)]
        step: Step,
    },
    /// Revoke the old CA, once no daemon uses it
    #[command(after_help = examples::REPLACE_CA)]
    Finish {
        #[command(flatten)]
        directory: Directory,
        #[command(flatten)]
        step: Step,
    },
}

#[derive(Debug, Args)]
pub(crate) struct Step {
    #[command(flatten)]
    pub(crate) master: Master,
    #[command(flatten)]
    pub(crate) job_servers: JobServers,
    /// Proceed although a daemon is not ready. It then needs its directory copied again
    #[arg(long)]
    pub(crate) force: bool,
}

#[derive(Debug, Args)]
pub(crate) struct Directory {
    /// Directory of the certificate authority. If the default does not exist, that of this machine's master is used
    #[arg(long, alias = "security_dir", env = "MESOS_SECURITY_DIR", default_value = DEFAULT_DIRECTORY, hide_env_values = true)]
    pub(crate) dir: PathBuf,
}

#[derive(Debug, Args)]
pub(crate) struct Issuer {
    #[command(flatten)]
    pub(crate) directory: Directory,
    /// Validity of new certificates
    #[arg(long, default_value_t = 365, value_parser = value_parser!(u32).range(1..=7300))]
    pub(crate) days: u32,
}

#[derive(Debug, Args)]
pub(crate) struct Init {
    /// Names and addresses of one master; can be repeated. Defaults to this machine
    #[arg(long = "master", value_name = "HOST[,HOST]")]
    pub(crate) masters: Vec<String>,
    /// Names and addresses of one agent; can be repeated. Without --master, defaults to this machine
    #[arg(long = "agent", value_name = "HOST[,HOST]")]
    pub(crate) agents: Vec<String>,
    /// Name of the first operator
    #[arg(long, default_value = "admin", value_name = "NAME")]
    pub(crate) operator: String,
    /// User that the operator may run tasks as; can be repeated
    #[arg(long = "user", default_value = "nobody", value_name = "USER", value_parser = NonEmptyStringValueParser::new())]
    pub(crate) users: Vec<String>,
    #[command(flatten)]
    pub(crate) ca: OwnCa,
    #[command(flatten)]
    pub(crate) issuer: Issuer,
}

#[derive(Debug, Args)]
pub(crate) struct AddNode {
    /// Kind of node
    #[arg(value_parser = either(Role::Master, Role::Agent))]
    pub(crate) kind: Role,
    /// Its names and addresses
    #[arg(value_name = "HOST[,HOST]")]
    pub(crate) hosts: String,
    #[command(flatten)]
    pub(crate) issuer: Issuer,
    /// Masters or ZooKeeper URL to ask whether this directory is an outdated copy. An empty value skips that
    #[arg(long, env = "MESOS_MASTER", value_name = "HOST:PORT", hide_env_values = true)]
    pub(crate) master: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct AddPrincipal {
    /// Kind of principal
    #[arg(value_parser = either(Role::Operator, Role::Framework))]
    pub(crate) kind: Role,
    /// Its name
    pub(crate) name: String,
    /// User that it may run tasks as; can be repeated
    #[arg(long = "user", default_value = "nobody", value_name = "USER", value_parser = NonEmptyStringValueParser::new())]
    pub(crate) users: Vec<String>,
    /// Role that a framework may use; can be repeated. Defaults to '*' and its name
    #[arg(long = "role", value_name = "ROLE", value_parser = role)]
    pub(crate) roles: Vec<String>,
    /// Hosts of a framework that uses libmesos.so, or of all job servers
    #[arg(long, value_name = "HOST[,HOST]")]
    pub(crate) host: Option<String>,
    /// Add the files that 'mesos job serve' needs to authenticate operators
    #[arg(long, requires = "host")]
    pub(crate) job_server: bool,
    /// Allow an operator only to view the cluster
    #[arg(long, conflicts_with = "users")]
    pub(crate) read_only: bool,
    /// Give it only the permissions of this team
    #[arg(long, conflicts_with_all = ["users", "roles", "read_only", "job_server"])]
    pub(crate) team: Option<String>,
    #[command(flatten)]
    pub(crate) issuer: Issuer,
    #[command(flatten)]
    pub(crate) publication: Publication,
}

#[derive(Debug, Args)]
pub(crate) struct Rotate {
    /// Nodes or principals, each as NAME or ROLE/NAME. Defaults to all
    pub(crate) names: Vec<String>,
    /// Also replace the secrets of operators and frameworks
    #[arg(long)]
    pub(crate) secrets: bool,
    /// Also replace the agents' keys for executor tokens. Tokens of the previous key stay valid
    #[arg(long)]
    pub(crate) jwt_key: bool,
    /// Replace the hosts in the certificate of the one that is named, such as those of all job servers
    #[arg(long, value_name = "HOST[,HOST]", requires = "names", conflicts_with_all = ["secrets", "jwt_key"])]
    pub(crate) host: Option<String>,
    #[command(flatten)]
    pub(crate) issuer: Issuer,
    #[command(flatten)]
    pub(crate) publication: Publication,
}

#[derive(Debug, Args)]
pub(crate) struct Can {
    /// Principal that performs the action
    #[arg(value_name = "PRINCIPAL")]
    pub(crate) subject: String,
    /// Name of an ACL, such as run_tasks, or of an action, such as RUN_TASK
    #[arg(value_parser = action)]
    pub(crate) action: Action,
    /// User, role, principal or path that the action applies to
    pub(crate) object: Option<String>,
    /// Use the ACLs in this file instead of the master's
    #[arg(long, value_name = "FILE")]
    pub(crate) acls: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) list: List,
}

fn either(one: Role, other: Role) -> impl TypedValueParser<Value = Role> {
    PossibleValuesParser::new([one.name(), other.name()])
        .map(move |name| if name == one.name() { one } else { other })
}

fn action(text: &str) -> Result<Action, String> {
    let name = text.to_ascii_lowercase().replace('-', "_");
    let lists = |action: &Action| action.rules().iter().map(|rule| rule.field);
    let found = Action::ALL
        .iter()
        .find(|it| it.name().eq_ignore_ascii_case(&name) || lists(it).any(|list| list == name));
    found.copied().ok_or_else(|| match stout::flags::nearest(&name, Action::ALL.iter().flat_map(lists)) {
        Some(nearest) => format!("unknown action: did you mean '{nearest}'?"),
        None => "expected the name of an ACL, such as run_tasks".to_owned(),
    })
}

fn validity(text: &str) -> Result<Duration, String> {
    let allowed = Duration::from_secs(10)..=Duration::from_secs(365 * 24 * 3600);
    let validity = stout::duration::parse(text).map_err(|error| error.to_string())?;
    allowed.contains(&validity).then_some(validity).ok_or_else(|| "expected 10secs to 365days".to_owned())
}

fn role(text: &str) -> Result<String, String> {
    mesos_resources::validate::role(text).map(|()| text.to_owned()).map_err(|error| error.to_string())
}
