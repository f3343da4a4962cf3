//! Daemons that run different builds.

use crate::commands::doctor::cluster::{Cluster, Version};
use crate::commands::doctor::finding::Finding;

/// Compares each daemon with the first one, which is the leader if there is one.
pub(super) fn judge(cluster: &Cluster) -> Vec<Finding> {
    let mut versions = cluster.daemons.iter().filter_map(|daemon| {
        // An unsupported release has a finding of its own.
        let version =
            daemon.observation.as_ref().filter(|it| !it.is_unsupported_release)?.version.as_ref().ok()?;
        Some((&daemon.name, version))
    });
    let Some((reference_name, reference)) = versions.next() else { return Vec::new() };
    let differing = versions.filter(|(_, version)| !is_same_build(version, reference));
    let findings = differing.map(|(name, version)| {
        Finding::warning(
            "version-mix",
            name,
            format!("it runs {}, but {reference_name} runs {}", describe(version), describe(reference)),
            "install the same release everywhere and restart the daemons, masters first",
        )
    });
    findings.collect()
}

/// Builds from different sources can have the same numbers, so the commit or else the build date must match too.
fn is_same_build(one: &Version, other: &Version) -> bool {
    let is_same_source = match (&one.git_sha, &other.git_sha) {
        (Some(one), Some(other)) => one == other,
        _ => one.build_date == other.build_date,
    };
    one.version == other.version && one.release == other.release && is_same_source
}

fn describe(Version { version, release, git_sha, build_date }: &Version) -> String {
    let release = release.as_ref().map(|release| format!(" release {release}")).unwrap_or_default();
    let commit = git_sha.as_ref().map(|sha| format!(" commit {sha}")).unwrap_or_default();
    let date = build_date.as_ref().map(|date| format!(" built {date}")).unwrap_or_default();
    format!("{version}{release}{commit}{date}")
}
