//! Machines on a network that a test can cut.

use std::fs::File;
use std::marker::PhantomData;
use std::net::Ipv4Addr;
use std::os::fd::AsRawFd;
use std::process::Command;

use nix::sched::{CloneFlags, setns, unshare};

/// No network card has this address.
const NOBODY: &str = "02:00:00:00:00:99";

/// Network namespaces on one bridge, numbered from 0. They have no names, and so end with the last of their processes.
///
/// The thread that makes them, and what it starts, is on one more machine, the [hub](Self::hub), until this is dropped.
/// All methods panic when the kernel refuses what they do.
#[derive(Debug)]
pub struct Lan {
    /// The last one is the hub.
    machines: Vec<File>,
    _back: WayBack,
}

impl Lan {
    /// Makes so many machines beside the hub. None without root or iproute2, which is said.
    pub fn new(count: usize) -> Option<Self> {
        let back = WayBack::to_here();
        if Command::new("ip").arg("-V").output().is_err() || unshare(CloneFlags::CLONE_NEWNET).is_err() {
            crate::skip("network namespaces take root and Debian's package 'iproute2'");
            return None;
        }
        let mut machines = vec![here()];
        for _ in 0..count {
            unshare(CloneFlags::CLONE_NEWNET).expect("one more network namespace");
            machines.push(here());
        }
        let lan = Self { machines, _back: back };
        // Without an address of its own, a bridge changes it with its ports.
        ip("link add name eth0 address 02:00:00:00:00:01 type bridge");
        (0..count).for_each(|machine| lan.plug(machine));
        (0..=count).for_each(|machine| lan.bring_up(machine));
        Some(lan)
    }

    fn plug(&self, machine: usize) {
        let there = format!("/proc/{}/fd/{}", std::process::id(), self.machines[machine].as_raw_fd());
        ip(&format!("link add name port{machine} type veth peer name eth0 netns {there}"));
        ip(&format!("link set port{machine} master eth0 up"));
    }

    fn bring_up(&self, machine: usize) {
        self.on(machine, || {
            ip("link set lo up");
            ip(&format!("address add {}/24 dev eth0", Self::ip(machine)));
            ip("link set eth0 up");
        });
    }

    /// The machine of the test itself.
    pub fn hub(&self) -> usize {
        self.machines.len() - 1
    }

    /// The address of a machine.
    pub fn ip(machine: usize) -> Ipv4Addr {
        Ipv4Addr::new(10, 77, 0, u8::try_from(machine + 1).expect("a small network"))
    }

    /// Does something on a machine: the sockets that it opens and the processes that it starts stay there.
    pub fn on<T>(&self, machine: usize, work: impl FnOnce() -> T) -> T {
        let _back = WayBack::to_here();
        setns(&self.machines[machine], CloneFlags::CLONE_NEWNET).expect("a machine can be entered");
        work()
    }

    /// Has all packets between two machines get lost, and nobody be told.
    pub fn cut(&self, one: usize, other: usize) {
        self.on_both(one, other, |peer| {
            format!("neigh replace {peer} lladdr {NOBODY} dev eth0 nud permanent")
        });
    }

    /// Cuts a machine off from all others, the hub too.
    pub fn isolate(&self, machine: usize) {
        self.others(machine).for_each(|other| self.cut(machine, other));
    }

    /// Has a machine reach all others again.
    pub fn heal(&self, machine: usize) {
        for other in self.others(machine) {
            self.on_both(machine, other, |peer| format!("neigh flush to {peer} dev eth0 nud permanent"));
        }
    }

    fn others(&self, machine: usize) -> impl Iterator<Item = usize> {
        (0..self.machines.len()).filter(move |other| *other != machine)
    }

    fn on_both(&self, one: usize, other: usize, command: impl Fn(Ipv4Addr) -> String) {
        self.on(one, || ip(&command(Self::ip(other))));
        self.on(other, || ip(&command(Self::ip(one))));
    }
}

/// Takes the thread back to its network namespace of before.
#[derive(Debug)]
struct WayBack {
    namespace: File,
    /// It must not be dropped by another thread.
    _thread: PhantomData<*const ()>,
}

impl WayBack {
    fn to_here() -> Self {
        Self { namespace: here(), _thread: PhantomData }
    }
}

impl Drop for WayBack {
    fn drop(&mut self) {
        // Who may not do this has never left.
        let _ = setns(&self.namespace, CloneFlags::CLONE_NEWNET);
    }
}

fn here() -> File {
    File::open("/proc/thread-self/ns/net").expect("the network namespace of this thread")
}

fn ip(arguments: &str) {
    let done = Command::new("ip").args(arguments.split(' ')).output().expect("ip starts");
    assert!(done.status.success(), "ip {arguments}: {}", String::from_utf8_lossy(&done.stderr));
}
