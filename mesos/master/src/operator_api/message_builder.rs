//! Incremental serialization of v1 API messages as JSON or protobuf.

use std::borrow::Cow;
use std::sync::Arc;

use mesos_api::json::{self, Dialect};
use mesos_api::media::ContentType;
use mesos_api::v1::master::response::{get_agents, get_executors, get_frameworks};
use mesos_api::v1::{AgentId, AgentInfo, ExecutorInfo};
use mesos_api::{Message, protobuf, v1};
use mesos_cluster::{Agent, Framework, Task};

use crate::document::{DocumentBuilder, Item, ItemFormat};

/// A field's JSON name and protobuf number.
#[derive(Clone, Copy)]
pub(super) struct Field(pub(super) &'static str, pub(super) u32);

/// A builder for one message.
pub(super) struct MessageBuilder<'a> {
    content_type: ContentType,
    document: DocumentBuilder<'a>,
}

impl<'a> MessageBuilder<'a> {
    pub(super) fn new(content_type: ContentType) -> Self {
        let mut builder = Self { content_type, document: DocumentBuilder::default() };
        if content_type == ContentType::Json {
            builder.document.text().push(b'{');
        }
        builder
    }

    /// Appends the fields that are set in `message`, which must have the type of the message being built.
    pub(super) fn fields<M: Message>(&mut self, message: &M) {
        let bytes = self.content_type.encode(message);
        let text = self.document.text();
        match self.content_type {
            ContentType::Protobuf => text.extend_from_slice(&bytes),
            ContentType::Json => {
                let members = bytes.strip_circumfix(b"{", b"}");
                if let Some(members @ [_, ..]) = members {
                    text.extend_from_slice(members);
                    text.push(b',');
                }
            }
        }
    }

    /// Appends a nested message whose fields are added by `fill`.
    pub(super) fn message(&mut self, field: Field, fill: impl FnOnce(&mut Self)) {
        match self.content_type {
            ContentType::Protobuf => {
                let content_type = self.content_type;
                self.document.message(field.1, |document| {
                    let mut inner = Self { content_type, document: std::mem::take(document) };
                    fill(&mut inner);
                    *document = inner.document;
                });
            }
            ContentType::Json => {
                self.key(field);
                self.document.text().push(b'{');
                fill(self);
                self.close();
                self.document.text().push(b',');
            }
        }
    }

    /// Appends a repeated field, unless it is empty.
    pub(super) fn list<I: ListItem + 'a>(&mut self, field: Field, items: impl Iterator<Item = I>) {
        let mut items = items.peekable();
        if items.peek().is_none() {
            return;
        }
        match self.content_type {
            ContentType::Protobuf => self.document.items(items, ItemFormat::protobuf(field.1, I::put)),
            ContentType::Json => {
                self.key(field);
                self.document.text().push(b'[');
                self.document.items(items, ItemFormat::json(write_json));
                self.document.text().extend_from_slice(b"],");
            }
        }
    }

    /// Closes the message and returns the document.
    pub(super) fn finish(mut self) -> DocumentBuilder<'a> {
        if self.content_type == ContentType::Json {
            self.close();
        }
        self.document
    }

    fn key(&mut self, field: Field) {
        let text = self.document.text();
        text.push(b'"');
        text.extend_from_slice(field.0.as_bytes());
        text.extend_from_slice(b"\":");
    }

    /// Closes a JSON object. Every member is followed by a comma, so the brace replaces the last one.
    fn close(&mut self) {
        let text = self.document.text();
        text.pop_if(|last| *last == b',');
        text.push(b'}');
    }
}

fn write_json<I: ListItem>(item: I, _number: u32, text: &mut Vec<u8>) {
    json::write(&*item.message(), Dialect::V1, text);
}

/// An item of a repeated field in the v1 API.
pub(super) trait ListItem: Item {
    type Message: Message;

    fn message(&self) -> Cow<'_, Self::Message>;

    /// Appends the message as protobuf field `number`.
    fn put(self, number: u32, bytes: &mut Vec<u8>) {
        protobuf::put(bytes, number, &*self.message());
    }
}

/// The initial capacity for an encoded task.
const TYPICAL_TASK_BYTES: usize = 1024;

impl ListItem for &Arc<Task> {
    type Message = v1::Task;

    fn message(&self) -> Cow<'_, v1::Task> {
        self.info()
    }

    fn put(self, number: u32, bytes: &mut Vec<u8>) {
        let mut task = Vec::with_capacity(TYPICAL_TASK_BYTES);
        self.encode_into(&mut task);
        protobuf::put_message(bytes, number, std::iter::once(task.as_slice()));
    }
}

impl ListItem for &Arc<Framework> {
    type Message = get_frameworks::Framework;

    fn message(&self) -> Cow<'_, get_frameworks::Framework> {
        Cow::Owned(self.to_response())
    }
}

impl ListItem for &Arc<Agent> {
    type Message = get_agents::Agent;

    fn message(&self) -> Cow<'_, get_agents::Agent> {
        Cow::Owned(self.to_response())
    }
}

/// A recovered agent that has not reregistered yet.
impl ListItem for &Arc<AgentInfo> {
    type Message = AgentInfo;

    fn message(&self) -> Cow<'_, AgentInfo> {
        Cow::Borrowed(self)
    }
}

impl ListItem for (&AgentId, &Arc<ExecutorInfo>) {
    type Message = get_executors::Executor;

    fn message(&self) -> Cow<'_, get_executors::Executor> {
        let (agent, info) = self;
        Cow::Owned(get_executors::Executor {
            executor_info: mesos_api::redact::executor(info),
            agent_id: (*agent).clone(),
        })
    }
}
