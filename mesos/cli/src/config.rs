//! The user's configuration file, which provides defaults for common options.

use std::ffi::OsStr;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use clap::{Arg, Command};
use libprocess::tls::{self, Settings};
use mesos_authority::Joined;
use serde::Deserialize;
use stout::flags::Presets;

use crate::address::Address;
use crate::leader::Leader;
use crate::stored_login::Files;

/// The contents of `~/.config/mesos/config.toml`, or of the file named by `MESOS_CONFIG`.
#[derive(Clone, Debug, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Config {
    /// Default for `MESOS_MASTER`.
    master: Option<String>,
    /// Default for `MESOS_AGENT`.
    agent: Option<String>,
    /// Default for `MESOS_JOB_SERVER`.
    job_server: Option<String>,
    /// Default for `MESOS_PRINCIPAL`.
    pub(crate) principal: Option<String>,
    /// Default for `MESOS_SECRET`.
    secret: Option<String>,
    /// Default for `MESOS_TOKEN_FILE`, relative to the configuration file.
    token_file: Option<PathBuf>,
    /// A team's role: the default of tasks, jobs, volumes and secrets.
    pub(crate) role: Option<String>,
    /// The user that tasks on an existing cluster run as.
    pub(crate) user: Option<String>,
    /// The directory with the certificate from `mesos login TOKEN`, relative to the configuration file.
    pub(crate) login_dir: Option<PathBuf>,
    /// Enables TLS. The paths are relative to the configuration file.
    ca_file: Option<PathBuf>,
    cert_file: Option<PathBuf>,
    key_file: Option<PathBuf>,
    revoked_file: Option<PathBuf>,
}

impl Config {
    /// Returns the path of the current user's configuration, and whether they have named it.
    pub(crate) fn path() -> Option<(PathBuf, bool)> {
        let path = |name: &str| std::env::var_os(name).filter(|path| !path.is_empty()).map(PathBuf::from);
        let usual =
            || path("XDG_CONFIG_HOME").or_else(|| Some(path(crate::os::HOME_VARIABLE)?.join(".config")));
        let named = path("MESOS_CONFIG").map(|named| (named, true));
        named.or_else(|| Some((usual()?.join("mesos/config.toml"), false)))
    }

    /// Loads the current user's configuration. It is empty if the default file does not exist.
    pub(crate) fn load() -> Result<Self, String> {
        let Some((path, is_named)) = Self::path() else { return Ok(Self::default()) };
        let mut config = Self::read(&path, is_named)?;
        let of_login = Files::of_user().map(|files| files.token()).filter(|token| token.exists());
        config.token_file = config.token_file.or(of_login);
        Ok(config)
    }

    fn read(path: &Path, must_exist: bool) -> Result<Self, String> {
        match std::fs::read_to_string(path) {
            Ok(text) => Self::parse(&text)
                .and_then(|config| config.enable_tls(path).map(|()| config.relative_to(path)))
                .and_then(Self::with_login)
                .map_err(|problem| format!("{}: {problem}", path.display())),
            Err(error) if error.kind() == ErrorKind::NotFound && !must_exist => Ok(Self::default()),
            Err(error) => Err(format!("cannot read {}: {error}", path.display())),
        }
    }

    fn relative_to(mut self, path: &Path) -> Self {
        let path = mesos_os::canonicalize(path).unwrap_or_else(|_| path.to_owned());
        let files = [&mut self.token_file, &mut self.login_dir, &mut self.ca_file, &mut self.cert_file];
        for file in files.into_iter().flatten() {
            *file = path.parent().unwrap_or(&path).join(&*file);
        }
        self
    }

    /// Returns the files of the client's certificate and of its CAs.
    pub(crate) fn certificate(&self) -> Option<(&Path, &Path)> {
        self.cert_file.as_deref().zip(self.ca_file.as_deref())
    }

    /// Sets the flags of `mesos execute` that were not given.
    pub(crate) fn presets(flags: &mut Presets<'_>) -> Result<(), String> {
        let config = Self::load()?;
        // The secret belongs to the file's principal.
        let is_own = flags.get("principal").is_none_or(|principal| Some(principal) == config.principal);
        let token_file = config.token_file.map(|path| path.to_string_lossy().into_owned());
        for (name, value) in [
            ("master", config.master),
            ("principal", config.principal),
            ("secret", config.secret.filter(|_| is_own)),
            ("token_file", token_file),
            ("role", config.role),
        ] {
            if let (None, Some(value)) = (flags.get(name), value) {
                flags.replace(name, value);
            }
        }
        Ok(())
    }

    /// Takes the default masters from the login, which follows changes of the cluster, and enables its certificate.
    fn with_login(mut self) -> Result<Self, String> {
        let Some(directory) = &self.login_dir else { return Ok(self) };
        let joined = Joined::read(directory).map_err(|error| format!("login_dir: {error}"))?;
        self.master = self.master.or(joined.map(|it| it.masters.join(",")).filter(|it| !it.is_empty()));
        let lists = [&self.master, &self.agent, &self.job_server].into_iter().flatten();
        let named = lists.flat_map(|list| list.split(',')).filter_map(|it| it.trim().parse::<Address>().ok());
        crate::transport::use_login(directory, named.map(|it| it.authority().to_owned()).collect())
            .map_err(|problem| format!("login_dir: {problem}"))?;
        Ok(self)
    }

