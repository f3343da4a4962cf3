//! Checks the user documentation: the lists of pages are complete, links resolve, and code samples come from
//! the examples.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use crate::workspace::{read, root};

/// Returns the Markdown files in a workspace directory.
fn pages(directory: &str) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(root().join(directory)).unwrap().flatten();
    let names = entries.map(|entry| Path::new(directory).join(entry.file_name()));
    names.filter(|path| path.extension().is_some_and(|end| end == "md")).collect()
}

/// Returns the link targets of a page, excluding external URLs.
fn links(page: &str) -> Vec<&str> {
    let links = page.split("](").skip(1).filter_map(|rest| Some(rest.split_once(')')?.0));
    links.filter(|link| !link.contains("://")).collect()
}

/// Returns the anchors of a page's headings.
fn anchors(page: &str) -> BTreeSet<String> {
    let headings = page.lines().filter(|line| line.starts_with('#'));
    let letters = |c: char| match c {
        ' ' => Some('-'),
        c if c.is_alphanumeric() || c == '-' || c == '_' => Some(c.to_ascii_lowercase()),
        _ => None,
    };
    headings.map(|line| line.trim_start_matches('#').trim().chars().filter_map(letters).collect()).collect()
}

/// Asserts that `listed` has each page of the manual once, apart from those in `omitted`.
#[track_caller]
fn assert_lists_each_page(mut listed: Vec<&str>, omitted: &[&str]) {
    listed.sort_unstable();
    let pages = pages("mesos/docs");
    let mut names: Vec<&str> = pages.iter().filter_map(|path| path.file_name()?.to_str()).collect();
    names.retain(|name| !omitted.contains(name));
    names.sort_unstable();
    assert_eq!(listed, names, "left: the list, right: the pages");
}

#[test]
fn summary_lists_each_page_once() {
    let summary = read("mesos/docs/SUMMARY.md");
    assert_lists_each_page(links(&summary), &["SUMMARY.md"]);
}

#[test]
fn front_page_lists_each_page_once() {
    let page = read("mesos/docs/README.md");
    let rows = page.lines().filter(|line| line.starts_with('|'));
    assert_lists_each_page(rows.flat_map(links).collect(), &["README.md", "SUMMARY.md"]);
}

#[test]
fn readme_links_to_the_front_page() {
    assert!(links(&read("README.md")).contains(&"mesos/docs/README.md"));
}

#[test]
fn internal_links_resolve() {
    let mut broken = Vec::new();
    for path in ["", "benches", "mesos/docs"].into_iter().flat_map(pages) {
        let page = read(&path);
        for link in links(&page) {
            let (file, anchor) = link.split_once('#').unwrap_or((link, ""));
            let target = if file.is_empty() { path.clone() } else { path.with_file_name("").join(file) };
            let resolves = root().join(&target).exists()
                && (anchor.is_empty() || anchors(&read(&target)).contains(anchor));
            if !resolves {
                broken.push(format!("{}: {link}", path.display()));
            }
        }
    }
    assert!(broken.is_empty(), "{broken:#?}");
}

/// Strips the indentation from each line.
fn lines(text: &str) -> String {
    text.lines().map(|line| format!("{}\n", line.trim())).collect()
}

#[test]
fn code_samples_come_from_the_examples() {
    let examples = std::fs::read_dir(root().join("examples")).unwrap().flatten();
    let examples: Vec<String> = examples
        .filter_map(|entry| std::fs::read_to_string(entry.path()).ok())
        .map(|text| lines(&text))
        .collect();
    let mut quoted = 0;
    for path in pages("mesos/docs") {
        for block in read(&path).split("```rust\n").skip(1) {
            let program = lines(block.split("```").next().unwrap_or_default());
            let known = examples.iter().any(|example| example.contains(&program));
            assert!(known, "{} has a code sample that is not in any example:\n{program}", path.display());
            quoted += 1;
        }
    }
    assert!(quoted > 0, "no page quotes an example");
}
