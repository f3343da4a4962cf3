//! Generates the operator API reference from the protobuf descriptors, a description of each call, and the
//! routes of a running cluster.

mod calls;

use std::collections::BTreeMap;

use libprocess::http::Client;
use mesos_local::Cluster;
use prost::Message as _;
use prost_types::field_descriptor_proto::Label;
use prost_types::{DescriptorProto, FieldDescriptorProto, FileDescriptorSet};

use super::coverage::{on_cluster, routes};
use calls::{AGENT, AGENT_EXTENSION, BOTH, Call, Effect, MASTER, MASTER_EXTENSION, STORAGE};

const HEAD: &str = r#"# Operator API reference

This page is generated from the code. Send each call as a POST request in `application/json` or `application/x-protobuf`.
The `Accept` header selects the response format. In both the request and the response, the payload is in the field named
after the call type:

```sh
curl -H 'Content-Type: application/json' http://10.0.0.1:5050/api/v1 \
    -d '{"type": "GET_METRICS", "get_metrics": {"timeout": {"nanoseconds": 1000000000}}}'
mesos api call GET_METRICS '{"timeout": {"nanoseconds": 1000000000}}'
```

Required fields are **bold**, and repeated fields are marked `[]`. `mesos api descriptors` prints all message definitions in
machine-readable form, and `mesos api protos DIR` writes them as commented `.proto` files. The plain HTTP endpoints, such as `/state`,
have OpenAPI descriptions: `mesos api openapi` prints those of the [master](openapi/master.json) and the [agent](openapi/agent.json).

| Status | Meaning |
|---|---|
| 200, 202 | Success. |
| 307 | This master is not the leader. Retry at the URL in `Location`. |
| 400 | The call is malformed or invalid. The response body gives the reason. |
| 401, 403 | The client is [not authenticated or not authorized](security.md). |
| 404, 409 | The object does not exist, or is in use. |
| 405, 406, 413, 415 | The method, `Accept` header, body size or `Content-Type` is not supported. |
| 501 | The call type is `UNKNOWN`. |
| 503 | The daemon is starting or shutting down, or no leader is elected. Retry later. |
"#;

const STORAGE_NOTES: &str = "
Agent calls that make a change also require `provider`, the name of the [storage provider](csi.md), and respond when the change
is complete. The agent also reports its storage at `GET /storage`.
";

/// Returns the page.
///
/// # Panics
///
/// Panics if the cluster fails to start or a call has no row.
pub(super) fn page() -> String {
    let messages = Messages::read();
    let mut page = HEAD.to_owned();
    for (title, call, response, rows) in [
        ("Master: `/api/v1`", "v1.master.Call", "v1.master.Response", [BOTH, MASTER].concat()),
        ("Master: `/api/ext/v1`", "ext.v1.Call", "ext.v1.Response", MASTER_EXTENSION.to_vec()),
        ("Agent: `/api/v1`", "v1.agent.Call", "v1.agent.Response", [BOTH, AGENT].concat()),
        ("Agent: `/api/ext/v1`", "ext.v1.AgentCall", "ext.v1.AgentResponse", AGENT_EXTENSION.to_vec()),
        (
            "Master and agent: `/api/ext/v1/storage`",
            "ext.v1.StorageCall",
            "ext.v1.StorageResponse",
            STORAGE.to_vec(),
        ),
    ] {
        let [call, response] = [call, response].map(|name| format!(".mesos.{name}"));
        page += &format!("\n## {title}\n\n{}", messages.table(&call, &response, &rows));
    }
    page + STORAGE_NOTES + &on_cluster(endpoints)
}

/// All message descriptors, by fully qualified name.
struct Messages(BTreeMap<String, DescriptorProto>);

impl Messages {
    fn read() -> Self {
        let set = FileDescriptorSet::decode(mesos_api::descriptors()).expect("valid descriptors");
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
        let mut text = "| Call | Description | Request fields | Response fields | [Audited](logs.md) \
             |\n|---|---|---|---|---|\n"
            .to_owned();
        for value in types {
            let row = rows.iter().find(|(name, ..)| *name == value.name());
            let (name, effect, description) = row.unwrap_or_else(|| panic!("{} has no row", value.name()));
            let [request_fields, response_fields] =
                [call, response].map(|message| self.member(message, &name.to_lowercase()));
            let audited = if *effect == Effect::Changes { "yes" } else { "" };
            text += &format!(
                "| `{name}` ({}) | {description} | {request_fields} | {response_fields} | {audited} |\n",
                value.number()
            );
        }
        text
    }

    /// Formats the fields of the submessage `name` of `message`. Returns an empty string if there is no such
    /// submessage.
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
            "\n## {daemon}: endpoints\n\nThese endpoints are also listed at `/help`. The daemon's own process ID can be omitted from a path.\n\n\
             | Path | Description |\n|---|---|\n"
        );
        for (path, help) in routes(&client, &format!("http://{address}")).await {
            text += &format!("| `{path}` | {} |\n", help.replace('\n', " "));
        }
    }
    text
}
