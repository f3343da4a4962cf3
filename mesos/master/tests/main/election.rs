//! Tests of a master that is not the leader.

use std::sync::Arc;

use libprocess::Clock;
use mesos_api::v1::MasterInfo;
use mesos_coordination::StandaloneDetector;
use mesos_master::Flags;

use crate::fixture::Fixture;

#[tokio::test]
async fn master_does_not_redirect_to_a_former_leader_at_its_own_address() {
    let detector = Arc::new(StandaloneDetector::default());
    let fixture = Fixture::with(Clock::system(), Flags::default(), |components| {
        components.election.detector = detector.clone();
    })
    .await;
    // Once the master responds, it is watching the election.
    fixture.master.snapshot().await.unwrap();
    let former = MasterInfo { id: "former".to_owned(), ..fixture.master.info().clone() };
    let other = MasterInfo { pid: Some("master@127.0.0.1:1".to_owned()), ..former.clone() };
    for (leader, status) in [(other, 307), (former, 503)] {
        detector.appoint(Some(leader));
        for path in ["/state", "/redirect"] {
            assert_eq!(fixture.get(path).await.status, status, "{path}");
        }
    }
}
