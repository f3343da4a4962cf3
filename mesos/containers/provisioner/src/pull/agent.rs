//! The puller's connection to the agent: lines of JSON on its standard input and output.

use std::io::{self, BufRead, Write};
use std::sync::{Arc, Mutex, PoisonError, mpsc};
use std::thread;

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::{PullerMessage, line_of};

/// The lines that the agent has sent.
#[derive(Clone)]
pub(super) struct Agent(Arc<Mutex<mpsc::Receiver<String>>>);

impl Agent {
    /// Starts reading. The process exits when the agent closes its end.
    pub(super) fn connect() -> io::Result<Self> {
        let (sender, lines) = mpsc::channel();
        thread::Builder::new().stack_size(256 * 1024).spawn(move || {
            for line in io::stdin().lock().lines().map_while(Result::ok) {
                let _ = sender.send(line);
            }
            std::process::exit(1);
        })?;
        Ok(Self(Arc::new(Mutex::new(lines))))
    }

    /// Waits for the next line.
    pub(super) fn receive<T: DeserializeOwned>(&self) -> io::Result<T> {
        next(&self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Sends a message and waits for the response. Other threads' requests wait for their turn.
    pub(super) fn ask<T: DeserializeOwned>(&self, message: &PullerMessage) -> io::Result<T> {
        let lines = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        send(message)?;
        next(&lines)
    }
}

fn next<T: DeserializeOwned>(lines: &mpsc::Receiver<String>) -> io::Result<T> {
    Ok(serde_json::from_str(&lines.recv().map_err(io::Error::other)?)?)
}

pub(super) fn send(message: &impl Serialize) -> io::Result<()> {
    let mut stdout = io::stdout().lock();
    stdout.write_all(&line_of(message)?)?;
    stdout.flush()
}
