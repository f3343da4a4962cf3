//! Checks that no module of the crate imports from a layer above its own. Tests and comments are exempt.
//!
//! A call of a method that a higher layer adds to `Node` or `Context` needs no import. The builds without that
//! layer's feature find those.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

/// The name and the modules of each layer, from the lowest to the highest.
const LAYERS: [(&str, &str); 7] = [
    ("runtime", "clock future mailbox os panic runtime tracked upid"),
    ("tools", "disk exit metrics open_files resolve subprocess sync"),
    (
        "actors",
        "address bounded context group keyed node pid pool process recipient runner supervision trace workers",
    ),
    ("http", "http routes tls"),
    ("server", "builtin logging server"),
    ("remote", "remote"),
    ("assembly", "fuzz guide interop prelude start"),
];

fn source_root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("src")
}

/// Returns the modules with the indices of their layers.
fn modules() -> BTreeMap<&'static str, usize> {
    let layers = LAYERS.iter().enumerate();
    layers.flat_map(|(layer, (_, modules))| modules.split(' ').map(move |module| (module, layer))).collect()
}

/// Returns the layer of each name at the crate's root: the modules, and the items that it re-exports.
fn layers_by_name() -> BTreeMap<String, usize> {
    let modules = modules();
    let mut layers: BTreeMap<_, _> = modules.iter().map(|(name, layer)| (name.to_string(), *layer)).collect();
    let root = code_of(&fs::read_to_string(source_root().join("lib.rs")).unwrap());
    for export in root.split("pub use ").skip(1) {
        let (module, items) = export.split_once("::").unwrap();
        // Any layer may use the items of another crate.
        let layer = modules.get(module).copied().unwrap_or(0);
        layers.extend(first_segments(items).into_iter().map(|item| (item.to_owned(), layer)));
    }
    layers
}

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
        path.trim_start().split([':', ',', ';', ' ', '(', ')', '[', ']', '<', '>', '}', '\n']).next()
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

/// Returns the names at the crate's root that a file uses. `depth` is 1 for a top-level module.
fn root_names(source: &str, depth: usize) -> Vec<String> {
    let code = code_of(source).replace(&"super::".repeat(depth), "crate::");
    code.split("crate::").skip(1).flat_map(first_segments).map(str::to_owned).collect()
}

#[test]
fn every_module_has_a_layer() {
    let paths = fs::read_dir(source_root()).unwrap().map(|entry| entry.unwrap().path());
    let mut found: Vec<_> =
        paths.map(|path| path.file_stem().unwrap().to_str().unwrap().to_owned()).collect();
    found.retain(|name| name != "lib");
    found.sort();
    found.dedup();
    assert_eq!(found, modules().into_keys().collect::<Vec<_>>());
}

#[test]
fn no_module_imports_from_a_higher_layer() {
    let (root, layers) = (source_root(), layers_by_name());
    let mut violations = Vec::new();
    for (module, layer) in modules() {
        for file in files_of(&root.join(module)) {
            let relative = file.strip_prefix(&root).unwrap();
            for name in root_names(&fs::read_to_string(&file).unwrap(), relative.components().count()) {
                // A name that the root lacks comes from the `super` of an inline module.
                if name == "*" || layers.get(&name).is_some_and(|used| *used > layer) {
                    let (file, layer) = (relative.display(), LAYERS[layer].0);
                    violations.push(format!("{file}, in the layer '{layer}', uses crate::{name}"));
                }
            }
        }
    }
    assert!(violations.is_empty(), "imports from a higher layer: {violations:#?}");
}

#[test]
fn every_form_of_import_is_checked() {
    let cases: [(&str, &[&str]); 8] = [
        ("use crate::node::WeakNode;", &["node"]),
        (
            "use crate::{\n    Node,\n    mailbox::{Cell, Turn},\n    pid::Shared,\n};",
            &["Node", "mailbox", "pid"],
        ),
        ("fn watch(node: crate::Node) {}", &["Node"]),
        ("use crate::*;", &["*"]),
        ("use super::super::http;", &["http"]),
        ("use super::Work;", &[]),
        ("/// See [`crate::Node`].", &[]),
        ("mod tests {\n    use crate::Node;\n}\nuse crate::Pid;", &["Pid"]),
    ];
    for (source, expected) in cases {
        assert_eq!(root_names(source, 2), expected, "{source}");
    }
}
