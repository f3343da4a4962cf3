//! Size limits and rotation for container log files.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use stout::Bytes;

/// The maximum number of rotated files. Every rotation renames each of them, so more is a mistake.
const KEPT_MAX: u32 = 1000;

/// The minimum size limit: one page, as in Mesos.
const SIZE_MIN: Bytes = Bytes(4096);

/// The rotation policy for one stream's log file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Rotation {
    /// The maximum file size in bytes. Unlimited if unset.
    pub size_max: Option<u64>,
    /// The number of rotated files to keep, named `stdout.1`, `stdout.2` and so on, newest first.
    pub kept: u32,
    /// Whether rotated files are compressed with gzip.
    pub compresses: bool,
    /// Whether compression of a rotated file is delayed until the next rotation.
    pub delays_compression: bool,
}

impl Rotation {
    /// The default maximum file size: 100 MB.
    pub const DEFAULT_SIZE_MAX: u64 = 100 * 1024 * 1024;
}

impl Default for Rotation {
    /// Returns a limit of 100 MB with one rotated file.
    fn default() -> Self {
        Self { size_max: Some(Self::DEFAULT_SIZE_MAX), kept: 1, compresses: false, delays_compression: false }
    }
}

impl Rotation {
    /// Applies `logrotate` options. Supports `rotate COUNT`, `compress`, `delaycompress` and their negations,
    /// and ignores options that would have no effect.
    ///
    /// # Errors
    ///
    /// Fails on an unsupported or invalid option, which the error names.
    pub fn with_options(mut self, options: &str) -> Result<Self, String> {
        let mut words = options.split_whitespace();
        while let Some(word) = words.next() {
            match word {
                "rotate" => {
                    let count = words.next().and_then(|count| count.parse().ok());
                    let count = count.filter(|count| *count <= KEPT_MAX);
                    self.kept =
                        count.ok_or_else(|| format!("'rotate' requires a number up to {KEPT_MAX}"))?;
                }
                "compress" => self.compresses = true,
                "nocompress" => self.compresses = false,
                "delaycompress" => self.delays_compression = true,
                "nodelaycompress" => self.delays_compression = false,
                // The size is configured separately, and that setting takes precedence.
                "size" => drop(words.next()),
                "missingok" | "nomissingok" | "notifempty" | "ifempty" | "copytruncate"
                | "nocopytruncate" | "nocreate" | "nodateext" | "nomail" => {}
                word => return Err(format!("unsupported logrotate option '{word}'")),
            }
        }
        Ok(self)
    }
}

/// The log settings for container output.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Logs {
    /// The rotation of standard output, or of terminal output.
    pub stdout: Rotation,
    /// The rotation of standard error.
    pub stderr: Rotation,
    /// The prefix of the environment variables with which a container can override these settings. If unset,
    /// overrides are disabled.
    pub variable_prefix: Option<String>,
}

impl Logs {
    /// The name of Mesos' logrotate container logger module.
    pub const LOGROTATE_MODULE: &'static str = "org_apache_mesos_LogrotateContainerLogger";

    /// Parses the parameters of the [logrotate module](Self::LOGROTATE_MODULE): the sizes and options of both
    /// streams, and the variable prefix. Parameters for its helper programs are ignored.
    ///
    /// # Errors
    ///
    /// Fails on an unknown or invalid parameter, which the error names.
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
                key => return Err(format!("unknown parameter '{key}'")),
            }
        }
        Ok(logs)
    }

    /// Applies a setting. Returns `false` if the key is unknown.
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

    /// Returns the effective settings for a container with this environment.
    ///
    /// # Errors
    ///
    /// Fails on an invalid variable, which the error names.
    pub fn of(&self, environment: &BTreeMap<String, String>) -> Result<Self, String> {
        let mut logs = self.clone();
        let Some(prefix) = &self.variable_prefix else { return Ok(logs) };
        for (name, value) in environment {
            if let Some(key) = name.strip_prefix(prefix.as_str()) {
                // Ignore unknown keys, since unrelated variables may share the prefix.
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
    fn logrotate_module_parameters_are_parsed() {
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
            ("logrotate_stdout_options", "rotate many", "'rotate' requires a number"),
            ("logrotate_stdout_options", "postrotate", "'postrotate'"),
        ] {
            let problem = Logs::logrotate([(key, value)]).unwrap_err();
            assert!(problem.contains(named), "{problem}");
        }
    }

    #[test]
    fn environment_overrides_settings_only_when_a_prefix_is_set() {
        let environment = |name: &str, value: &str| BTreeMap::from([(name.to_owned(), value.to_owned())]);
        let logs = Logs::logrotate([("environment_variable_prefix", "LOG_")]).unwrap();
        let overridden = logs.of(&environment("LOG_MAX_STDERR_SIZE", "1MB")).unwrap();
        assert_eq!((overridden.stderr.size_max, overridden.stdout), (Some(1 << 20), logs.stdout));
        assert_eq!(logs.of(&environment("LOG_LEVEL", "debug")), Ok(logs.clone()));
        let problem = logs.of(&environment("LOG_MAX_STDOUT_SIZE", "0")).unwrap_err();
        assert!(problem.contains("variable LOG_MAX_STDOUT_SIZE"), "{problem}");
        let fixed = Logs::default();
        assert_eq!(fixed.of(&environment("CONTAINER_LOGGER_MAX_STDOUT_SIZE", "1MB")), Ok(fixed.clone()));
    }
}
