//! `mesos volumes export` and `import`.

use std::io::{self, IsTerminal, Read, Write};
use std::path::Path;

use anyhow::{Context as _, bail};
use libprocess::http::{ClientResponse, Method, Writer, pipe};
use mesos_api::ContentType;
use tokio::sync::mpsc;
use url::form_urlencoded::Serializer;

use super::create::Candidates;
use super::inventory::select;
use super::{lookup, report};
use crate::api::Api;
use crate::args::volumes::{Export, Import};
use crate::commands::agent_name::agents;
use crate::os::Interrupts;
use crate::output::{plain, put, size};

const CHUNK_BYTES: usize = 256 << 10;

fn is_standard_stream(path: &Path) -> bool {
    path == Path::new("-")
}

fn target(route: &str, parameters: &[(&str, &str)]) -> String {
    let query = Serializer::new(String::new()).extend_pairs(parameters).finish();
    format!("/api/ext/v1/storage/{route}?{query}")
}

pub(super) async fn export(args: &Export) -> anyhow::Result<()> {
    let file = &args.file;
    match is_standard_stream(file) {
        true if io::stdout().is_terminal() => bail!("specify a file, or redirect the output"),
        true if args.common.json => bail!("--json requires a file, because the archive is the output"),
        false if file.symlink_metadata().is_ok() => bail!("'{}' already exists", file.display()),
        _ => {}
    }
    let master = Api::master(&args.common.master).await?;
    let inventory =
        lookup::collect_with_warnings(&master, select(agents(&master).await?, &args.scope)?).await;
    let snapshot = lookup::snapshot(&inventory, &args.snapshot, &args.scope)?;
    let name = &snapshot.item.name;
    let agent = master.agent(snapshot.agent)?.without_timeout();
    let path =
        target("export", &[("provider", snapshot.provider_name().unwrap_or_default()), ("snapshot", name)]);
    let download = async |output: &mut dyn Write| {
        let copied = async { copy(&agent, agent.open(Method::POST, &path).await?, output).await };
        copied.await.with_context(|| format!("cannot export snapshot '{}'", plain(name)))
    };
    if is_standard_stream(file) {
        return download(&mut io::stdout()).await.map(drop);
    }
    let mut interrupts = Interrupts::listen()?;
    let cannot_write = || format!("cannot write '{}'", file.display());
    let directory = file.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."));
    directory.metadata().with_context(cannot_write)?;
    let mut partial = tempfile::NamedTempFile::new_in(directory).with_context(cannot_write)?;
    let bytes = tokio::select! {
        bytes = download(&mut partial) => bytes?,
        () = interrupts.next() => bail!("interrupted"),
    };
    partial.as_file().sync_all().with_context(cannot_write)?;
    partial.persist_noclobber(file).with_context(cannot_write)?;
    let mut json = snapshot.json();
    json["archive_bytes"] = bytes.into();
    let text = format!("exported snapshot '{}' to '{}' ({})", plain(name), file.display(), size(bytes));
    report(&args.common, &json, &text)
}

/// Writes a response's body, and returns its length.
async fn copy(agent: &Api, mut response: ClientResponse, output: &mut dyn Write) -> anyhow::Result<u64> {
    let mut bytes = 0;
    let hint = "the archive is incomplete: see the provider's last error in 'mesos volumes --pools'";
    while let Some(chunk) = agent.chunk(&mut response).await.context(hint)? {
        put(output, &chunk)?;
        bytes += chunk.len() as u64;
    }
    Ok(bytes)
}

pub(super) async fn import(args: &Import) -> anyhow::Result<()> {
    let file = &args.file;
    let cannot_read = || format!("cannot read '{}'", file.display());
    let input: Box<dyn Read + Send> = match is_standard_stream(file) {
        true if io::stdin().is_terminal() => bail!("specify a file, or redirect the input"),
        true => Box::new(io::stdin()),
        false => Box::new(std::fs::File::open(file).with_context(cannot_read)?),
    };
    let master = Api::master(&args.common.master).await?;
    let candidates = Candidates::find(&master, &args.volume).await?;
    let plan = candidates.plan(&args.volume, Some(args.size), None)?;
    let parameters = [
        ("provider", plan.pool.provider_name().unwrap_or_default()),
        ("name", &plan.volume.name),
        ("profile", &plan.volume.profile),
        ("role", &plan.volume.role),
        ("bytes", &plan.volume.bytes.to_string()),
    ];
    let (agent, path) = (master.agent(plan.pool.agent)?.without_timeout(), target("import", &parameters));
    let (writer, body) = pipe(2 * CHUNK_BYTES);
    let response = tokio::select! {
        biased;
        Err(error) = feed(input, &writer) => return Err(error).with_context(cannot_read),
        response = agent.upload(&path, "application/x-tar", body) => response,
    };
    let response = response.with_context(|| format!("cannot import volume '{}'", plan.volume.name))?;
    let response = ContentType::Json.decode(&response).context("the agent returned an invalid response")?;
    plan.report(&args.common, &plan.confirm(&master, response).await?)
}

/// Copies the input to a request's body.
async fn feed(mut input: Box<dyn Read + Send>, body: &Writer) -> io::Result<()> {
    let (sender, mut chunks) = mpsc::channel(1);
    // The runtime would wait for one of its own threads, which may be reading an input that never ends.
    std::thread::spawn(move || {
        let mut buffer = vec![0; CHUNK_BYTES];
        loop {
            let chunk = input.read(&mut buffer).map(|count| buffer[..count].to_vec());
            if chunk.as_ref().is_ok_and(Vec::is_empty) || sender.blocking_send(chunk).is_err() {
                return;
            }
        }
    });
    while let Some(chunk) = chunks.recv().await {
        if !body.write(chunk?) {
            return Ok(());
        }
        body.drained().await;
    }
    body.close();
    Ok(())
}
