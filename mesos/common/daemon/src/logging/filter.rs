//! The log filter.

use std::collections::BTreeMap;

use tracing::level_filters::LevelFilter;

use crate::requests::{AUDIT, REQUEST};

/// The levels set by flags, combined with runtime overrides.
#[derive(Debug)]
pub(super) struct Filter {
    /// The base filter, in `RUST_LOG` syntax.
    base: String,
    requests: bool,
    /// The verbosity set through `/logging/toggle`.
    pub(super) level: u32,
    /// Per-module levels, each with the ID of the change that set it.
    modules: BTreeMap<String, (LevelFilter, u64)>,
    changes: u64,
}

impl Filter {
    pub(super) fn new(base: String, requests: bool) -> Self {
        Self { base, requests, level: 0, modules: BTreeMap::new(), changes: 0 }
    }

    /// Returns the modules that have a level override.
    pub(super) fn modules(&self) -> impl Iterator<Item = (&str, LevelFilter)> {
        self.modules.iter().map(|(module, (level, _))| (module.as_str(), *level))
    }

    /// Sets or clears a module's level. Returns the change ID to pass to [`expire`](Self::expire).
    pub(super) fn set(&mut self, module: &str, level: Option<LevelFilter>) -> u64 {
        self.changes += 1;
        match level {
            Some(level) => self.modules.insert(module.to_owned(), (level, self.changes)),
            None => self.modules.remove(module),
        };
        self.changes
    }

    /// Reverts a change, unless a later one has superseded it.
    pub(super) fn expire(&mut self, change: u64) {
        self.modules.retain(|_, (_, set_by)| *set_by != change);
    }

    /// Renders the filter in `RUST_LOG` syntax, where the longest matching target wins, and the last among
    /// equals.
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
    fn higher_verbosity_applies_to_workspace_crates() {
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
    fn module_level_survives_expiry_of_earlier_change() {
        let mut filter = Filter::new("info".to_owned(), true);
        let first = filter.set("a", Some(LevelFilter::DEBUG));
        let second = filter.set("a", Some(LevelFilter::TRACE));
        filter.expire(first);
        assert_eq!(filter.text(), "audit=info,request=info,info,a=trace");
        filter.expire(second);
        assert_eq!(filter.text(), "audit=info,request=info,info");
    }
}
