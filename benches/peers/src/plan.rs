//! The command line.

use std::num::NonZeroUsize;

use crate::child::Program;

pub(crate) const USAGE: &str = "Arguments: [--quick] [--rounds COUNT] [--baseline PATH] [FILTER...]";

const ROUNDS: usize = 12;
const ROUNDS_QUICK: usize = 2;

/// The rows that a run measures, and at what scale.
pub(crate) struct Plan {
    filters: Vec<String>,
    pub(crate) quick: bool,
    pub(crate) rounds: usize,
    /// This benchmark, built with another release of libprocess.
    pub(crate) baseline: Option<Program>,
}

impl Plan {
    pub(crate) fn parse(arguments: &[&str]) -> Result<Self, String> {
        let quick = bars::is_quick();
        let rounds = if quick { ROUNDS_QUICK } else { ROUNDS };
        let mut plan = Self { filters: Vec::new(), quick, rounds, baseline: None };
        // `cargo bench` appends `--bench`. `cargo test` passes the options of a test harness instead.
        let allows_unknown = !arguments.contains(&"--bench");
        let mut words = arguments.iter().copied().filter(|word| !["--bench", "--quick"].contains(word));
        while let Some(word) = words.next() {
            let (name, attached) = match word.split_once('=') {
                Some((name, value)) => (name, Some(value)),
                None => (word, None),
            };
            let mut value = || attached.or_else(|| words.next()).ok_or(format!("{name} needs a value"));
            match name {
                "--rounds" => {
                    let rounds = value()?.parse::<NonZeroUsize>();
                    plan.rounds = rounds.map_err(|_| "--rounds needs a positive number")?.get();
                }
                "--baseline" => plan.baseline = Some(Program::at(value()?)?),
                _ if !word.starts_with("--") => plan.filters.push(word.to_owned()),
                _ if allows_unknown => {}
                _ => return Err(format!("unknown argument '{word}'")),
            }
        }
        Ok(plan)
    }

    pub(crate) fn wants(&self, row: &str) -> bool {
        self.filters.is_empty() || self.filters.iter().any(|filter| row.contains(filter.as_str()))
    }

    /// Returns the operation count `full`, scaled down in a `--quick` run.
    pub(crate) fn scaled(&self, full: u64) -> u64 {
        if self.quick { full / 50 } else { full }
    }
}
