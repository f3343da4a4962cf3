//! The reference of the operator API: from the descriptors of its messages, a sentence for each call, and the routes of a
//! cluster that runs.

mod calls;

use std::collections::BTreeMap;

use libprocess::http::Client;
use mesos_local::Cluster;
use prost::Message as _;
use prost_types::field_descriptor_proto::Label;
use prost_types::{DescriptorProto, FieldDescriptorProto, FileDescriptorSet};

use super::coverage::{on_cluster, routes};
use calls::{AGENT, AGENT_EXTENSION, BOTH, Call, Effect, MASTER, MASTER_EXTENSION};

const HEAD: &str = r#"# Reference of the operator API

Made from the code. A call is a POST, as `application/json` or `application/x-protobuf`; `Accept` says in which of these it is
answered. What it says is in the member that is named after its type, and so is what the answer says:

```sh
curl -H 'Content-Type: application/json' http://10.0.0.1:5050/api/v1 \
    -d '{"type": "GET_METRICS", "get_metrics": {"timeout": {"nanoseconds": 1000000000}}}'
mesos api call GET_METRICS '{"timeout": {"nanoseconds": 1000000000}}'
```

Fields that are required are **bold**, and lists have `[]`. `mesos api descriptors` prints all messages for programs.

| Status | |
|---|---|
| 200, 202 | Done. |
| 307 | This master does not lead: ask the one in `Location`. |
| 400 | The call cannot be read or makes no sense; the text says why. |
| 401, 403 | Who asks [is not known, or may not](security.md). |
| 404, 409 | What it is about is not there, or is in use. |
| 405, 406, 413, 415 | Another method, `Accept`, size or `Content-Type` is wanted. |
| 501 | The type is `UNKNOWN`. |
| 503 | The daemon is starting or ending, or no master leads: ask again. |
"#;

/// The page.
///
/// # Panics
///
/// Panics when no cluster can be started, or a call has no row.
pub(super) fn page() -> String {
    let messages = Messages::read();
    let mut page = HEAD.to_owned();
    for (title, call, response, rows) in [
        ("Master: `/api/v1`", "v1.master.Call", "v1.master.Response", [BOTH, MASTER].concat()),
        ("Master: `/api/ext/v1`", "ext.v1.Call", "ext.v1.Response", MASTER_EXTENSION.to_vec()),
        ("Agent: `/api/v1`", "v1.agent.Call", "v1.agent.Response", [BOTH, AGENT].concat()),
        ("Agent: `/api/ext/v1`", "ext.v1.AgentCall", "ext.v1.AgentResponse", AGENT_EXTENSION.to_vec()),
    ] {
        let [call, response] = [call, response].map(|name| format!(".mesos.{name}"));
        page += &format!("\n## {title}\n\n{}", messages.table(&call, &response, &rows));
    }
    page + &on_cluster(endpoints)
}

/// All messages, by their whole names.
struct Messages(BTreeMap<String, DescriptorProto>);

impl Messages {
    fn read() -> Self {
        let set = FileDescriptorSet::decode(mesos_api::descriptors()).expect("our own descriptors");
        let mut all = Self(BTreeMap::new());
        set.file.iter().for_each(|file| all.add(&format!(".{}", file.package()), &file.message_type));
        all
    }

    fn add(&mut self, scope: &str, messages: &[DescriptorProto]) {
        for message in messages {
            let name = format!("{scope}.{}", message.name());
            self.add(&name, &message.nested_type);
            self.0.insert(name, message.clone());
        }
    }

    fn table(&self, call: &str, response: &str, rows: &[Call]) -> String {
        let types =
            self.0[call].enum_type.iter().filter(|one| one.name() == "Type").flat_map(|one| &one.value);
        let types: Vec<_> = types.filter(|value| value.name() != "UNKNOWN").collect();
        assert_eq!(types.len(), rows.len(), "left: the types of {call}, right: their rows");
        let mut text =
            "| Call | | It says | Its answer says | [Audited](logs.md) |\n|---|---|---|---|---|\n".to_owned();
        for value in types {
            let row = rows.iter().find(|(name, ..)| *name == value.name());
            let (name, effect, sentence) = row.unwrap_or_else(|| panic!("{} has no row", value.name()));
            let [says, answer] = [call, response].map(|message| self.member(message, &name.to_lowercase()));
            let audited = if *effect == Effect::Changes { "yes" } else { "" };
            text +=
                &format!("| `{name}` ({}) | {sentence} | {says} | {answer} | {audited} |\n", value.number());
        }
        text
    }

    /// The fields of a member of a message, if it has that one.
    fn member(&self, message: &str, name: &str) -> String {
        let member = self.0[message].field.iter().find(|field| field.name() == name);
        let fields = member.into_iter().flat_map(|member| &self.0[member.type_name()].field);
        fields.map(field).collect::<Vec<_>>().join("<br>")
    }
}

fn field(field: &FieldDescriptorProto) -> String {
    let kind = match field.type_name().rsplit_once('.') {
        Some((_, name)) => name.to_owned(),
        None => field.r#type().as_str_name().trim_start_matches("TYPE_").to_lowercase(),
    };
    match field.label() {
        Label::Required => format!("**`{}`** {kind}", field.name()),
        Label::Repeated => format!("`{}[]` {kind}", field.name()),
        Label::Optional => format!("`{}` {kind}", field.name()),
    }
}

async fn endpoints(cluster: &Cluster) -> String {
    let client = Client::new();
    let mut text = String::new();
    for (daemon, address) in [("Master", cluster.master()), ("Agent", cluster.agents()[0])] {
        text += &format!(
            "\n## {daemon}: endpoints\n\nAs its `/help` tells them. The name of the daemon's own process may be left out.\n\n\
             | Path | |\n|---|---|\n"
        );
        for (path, help) in routes(&client, &format!("http://{address}")).await {
            text += &format!("| `{path}` | {} |\n", help.replace('\n', " "));
        }
    }
    text
}
