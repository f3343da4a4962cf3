//! Leader detection and master failover.

use libprocess::Context;
use mesos_coordination::{Detected, Group, MasterAddress, MasterDetector, ZooKeeperDetector};
use tracing::info;

use crate::Scheduler;
use crate::process::{Link, SchedulerProcess, driver};
use crate::subscription::addresses;

impl<S: Scheduler> SchedulerProcess<S> {
    /// Subscribes to the configured master or, with ZooKeeper, to each elected leader.
    pub(crate) fn find_master(&mut self, cx: &mut Context<Self>) {
        let master = &self.config.master;
        if !["zk://", "file://"].iter().any(|scheme| master.trim_start().starts_with(scheme)) {
            self.other_masters = addresses(master).collect();
            let first = self.other_masters.pop_front();
            return self.switch_master(cx, first);
        }
        match master.parse() {
            Ok(MasterAddress::Standalone(address)) => self.switch_master(cx, Some(address)),
            Ok(MasterAddress::ZooKeeper(url)) => {
                let group = Group::start(cx.node(), url.clone(), self.config.zk_session_timeout);
                let pid = cx.pid();
                ZooKeeperDetector::new(self.group.insert(group).clone(), &url).watch(Box::new(
                    move |detected| {
                        pid.tell(move |process, cx| process.detected(cx, detected));
                    },
                ));
            }
            Err(error) => self.fail(cx, error.to_string()),
        }
    }

    fn detected(&mut self, cx: &mut Context<Self>, detected: Detected) {
        let leader = match detected {
            Ok(leader) => leader.map(|leader| leader.pid.address().to_string()),
            Err(error) => return self.fail(cx, error.to_string()),
        };
        match &self.link {
            Link::Closing { .. } => {}
            // Keep the working subscription unless ZooKeeper names a different leader.
            Link::Up { .. } if leader.is_none() || leader == self.master => self.fallback_master = leader,
            Link::Up { .. } => {
                self.link = Link::Down;
                self.stop_watchdog();
                self.scheduler.disconnected(&driver(&cx.pid()));
                self.switch_master(cx, leader);
            }
            Link::Down => self.switch_master(cx, leader),
        }
    }

    fn switch_master(&mut self, cx: &mut Context<Self>, master: Option<String>) {
        match &master {
            Some(master) => info!(master, "subscribing"),
            None => self.scheduler.unavailable(&driver(&cx.pid()), "no leading master".to_owned()),
        }
        self.fallback_master.clone_from(&master);
        self.master = master;
        self.backoff.reset();
        self.connect(cx);
    }
}
