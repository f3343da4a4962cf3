//! `mesos volumes export`, `import` and `restore`.

use std::io::{self, IsTerminal, Read, Write};
use std::path::Path;

use anyhow::{Context as _, bail};
use libprocess::http::{ClientResponse, Method, Writer, pipe};
use mesos_api::ContentType;
use mesos_api::ext::v1::StorageVolume;
use mesos_api::v1::master::response::get_agents::Agent;
use tokio::sync::mpsc;
use url::form_urlencoded::Serializer;

use super::create::Candidates;
use super::inventory::{Inventory, Located, select};
use super::{lookup, report};
use crate::api::Api;
use crate::args::volumes::{Export, Import, Restore};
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

/// A snapshot or a volume to export.
struct Source<'a> {
    agent: &'a Agent,
    path: String,
    description: String,
    json: serde_json::Value,
}

impl<'a> Source<'a> {
    /// A snapshot hides a volume of the same name.
    fn find(
        inventory: &'a Inventory,
        Export { snapshot: name, scope, .. }: &'a Export,
    ) -> anyhow::Result<Self> {
        let is_snapshot = inventory.snapshots(scope).any(|it| it.item.name == *name || it.item.id == *name);
        if !is_snapshot && inventory.volumes(scope).all(|it| it.item.name() != name) {
            bail!(
                "unknown snapshot '{name}', and no volume has that name: see 'mesos volumes' and its --snapshots"
            );
        }
        if is_snapshot {
            let snapshot = lookup::snapshot(inventory, name, scope)?;
            let name = &snapshot.item.name;
            return Ok(Self {
                agent: snapshot.agent,
                path: target(
                    "export",
                    &[("provider", snapshot.provider_name().unwrap_or_default()), ("snapshot", name)],
                ),
                description: format!("snapshot '{}'", plain(name)),
                json: snapshot.json(),
            });
        }
        let volume = lookup::volume(inventory, name, scope)?;
        let hint = "export a snapshot of it, from 'mesos volumes snapshot'";
        Ok(Self {
            agent: volume.agent,
            path: volume_target("export-volume", volume, &[], hint)?,
            description: format!("volume '{}'", plain(name)),
            json: volume.json(),
        })
    }
}

/// Returns the path of a request about a volume on an agent's own disks. `hint` says what works for other volumes.
fn volume_target(
    route: &str,
    volume: Located<'_, StorageVolume>,
    parameters: &[(&str, &str)],
    hint: &str,
) -> anyhow::Result<String> {
    if volume.provider_name().is_some() {
        bail!("'{}' is a CSI volume: {hint}", plain(volume.item.name()));
    }
    Ok(target(route, &[&[("role", volume.item.role()), ("name", volume.item.name())], parameters].concat()))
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
    let Source { agent, path, description, mut json } = Source::find(&inventory, args)?;
    let agent = master.agent(agent)?.without_timeout();
    let download = async |output: &mut dyn Write| {
        let copied = async { copy(&agent, agent.open(Method::POST, &path).await?, output).await };
        copied.await.with_context(|| format!("cannot export {description}"))
    };
    if is_standard_stream(file) {
        return download(&mut io::stdout()).await.map(drop);
    }
    let mut interrupts = Interrupts::listen()?;
    let cannot_write = || format!("cannot write '{}'", file.display());
    let directory = file.parent().filter(|parent| !parent.is_empty()).unwrap_or(Path::new("."));
    directory.metadata().with_context(cannot_write)?;
    let mut partial = tempfile::NamedTempFile::new_in(directory).with_context(cannot_write)?;
    let bytes = tokio::select! {
        bytes = download(&mut partial) => bytes?,
        () = interrupts.next() => bail!("interrupted"),
    };
    partial.as_file().sync_all().with_context(cannot_write)?;
    partial.persist_noclobber(file).with_context(cannot_write)?;
    json["archive_bytes"] = bytes.into();
    let text = format!("exported {description} to '{}' ({})", file.display(), size(bytes));
    report(&args.common, &json, &text)
}

/// Writes a response's body, and returns its length.
async fn copy(agent: &Api, mut response: ClientResponse, output: &mut dyn Write) -> anyhow::Result<u64> {
    let mut bytes = 0;
    let hint = "the archive is incomplete: see the agent's log, or a provider's last error in 'mesos volumes --pools'";
    while let Some(chunk) = agent.chunk(&mut response).await.context(hint)? {
        put(output, &chunk)?;
        bytes += chunk.len() as u64;
    }
    Ok(bytes)
}

fn open(file: &Path) -> anyhow::Result<Box<dyn Read + Send>> {
    Ok(match is_standard_stream(file) {
        true if io::stdin().is_terminal() => bail!("specify a file, or redirect the input"),
        true => Box::new(io::stdin()),
        false => Box::new(std::fs::File::open(file).with_context(|| cannot_read(file))?),
    })
}

fn cannot_read(file: &Path) -> String {
    format!("cannot read '{}'", file.display())
}

/// Sends the input as a request's body. The outer error is that of reading it.
async fn upload(agent: &Api, path: &str, input: Box<dyn Read + Send>) -> io::Result<anyhow::Result<Vec<u8>>> {
    let (writer, body) = pipe(2 * CHUNK_BYTES);
    tokio::select! {
        biased;
        Err(error) = feed(input, &writer) => Err(error),
        response = agent.upload(path, "application/x-tar", body) => Ok(response),
    }
}

pub(super) async fn restore(args: &Restore) -> anyhow::Result<()> {
    let (name, scope) = (&args.volume.name, &args.volume.scope);
    let input = open(&args.file)?;
    let master = Api::master(&args.common.master).await?;
    let inventory = lookup::inventory_for(&master, name, scope).await?;
    let volume = lookup::volume(&inventory, name, scope)?;
    let hint = "create another from the archive, with 'mesos volumes import'";
    let path = volume_target("restore-volume", volume, &[("replace", &args.force.to_string())], hint)?;
    let agent = master.agent(volume.agent)?.without_timeout();
    let response = upload(&agent, &path, input).await.with_context(|| cannot_read(&args.file))?;
    response.with_context(|| format!("cannot restore volume '{}'", plain(name)))?;
    report(&args.common, &volume.json(), &format!("restored volume '{}'", plain(name)))
}

pub(super) async fn import(args: &Import) -> anyhow::Result<()> {
    let input = open(&args.file)?;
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
    let response = upload(&agent, &path, input).await.with_context(|| cannot_read(&args.file))?;
    let response = response.with_context(|| format!("cannot import volume '{}'", plan.volume.name))?;
    let response = ContentType::Json.decode(&response).context("the agent returned an invalid response")?;
    plan.report(&args.common, &plan.confirm(&master, response).await?)
}

/// Copies the input to a request's body.
async fn feed(mut input: Box<dyn Read + Send>, body: &Writer) -> io::Result<()> {
    let (sender, mut chunks) = mpsc::channel(1);
    // The runtime would wait for one of its own threads, which may be reading an input that never ends.
    std::thread::Builder::new().spawn(move || {
        let mut buffer = vec![0; CHUNK_BYTES];
        loop {
            let chunk = input.read(&mut buffer).map(|count| buffer[..count].to_vec());
            if chunk.as_ref().is_ok_and(Vec::is_empty) || sender.blocking_send(chunk).is_err() {
                return;
            }
        }
    })?;
    while let Some(chunk) = chunks.recv().await {
        if !body.write(chunk?) {
            return Ok(());
        }
        body.drained().await;
    }
    body.close();
    Ok(())
}
