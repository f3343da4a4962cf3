//! Checks that the inner layer of the crate uses nothing outside itself. Tests and comments are exempt.

use std::fs;
use std::path::{Path, PathBuf};

const INNER_MODULES: [&str; 8] = ["clock", "future", "mailbox", "os", "panic", "runtime", "tracked", "upid"];

/// The items of the inner modules that they import through the crate root.
const INNER_ITEMS: [&str; 5] = ["Clock", "Failure", "Future", "Promise", "Upid"];

/// Returns the source file of a module and those of its submodules, without tests and loom models.
fn files_of(module: &Path) -> Vec<PathBuf> {
    let mut files = vec![module.with_extension("rs")];
    for entry in fs::read_dir(module).into_iter().flatten() {
        let path = entry.unwrap().path();
        let is_test = path.ends_with("tests.rs") || path.ends_with("models.rs");
        if path.extension().is_some_and(|extension| extension == "rs") && !is_test {
            files.extend(files_of(&path.with_extension("")));
        }
    }
    files
}

/// Removes comment lines and inline test modules.
fn code_of(source: &str) -> String {
    let mut code = String::new();
    let mut lines = source.lines();
    while let Some(line) = lines.next() {
        if line == "mod tests {" {
            lines.find(|line| *line == "}");
        } else if !line.trim_start().starts_with("//") {
            code.push_str(line);
            code.push('\n');
        }
    }
    code
}

/// Returns the first segment of the path at the start of `text`, or of each path in a `{...}` group.
fn first_segments(text: &str) -> Vec<&str> {
    fn segment(path: &str) -> Option<&str> {
        path.trim_start().split([':', ',', ';', ' ', '(', ')', '<', '>', '}', '\n']).next()
    }
    let mut segments = Vec::new();
    let mut depth = 0;
    for (at, character) in text.char_indices() {
        match character {
            '{' => depth += 1,
            '}' if depth == 1 => break,
            '}' => depth -= 1,
            _ if depth == 0 => return segment(text).into_iter().collect(),
            _ => {}
        }
        if depth == 1 && matches!(character, '{' | ',') {
            segments.extend(segment(&text[at + 1..]).filter(|segment| !segment.is_empty()));
        }
    }
    segments
}

/// Returns the names outside the layer that a file uses. `depth` is 1 for a top-level module.
fn outer_names(source: &str, depth: usize) -> Vec<String> {
    let code = code_of(source).replace(&"super::".repeat(depth), "crate::");
    code.split("crate::")
        .skip(1)
        .flat_map(first_segments)
        .filter(|name| !INNER_MODULES.contains(name) && !INNER_ITEMS.contains(name))
        .map(str::to_owned)
        .collect()
}

#[test]
fn inner_layer_imports_only_itself() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let mut violations = Vec::new();
    for file in INNER_MODULES.iter().flat_map(|module| files_of(&root.join(module))) {
        let relative = file.strip_prefix(&root).unwrap();
        let source = fs::read_to_string(&file).unwrap();
        for name in outer_names(&source, relative.components().count()) {
            violations.push(format!("{} uses crate::{name}", relative.display()));
        }
    }
    assert!(violations.is_empty(), "the inner layer depends on outer modules: {violations:#?}");
}

#[test]
fn every_form_of_import_is_checked() {
    let cases: [(&str, &[&str]); 8] = [
        ("use crate::node::WeakNode;", &["node"]),
        ("use crate::{\n    Node,\n    mailbox::{Cell, Turn},\n    pid::Shared,\n};", &["Node", "pid"]),
        ("fn watch(node: crate::Node) {}", &["Node"]),
        ("use crate::*;", &["*"]),
        ("use super::super::http;", &["http"]),
        ("use super::Work;", &[]),
        ("/// See [`crate::Node`].", &[]),
        ("mod tests {\n    use crate::Node;\n}\nuse crate::Pid;", &["Pid"]),
    ];
    for (source, expected) in cases {
        assert_eq!(outer_names(source, 2), expected, "{source}");
    }
}
