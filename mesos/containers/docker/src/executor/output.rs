//! Copies a container's output to this process's stdout and stderr, which are redirected to the sandbox.

use std::io::{self, Write, stderr, stdout};

use tokio::io::{AsyncBufReadExt, AsyncReadExt, BufReader};
use tokio::task::JoinHandle;

use crate::engine::Attached;

/// The stream numbers in a frame header.
const STDOUT: u8 = 1;
const STDERR: u8 = 2;

/// Completes once the container or the engine has exited and all output has been written.
pub(super) type Output = JoinHandle<()>;

/// The output of a container with a terminal is one stream without frames.
pub(super) fn copy(attached: Attached, has_terminal: bool) -> Output {
    tokio::spawn(async move {
        let mut attached = BufReader::with_capacity(32 << 10, attached);
        if has_terminal {
            let _ = copy_bytes(&mut attached, STDOUT, usize::MAX).await;
        }
        while copy_frame(&mut attached).await.is_ok() {}
    })
}

async fn copy_frame(attached: &mut BufReader<Attached>) -> io::Result<()> {
    let [stream, ..] = attached.read_u32().await?.to_be_bytes();
    let length = attached.read_u32().await? as usize;
    copy_bytes(attached, stream, length).await
}

async fn copy_bytes(attached: &mut BufReader<Attached>, stream: u8, mut left: usize) -> io::Result<()> {
    while left > 0 {
        let buffered = attached.fill_buf().await?;
        let piece = buffered.get(..left).unwrap_or(buffered);
        if piece.is_empty() {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        // Drop output that cannot be written, because no longer reading would block the container.
        let bytes = piece.to_vec();
        let work = move || if stream == STDERR { write(stderr(), &bytes) } else { write(stdout(), &bytes) };
        let _ = libprocess::run_blocking(work).await;
        let length = piece.len();
        attached.consume(length);
        left -= length;
    }
    Ok(())
}

fn write(mut to: impl Write, bytes: &[u8]) -> io::Result<()> {
    to.write_all(bytes)?;
    to.flush()
}
