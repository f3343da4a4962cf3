//! Incremental serialization of v1 API messages as JSON or protobuf.

use std::borrow::Cow;
use std::sync::Arc;

use mesos_api::json::{self, Dialect};
use mesos_api::media::ContentType;
use mesos_api::v1::master::response::{get_agents, get_executors, get_frameworks};
use mesos_api::v1::{AgentId, AgentInfo, ExecutorInfo};
use mesos_api::{Message, protobuf, v1};
use mesos_cluster::{Agent, Framework, Task};

use crate::draft::{Draft, Form, Item};

/// A field's JSON name and protobuf number.
#[derive(Clone, Copy)]
pub(super) struct Field(pub(super) &'static str, pub(super) u32);

/// A builder for one message.
pub(super) struct Sheet<'a> {
    form: ContentType,
    draft: Draft<'a>,
}

impl<'a> Sheet<'a> {
    pub(super) fn new(form: ContentType) -> Self {
        let mut sheet = Self { form, draft: Draft::default() };
        if form == ContentType::Json {
            sheet.draft.text().push(b'{');
        }
        sheet
    }

    /// Appends the fields that are set in `message`, which must have the type of the message being built.
    pub(super) fn fields<M: Message>(&mut self, message: &M) {
        let bytes = self.form.encode(message);
        let text = self.draft.text();
        match self.form {
            ContentType::Protobuf => text.extend_from_slice(&bytes),
            ContentType::Json => {
                let members = bytes.strip_prefix(b"{").and_then(|rest| rest.strip_suffix(b"}"));
                if let Some(members @ [_, ..]) = members {
                    text.extend_from_slice(members);
                    text.push(b',');
                }
            }
        }
    }

    /// Appends a nested message whose fields are added by `fill`.
    pub(super) fn message(&mut self, field: Field, fill: impl FnOnce(&mut Self)) {
        match self.form {
            ContentType::Protobuf => {
                let form = self.form;
                self.draft.message(field.1, |draft| {
                    let mut inner = Self { form, draft: std::mem::take(draft) };
                    fill(&mut inner);
                    *draft = inner.draft;
                });
            }
            ContentType::Json => {
                self.key(field);
                self.draft.text().push(b'{');
                fill(self);
                self.close();
                self.draft.text().push(b',');
            }
        }
    }

    /// Appends a repeated field, unless it is empty.
    pub(super) fn list<I: Shown + 'a>(&mut self, field: Field, items: impl Iterator<Item = I>) {
        let mut items = items.peekable();
        if items.peek().is_none() {
            return;
        }
        match self.form {
            ContentType::Protobuf => self.draft.items(items, Form::protobuf(field.1, write_protobuf)),
            ContentType::Json => {
                self.key(field);
                self.draft.text().push(b'[');
                self.draft.items(items, Form::json(write_json));
                self.draft.text().extend_from_slice(b"],");
            }
        }
    }

    /// Closes the message and returns the document.
    pub(super) fn finish(mut self) -> Draft<'a> {
        if self.form == ContentType::Json {
            self.close();
        }
        self.draft
    }

    fn key(&mut self, field: Field) {
        let text = self.draft.text();
        text.push(b'"');
        text.extend_from_slice(field.0.as_bytes());
        text.extend_from_slice(b"\":");
    }

    /// Closes a JSON object. Every member is followed by a comma, so the brace replaces the last one.
    fn close(&mut self) {
        let text = self.draft.text();
        text.pop_if(|last| *last == b',');
        text.push(b'}');
    }
}

fn write_json<I: Shown>(item: I, _number: u32, text: &mut Vec<u8>) {
    json::write(&*item.message(), Dialect::V1, text);
}

fn write_protobuf<I: Shown>(item: I, number: u32, bytes: &mut Vec<u8>) {
    protobuf::put(bytes, number, &*item.message());
}

/// An item of a repeated field in the v1 API.
pub(super) trait Shown: Item {
    type Message: Message;

    fn message(&self) -> Cow<'_, Self::Message>;
}

impl Shown for &Arc<Task> {
    type Message = v1::Task;

    fn message(&self) -> Cow<'_, v1::Task> {
        self.info()
    }
}

impl Shown for &Arc<Framework> {
    type Message = get_frameworks::Framework;

    fn message(&self) -> Cow<'_, get_frameworks::Framework> {
        Cow::Owned(self.to_response())
    }
}

impl Shown for &Arc<Agent> {
    type Message = get_agents::Agent;

    fn message(&self) -> Cow<'_, get_agents::Agent> {
        Cow::Owned(self.to_response())
    }
}

/// A recovered agent that has not reregistered yet.
impl Shown for &Arc<AgentInfo> {
    type Message = AgentInfo;

    fn message(&self) -> Cow<'_, AgentInfo> {
        Cow::Borrowed(self)
    }
}

impl Shown for (&AgentId, &Arc<ExecutorInfo>) {
    type Message = get_executors::Executor;

    fn message(&self) -> Cow<'_, get_executors::Executor> {
        let (agent, info) = self;
        Cow::Owned(get_executors::Executor { executor_info: (***info).clone(), agent_id: (*agent).clone() })
    }
}
