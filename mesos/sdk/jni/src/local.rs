//! The master address `local`: a `mesos local` cluster that ends with the JVM.

use std::net::{Ipv4Addr, TcpListener};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::{OnceLock, mpsc};
use std::{io, thread};

use nix::sys::prctl::set_pdeathsig;
use nix::sys::signal::Signal;

use crate::native::{Exception, Result};

/// Returns the address of a master, starting the cluster if it is `local`.
pub(crate) fn resolve(master: String) -> Result<String> {
    static ADDRESS: OnceLock<io::Result<String>> = OnceLock::new();
    if master != "local" {
        return Ok(master);
    }
    ADDRESS.get_or_init(start).as_ref().cloned().map_err(|error| {
        Exception::state(format!("cannot run 'mesos local', from beside the library or from PATH: {error}"))
    })
}

fn start() -> io::Result<String> {
    let address = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?.local_addr()?;
    let beside =
        std::env::var_os("MESOS_NATIVE_JAVA_LIBRARY").map(|it| Path::new(&it).with_file_name("mesos"));
    let mut command = Command::new(beside.filter(|path| path.is_file()).unwrap_or_else(|| "mesos".into()));
    command
        .args(["local", "--ip=127.0.0.1", &format!("--port={}", address.port())])
        .stdin(Stdio::null())
        .stdout(Stdio::null());
    // SAFETY: the closure makes one system call and does not allocate.
    unsafe { command.pre_exec(|| Ok(set_pdeathsig(Signal::SIGTERM)?)) };
    let (started, outcome) = mpsc::channel();
    // The signal is sent when the parent thread exits, so that thread must stay.
    thread::Builder::new().name("mesos-local".to_owned()).spawn(move || match command.spawn() {
        Ok(mut child) => {
            drop(started);
            let status = child.wait();
            tracing::error!(?status, "the local cluster has exited");
        }
        Err(error) => drop(started.send(error)),
    })?;
    outcome.recv().map_or(Ok(address.to_string()), Err)
}
