//! Derives valid, unique names for jobs and ports.

use std::collections::{HashMap, HashSet};

const LENGTH_MAX: usize = 63;

/// The names in use. They differ in more than case, because they become names of files and variables.
#[derive(Default)]
pub(crate) struct Names {
    taken: HashSet<String>,
    last_suffixes: HashMap<String, u32>,
}

impl Names {
    /// Returns the unused, valid name that is closest to `wanted`.
    pub(crate) fn assign(&mut self, wanted: &str) -> String {
        let base = sanitize(wanted);
        let suffix = self.last_suffixes.entry(base.clone()).or_insert(1);
        let mut name = base.clone();
        while !self.taken.insert(name.to_ascii_lowercase()) {
            *suffix += 1;
            let ending = format!("-{suffix}");
            let kept = base.len().min(LENGTH_MAX - ending.len());
            name = format!("{}{ending}", &base[..kept]);
        }
        name
    }
}

fn sanitize(text: &str) -> String {
    let text = text.trim_start_matches(|it: char| !it.is_ascii_alphanumeric());
    let words: Vec<_> = text
        .split(|it: char| !it.is_ascii_alphanumeric() && !"-_".contains(it))
        .filter(|word| !word.is_empty())
        .collect();
    let mut name = if words.is_empty() { "unnamed".to_owned() } else { words.join("-") };
    name.truncate(LENGTH_MAX);
    name
}
