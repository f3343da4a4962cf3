//! Making the output of a container that of this process, which goes to the sandbox.

use bollard::container::{AttachContainerResults, LogOutput};
use futures::StreamExt;
use tokio::io::{AsyncWrite, AsyncWriteExt, stderr, stdout};
use tokio::task::JoinHandle;

/// Ready when the container or the engine has ended, and all is written.
pub(super) type Output = JoinHandle<()>;

pub(super) fn copy(mut attached: AttachContainerResults) -> Output {
    tokio::spawn(async move {
        while let Some(Ok(piece)) = attached.output.next().await {
            // What cannot be written is lost; to stop reading would hold the container up.
            let _ = match piece {
                LogOutput::StdErr { message } => write(stderr(), &message).await,
                piece => write(stdout(), &piece.into_bytes()).await,
            };
        }
    })
}

async fn write(mut to: impl AsyncWrite + Unpin, bytes: &[u8]) -> std::io::Result<()> {
    to.write_all(bytes).await?;
    to.flush().await
}
