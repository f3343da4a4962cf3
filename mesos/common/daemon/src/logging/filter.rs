//! What gets into the log.

use std::collections::BTreeMap;

use tracing::level_filters::LevelFilter;

use crate::requests::{AUDIT, REQUEST};

/// What the flags say, and what operators have said since.
#[derive(Debug)]
pub(super) struct Filter {
    /// In the words of `RUST_LOG`.
    base: String,
    requests: bool,
    /// As `/logging/toggle` has set it.
    pub(super) level: u32,
    /// Each with the number of the change that has set it.
    modules: BTreeMap<String, (LevelFilter, u64)>,
    changes: u64,
}

impl Filter {
    pub(super) fn new(base: String, requests: bool) -> Self {
        Self { base, requests, level: 0, modules: BTreeMap::new(), changes: 0 }
    }

    /// The modules that have a level of their own.
    pub(super) fn modules(&self) -> impl Iterator<Item = (&str, LevelFilter)> {
        self.modules.iter().map(|(module, (level, _))| (module.as_str(), *level))
    }

    /// Gives a module a level of its own, or takes that away. Gives what [`expire`](Self::expire) knows this by.
    pub(super) fn set(&mut self, module: &str, level: Option<LevelFilter>) -> u64 {
        self.changes += 1;
        match level {
            Some(level) => self.modules.insert(module.to_owned(), (level, self.changes)),
            None => self.modules.remove(module),
        };
        self.changes
    }

    /// Takes a change back, unless a later one has taken its place.
    pub(super) fn expire(&mut self, change: u64) {
        self.modules.retain(|_, (_, set_by)| *set_by != change);
    }

    /// All of it in the words of `RUST_LOG`, where the longest name counts, and of equal ones the last.
    pub(super) fn text(&self) -> String {
        let requests = if self.requests { "info" } else { "off" };
        let mut parts = vec![format!("{AUDIT}=info,{REQUEST}={requests}"), self.base.clone()];
        if self.level > 0 {
            let more = if self.level == 1 { "debug" } else { "trace" };
            parts.extend(["mesos", "libprocess", "stout", REQUEST].map(|ours| format!("{ours}={more}")));
        }
        parts.extend(self.modules().map(|(module, level)| format!("{module}={level}")));
        parts.retain(|part| !part.is_empty());
        parts.join(",")
    }
}

#[cfg(test)]
mod tests {
    use tracing_subscriber::EnvFilter;

    use super::*;

    #[test]
    fn higher_levels_add_what_our_crates_say() {
        let mut filter = Filter::new("warn".to_owned(), false);
        assert_eq!(filter.text(), "audit=info,request=off,warn");
        for (level, end) in
            [(1, "mesos=debug,libprocess=debug,stout=debug,request=debug"), (7, "request=trace")]
        {
            filter.level = level;
            assert!(filter.text().ends_with(end), "{}", filter.text());
            EnvFilter::try_new(filter.text()).unwrap();
        }
    }

    #[test]
    fn level_of_a_module_outlasts_the_time_of_the_one_before() {
        let mut filter = Filter::new("info".to_owned(), true);
        let first = filter.set("a", Some(LevelFilter::DEBUG));
        let second = filter.set("a", Some(LevelFilter::TRACE));
        filter.expire(first);
        assert_eq!(filter.text(), "audit=info,request=info,info,a=trace");
        filter.expire(second);
        assert_eq!(filter.text(), "audit=info,request=info,info");
    }
}
