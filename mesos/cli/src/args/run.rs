//! Arguments of `mesos run`.

use std::path::Path;
use std::str::FromStr;
use std::time::Duration;

use clap::Args;
use mesos_resources::Resources;
use stout::duration;

use super::{DEFAULT_MASTER, Login, Name, resources, variable};
use crate::config::Config;
use crate::leader::Leader;

#[derive(Debug, Args)]
pub(crate) struct Run {
    /// Master address or ZooKeeper URL (zk://HOST:PORT,HOST:PORT/PATH) of the cluster to run on. Defaults to
    /// MESOS_MASTER or the configuration file, or else to a temporary cluster in this process
    #[arg(long, value_name = "HOST:PORT")]
    pub(crate) master: Option<Leader>,
    /// Run on a temporary cluster in this process, even if a master is configured
    #[arg(long, conflicts_with_all = ["master", "volumes"])]
    local: bool,
    /// Maximum time to wait for the master to accept the subscription or respond to a request
    #[arg(long, default_value = "30secs", value_name = "DURATION", value_parser = duration::parse)]
    pub(crate) timeout: Duration,
    #[command(flatten)]
    pub(crate) login: Login,
    /// Name of the task
    #[arg(long, default_value = "run", value_parser = Name::new())]
    pub(crate) name: String,
    /// Resources to request for the task, as NAME:VALUE pairs separated by semicolons (mem and disk in MB, or with GB or TB).
    /// CPU and memory are limited only if they are listed. Otherwise the task requests cpus:0.1 and mem:32
    /// (mem:512 with --image), and may use more
    #[arg(long, value_name = "RESOURCES", value_parser = resources)]
    pub(crate) resources: Option<Resources>,
    /// Docker or OCI image to run, as Docker would: PROGRAM follows its entrypoint, and defaults to its command
    #[arg(long, value_name = "NAME", value_parser = clap::builder::NonEmptyStringValueParser::new())]
    pub(crate) image: Option<String>,
    /// Environment variable to set for the command; can be repeated
    #[arg(long = "env", value_name = "NAME=VALUE", value_parser = variable)]
    pub(crate) environment: Vec<(String, String)>,
    /// URI to fetch into the sandbox before the command runs; can be repeated
    #[arg(long = "uri", value_name = "URI")]
    pub(crate) uris: Vec<String>,
    /// User to run the command as. Defaults to the user in the configuration file, or the image's, or the current user. After 'mesos login', 'nobody' replaces a current user other than root
    #[arg(long)]
    pub(crate) user: Option<String>,
    /// Role to request resources for. Defaults to the role of the volumes, or else to the one in the
    /// configuration file or '*'
    #[arg(long)]
    pub(crate) role: Option<String>,
    /// Volume to attach at a path relative to the sandbox, read-only with ':ro'; can be repeated
    #[arg(long = "volume", value_name = "NAME:PATH[:ro]")]
    pub(crate) volumes: Vec<VolumeMount>,
    /// Time the command is given to exit before it is forcibly killed, such as 10secs
    #[arg(long, value_name = "DURATION", default_value = "3secs", value_parser = duration::parse)]
    pub(crate) grace_period: Duration,
    /// Maximum time to wait, beyond the grace period, for the task to be killed after Ctrl-C or SIGTERM
    #[arg(long, value_name = "DURATION", default_value = "15secs", value_parser = duration::parse)]
    pub(crate) kill_timeout: Duration,
    /// Has no effect: a task on an existing cluster is always checkpointed
    #[arg(long = "checkpoint", hide = true)]
    _checkpoint: bool,
    /// Print only the command's output, warnings and errors
    #[arg(long, short)]
    pub(crate) quiet: bool,
    /// Shell command to run, quoted as a single argument
    #[arg(required_unless_present_any = ["program", "image"], value_name = "COMMAND")]
    pub(crate) command: Vec<String>,
    /// Program and arguments to run without a shell
    #[arg(last = true, value_name = "PROGRAM")]
    pub(crate) program: Vec<String>,
    /// The framework's user, if the configuration file sets one.
    #[arg(skip)]
    pub(crate) default_user: Option<String>,
    /// Whether the master is that of `mesos login`, whose agents rarely have the accounts of a workstation.
    #[arg(skip)]
    is_of_login: bool,
}

