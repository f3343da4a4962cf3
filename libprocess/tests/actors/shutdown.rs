use libprocess::supervision::{ChildSpec, Strategy, Supervisor};

use super::*;

/// Shuts the node down within `seconds` of virtual time, and returns whether that was graceful.
async fn shut_down(node: &Node, seconds: u32) -> bool {
    let stopped = node.run(node.shutdown_gracefully(seconds * SECOND));
    node.clock().advance(seconds * SECOND).await;
    stopped.await.unwrap()
}

#[tokio::test]
async fn supervisor_decides_whether_its_children_stop_in_parallel() {
    let serial = || Supervisor::new(Strategy::OneForOne);
    let dependent = Supervisor::new(Strategy::RestForOne).parallel_shutdown();
    for (supervisor, parallel) in
        [(serial().parallel_shutdown(), true), (serial(), false), (dependent, false)]
    {
        let ((clock, node), session) = (paused().await, Session::default());
        let supervisor = node.spawn(supervisor);
        for number in 0..200 {
            let session = session.clone();
            supervisor.get_or_start(ChildSpec::new(format!("s{number}"), move || session.clone()));
        }
        clock.advance(SECOND).await;
        assert_eq!(shut_down(&node, 2).await, parallel);
        let stops = session.events.take().into_iter().filter(|event| *event == "stop").count();
        assert!(if parallel { stops == 200 } else { (1..=2).contains(&stops) }, "{stops}");
    }
}

#[tokio::test]
async fn queued_messages_pass_through_a_pipeline_before_any_actor_stops() {
    let ((_, node), session) = (paused().await, Session::default());
    let (last, first) = (node.spawn(session.clone()), node.spawn(Table::default()));
    for row in 0..3 {
        let last = last.clone();
        first.tell_async(async move |table, cx| {
            table.insert(cx, row).await;
            last.tell(|session, _| session.events.push("row"));
        });
    }
    assert!(shut_down(&node, 10).await);
    assert_eq!(session.events.take(), ["start", "row", "row", "row", "stop", "finalize"]);
}

#[tokio::test]
async fn stuck_actor_is_terminated_at_the_deadline_and_others_still_stop() {
    let ((_, node), session) = (paused().await, Session::default());
    node.spawn(session.clone());
    let stuck = node.spawn(Table::default());
    stuck.tell_async(async |_, _| std::future::pending().await);
    assert!(!shut_down(&node, 10).await && !stuck.is_alive());
    assert_eq!(session.events.take(), ["start", "stop", "finalize"]);
}
