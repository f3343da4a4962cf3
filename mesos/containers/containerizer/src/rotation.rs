//! How large the files grow that a container's output goes to, and what becomes of the older ones.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use stout::Bytes;

/// More older files than this are a mistake: each of them is renamed when a file is full.
const KEPT_MAX: u32 = 1000;

/// Smaller files are refused, as Mesos does: a page.
const SIZE_MIN: Bytes = Bytes(4096);

/// What happens to the file of one stream when it is full.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rotation {
    /// How many bytes it may have; no bound if unset.
    pub size_max: Option<u64>,
    /// How many full ones are kept beside it, as `stdout.1`, `stdout.2` and so on, the newest first.
    pub kept: u32,
    /// Whether those are packed with gzip.
    pub compresses: bool,
    /// Whether the newest of them is packed only when it is no longer the newest.
    pub delays_compression: bool,
}

impl Rotation {
    /// What a stream's file may hold unless something else is said: 100 MB.
    pub const DEFAULT_SIZE_MAX: u64 = 100 * 1024 * 1024;
}

impl Default for Rotation {
    /// 100 MB, and as much in one older file.
    fn default() -> Self {
        Self { size_max: Some(Self::DEFAULT_SIZE_MAX), kept: 1, compresses: false, delays_compression: false }
    }
}

impl Rotation {
    /// Takes options in the language of `logrotate`, of which it knows `rotate COUNT`, `compress`,
    /// `delaycompress` and their opposites. Those that change nothing here are passed over.
    ///
    /// # Errors
    ///
    /// Names the option that cannot be followed.
    pub fn with_options(mut self, options: &str) -> Result<Self, String> {
        let mut words = options.split_whitespace();
        while let Some(word) = words.next() {
            match word {
                "rotate" => {
                    let count = words.next().and_then(|count| count.parse().ok());
                    let count = count.filter(|count| *count <= KEPT_MAX);
                    self.kept = count.ok_or_else(|| format!("'rotate' needs a number up to {KEPT_MAX}"))?;
                }
                "compress" => self.compresses = true,
                "nocompress" => self.compresses = false,
                "delaycompress" => self.delays_compression = true,
                "nodelaycompress" => self.delays_compression = false,
                // The size is said elsewhere, and wins.
                "size" => drop(words.next()),
                "missingok" | "nomissingok" | "notifempty" | "ifempty" | "copytruncate"
                | "nocopytruncate" | "nocreate" | "nodateext" | "nomail" => {}
                word => return Err(format!("the option '{word}' of logrotate is not supported")),
            }
        }
        Ok(self)
    }
}

/// What is done with the output of containers.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Logs {
    /// The file of the standard output, or of the terminal.
    pub stdout: Rotation,
    /// The file of the standard error.
    pub stderr: Rotation,
    /// Beginning of the variables by which the command of a container may say something else about
    /// itself; none may if unset.
    pub variable_prefix: Option<String>,
}

impl Logs {
    /// The name of the module of Mesos that rotates files.
    pub const LOGROTATE_MODULE: &'static str = "org_apache_mesos_LogrotateContainerLogger";