impl Run {
    /// Checks the arguments against each other, and selects the master.
    pub(super) fn complete(&mut self, config: &Config) -> Result<(), String> {
        self.check_command()?;
        self.check_volumes()?;
        if self.master.is_none() && !self.local {
            let from_environment = std::env::var_os("MESOS_MASTER");
            let from_environment = from_environment.as_ref().map(|master| master.to_string_lossy());
            // A temporary cluster has no volumes.
            let default = (!self.volumes.is_empty()).then_some(DEFAULT_MASTER);
            let master = from_environment.as_deref().or(config.master()).or(default);
            self.master =
                master.map(str::parse).transpose().map_err(|problem| format!("MESOS_MASTER: {problem}"))?;
        }
        if self.master.is_some() && self.volumes.is_empty() {
            self.role = self.role.take().or_else(|| config.role.clone());
        }
        self.default_user = config.user.clone().filter(|_| self.master.is_some());
        let configured = config.master().and_then(|master| master.parse().ok());
        self.is_of_login = config.login_dir.is_some() && self.master.is_some() && self.master == configured;
        Ok(())
    }

    /// Returns the user of the framework, which the command runs as unless it names another.
    pub(crate) fn framework_user(&self) -> String {
        self.default_user.clone().unwrap_or_else(|| match mesos_os::user_name() {
            own if self.is_of_login && own != "root" => "nobody".to_owned(),
            own => own,
        })
    }

    fn check_volumes(&self) -> Result<(), String> {
        for (at, later) in self.volumes.iter().enumerate() {
            let overlaps = |earlier: &&VolumeMount| {
                Path::new(&earlier.path).starts_with(&later.path)
                    || Path::new(&later.path).starts_with(&earlier.path)
            };
            if let Some(earlier) = self.volumes.iter().take(at).find(overlaps) {
                return Err(format!("--volume paths '{}' and '{}' overlap", earlier.path, later.path));
            }
        }
        Ok(())
    }

    /// Checks that either a single shell command or a program was given.
    fn check_command(&self) -> Result<(), String> {
        match (self.command.as_slice(), self.program.as_slice()) {
            ([], _) | ([_], []) => Ok(()),
            (command, []) => Err(format!(
                "expected the shell command as one argument, got {}: quote it, as in 'mesos run \
                 \"{words}\"', or put -- before a program and its arguments, as in 'mesos run -- {words}'",
                command.len(),
                words = command.join(" "),
            )),
            (command, _) => Err(format!(
                "got both a shell command ('{}') and a program after --: specify only one",
                command.join(" ")
            )),
        }
    }
}

/// The value of `--volume`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct VolumeMount {
    /// The name or CSI ID of the volume.
    pub(crate) name: String,
    /// A normalized path within the sandbox.
    pub(crate) path: String,
    pub(crate) read_only: bool,
}

impl FromStr for VolumeMount {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let (name, path, read_only) = match text.split(':').collect::<Vec<_>>()[..] {
            [name, path] | [name, path, "rw"] => (name, path, false),
            [name, path, "ro"] => (name, path, true),
            [_, _, mode] => return Err(format!("the mode must be 'ro' or 'rw', not '{mode}'")),
            _ => return Err("expected NAME:PATH or NAME:PATH:ro, such as data:data".to_owned()),
        };
        if name.is_empty() {
            return Err("the volume name is missing".to_owned());
        }
        let parts: Vec<&str> = path.split('/').filter(|part| !matches!(*part, "" | ".")).collect();
        if path.starts_with('/') || parts.is_empty() || parts.contains(&"..") {
            return Err(format!("PATH must be a relative path inside the sandbox, such as {name}:data"));
        }
        if let [file @ ("stdout" | "stderr"), ..] = parts[..] {
            return Err(format!("PATH cannot start with '{file}', which holds the task's output"));
        }
        Ok(Self { name: name.to_owned(), path: parts.join("/"), read_only })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn volume_has_a_name_a_normalized_path_and_a_mode() {
        for (text, path, read_only) in
            [("v:a", "a", false), ("v:./a//b/:ro", "a/b", true), ("v:ro:rw", "ro", false)]
        {
            assert_eq!(
                text.parse(),
                Ok(VolumeMount { name: "v".to_owned(), path: path.to_owned(), read_only })
            );
        }
    }

    #[test]
    fn invalid_volume_error_names_the_wrong_part() {
        for (text, part) in [
            ("v", "NAME:PATH"),
            (":a", "name is missing"),
            ("v:a:rx", "'rx'"),
            ("v:/a", "relative path"),
            ("v:a/../..", "relative path"),
            ("v:stderr/a", "the task's output"),
            ("v:.", "relative path"),
            ("v:", "relative path"),
        ] {
            let problem = text.parse::<VolumeMount>().unwrap_err();
            assert!(problem.contains(part), "{text}: {problem}");
        }
    }
}
