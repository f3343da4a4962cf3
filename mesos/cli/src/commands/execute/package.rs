//! `--package`: delivers a file to the task through HDFS.

use std::process::{Output, Stdio};

use anyhow::{Context as _, ensure};
use tokio::process::Command;

use super::ExecuteFlags;
use crate::output::multiline;

/// Uploads the package to `/USER/` in HDFS, like Apache Mesos, and returns the URI to fetch it from.
pub(super) async fn upload(flags: &ExecuteFlags, package: &str) -> anyhow::Result<String> {
    let path = format!("/{}/{}", mesos_os::user_name(), package.trim_start_matches('/'));
    let uri = format!("hdfs://{}{path}", flags.hdfs);
    if hadoop(flags, &["-test", "-e", &uri]).await?.status.success() {
        ensure!(flags.overwrite, "--package already exists at {uri}: use --overwrite to replace it");
        succeed(flags, &["-rm", &uri]).await?;
    }
    succeed(flags, &["-copyFromLocal", package, &uri]).await?;
    Ok(uri)
}

async fn succeed(flags: &ExecuteFlags, arguments: &[&str]) -> anyhow::Result<()> {
    let Output { status, stderr, .. } = hadoop(flags, arguments).await?;
    let stderr_text = multiline(String::from_utf8_lossy(&stderr).trim());
    ensure!(
        status.success(),
        "'{} fs {}' failed with {status}: {stderr_text}",
        flags.hadoop,
        arguments.join(" ")
    );
    Ok(())
}

async fn hadoop(flags: &ExecuteFlags, arguments: &[&str]) -> anyhow::Result<Output> {
    let mut command = Command::new(&flags.hadoop);
    let result = command.arg("fs").args(arguments).stdin(Stdio::null()).kill_on_drop(true).output().await;
    result.with_context(|| format!("cannot run '{}' (--hadoop), which --package requires", flags.hadoop))
}
