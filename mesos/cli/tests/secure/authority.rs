//! Random commands of an authority, with failed publications, restored copies and certificates that are renewed.

use std::collections::BTreeSet;
use std::path::Path;
use std::time::Duration;

use libprocess::http::Certificate;
use mesos_testing::free_port;
use rand::rngs::Xoshiro256PlusPlus;
use rand::seq::IteratorRandom;
use rand::{RngExt, SeedableRng};

use super::fixture::Secure;
use crate::harness::{Finished, finish, until};

const DAEMONS: [&str; 2] = ["masters", "agents"];

struct Model {
    secure: Secure,
    random: Xoshiro256PlusPlus,
    /// An address of this machine at which nothing listens.
    nowhere: String,
    added: BTreeSet<String>,
    /// The members whose removal a command has reported.
    removed: BTreeSet<String>,
    history: Vec<String>,
}

impl Model {
    fn run(&mut self, words: &str, is_reachable: bool) -> Finished {
        let mut command = self.secure.command(&format!("security {words}"), &[]);
        if !is_reachable {
            command.env("MESOS_MASTER", &self.nowhere);
        }
        let finished = finish(&mut command);
        self.history
            .push(format!("{words} (reachable: {is_reachable}): {:?} {}", finished.code, finished.stderr));
        finished
    }

    fn step(&mut self, number: usize) {
        let is_reachable = self.random.random_bool(0.75);
        let is_outdated = self.history.last().is_some_and(|last| last.contains("is an outdated copy"));
        if is_outdated && self.random.random_bool(0.7) {
            self.run("catch-up", true);
        }
        match self.random.random_range(0..16) {
            0..=3 => {
                self.run(&format!("add-principal operator member{number}"), is_reachable);
                self.added.insert(format!("member{number}"));
            }
            4..=6 => {
                let Some(name) = self.added.iter().choose(&mut self.random).cloned() else { return };
                if self.run(&format!("remove {name}"), is_reachable).code == Some(0) {
                    self.removed.insert(name);
                }
            }
            7 => drop(self.run("rotate", is_reachable)),
            8 => drop(self.run("revoke", is_reachable)),
            9 => drop(self.run("delegate --valid-for 24secs", is_reachable)),
            10 => drop(self.run("publish", is_reachable)),
            11 => drop(self.run("catch-up", is_reachable)),
            12 => self.shell("rm -rf backup; cp -a security backup"),
            13 | 14 => self.shell("rm -r security; cp -a backup security"),
            _ => std::thread::sleep(Duration::from_secs(2)),
        }
    }

    fn shell(&mut self, script: &str) {
        self.secure.shell(script);
        self.history.push(script.to_owned());
    }

    fn check(&self) {
        let file = |kind: &str, name: &str| format!("copy-of-{kind}-127.0.0.1/{name}");
        let history = || self.history.join("\n");
        let credentials = self.secure.read(&file("masters", "credentials.json"));
        for name in &self.removed {
            assert!(!credentials.contains(&format!("\"{name}\"")), "{name} has returned:\n{}", history());
        }
        let revoked = self.secure.read(&file("masters", "revoked.txt"));
        for kind in DAEMONS {
            let path = self.secure.scratch.join(&file(kind, "cert.pem"));
            let certificate = Certificate::read(Path::new(&path)).unwrap();
            let serial = certificate.subject_serial.unwrap_or(certificate.serial);
            assert!(!revoked.contains(&serial), "the certificate of the {kind} is revoked:\n{}", history());
        }
    }
}

fn simulate(seed: u64, steps: usize) {
    let Some(mut secure) = Secure::init("--master 127.0.0.1 --agent 127.0.0.1") else { return };
    secure.copies = true;
    secure.start(&[]);
    let (random, nowhere) = (Xoshiro256PlusPlus::seed_from_u64(seed), format!("127.0.0.1:{}", free_port()));
    let mut model =
        Model { secure, random, nowhere, added: [].into(), removed: [].into(), history: Vec::new() };
    model.shell("cp -a security backup");
    for number in 0..steps {
        model.step(number);
        model.check();
    }
    assert!(!model.removed.is_empty(), "seed {seed} removes nobody:\n{}", model.history.join("\n"));
    for words in ["catch-up", "rotate admin", "catch-up", "add-principal operator last"] {
        assert_eq!(model.run(words, true).code, Some(0), "{}", model.history.join("\n"));
    }
    model.check();
    let last = model.secure.client(Some("security/operators/last"));
    until("the policy", || (last.get(&model.secure.agents[0], "/flags").0 == 200).then_some(()));
    model.secure.succeed("run --master MASTER true", &[]);
}

