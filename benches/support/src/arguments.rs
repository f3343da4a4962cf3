//! The command line of a benchmark that runs other programs.

use std::fmt::{self, Display};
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

impl Arguments {
    /// Returns whether a part was selected, or none was and this one runs by default.
    pub fn selects(&self, part: &str, by_default: bool) -> bool {
        self.parts.iter().any(|given| given == part) || self.parts.is_empty() && by_default
    }
}

impl Syntax {
    /// Parses this process's arguments, and exits if they are invalid.
    pub fn read(&self) -> Arguments {
        // `cargo test` runs benchmarks too, with the filters and options of a test harness.
        if !std::env::args().any(|argument| argument == "--bench") {
            return Arguments::default();
        }
        self.parse(std::env::args().skip(1)).unwrap_or_else(|error| refuse(format!("{error}\n{self}")))
    }

    fn parse(&self, mut words: impl Iterator<Item = String>) -> Result<Arguments, String> {
        let mut arguments = Arguments::default();
        while let Some(word) = words.next() {
            let (name, value) =
                word.split_once('=').map_or((&*word, None), |(name, value)| (name, Some(value)));
            if Some(name) == self.program_flag {
                // Cargo appends `--bench` to the user's arguments.
                let path = value.map(str::to_owned).or_else(|| words.next().filter(|next| next != "--bench"));
                let path = path.ok_or_else(|| format!("{name} needs a path"))?;
                arguments.program = Some(program(name, Path::new(&path))?);
            } else if self.parts.contains(&&*word) {
                arguments.parts.push(word);
            } else if let (Some(min), Ok(count)) = (self.count_min, word.parse()) {
                if count < min {
                    return Err(format!("the count must be at least {min}"));
                }
                arguments.count = Some(count);
            } else if word != "--bench" && word != "--quick" {
                return Err(format!("unknown argument '{word}'"));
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

/// Returns the absolute path of the program that the flag or variable `source` names.
pub(crate) fn program(source: &str, path: &Path) -> Result<PathBuf, String> {
    // Cargo runs a benchmark in its package's directory, and not in the user's.
    let hint = if path.is_relative() { "; use an absolute path" } else { "" };
    match path.canonicalize() {
        Ok(found) if found.is_file() => Ok(found),
        Ok(_) => Err(format!("{source}: '{}' is not a file", path.display())),
        Err(error) => Err(format!("{source}: cannot open '{}': {error}{hint}", path.display())),
    }
}

/// Exits with a usage error.
pub(crate) fn refuse(error: String) -> ! {
    eprintln!("error: {error}");
    std::process::exit(2)
}

#[cfg(test)]
mod tests {
    use super::*;

    const SYNTAX: Syntax = Syntax { program_flag: Some("--peer"), parts: &["a", "b"], count_min: Some(20) };

    fn parse(line: &str) -> Result<Arguments, String> {
        SYNTAX.parse(line.split_whitespace().chain(["--bench"]).map(str::to_owned))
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
            assert_eq!(parse(line), Err(error.to_owned()));
        }
    }
}
