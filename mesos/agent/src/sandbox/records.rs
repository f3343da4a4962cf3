//! Access records, which let `/files` authorize the readers of a sandbox that the agent does not have in memory.
//!
//! The record of `runs/ID` is `runs/.ID.access`. It is a protobuf message with the `FrameworkInfo` in field 1, and the
//! `ExecutorInfo`, without its environment, data and secrets, in field 2.

use std::io::{self, Write};
use std::path::{Path, PathBuf};

use mesos_access::Object;
use mesos_api::protobuf::{self, Value};
use mesos_api::v1::{ExecutorInfo, FrameworkInfo};
use mesos_api::{Message, redact};
use mesos_workload::Layout;
use mesos_workload::paths::{LATEST, check_id, id_of};

const FRAMEWORK: u32 = 1;
const EXECUTOR: u32 = 2;

/// Returns the path of the record, if `sandbox` is the directory of a run.
fn record_of(sandbox: &Path) -> Option<PathBuf> {
    let runs = sandbox.parent().filter(|parent| parent.ends_with("runs"))?;
    Some(runs.join(format!(".{}.access", sandbox.file_name()?.to_string_lossy())))
}

/// Writes the record of a sandbox.
pub(super) fn write(sandbox: &Path, object: &Object) -> io::Result<()> {
    let Some(record) = record_of(sandbox) else { return Ok(()) };
    let mut bytes = Vec::new();
    if let Some(framework) = &object.framework {
        protobuf::put(&mut bytes, FRAMEWORK, &**framework);
    }
    if let Some(executor) = &object.executor {
        let mut executor = ExecutorInfo { data: None, ..redact::executor(executor) };
        executor.command.iter_mut().for_each(|command| command.environment = None);
        protobuf::put(&mut bytes, EXECUTOR, &executor);
    }
    stout::fs::remove_file(&record)?;
    mesos_os::create_file(&record, 0o600)?.write_all(&bytes)
}

/// Removes the record of a directory, if it has one.
pub(crate) fn remove(directory: &Path) -> io::Result<()> {
    record_of(directory).map_or(Ok(()), stout::fs::remove_file)
}

/// Returns the sandbox at exactly this virtual path, and what its readers are authorized for.
pub(super) fn find(layout: &Layout, virtual_path: &str) -> Option<(PathBuf, Object)> {
    let mut sandbox = directory_of(layout, virtual_path)?;
    if sandbox.ends_with(LATEST) {
        sandbox.set_file_name(mesos_os::read_alias(&sandbox).ok()?.file_name()?);
    }
    let bytes = std::fs::read(record_of(&sandbox)?).ok()?;
    // A record that a crash has cut short must not grant more than the whole one.
    let framework: FrameworkInfo = field(&bytes, FRAMEWORK)?;
    let executor: ExecutorInfo = field(&bytes, EXECUTOR)?;
    Some((sandbox, Object::any().with_framework(framework).with_executor(executor)))
}

fn field<M: Message>(bytes: &[u8], number: u32) -> Option<M> {
    match protobuf::fields(bytes).find(|field| field.number == number)?.value {
        Value::Bytes(message) => protobuf::decode(message).ok(),
        _ => None,
    }
}

/// Returns the directory of the run, or its `latest` alias, that a virtual path names.
fn directory_of(layout: &Layout, virtual_path: &str) -> Option<PathBuf> {
    if let Ok(below) = Path::new(virtual_path).strip_prefix(layout.agents()) {
        let names: Vec<&str> = below.to_str()?.split('/').collect();
        let is_run = matches!(names[..], [_, "frameworks", _, "executors", _, "runs", _]);
        let is_plain = names.iter().all(|name| check_id(name).is_ok());
        return (is_run && is_plain).then(|| layout.agents().join(below));
    }
    let names: Vec<&str> = virtual_path.split('/').collect();
    let (["", "frameworks", framework, "executors", executor, "runs", LATEST]
    | ["", "framework", framework, "executor", executor, LATEST]) = names[..]
    else {
        return None;
    };
    check_id(framework).and(check_id(executor)).ok()?;
    let agent = id_of(mesos_os::read_alias(&layout.latest_agent()).ok()?.file_name()?);
    let [latest, _] = layout.latest_runs(&agent, framework, executor);
    Some(latest)
}

#[cfg(test)]
mod tests {
    use mesos_api::v1::environment::Variable;
    use mesos_api::v1::{CommandInfo, Environment};
    use mesos_workload::paths::{RunId, virtual_latest};

    use super::*;

    fn object(environment: Option<Environment>) -> Object {
        let command = CommandInfo { user: Some("alice".into()), environment, ..CommandInfo::default() };
        let executor = ExecutorInfo { executor_id: "E".into(), command: Some(command), ..Default::default() };
        let framework = FrameworkInfo { user: "bob".into(), ..FrameworkInfo::default() };
        Object::any().with_framework(framework).with_executor(executor)
    }

    fn recorded(layout: &Layout) -> PathBuf {
        let sandbox = layout.run(RunId { agent: "S", framework: "F", executor: "E", container: "C" });
        std::fs::create_dir_all(&sandbox).unwrap();
        std::fs::create_dir_all(layout.agent_meta("S")).unwrap();
        mesos_os::set_alias(&layout.agent_meta("S"), &layout.latest_agent()).unwrap();
        mesos_os::set_alias(&sandbox, &sandbox.with_file_name(LATEST)).unwrap();
        let variable = Variable { name: "PASSWORD".into(), value: Some("x".into()), ..Variable::default() };
        write(&sandbox, &object(Some(Environment { variables: vec![variable] }))).unwrap();
        sandbox
    }

    fn text(path: &Path) -> String {
        stout::path::Style::NATIVE.with_slashes(&path.to_string_lossy()).into_owned()
    }

    #[test]
    fn sandbox_is_found_at_each_of_its_paths_until_its_record_is_removed() {
        let directory = tempfile::tempdir().unwrap();
        let layout = Layout::new(directory.path());
        let sandbox = recorded(&layout);
        let real = [text(&sandbox), text(&sandbox.with_file_name(LATEST))];
        for path in real.iter().chain(&virtual_latest("F", "E")) {
            assert_eq!(find(&layout, path), Some((sandbox.clone(), object(None))), "{path}");
        }
        remove(&sandbox).unwrap();
        assert_eq!(find(&layout, &real[0]), None);
    }

    #[test]
    fn other_paths_and_truncated_records_are_not_found() {
        let directory = tempfile::tempdir().unwrap();
        let layout = Layout::new(directory.path());
        let (sandbox, own) = (recorded(&layout), text(&recorded(&layout)));
        for path in [format!("{own}/stdout"), format!("{own}/../C"), "/framework/F/executor/../latest".into()]
        {
            assert_eq!(find(&layout, &path), None, "{path}");
        }
        let record = record_of(&sandbox).unwrap();
        let bytes = std::fs::read(&record).unwrap();
        for length in 0..bytes.len() {
            std::fs::write(&record, &bytes[..length]).unwrap();
            assert_eq!(find(&layout, &own), None, "{length}");
        }
    }
}