#[test]
fn no_removed_member_returns_and_no_daemon_is_cut_off() {
    simulate(1, 50);
}

#[test]
#[ignore = "endurance run; see CONTRIBUTING.md"]
fn endurance_no_removed_member_returns_and_no_daemon_is_cut_off() {
    std::thread::scope(|scope| (2..14).for_each(|seed| drop(scope.spawn(move || simulate(seed, 150)))));
}

#[test]
fn restored_copy_learns_of_later_nodes_and_the_audit_log_names_the_author() {
    let Some(mut secure) = Secure::init("--master 127.0.0.1") else { return };
    secure.copies = true;
    secure.shell("cp -a security backup");
    secure.succeed("security add-node agent 127.0.0.2", &[]);
    secure.add_master("127.0.0.1", &[]);
    secure.add_agent("127.0.0.2", &secure.masters[0].address.clone(), &[]);
    secure.until_agents(1);
    secure.succeed("security add-team web --user daemon --member ann", &[]);
    secure.succeed("run --master MASTER true", &[]);
    let log = secure.masters[0].daemon.log();
    for call in ["CHANGE_POLICY", "LAUNCH"] {
        assert!(
            log.lines().any(|line| line.contains(call) && line.contains("principal=\"admin")),
            "{call}: {log}"
        );
    }

    secure.shell("rm -r security; mv backup security");
    secure.fail("security add-principal operator bob", &[], "catch-up");
    secure.succeed("security catch-up", &[]);
    assert!(secure.succeed("security teams", &[]).contains("ann"));
    secure.succeed("security remove 127.0.0.2", &[]);
    secure.until_agents(0);
}

#[test]
fn copy_from_before_the_rotation_of_a_node_cannot_remove_it() {
    let Some(mut secure) = Secure::init("--master 127.0.0.1 --agent 127.0.0.1") else { return };
    secure.copies = true;
    secure.start(&[]);
    secure.shell("cp -a security backup");
    secure.succeed("security rotate agent/127.0.0.1", &[]);
    secure.shell("rm -r security; mv backup security");
    secure.fail("security remove agent/127.0.0.1", &[], "catch-up");
}

#[test]
fn removal_revokes_a_certificate_whose_rotation_was_not_published() {
    let Some(mut secure) = Secure::init("--master 127.0.0.1 --agent 127.0.0.1") else { return };
    secure.copies = true;
    secure.shell("cp -a security backup");
    secure.succeed("security rotate agent/127.0.0.1 --no-publish", &[]);
    secure.shell(
        "cp security/agents/127.0.0.1/*.pem backup/agents/127.0.0.1/; rm -r security; mv backup security",
    );
    secure.start(&[]);
    let path = secure.scratch.join("copy-of-agents-127.0.0.1/cert.pem");
    let serial = Certificate::read(Path::new(&path)).unwrap().serial;
    secure.succeed("security remove agent/127.0.0.1", &[]);
    assert!(secure.read("copy-of-masters-127.0.0.1/revoked.txt").contains(&serial));
}

#[test]
fn loss_of_a_right_fails_until_it_is_published() {
    let Some(mut secure) = Secure::init("") else { return };
    let nowhere = format!("--master=127.0.0.1:{}", free_port());
    secure.succeed("security add-principal operator ann", &[&nowhere]);
    secure.fail("security rotate ann --secrets", &[&nowhere], "only the directory has this change");
    secure.fail("security sync", &[&nowhere], "only the directory has this change");
    secure.succeed("security sync --no-publish", &[&nowhere]);
    secure.add_master("127.0.0.1", &[]);
    until("the master", || (secure.run("agents", &[]).code == Some(0)).then_some(()));
    secure.succeed("security publish", &[]);
    secure.succeed("security sync", &[&nowhere]);
}
