//! `mesos module init`.

use std::path::Path;

use anyhow::{Context as _, bail};
use mesos_modules::check::SERVICES;
use serde_json::json;

use super::LIST_FILE;
use crate::args::module::{Init, Language};
use crate::commands::api::write_file;
use crate::output;

const README: (&str, &str) = ("README.md", include_str!("templates/README.md.in"));
const PYTHON: [(&str, &str); 3] = [
    ("module.py", include_str!("templates/module.py.in")),
    ("requirements.txt", "grpcio>=1.50\nprotobuf>=4.22\n"),
    README,
];
const RUST: [(&str, &str); 4] = [
    ("Cargo.toml", include_str!("templates/Cargo.toml.in")),
    ("build.rs", include_str!("templates/build.rs.in")),
    ("src/main.rs", include_str!("templates/main.rs.in")),
    README,
];

/// The file that the `.proto` file of modules imports.
const IMPORT: &str = "mesos/v1/mesos.proto";

pub(super) fn init(args: &Init) -> anyhow::Result<()> {
    let directory = std::path::absolute(&args.directory).context("invalid directory")?;
    let name = directory.file_name().and_then(|name| name.to_str()).filter(|name| is_valid_name(name));
    let name = name
        .context("the directory's name must start with a letter, and have only letters, digits, - and _")?;
    if directory.read_dir().is_ok_and(|mut entries| entries.next().is_some()) {
        bail!("'{}' is not empty", args.directory.display());
    }
    let is_selected = |service: &&str| args.services.iter().any(|given| given.eq_ignore_ascii_case(service));
    let services: Vec<&str> = SERVICES.iter().copied().filter(is_selected).collect();
    let (language, templates, command) = match args.language {
        Language::Python => {
            ("python", &PYTHON[..], format!("exec python3 {}", quote(&directory.join("module.py"))?))
        }
        Language::Rust => {
            ("rust", &RUST[..], format!("exec {}", quote(&directory.join("target/debug").join(name))?))
        }
    };
    let sections = [&services[..], &[language]].concat();
    let quoted: Vec<_> = services.iter().map(|service| format!("{service:?}")).collect();
    for (file, template) in templates {
        let text =
            select(template, &sections).replace("@name@", name).replace("@services@", &quoted.join(", "));
        write_file(&directory.join(file), text.as_bytes())?;
    }
    let module = json!({ "name": name, "parameters": [{ "key": "command", "value": command }] });
    let list = json!({ "libraries": [{ "modules": [module] }] });
    write_file(&directory.join(LIST_FILE), format!("{list:#}\n").as_bytes())?;
    let imports = mesos_api::proto_files().iter().copied().filter(|(path, _)| *path == IMPORT);
    for (path, text) in imports.chain([mesos_modules::proto_file()]) {
        write_file(&directory.join("proto").join(path), text.as_bytes())?;
    }
    if let Language::Python = args.language {
        write_file(
            &directory.join("mesos.pb"),
            &[mesos_api::descriptors(), mesos_modules::descriptors()].concat(),
        )?;
    }
    let readme = args.directory.join(README.0);
    output::line(&format!(
        "created module '{name}' ({}); next, see {}",
        services.join(", "),
        readme.display()
    ))
}

fn is_valid_name(name: &str) -> bool {
    name.starts_with(|first: char| first.is_ascii_alphabetic())
        && name.chars().all(|c| c.is_ascii_alphanumeric() || "-_".contains(c))
}

/// Quotes a path for the shell.
fn quote(path: &Path) -> anyhow::Result<String> {
    let path = path.to_str().context("the path of the directory is not valid UTF-8")?;
    Ok(format!("'{}'", path.replace('\'', r"'\''")))
}

/// Keeps the lines between `@if NAME...` and `@end` only if one of the names is among `sections`.
fn select(template: &str, sections: &[&str]) -> String {
    let (mut text, mut is_kept) = (String::new(), true);
    for line in template.lines() {
        match line.strip_prefix("@if ") {
            Some(names) => is_kept = names.split(' ').any(|name| sections.contains(&name)),
            None if line == "@end" => is_kept = true,
            None if is_kept => text.extend([line, "\n"]),
            None => {}
        }
    }
    text
}
