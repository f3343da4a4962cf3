use libprocess::Time;
use libprocess_test::check;

use super::*;

#[tokio::test]
async fn shutdown_stores_queued_lines_in_order() {
    let clock = Clock::paused(Time::EPOCH);
    let node = Node::builder().local_only().clock(clock.clone()).start().await.unwrap();
    let chat = Chat::new(&node, &node.spawn(Moderator).to_string()).unwrap();
    for line in ["a line that takes long to write", "spam", "short"] {
        node.run(chat.clone().post("guest".into(), line.into()));
        clock.settle().await;
    }
    let stopped = node.run(node.shutdown_gracefully(SHUTDOWN_TIMEOUT));
    clock.advance(Duration::from_secs(1)).await;
    assert_eq!(stopped.await, Ok(true));
    assert_eq!(chat.database.history("guest").await, ["a line that takes long to write", "short", "(left)"]);
}

#[test]
fn exactly_the_acknowledged_lines_are_stored_despite_crashes_and_partitions() {
    const MINUTE: Duration = Duration::from_secs(60);
    check(0..50, |sim| {
        let back = sim.node("back", |boot| drop(boot.node.spawn_as("moderator", Moderator)));
        let front = sim.node("front", |_| ());
        let node = sim.get(front).unwrap().clone();
        let chat = Chat::new(&node, "moderator@back:5050").unwrap();
        let mut acknowledged = Vec::new();
        for number in 0..20 {
            let posted = node.run(chat.clone().post("guest".into(), number.to_string()));
            let delay = sim.random_duration(Duration::ZERO..Duration::from_millis(5));
            sim.run_for(delay);
            match sim.random_range(0..6) {
                0 => sim.restart(back),
                1 => sim.partition(front, back),
                _ => {}
            }
            if let Ok(count) = sim.wait(MINUTE, posted).unwrap().unwrap() {
                acknowledged.push(number.to_string());
                assert_eq!(count, acknowledged.len());
            }
            sim.heal();
        }
        assert!(!acknowledged.is_empty());
        assert_eq!(sim.wait(MINUTE, chat.database.history("guest")), Some(acknowledged));
    });
}