    fn enable_tls(&self, path: &Path) -> Result<(), String> {
        let files = [&self.ca_file, &self.cert_file, &self.key_file, &self.revoked_file];
        if files.iter().all(|file| file.is_none()) {
            return Ok(());
        }
        if self.login_dir.is_some() {
            return Err("login_dir excludes ca_file, cert_file, key_file and revoked_file".to_owned());
        }
        if self.cert_file.is_some() != self.key_file.is_some() {
            return Err("cert_file and key_file must be set together".to_owned());
        }
        let path = mesos_os::canonicalize(path).map_err(|error| error.to_string())?;
        let mut settings = Settings::default();
        [settings.ca_file, settings.cert_file, settings.key_file, settings.revoked_file] =
            files.map(|file| Some(path.parent()?.join(file.as_ref()?)));
        settings.verify_cert = true;
        // The cluster's CA may be an intermediate one of an organization.
        settings.partial_chain = true;
        tls::set_client_default(settings);
        Ok(())
    }

    fn parse(text: &str) -> Result<Self, String> {
        let config: Self = toml::from_str(text).map_err(|error| describe(&error, text))?;
        if let Some(master) = &config.master {
            master.parse::<Leader>().map_err(|problem| format!("master: {problem}"))?;
        }
        if let Some(agent) = &config.agent {
            agent.parse::<Address>().map_err(|problem| format!("agent: {problem}"))?;
        }
        Ok(config)
    }

    /// Returns the configured master.
    pub(crate) fn master(&self) -> Option<&str> {
        self.master.as_deref()
    }

    /// Applies these defaults to every argument that has a matching environment variable. The environment
    /// takes precedence.
    pub(crate) fn defaults(&self, command: Command) -> Command {
        let with_default = |arg: Arg| {
            let value = match arg.get_env().and_then(OsStr::to_str) {
                Some("MESOS_MASTER") => self.master.clone(),
                Some("MESOS_AGENT") => self.agent.clone(),
                Some("MESOS_JOB_SERVER") => self.job_server.clone(),
                Some("MESOS_PRINCIPAL") => self.principal.clone(),
                Some("MESOS_SECRET") => self.secret.clone(),
                Some("MESOS_TOKEN_FILE") => {
                    self.token_file.as_ref().map(|it| it.to_string_lossy().into_owned())
                }
                // A filter has no default, and so keeps listing all roles.
                _ if arg.get_id() == "role" && !arg.get_default_values().is_empty() => self.role.clone(),
                _ => None,
            };
            match value {
                // An argument with a default is no longer required.
                Some(value) => arg.required(false).default_value(value),
                None => arg,
            }
        };
        command.mut_args(with_default).mut_subcommands(|command| self.defaults(command))
    }
}

/// The parser would quote the line, which may have the secret.
fn describe(error: &toml::de::Error, text: &str) -> String {
    let before = text.get(..error.span().map_or(0, |span| span.start)).unwrap_or_default();
    let number = before.matches('\n').count();
    let is_secret = text.lines().nth(number).is_some_and(|line| line.contains("secret"));
    let problem = if is_secret { "expected secret = \"TEXT\"" } else { error.message() };
    format!("line {}: {problem}", number + 1)
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory;

    use super::*;
    use crate::args::Args;

    #[test]
    fn config_provides_defaults_to_all_subcommands() {
        let config = Config::parse("master = 'm:1'\nagent = \"a:2\"\n").unwrap();
        let default = |words: &[&str], name: &str| {
            let mut command = config.defaults(Args::command());
            for word in words {
                command = command.find_subcommand(word).unwrap().clone();
            }
            let arg = command.get_arguments().find(|arg| arg.get_id() == name).unwrap();
            arg.get_default_values().first().and_then(|value| value.to_str()).map(str::to_owned)
        };
        assert_eq!(default(&["tasks"], "master").as_deref(), Some("m:1"));
        assert_eq!(default(&["quota", "set"], "master").as_deref(), Some("m:1"));
        assert_eq!(default(&["containers", "list"], "agent").as_deref(), Some("a:2"));
        // `mesos run` applies the default itself, so that --local can override it.
        assert_eq!(default(&["run"], "master"), None);
    }

    #[test]
    fn config_errors_identify_the_problem() {
        for (text, part) in [
            ("mster = 'm:1'", "mster"),
            ("master = 'm'", "HOST:PORT"),
            ("agent = 'zk://z:1/m'", "agent:"),
            ("=", "line 1"),
            ("\nsecret = hunter2", "line 2"),
            ("secret = ['hunter2']", "line 1"),
        ] {
            let problem = Config::parse(text).unwrap_err();
            assert!(problem.contains(part) && !problem.contains("hunter2"), "{text}: {problem}");
        }
    }
}
