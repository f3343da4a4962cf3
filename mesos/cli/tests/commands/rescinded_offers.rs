//! `mesos run` and `mesos execute` use another offer if the master rescinds theirs.

use std::io::{Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;

use serde_json::json;

use crate::harness::{Cluster, command_task, finish, get_json, mesos, until};

const COMMAND: &str = "echo launched-late";

/// Forwards connections to a master, and holds the first launch back until its offer has expired. Returns its address.
fn delay_first_launch(master: &str) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
    let address = listener.local_addr().unwrap().to_string();
    let master = master.to_owned();
    let has_delayed = Arc::new(AtomicBool::new(false));
    thread::spawn(move || {
        for client in listener.incoming().flatten() {
            let Ok(server) = TcpStream::connect(&master) else { return };
            let (master, has_delayed) = (master.clone(), Arc::clone(&has_delayed));
            forward(server.try_clone().unwrap(), client.try_clone().unwrap(), |_| {});
            forward(client, server, move |request| {
                if request.contains(COMMAND) && !has_delayed.swap(true, Ordering::SeqCst) {
                    until_offer_has_expired(&master, request);
                }
            });
        }
    });
    address
}

fn forward(mut from: TcpStream, mut to: TcpStream, inspect: impl Fn(&str) + Send + 'static) {
    thread::spawn(move || {
        let mut buffer = vec![0; 65_536];
        while let Ok(length @ 1..) = from.read(&mut buffer) {
            inspect(&String::from_utf8_lossy(&buffer[..length]));
            if to.write_all(&buffer[..length]).is_err() {
                break;
            }
        }
        let _ = to.shutdown(Shutdown::Write);
    });
}

fn until_offer_has_expired(master: &str, launch: &str) {
    until("the offer to expire", || {
        let state = get_json(master, "/master/state");
        let frameworks = state["frameworks"].as_array().unwrap();
        let mut offers = frameworks.iter().flat_map(|framework| framework["offers"].as_array().unwrap());
        offers.all(|offer| !launch.contains(offer["id"].as_str().unwrap())).then_some(())
    });
}

#[test]
fn launch_on_a_rescinded_offer_is_repeated() {
    let cluster = Cluster::separate(1, &["--offer_timeout=1secs"], &[]);
    let task = |name| command_task(name, &json!({ "agent_id": { "value": "" } }), COMMAND);
    let group = json!({ "tasks": [task("one"), task("two")] }).to_string();
    for (arguments, tasks) in [(&["run", COMMAND][..], 1), (&["execute", "--task_group", &group], 2)] {
        let master = format!("--master={}", delay_first_launch(cluster.master()));
        let finished = finish(mesos(&cluster.scratch).arg(arguments[0]).arg(master).args(&arguments[1..]));
        assert_eq!(finished.code, Some(0), "{finished:?}");
        assert!(finished.stderr.contains("the master rescinded the offer"), "{finished:?}");
        let output = format!("{}{}", finished.stdout, finished.stderr);
        assert_eq!(output.matches("TASK_FINISHED").count(), tasks, "{finished:?}");
    }
}
