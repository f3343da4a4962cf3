//! `mesos module`.

mod init;

use std::path::Path;
use std::process::ExitCode;

use anyhow::{Context as _, bail};
use libprocess::Node;
use mesos_modules::check::{self, Finding, Verdict};
use mesos_modules::{Catalogue, ListedFlags, ModuleList};
use serde_json::{Value, json};

use crate::args::module::{Module, Test};
use crate::output::{self, plain, table};

/// The module list in a module's directory.
const LIST_FILE: &str = "modules.json";
const LIST_BYTES_MAX: u64 = 1 << 20;

/// The built-in modules that the daemons define themselves.
const BUILT_IN: [&str; 2] =
    ["org_apache_mesos_LogrotateContainerLogger", "org_apache_mesos_UriDiskProfileAdaptor"];

/// A module's name and its parameters.
type Listed = (String, Vec<(String, String)>);

pub(super) async fn module(command: Module) -> anyhow::Result<ExitCode> {
    match command {
        Module::Init(args) => init::init(&args).map(|()| ExitCode::SUCCESS),
        Module::Test(args) => test(args).await,
    }
}

async fn test(args: Test) -> anyhow::Result<ExitCode> {
    let location = args.command.map(|it| ("command", it)).or(args.endpoint.map(|it| ("endpoint", it)));
    let modules = match location {
        Some((key, value)) => {
            vec![("module".to_owned(), [vec![(key.to_owned(), value)], args.parameters].concat())]
        }
        None => read_list(args.path.as_deref().unwrap_or(Path::new(".")))?,
    };
    let node = Node::builder().bind(([127, 0, 0, 1], 0).into()).start().await;
    let node = node.context("cannot listen on the loopback address")?;
    let mut findings = Vec::new();
    for (name, parameters) in &modules {
        findings
            .extend(check::module(&node, name, parameters).await.into_iter().map(|it| (name.as_str(), it)));
    }
    node.shutdown().await;
    print(&findings, args.json)?;
    let has_failed = findings.iter().any(|(_, finding)| finding.verdict == Verdict::Failed);
    Ok(if has_failed { ExitCode::FAILURE } else { ExitCode::SUCCESS })
}

fn read_list(path: &Path) -> anyhow::Result<Vec<Listed>> {
    let path = if path.is_dir() { path.join(LIST_FILE) } else { path.to_owned() };
    let text = stout::fs::read_text(&path, LIST_BYTES_MAX);
    let text = text.context("specify a module list, --command or --endpoint")?;
    let invalid = || format!("invalid module list '{}'", path.display());
    let list = ModuleList(serde_json::from_str(&text).with_context(invalid)?);
    let catalogue =
        Catalogue::read(&ListedFlags { modules: Some(list), ..ListedFlags::default() }, &BUILT_IN);
    let catalogue = catalogue.with_context(invalid)?;
    let modules: Vec<_> =
        catalogue.names().map(|name| (name.to_owned(), catalogue.parameters(name).to_vec())).collect();
    if modules.is_empty() {
        bail!("'{}' lists no module", path.display());
    }
    Ok(modules)
}

fn print(findings: &[(&str, Finding)], as_json: bool) -> anyhow::Result<()> {
    let result = |finding: &Finding| match finding.verdict {
        Verdict::Passed => "ok",
        Verdict::Skipped => "skipped",
        Verdict::Warning => "warning",
        _ => "failed",
    };
    if as_json {
        let object = |(module, it): &(&str, Finding)| json!({ "module": module, "check": it.subject, "result": result(it), "detail": it.text });
        return output::line(&Value::from_iter(findings.iter().map(object)).to_string());
    }
    let row = |(module, it): &(&str, Finding)| [*module, &it.subject, result(it), &it.text].map(plain);
    let rows: Vec<_> = findings.iter().map(row).collect();
    output::print(table(["MODULE", "CHECK", "RESULT", "DETAIL"], &rows).as_bytes())
}
