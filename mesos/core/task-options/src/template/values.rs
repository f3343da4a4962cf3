//! The values that a template sees.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::Arc;

use minijinja::Value;
use minijinja::value::{Enumerator, Object};

use super::{Dependency, Inputs};
use crate::messages::{OWN_INSTANCES, ServiceTask};

pub(super) const ENV: &str = "env";
pub(super) const SECRETS: &str = "secrets";
pub(super) const ENDPOINTS: &str = "endpoints";
pub(super) const INSTANCES: &str = "instances";

pub(super) fn context(inputs: &Inputs, dependencies: &[Dependency]) -> Value {
    let table = |entries: &BTreeMap<String, String>| Value::from(entries.clone());
    let mut lists = BTreeMap::<(String, String), Value>::new();
    for Dependency { job, port, .. } in dependencies {
        let tasks = inputs.services.get(job).into_iter().flat_map(|service| &service.tasks);
        let endpoints = tasks.filter_map(|task| Endpoint::of(task, port)).map(Value::from_object);
        lists.entry((job.clone(), port.clone())).or_insert_with(|| endpoints.collect());
    }
    let lists = Arc::new(lists);
    let own_lists = Arc::clone(&lists);
    let endpoints = Value::from_function(move |job: String, port: String| {
        lists.get(&(job, port)).cloned().unwrap_or_default()
    });
    let instances = Value::from_function(move |port: String| {
        own_lists.get(&(OWN_INSTANCES.to_owned(), port)).cloned().unwrap_or_default()
    });
    let tables = [(ENV, table(&inputs.env)), (SECRETS, table(&inputs.secrets))];
    // Without a call, the name is free for a variable.
    let own = dependencies.iter().any(|it| it.job == OWN_INSTANCES).then_some((INSTANCES, instances));
    Value::from_pairs(tables.into_iter().chain([(ENDPOINTS, endpoints)]).chain(own))
}

/// A port of a task. It is printed as its address.
#[derive(Debug)]
struct Endpoint {
    instance: u32,
    task_id: String,
    host: String,
    port: u16,
}

impl Endpoint {
    fn of(task: &ServiceTask, port: &str) -> Option<Self> {
        let port = *task.ports.get(port)?;
        Some(Self { instance: task.instance, task_id: task.task_id.clone(), host: task.host.clone(), port })
    }

    fn address(&self) -> String {
        let Self { host, port, .. } = self;
        if host.contains(':') { format!("[{host}]:{port}") } else { format!("{host}:{port}") }
    }
}

impl Object for Endpoint {
    fn get_value(self: &Arc<Self>, key: &Value) -> Option<Value> {
        match key.as_str()? {
            "address" => Some(self.address().into()),
            "host" => Some(self.host.as_str().into()),
            "port" => Some(self.port.into()),
            "instance" => Some(self.instance.into()),
            "task_id" => Some(self.task_id.as_str().into()),
            _ => None,
        }
    }

    fn enumerate(self: &Arc<Self>) -> Enumerator {
        Enumerator::Str(&["address", "host", "port", "instance", "task_id"])
    }

    fn render(self: &Arc<Self>, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.address())
    }
}
