//! The command line of a benchmark that runs other programs.

use std::fmt::{self, Display};
use std::io;
use std::path::{Path, PathBuf};

/// The arguments that a benchmark accepts, besides `--bench` and `--quick`.
#[derive(Debug, Default)]
pub struct Syntax {
    /// The flag that names another program.
    pub program_flag: Option<&'static str>,
    /// The words that select a part of the benchmark.
    pub parts: &'static [&'static str],
    /// The smallest count, if the benchmark accepts one.
    pub count_min: Option<usize>,
}

/// The arguments that were given.
#[derive(Debug, Default, PartialEq)]
pub struct Arguments {
    /// The absolute path of the other program.
    pub program: Option<PathBuf>,
    /// The size of the work.
    pub count: Option<usize>,
    parts: Vec<String>,
}

/// A mistake on the command line or in the environment.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ArgumentError {
    #[error("unknown argument '{0}'")]
    Unknown(String),
    #[error("the count must be at least {min}")]
    CountTooSmall { min: usize },
    #[error("{flag} needs a path")]
    MissingPath { flag: String },
    #[error("{name}: '{}' is not a file", path.display())]
    NotAFile { name: String, path: PathBuf },
    #[error("{name}: cannot open '{}': {cause}{}", path.display(), hint(path))]
    Open { name: String, path: PathBuf, cause: io::Error },
}

/// Cargo runs a benchmark in its package's directory, and not in the user's.
fn hint(path: &Path) -> &'static str {
    if path.is_relative() { "; use an absolute path" } else { "" }
}

impl Arguments {
    /// Returns whether a part was selected, or none was and this one runs by default.
    pub fn selects(&self, part: &str, by_default: bool) -> bool {
        self.parts.iter().any(|given| given == part) || self.parts.is_empty() && by_default
    }
}

impl Syntax {
    /// Parses this process's arguments, and exits if they are invalid.
    pub fn read(&self) -> Arguments {
        let words: Vec<String> = std::env::args().skip(1).collect();
        self.parse(&words).unwrap_or_else(|error| refuse(format_args!("{error}\n{self}")))
    }

    fn parse(&self, words: &[String]) -> Result<Arguments, ArgumentError> {
        // `cargo bench` appends `--bench`. `cargo test` passes the filters and options of a test harness instead.
        let allows_unknown = !words.iter().any(|word| word == "--bench");
        let mut words =
            words.iter().map(String::as_str).filter(|word| !["--bench", "--quick"].contains(word));
        let mut arguments = Arguments::default();
        while let Some(word) = words.next() {
            let (name, value) = match word.split_once('=') {
                Some((name, value)) => (name, Some(value)),
                None => (word, None),
            };
            if Some(name) == self.program_flag {
                let Some(path) = value.or_else(|| words.next()) else {
                    return Err(ArgumentError::MissingPath { flag: name.to_owned() });
                };
                arguments.program = Some(program(name, Path::new(path))?);
            } else if self.parts.contains(&word) {
                arguments.parts.push(word.to_owned());
            } else if let (Some(min), Ok(count)) = (self.count_min, word.parse()) {
                if count < min {
                    return Err(ArgumentError::CountTooSmall { min });
                }
                arguments.count = Some(count);
            } else if !allows_unknown {
                return Err(ArgumentError::Unknown(word.to_owned()));
            }
        }
        Ok(arguments)
    }
}

impl Display for Syntax {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "Arguments: [--quick]")?;
        if let Some(flag) = self.program_flag {
            write!(formatter, " [{flag} PATH]")?;
        }
        if !self.parts.is_empty() {
            write!(formatter, " [{}]", self.parts.join("|"))?;
        }
        if self.count_min.is_some() {
            write!(formatter, " [COUNT]")?;
        }
        Ok(())
    }
}

/// Returns the absolute path of the program that a flag or variable with this name refers to.
pub(crate) fn program(name: &str, path: &Path) -> Result<PathBuf, ArgumentError> {
    let name = name.to_owned();
    let path = path.to_owned();
    match path.canonicalize() {
        Ok(found) if found.is_file() => Ok(found),
        Ok(_) => Err(ArgumentError::NotAFile { name, path }),
        Err(cause) => Err(ArgumentError::Open { name, path, cause }),
    }
}

/// Exits with a usage error.
pub(crate) fn refuse(error: impl Display) -> ! {
    eprintln!("error: {error}");
    std::process::exit(2)
}

#[cfg(test)]
mod tests {
    use super::*;

    const SYNTAX: Syntax = Syntax { program_flag: Some("--peer"), parts: &["a", "b"], count_min: Some(20) };

    fn parse(line: &str) -> Result<Arguments, ArgumentError> {
        let words: Vec<_> = line.split_whitespace().chain(["--bench"]).map(str::to_owned).collect();
        SYNTAX.parse(&words)
    }

    #[test]
    fn known_arguments_apply_among_those_of_a_test_harness() {
        let arguments = SYNTAX.parse(&["--nocapture".to_owned(), "b".to_owned()]).unwrap();
        assert_eq!(arguments.parts, ["b"]);
    }

    #[test]
    fn parts_count_and_program_are_read() {
        let shell = Path::new("/bin/sh").canonicalize().ok();
        for line in ["a 20 --peer /bin/sh", "--quick --peer=/bin/sh 20 a"] {
            let arguments = parse(line).unwrap();
            assert_eq!((&arguments.program, arguments.count), (&shell, Some(20)));
            assert!(arguments.selects("a", false) && !arguments.selects("b", true));
        }
        let none = parse("").unwrap();
        assert!(none.selects("a", true) && !none.selects("b", false));
    }

    #[test]
    fn mistakes_are_named() {
        for (line, error) in [
            ("c", "unknown argument 'c'"),
            ("--pear /bin/sh", "unknown argument '--pear'"),
            ("19", "the count must be at least 20"),
            ("--peer", "--peer needs a path"),
            ("--peer /", "--peer: '/' is not a file"),
            (
                "--peer no",
                "--peer: cannot open 'no': No such file or directory (os error 2); use an absolute path",
            ),
        ] {
            assert_eq!(parse(line).unwrap_err().to_string(), error);
        }
    }
}