    /// What the parameters of [that module](Self::LOGROTATE_MODULE) say: the sizes and options of both
    /// streams, and the prefix of variables. Those about its helper programs mean nothing here.
    ///
    /// # Errors
    ///
    /// Names the parameter that is unknown or makes no sense.
    pub fn logrotate<'a>(parameters: impl IntoIterator<Item = (&'a str, &'a str)>) -> Result<Self, String> {
        let ten_megabytes = Rotation { size_max: Some(10 << 20), ..Rotation::default() };
        let mut logs = Self {
            stdout: ten_megabytes,
            stderr: ten_megabytes,
            variable_prefix: Some("CONTAINER_LOGGER_".to_owned()),
        };
        for (key, value) in parameters {
            match key {
                "environment_variable_prefix" => logs.variable_prefix = Some(value.to_owned()),
                "launcher_dir" | "logrotate_path" | "libprocess_num_worker_threads" => {}
                key if logs.set(key, value)? => {}
                key => return Err(format!("there is no parameter '{key}'")),
            }
        }
        Ok(logs)
    }

    /// False if there is no such setting.
    fn set(&mut self, key: &str, value: &str) -> Result<bool, String> {
        let stream = if key.contains("stdout") { &mut self.stdout } else { &mut self.stderr };
        match key {
            "max_stdout_size" | "max_stderr_size" => {
                let size = value.parse::<Bytes>().map_err(|error| format!("'{key}': {error}"))?;
                if size < SIZE_MIN {
                    return Err(format!("'{key}' must be at least {SIZE_MIN}"));
                }
                stream.size_max = Some(size.0);
            }
            "logrotate_stdout_options" | "logrotate_stderr_options" => {
                *stream = stream.with_options(value).map_err(|error| format!("'{key}': {error}"))?;
            }
            _ => return Ok(false),
        }
        Ok(true)
    }

    /// What holds for a container with this environment.
    ///
    /// # Errors
    ///
    /// Names the variable that makes no sense.
    pub(crate) fn of(&self, environment: &BTreeMap<String, String>) -> Result<Self, String> {
        let mut logs = self.clone();
        let Some(prefix) = &self.variable_prefix else { return Ok(logs) };
        for (name, value) in environment {
            if let Some(key) = name.strip_prefix(prefix.as_str()) {
                // Others may have the same beginning.
                logs.set(&key.to_lowercase(), value).map_err(|error| format!("variable {name}: {error}"))?;
            }
        }
        Ok(logs)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn parameters_are_those_of_the_module() {
        let logs = Logs::logrotate([
            ("max_stdout_size", "5MB"),
            ("logrotate_stdout_options", "rotate 9\n compress\n delaycompress\n missingok"),
            ("logrotate_stderr_options", "rotate 0"),
            ("launcher_dir", "/usr/libexec/mesos"),
        ]);
        let stdout =
            Rotation { size_max: Some(5 << 20), kept: 9, compresses: true, delays_compression: true };
        let stderr = Rotation { size_max: Some(10 << 20), kept: 0, ..Rotation::default() };
        let variable_prefix = Some("CONTAINER_LOGGER_".to_owned());
        assert_eq!(logs, Ok(Logs { stdout, stderr, variable_prefix }));
        for (key, value, named) in [
            ("max_size", "1MB", "max_size"),
            ("max_stderr_size", "much", "max_stderr_size"),
            ("max_stderr_size", "1KB", "at least 4KB"),
            ("logrotate_stdout_options", "rotate many", "'rotate' needs a number"),
            ("logrotate_stdout_options", "postrotate", "'postrotate'"),
        ] {
            let problem = Logs::logrotate([(key, value)]).unwrap_err();
            assert!(problem.contains(named), "{problem}");
        }
    }

    #[test]
    fn container_may_say_something_else_where_that_is_allowed() {
        let environment = |name: &str, value: &str| BTreeMap::from([(name.to_owned(), value.to_owned())]);
        let logs = Logs::logrotate([("environment_variable_prefix", "LOG_")]).unwrap();
        let told = logs.of(&environment("LOG_MAX_STDERR_SIZE", "1MB")).unwrap();
        assert_eq!((told.stderr.size_max, told.stdout), (Some(1 << 20), logs.stdout));
        assert_eq!(logs.of(&environment("LOG_LEVEL", "debug")), Ok(logs.clone()));
        let problem = logs.of(&environment("LOG_MAX_STDOUT_SIZE", "0")).unwrap_err();
        assert!(problem.contains("variable LOG_MAX_STDOUT_SIZE"), "{problem}");
        let fixed = Logs::default();
        assert_eq!(fixed.of(&environment("CONTAINER_LOGGER_MAX_STDOUT_SIZE", "1MB")), Ok(fixed.clone()));
    }
}
