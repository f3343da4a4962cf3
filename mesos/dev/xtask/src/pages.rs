//! Documentation pages generated from the code.

mod coverage;
mod job_file;
mod monitoring;
mod reconfiguration;
mod reference;

#[cfg(test)]
pub(crate) use coverage::until_ready;

use crate::workspace::root;

/// Returns the workspace-relative path and the content of each generated page.
pub fn pages() -> Vec<(&'static str, String)> {
    vec![
        (
            "mesos/docs/master-flags.md",
            flags("Master", "master", &stout::flags::docs_table::<mesos_master::Flags>())
                + &ignored_flags("master", mesos_master::IGNORED_FLAGS),
        ),
        (
            "mesos/docs/agent-flags.md",
            flags("Agent", "agent", &stout::flags::docs_table::<mesos_agent::AgentFlags>())
                + &ignored_flags("agent", mesos_agent::IGNORED_FLAGS),
        ),
        (
            "mesos/docs/job-server-flags.md",
            flags("Job server", "job serve", &stout::flags::docs_table::<mesos_job_server::Flags>()),
        ),
        ("mesos/docs/job-file-reference.md", job_file::page()),
        ("mesos/docs/agent-reconfiguration.md", reconfiguration::page()),
        ("mesos/docs/monitoring.md", monitoring::page()),
        ("mesos/docs/api-coverage.md", coverage::page()),
        ("mesos/docs/api-reference.md", reference::page()),
    ]
}

/// Returns the page with the flags of `mesos COMMAND`.
fn flags(title: &str, command: &str, table: &str) -> String {
    format!(
        "# {title} flags\n\nThis page is generated from the code. `mesos {command} --help` lists the same flags.\n\n\
         Set a flag with `--name=value` or with the environment variable `MESOS_NAME`. To read its value from a file, use \
         `--name=file:///path`. The command line takes precedence over the environment.\n\n{}\n",
        table.trim_end()
    )
}

/// Returns the section about the flags of Mesos that a daemon ignores.
fn ignored_flags(daemon: &str, ignored: &[stout::flags::IgnoredFlag]) -> String {
    format!(
        "\n## Flags without effect\n\nThese flags of Mesos 1.5 and 1.11 are not in the help. An accepted value causes one warning. \
         With any other value, the {daemon} exits with status 2.\n\n{}",
        stout::flags::ignored_table(ignored)
    )
}

/// Returns whether the committed page matches the generated one. With `MESOS_UPDATE_PAGES=1`, overwrites the
/// file instead.
pub fn is_up_to_date(path: &str, page: &str) -> bool {
    let file = root().join(path);
    if std::env::var_os("MESOS_UPDATE_PAGES").is_some() {
        return std::fs::write(file, page).is_ok();
    }
    std::fs::read_to_string(file).is_ok_and(|committed| committed == page)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn generated_pages_are_up_to_date() {
        for (path, page) in pages() {
            assert!(
                is_up_to_date(path, &page),
                "{path} is out of date; regenerate it with MESOS_UPDATE_PAGES=1"
            );
        }
    }
}
