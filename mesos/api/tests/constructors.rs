//! The generated constructors of calls, events, responses and operations.

use mesos_api::json;
use mesos_api::v1::offer::{Operation, operation};
use mesos_api::v1::{TaskState, master, scheduler};

#[test]
fn constructor_sets_the_type_and_its_payload() {
    let kill = scheduler::call::Kill { task_id: "web".into(), ..Default::default() };
    let call = scheduler::Call::kill(kill);
    assert_eq!(json::to_string(&call), r#"{"type":"KILL","kill":{"task_id":{"value":"web"}}}"#);

    let error = scheduler::Event::error(scheduler::event::Error { message: "removed".into() });
    assert_eq!(json::to_string(&error), r#"{"type":"ERROR","error":{"message":"removed"}}"#);
}

#[test]
fn constructor_of_a_type_without_a_payload_sets_only_the_type() {
    assert_eq!(json::to_string(&master::Call::get_state()), r#"{"type":"GET_STATE"}"#);
    assert_eq!(json::to_string(&scheduler::Event::heartbeat()), r#"{"type":"HEARTBEAT"}"#);
}

#[test]
fn constructor_sets_a_boxed_payload() {
    let operation = Operation::grow_volume(operation::GrowVolume::default());
    assert_eq!(operation.r#type(), operation::Type::GrowVolume);
    assert!(operation.grow_volume.is_some());
}

#[test]
fn terminal_states_are_those_of_mesos() {
    let states = (0..100).filter_map(|number| TaskState::try_from(number).ok());
    let terminal = states.filter(|state| state.is_terminal());
    let mut names: Vec<&str> = terminal.map(|state| state.as_str_name()).collect();
    names.sort_unstable();
    let expected = [
        "TASK_DROPPED",
        "TASK_ERROR",
        "TASK_FAILED",
        "TASK_FINISHED",
        "TASK_GONE",
        "TASK_GONE_BY_OPERATOR",
        "TASK_KILLED",
        "TASK_LOST",
    ];
    assert_eq!(names, expected);
}
