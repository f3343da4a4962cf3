//! Checks that the changelog and the manual identify releases by number.

use crate::workspace::{read, root};

/// Returns the number and the commit in each row of the changelog's table, newest first.
fn releases(changelog: &str) -> Vec<(&str, &str)> {
    let table = changelog.lines().skip_while(|line| !line.starts_with("|---")).skip(1);
    let rows = table.map_while(|line| {
        let mut cells = line.strip_prefix('|')?.split('|').map(str::trim);
        Some((cells.next()?, cells.next()?))
    });
    rows.collect()
}

#[test]
fn each_upgrade_has_a_section_that_begins_with_its_steps() {
    let changelog = read("CHANGELOG.md");
    let releases = releases(&changelog);
    assert_eq!(releases[0].0, env!("CARGO_PKG_VERSION"), "the table must begin with this release");
    let (_, upgrades) = releases.split_last().unwrap();
    for (number, _) in upgrades {
        let headings = format!("\n## {number}\n\n### Upgrade steps\n");
        assert!(changelog.contains(&headings), "CHANGELOG.md lacks:{headings}");
    }
}

#[test]
fn manual_names_no_release_by_its_commit() {
    let changelog = read("CHANGELOG.md");
    let releases = releases(&changelog);
    let files = std::fs::read_dir(root().join("mesos/docs")).unwrap().map(|entry| entry.unwrap().path());
    let pages = files.filter(|path| path.extension().is_some_and(|extension| extension == "md"));
    for page in pages.chain(["README.md".into(), "benches/README.md".into()]) {
        let text = read(&page);
        // The newest release has no commit yet.
        for (number, commit) in &releases[1..] {
            assert!(!text.contains(commit), "{}: write {number} instead of {commit}", page.display());
        }
    }
}
