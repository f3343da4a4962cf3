//! Tells executors and supervisors which processes belong to their container, if it has no cgroup.
//!
//! One scan of `/proc` answers all that are waiting. A client that gets no response scans `/proc` itself.

use std::collections::HashSet;
use std::io::{self, Write};
use std::os::linux::net::SocketAddrExt;
use std::os::unix::net::{self as blocking, SocketAddr, UnixStream};
use std::task::{self, Poll, Waker};
use std::time::{Duration, Instant};

use libprocess::Context;
use mesos_os::ProcessList;
use nix::sys::socket::{getsockopt, sockopt};
use tokio::net::UnixListener;
use tracing::debug;

use super::ContainerizerProcess;
use crate::ancestry::Scanner;

/// The maximum number of open connections. Further clients wait in the socket's backlog.
const BATCH_MAX: usize = 256;

/// The delay after a failure to bind or accept.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

impl ContainerizerProcess {
    pub(super) fn serve_process_lists(&self, cx: &mut Context<Self>) {
        cx.spawn(listen(self.runtime.process_list_socket()), |_, cx, listener| Self::accept(cx, listener));
    }

    fn accept(cx: &mut Context<Self>, listener: UnixListener) {
        cx.spawn(next_batch(listener), |p, cx, (listener, clients)| {
            let supervisors = p.containers.values().filter_map(|it| Some(it.process()?.pid)).collect();
            let scanner = p.scanner.clone();
            cx.run_blocking(
                move || respond(clients, &supervisors, &scanner),
                |_, cx, ()| Self::accept(cx, listener),
            );
        });
    }
}

async fn listen(name: String) -> UnixListener {
    let bind = || {
        let listener = blocking::UnixListener::bind_addr(&SocketAddr::from_abstract_name(&name)?)?;
        listener.set_nonblocking(true)?;
        UnixListener::from_std(listener)
    };
    loop {
        match bind() {
            Ok(listener) => return listener,
            Err(error) => debug!(name, %error, "failed to listen for requests for process lists"),
        }
        tokio::time::sleep(RETRY_INTERVAL).await;
    }
}

async fn next_batch(listener: UnixListener) -> (UnixListener, Vec<UnixStream>) {
    let mut clients = Vec::new();
    while clients.is_empty() {
        match listener.accept().await {
            Ok((client, _)) => clients.extend(client.into_std()),
            Err(_) => tokio::time::sleep(RETRY_INTERVAL).await,
        }
    }
    while clients.len() < BATCH_MAX
        && let Poll::Ready(Ok((client, _))) =
            listener.poll_accept(&mut task::Context::from_waker(Waker::noop()))
    {
        clients.extend(client.into_std());
    }
    (listener, clients)
}

fn respond(clients: Vec<UnixStream>, supervisors: &HashSet<u32>, scanner: &Scanner) {
    let Ok(ancestry) = scanner.scan(Instant::now()) else { return };
    let respond_to = |mut client: UnixStream| {
        let pid = getsockopt(&client, sockopt::PeerCredentials)?.pid().cast_unsigned();
        let supervisor = ancestry.supervisor_of(pid, supervisors).ok_or(io::ErrorKind::NotFound)?;
        let pids = ancestry.process_trees(&[supervisor]).into_iter().map(|process| process.pid);
        // The socket is non-blocking, so a client that does not read cannot delay the others.
        client.write_all(ProcessList::response(pids).as_bytes())
    };
    for client in clients {
        if let Err(error) = respond_to(client) {
            debug!(%error, "failed to send a process list");
        }
    }
}

#[cfg(test)]
mod tests {
    use std::io::Read;

    use super::*;

    fn response(supervisor: u32) -> String {
        let (mut client, server) = UnixStream::pair().unwrap();
        respond(vec![server], &[supervisor].into(), &Scanner::default());
        let mut response = String::new();
        client.read_to_string(&mut response).unwrap();
        response
    }

    #[test]
    fn client_is_told_only_the_processes_of_its_own_container() {
        let mut child = std::process::Command::new("sleep").arg("600").spawn().unwrap();
        let (own, other) = (response(std::process::id()), response(child.id()));
        child.kill().unwrap();
        child.wait().unwrap();
        let is_listed = |pid: u32| own.lines().any(|line| line == pid.to_string());
        assert!(is_listed(std::process::id()) && is_listed(child.id()), "{own}");
        assert!(!is_listed(std::os::unix::process::parent_id()), "{own}");
        assert_eq!(other, "");
    }
}
