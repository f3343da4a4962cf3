//! The permissions and the firewall rule that follow from an agent's flags.

use std::fmt;
use std::path::{Path, PathBuf};

use anyhow::{Result, anyhow, bail, ensure};
use mesos_agent::AgentFlags;
use mesos_windows::service::installation::account;
use stout::flags::{Parsed, Parser};

// Security identifiers, because the names depend on the system's language.
const SYSTEM: &str = "*S-1-5-18";
const ADMINISTRATORS: &str = "*S-1-5-32-544";

/// The variables that name directories which others depend on.
const SHARED_FOLDERS: [&str; 6] =
    ["SystemRoot", "ProgramFiles", "ProgramData", "PUBLIC", "USERPROFILE", "TEMP"];

/// A run of one of the system's programs.
#[derive(Debug)]
pub(super) struct Step {
    pub(super) program: &'static str,
    pub(super) arguments: String,
    pub(super) may_fail: bool,
}

#[derive(Debug)]
pub(super) struct Plan {
    /// The directories that the agent writes to.
    pub(super) directories: Vec<PathBuf>,
    /// The files with secrets that it reads.
    secrets: Vec<PathBuf>,
    pub(super) steps: Vec<Step>,
}

impl Step {
    fn icacls(path: &Path, options: &str) -> Self {
        // A backslash before the closing quote would escape it.
        let path = path.display().to_string();
        let arguments = format!(r#""{}" {options} /Q"#, path.trim_end_matches('\\'));
        Self { program: "icacls.exe", arguments, may_fail: false }
    }

    /// It fails if there is no rule.
    pub(super) fn close_port(name: &str) -> Self {
        Self {
            program: "netsh.exe",
            arguments: format!("advfirewall firewall delete rule name={name}"),
            may_fail: true,
        }
    }

    fn open_port(name: &str, program: &Path, port: u16) -> Self {
        let port = if port == 0 { "any".to_owned() } else { port.to_string() };
        let rule =
            format!(r#"dir=in action=allow protocol=TCP localport={port} program="{}""#, program.display());
        Self {
            program: "netsh.exe",
            arguments: format!("advfirewall firewall add rule name={name} {rule}"),
            may_fail: false,
        }
    }
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.program, self.arguments)
    }
}

/// Returns the steps after which only the system, administrators and the service have access to a path.
fn protect(path: &Path, account: &str, inheritance: &str, access: &str) -> [Step; 3] {
    let grants = format!(
        r#"{SYSTEM}:{inheritance}F {ADMINISTRATORS}:{inheritance}F "{account}:{inheritance}{access}""#
    );
    // Its owner could change the permissions back. Removing the inherited entries leaves the explicit ones.
    [format!("/setowner {ADMINISTRATORS}"), "/reset".to_owned(), format!("/inheritance:r /grant:r {grants}")]
        .map(|options| Step::icacls(path, &options))
}

impl Plan {
    /// A service does not get this process's environment, so only `arguments` count.
    pub(super) fn new(name: &str, program: &Path, arguments: &[String]) -> Result<Self> {
        let parser = Parser::new("mesos agent", "").presets(AgentFlags::presets);
        let parsed =
            parser.ignoring(mesos_agent::IGNORED_FLAGS.iter().copied()).parse(arguments.iter().cloned());
        let flags: AgentFlags = match parsed {
            Ok(Parsed::Flags { flags, .. }) => flags,
            Ok(Parsed::Help(_) | Parsed::Version) => bail!("'mesos agent --help' lists the flags"),
            Err(error) => return Err(anyhow!("{error}")),
        };
        let directories = [Some(flags.work_dir), flags.logging.log_dir, flags.fetcher_cache_dir];
        let directories: Vec<PathBuf> = directories.into_iter().flatten().collect();
        let secrets = [flags.credential, flags.http_credentials, flags.jwt_secret_key];
        let secrets: Vec<PathBuf> = secrets.into_iter().flatten().collect();
        for path in directories.iter().chain(&secrets) {
            let is_plain = path.is_absolute() && !path.to_string_lossy().contains(['"', '*', '?']);
            ensure!(
                is_plain,
                "'{}' must be an absolute path, because a service starts in System32",
                path.display()
            );
        }
        let account = account(name);
        let mut steps = Vec::new();
        steps.extend(directories.iter().flat_map(|path| protect(path, &account, "(OI)(CI)", "M")));
        steps.extend(secrets.iter().flat_map(|path| protect(path, &account, "", "R")));
        steps.extend([Step::close_port(name), Step::open_port(name, program, flags.port)]);
        Ok(Self { directories, secrets, steps })
    }

    /// Checks that the files exist, and that no directory is one from which others must not be locked out.
    pub(super) fn check_files(&self) -> Result<()> {
        for path in &self.secrets {
            ensure!(path.is_file(), "{} does not exist", path.display());
        }
        let shared = SHARED_FOLDERS
            .iter()
            .filter_map(|name| mesos_os::canonicalize(std::env::var_os(name)?.as_ref()).ok());
        let shared: Vec<PathBuf> = shared.collect();
        for directory in self.directories.iter().filter_map(|path| mesos_os::canonicalize(path).ok()) {
            let is_shared =
                directory.parent().is_none() || shared.iter().any(|it| it.starts_with(&directory));
            ensure!(
                !is_shared,
                "{} is used by others; give the agent a directory of its own",
                directory.display()
            );
        }
        Ok(())
    }
}
