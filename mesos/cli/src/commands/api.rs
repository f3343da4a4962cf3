//! `mesos api`.

use std::io::{IsTerminal, Read};
use std::path::Path;

use anyhow::{Context as _, bail};
use mesos_api::v1::{agent, master};
use mesos_api::{ContentType, Message};
use serde_json::{Map, Value};
use stout::flags::nearest;

use crate::api::Api;
use crate::args::{ApiCall, DescribedDaemon};
use crate::output;

/// Prints the descriptors of all messages, for use by code generators.
pub(super) fn descriptors() -> anyhow::Result<()> {
    if std::io::stdout().is_terminal() {
        bail!(
            "a FileDescriptorSet is binary: redirect it to a file, as in 'mesos api descriptors > mesos.pb'"
        );
    }
    // Two concatenated sets decode as one.
    output::print(&[mesos_api::descriptors(), mesos_modules::descriptors()].concat())
}

/// Writes the `.proto` files under their import paths.
pub(super) fn protos(directory: &Path) -> anyhow::Result<()> {
    let files = [mesos_api::proto_files(), &[mesos_modules::proto_file()]].concat();
    files.iter().try_for_each(|(name, text)| write_file(&directory.join(name), text.as_bytes()))?;
    output::line(&format!("wrote {} files to '{}'", files.len(), directory.display()))
}

/// Writes a file, and creates its directory if necessary.
pub(super) fn write_file(path: &Path, content: &[u8]) -> anyhow::Result<()> {
    let created = path.parent().map_or(Ok(()), std::fs::create_dir_all);
    created
        .and_then(|()| std::fs::write(path, content))
        .with_context(|| format!("cannot write '{}'", path.display()))
}

pub(super) fn openapi(daemon: DescribedDaemon) -> anyhow::Result<()> {
    output::print(match daemon {
        DescribedDaemon::Master => include_bytes!("../../../docs/openapi/master.json"),
        DescribedDaemon::Agent => include_bytes!("../../../docs/openapi/agent.json"),
        DescribedDaemon::Jobs => include_bytes!("../../../docs/openapi/jobs.json"),
    })
}

/// Sends a call and prints the response.
pub(super) async fn call(args: ApiCall) -> anyhow::Result<()> {
    let content = match args.content.as_deref() {
        Some("-") => {
            let mut text = String::new();
            std::io::stdin().read_to_string(&mut text).context("failed to read standard input")?;
            text.trim_start_matches('\u{feff}').to_owned()
        }
        content => content.unwrap_or_default().to_owned(),
    };
    let response = match args.agent {
        Some(address) => {
            let known = names(|kind: agent::call::Type| kind.as_str_name());
            let call: agent::Call = read(&args.kind, &content, &known)?;
            let agent = Api::new("agent", " (--agent)", address, args.master.timeout);
            let agent = agent.with_credentials(&args.master.login);
            agent.raw(&call, ContentType::Json).await?
        }
        None => {
            let known = names(|kind: master::call::Type| kind.as_str_name());
            let call: master::Call = read(&args.kind, &content, &known)?;
            let master = Api::master(&args.master).await?;
            master.require_master().await?;
            master.raw(&call, ContentType::Json).await?
        }
    };
    // Some calls return only a status code.
    if response.is_empty() { Ok(()) } else { output::line(&response) }
}

/// Returns the names of all call types.
fn names<T: TryFrom<i32>>(name: impl Fn(T) -> &'static str) -> Vec<&'static str> {
    (1..=i32::from(u8::MAX)).filter_map(|number| T::try_from(number).ok()).map(name).collect()
}

/// Builds a call of type `kind` from its JSON arguments.
fn read<C: Message>(kind: &str, content: &str, known: &[&'static str]) -> anyhow::Result<C> {
    let name = kind.to_uppercase().replace('-', "_");
    if !known.contains(&name.as_str()) {
        let suggestion = nearest(&name, known.iter().copied());
        let suggestion =
            suggestion.map_or_else(|| known.join(", "), |suggestion| format!("did you mean {suggestion}?"));
        bail!("unknown call type {}: {suggestion}", output::plain(&name));
    }
    if name == "SUBSCRIBE" {
        bail!("SUBSCRIBE returns an endless stream: use 'mesos events --json' instead");
    }
    let mut call = Map::from_iter([("type".to_owned(), Value::from(name.as_str()))]);
    if !content.trim().is_empty() {
        let content: Value =
            serde_json::from_str(content).context("the call arguments are not valid JSON")?;
        call.insert(name.to_lowercase(), content);
    }
    mesos_api::json::from_value(&Value::Object(call)).with_context(|| format!("invalid {name} call"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn call_is_built_from_type_and_json_arguments() {
        let known = names(|kind: master::call::Type| kind.as_str_name());
        let call: master::Call = read("teardown", r#"{"framework_id": {"value": "f"}}"#, &known).unwrap();
        assert_eq!(call.r#type(), master::call::Type::Teardown);
        assert_eq!(call.teardown.unwrap().framework_id.value, "f");
        for (kind, content, part) in [
            ("GET_AGENT", "", "did you mean GET_AGENTS?"),
            ("x", "", "GET_HEALTH, GET_FLAGS"),
            ("TEARDOWN", "{", "not valid JSON"),
            ("TEARDOWN", "{}", "framework_id"),
            ("SUBSCRIBE", "", "mesos events"),
        ] {
            let problem = format!("{:#}", read::<master::Call>(kind, content, &known).unwrap_err());
            assert!(problem.contains(part), "{kind} {content}: {problem}");
        }
    }
}
