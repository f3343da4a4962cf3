//! The standard error of a module's program, which goes to that of the daemon.

use std::io::Write;
use std::sync::Arc;
use std::time::Duration;

use libprocess::Node;
use parking_lot::Mutex;
use tokio::io::AsyncReadExt;
use tokio::process::ChildStderr;
use tokio::sync::oneshot;

/// How much of the output is kept for an error message.
const TAIL_BYTES_MAX: usize = 2048;
const TAIL_LINES_MAX: usize = 8;

/// How long to wait for the last output. A child of the program may keep the pipe open.
const END_TIMEOUT: Duration = Duration::from_secs(1);

/// The end of a program's output.
pub(crate) struct Tail {
    bytes: Arc<Mutex<Vec<u8>>>,
    ended: oneshot::Receiver<()>,
}

impl Tail {
    /// Starts copying the output.
    pub(crate) fn follow(node: &Node, pipe: Option<ChildStderr>) -> Self {
        let (bytes, (end, ended)) = (Arc::new(Mutex::new(Vec::new())), oneshot::channel());
        let (tail, own) = (Arc::clone(&bytes), node.clone());
        node.run_io(async move {
            let Some(mut pipe) = pipe else { return };
            let mut chunk = vec![0; TAIL_BYTES_MAX];
            while let Ok(count @ 1..) = pipe.read(&mut chunk).await {
                let output = chunk[..count].to_vec();
                keep_end(&mut tail.lock(), &output);
                let _ = own.run_blocking(move || std::io::stderr().write_all(&output).is_ok()).await;
            }
            let _ = end.send(());
        });
        Self { bytes, ended }
    }

    /// Returns the last lines of a program that has exited.
    pub(crate) async fn last_lines(&mut self, node: &Node) -> Vec<String> {
        node.clock().timeout(END_TIMEOUT, &mut self.ended).await;
        let text = String::from_utf8_lossy(&self.bytes.lock()).into_owned();
        let lines = text.lines().map(str::trim).filter(|line| !line.is_empty());
        let lines: Vec<_> = lines.map(|line| line.replace(char::is_control, " ")).collect();
        lines[lines.len().saturating_sub(TAIL_LINES_MAX)..].to_vec()
    }
}

fn keep_end(tail: &mut Vec<u8>, output: &[u8]) {
    tail.extend_from_slice(output);
    tail.drain(..tail.len().saturating_sub(TAIL_BYTES_MAX));
}
