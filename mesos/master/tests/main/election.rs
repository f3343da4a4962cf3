//! A master that does not lead.

use std::sync::Arc;

use libprocess::Clock;
use mesos_api::v1::MasterInfo;
use mesos_coordination::StandaloneDetector;
use mesos_master::Flags;

use crate::rig::Rig;

#[tokio::test]
async fn master_sends_nobody_to_the_one_that_had_its_address_before() {
    let detector = Arc::new(StandaloneDetector::default());
    let rig = Rig::with(Clock::system(), Flags::default(), |components| {
        components.election.detector = detector.clone();
    })
    .await;
    // It watches the election once it answers.
    rig.master.snapshot().await.unwrap();
    let former = MasterInfo { id: "former".to_owned(), ..rig.master.info().clone() };
    let other = MasterInfo { pid: Some("master@127.0.0.1:1".to_owned()), ..former.clone() };
    for (leader, status) in [(other, 307), (former, 503)] {
        detector.appoint(Some(leader));
        for path in ["/state", "/redirect"] {
            assert_eq!(rig.get(path).await.status, status, "{path}");
        }
    }
}
