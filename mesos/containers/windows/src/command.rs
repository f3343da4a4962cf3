//! Command lines for `cmd.exe` and other programs.

use std::env;
use std::ffi::OsString;
use std::io;
use std::os::windows::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use windows_sys::Win32::Foundation::ERROR_FILE_NOT_FOUND;

use crate::fs::short_directory;

/// The extensions that a program's name can omit.
const EXTENSIONS: [&str; 4] = [".com", ".exe", ".bat", ".cmd"];

/// The longest command line of `cmd.exe`, less room for its own path and options.
const SHELL_TEXT_MAX: usize = 8191 - 64;

fn system_directory() -> PathBuf {
    PathBuf::from(env::var_os("SystemRoot").unwrap_or_else(|| r"C:\Windows".into())).join("System32")
}

/// Returns a command that passes `text` to `cmd.exe` unchanged.
pub fn shell(text: &str) -> Command {
    let mut command = Command::new(system_directory().join("cmd.exe"));
    // `/d` skips the registry's AutoRun commands. With `/s`, exactly the outer quotes are removed.
    command.raw_arg(format!("/d /s /c \"{text}\""));
    command
}

/// The command of a task or container.
#[derive(Debug)]
pub struct Spec<'a> {
    /// Shell text, or the name or path of a program.
    pub value: &'a str,
    /// Whether `value` is shell text.
    pub shell: bool,
    /// The program's arguments. The first one stands for its name, and is replaced with its path.
    pub arguments: &'a [String],
    /// The whole environment. A variable overrides earlier ones with the same name in any case.
    pub environment: &'a [(OsString, OsString)],
    /// The working directory, which can have any length.
    pub directory: &'a Path,
}

impl Spec<'_> {
    /// Builds the command. Arguments are quoted for the C runtime, or for `cmd.exe` if the program is a batch file.
    pub fn command(&self) -> io::Result<Command> {
        let directory = short_directory(self.directory)?;
        let mut command;
        if self.shell {
            command = shell(self.shell_text()?);
        } else {
            command = Command::new(self.find_program(&directory)?);
            command.args(self.arguments.iter().skip(1));
        }
        command.env_clear().envs(self.environment.iter().cloned()).current_dir(directory);
        Ok(command)
    }

    fn shell_text(&self) -> io::Result<&str> {
        let text = self.value.trim_matches(['\r', '\n']);
        let problem = if text.contains('\n') {
            "cmd.exe would run only the first line; join the lines with '&', or use a batch file".to_owned()
        } else if self.directory.as_os_str().as_encoded_bytes().starts_with(br"\\") {
            "cmd.exe cannot run in a network directory; use a local --work_dir".to_owned()
        } else if text.encode_utf16().count() > SHELL_TEXT_MAX {
            format!("a shell command is limited to {SHELL_TEXT_MAX} characters")
        } else {
            return Ok(text);
        };
        Err(io::Error::new(io::ErrorKind::InvalidInput, problem))
    }

    /// Searches the working directory and, for a bare name, the command's own `PATH` and the system directory.
    fn find_program(&self, directory: &Path) -> io::Result<PathBuf> {
        let mut directories = vec![directory.to_owned()];
        if !self.value.contains(['/', '\\']) {
            let path = self.environment.iter().rfind(|(name, _)| name.eq_ignore_ascii_case("PATH"));
            directories.extend(
                path.iter().flat_map(|(_, path)| env::split_paths(path)).map(|it| directory.join(it)),
            );
            directories.push(system_directory());
        }
        // A file without an extension is usually a Unix script that accompanies a batch file.
        let exact = Path::new(self.value).extension().map(|_| "");
        let names = exact.into_iter().chain(EXTENSIONS).map(|extension| format!("{}{extension}", self.value));
        let mut paths =
            directories.iter().flat_map(|directory| names.clone().map(|name| directory.join(name)));
        let missing = || io::Error::from_raw_os_error(ERROR_FILE_NOT_FOUND.cast_signed());
        std::path::absolute(paths.find(|path| path.is_file()).ok_or_else(missing)?)
    }

    /// Returns the program's name, for messages.
    pub fn program(&self) -> &str {
        if self.shell { "cmd.exe" } else { self.value }
    }
}
