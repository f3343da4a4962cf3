//! Simulated machines on a network that a test can partition.

use std::fs::File;
use std::marker::PhantomData;
use std::net::Ipv4Addr;
use std::os::fd::AsRawFd;
use std::process::Command;

use nix::sched::{CloneFlags, setns, unshare};

/// A MAC address that no interface has.
const UNUSED_MAC: &str = "02:00:00:00:00:99";

/// Network namespaces on one bridge, numbered from 0. They are unnamed, so each disappears with its last
/// process.
///
/// The creating thread and the processes that it starts run on an extra machine, the [hub](Self::hub), until
/// this is dropped. All methods panic if the kernel rejects the operation.
#[derive(Debug)]
pub struct Lan {
    /// The last one is the hub.
    machines: Vec<File>,
    _back: NamespaceGuard,
}

impl Lan {
    /// Creates `count` machines plus the hub. Reports a skip and returns `None` without root or iproute2.
    pub fn new(count: usize) -> Option<Self> {
        let back = NamespaceGuard::current();
        if Command::new("ip").arg("-V").output().is_err() || unshare(CloneFlags::CLONE_NEWNET).is_err() {
            crate::skip("network namespaces require root and Debian's 'iproute2'");
            return None;
        }
        let mut machines = vec![here()];
        for _ in 0..count {
            unshare(CloneFlags::CLONE_NEWNET).expect("one more network namespace");
            machines.push(here());
        }
        let lan = Self { machines, _back: back };
        // Fix the bridge's MAC address, which would otherwise change as ports are added.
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

    /// Returns the index of the machine that the test runs on.
    pub fn hub(&self) -> usize {
        self.machines.len() - 1
    }

    /// Returns a machine's IP address.
    pub fn ip(machine: usize) -> Ipv4Addr {
        Ipv4Addr::new(10, 77, 0, u8::try_from(machine + 1).expect("too many machines"))
    }

    /// Runs `work` on a machine. Sockets that it opens and processes that it starts remain there.
    pub fn on<T>(&self, machine: usize, work: impl FnOnce() -> T) -> T {
        let _back = NamespaceGuard::current();
        setns(&self.machines[machine], CloneFlags::CLONE_NEWNET)
            .expect("failed to enter the network namespace");
        work()
    }

    /// Runs an `ip` command on a machine, such as `address add 10.78.0.1/24 dev eth0`.
    pub fn configure(&self, machine: usize, command: &str) {
        self.on(machine, || ip(command));
    }

    /// Silently drops all packets between two machines.
    pub fn cut(&self, one: usize, other: usize) {
        self.on_both(one, other, |peer| {
            format!("neigh replace {peer} lladdr {UNUSED_MAC} dev eth0 nud permanent")
        });
    }

    /// Partitions a machine from all others, including the hub.
    pub fn isolate(&self, machine: usize) {
        self.others(machine).for_each(|other| self.cut(machine, other));
    }

    /// Restores a machine's connectivity to all others.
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

/// A guard that returns the thread to its previous network namespace.
#[derive(Debug)]
struct NamespaceGuard {
    namespace: File,
    /// Makes the guard `!Send`, since it must be dropped on the same thread.
    _thread: PhantomData<*const ()>,
}

impl NamespaceGuard {
    fn current() -> Self {
        Self { namespace: here(), _thread: PhantomData }
    }
}

impl Drop for NamespaceGuard {
    fn drop(&mut self) {
        // Without permission for this, the thread never left its namespace.
        let _ = setns(&self.namespace, CloneFlags::CLONE_NEWNET);
    }
}

fn here() -> File {
    File::open("/proc/thread-self/ns/net").expect("the network namespace of this thread")
}

fn ip(arguments: &str) {
    let done = Command::new("ip").args(arguments.split(' ')).output().expect("failed to run ip");
    assert!(done.status.success(), "ip {arguments}: {}", String::from_utf8_lossy(&done.stderr));
}
