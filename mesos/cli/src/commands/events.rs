//! `mesos events`.

use std::time::SystemTime;

use anyhow::{Context as _, bail};
use mesos_api::v1::Task;
use mesos_api::v1::master::Event;
use mesos_api::v1::master::event::Type;
use mesos_api::{ContentType, recordio};

use crate::api::Api;
use crate::args::List;
use crate::os::Interrupts;
use crate::output::{Stream, escape_for_terminal, plain, write};

/// Maximum size of an event. The first one contains the full cluster state.
const EVENT_BYTES_MAX: usize = 1 << 30;

pub(super) async fn events(args: List) -> anyhow::Result<()> {
    // Ctrl-C is the normal way to stop streaming, so it is not an error.
    let mut interrupts = Interrupts::listen()?;
    tokio::select! {
        () = interrupts.next() => Ok(()),
        result = follow(&args) => result,
    }
}

async fn follow(args: &List) -> anyhow::Result<()> {
    let form = if args.json { ContentType::Json } else { ContentType::Protobuf };
    let (master, mut stream) = Api::master(&args.master).await?.subscribe(form).await?;
    let mut decoder = recordio::Decoder::new(EVENT_BYTES_MAX);
    while let Some(chunk) = master.chunk(&mut stream).await? {
        for mut event in decoder.push(&chunk).context("the master sent a malformed event stream")? {
            if args.json {
                event = [&escape_for_terminal(&event)[..], b"\n"].concat();
            } else {
                let Some(text) = format_event(&form.decode(&event)?) else { continue };
                event = format!("{} {text}\n", time_of_day(SystemTime::now())).into_bytes();
            }
            write(Stream::Out, event).await?;
        }
    }
    bail!("the master closed the event stream: it shut down, or this command was reading too slowly")
}

/// Formats a time as `HH:MM:SS` in UTC.
fn time_of_day(time: SystemTime) -> String {
    let secs = time.duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default().as_secs() % 86_400;
    format!("{:02}:{:02}:{:02}", secs / 3600, secs / 60 % 60, secs % 60)
}

/// Formats an event as one line with its type, subject and details. Returns `None` for heartbeats and unknown
/// events.
fn format_event(event: &Event) -> Option<String> {
    let about = match event.r#type() {
        Type::Subscribed => {
            let state = event.subscribed.as_ref()?.get_state.clone().unwrap_or_default();
            format!(
                "agents: {}, frameworks: {}, tasks: {}",
                state.get_agents.unwrap_or_default().agents.len(),
                state.get_frameworks.unwrap_or_default().frameworks.len(),
                state.get_tasks.unwrap_or_default().tasks.len()
            )
        }
        Type::TaskAdded => {
            let Task { task_id, framework_id, agent_id, .. } = &event.task_added.as_ref()?.task;
            format!("{task_id} of framework {framework_id} on agent {agent_id}")
        }
        Type::TaskUpdated => {
            let updated = event.task_updated.as_ref()?;
            let (id, state) = (&updated.status.task_id, updated.state().as_str_name());
            format!("{id} {state} {}", updated.status.message())
        }
        Type::AgentAdded => {
            let info = &event.agent_added.as_ref()?.agent.agent_info;
            format!("{} at {}", info.id.clone().unwrap_or_default(), info.hostname)
        }
        Type::AgentRemoved => event.agent_removed.as_ref()?.agent_id.to_string(),
        Type::FrameworkAdded => framework(&event.framework_added.as_ref()?.framework.framework_info),
        Type::FrameworkUpdated => framework(&event.framework_updated.as_ref()?.framework.framework_info),
        Type::FrameworkRemoved => framework(&event.framework_removed.as_ref()?.framework_info),
        Type::Heartbeat | Type::Unknown => return None,
    };
    Some(format!("{:17} {}", event.r#type().as_str_name(), plain(about.trim_end())))
}

fn framework(info: &mesos_api::v1::FrameworkInfo) -> String {
    format!("{} '{}'", info.id.clone().unwrap_or_default(), info.name)
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use mesos_api::v1::master::event::TaskUpdated;
    use mesos_api::v1::{TaskState, TaskStatus};

    use super::*;

    #[test]
    fn event_is_formatted_as_one_line() {
        let status = TaskStatus {
            task_id: "web-1".into(),
            message: Some("exited\n\x1b[2J".to_owned()),
            ..Default::default()
        };
        let state = TaskState::TaskFailed as i32;
        let event = Event::task_updated(TaskUpdated { status, state, ..Default::default() });
        let line = "TASK_UPDATED      web-1 TASK_FAILED exited \u{fffd}[2J";
        assert_eq!(format_event(&event).as_deref(), Some(line));
        assert_eq!(format_event(&Event::heartbeat()), None);
    }

    #[test]
    fn time_of_day_is_in_utc() {
        assert_eq!(time_of_day(SystemTime::UNIX_EPOCH + Duration::from_secs(3 * 86_400 + 3_723)), "01:02:03");
    }
}
