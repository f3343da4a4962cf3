//! `mesos csi-plugin`.

use anyhow::Context as _;
use libprocess::Node;
use mesos_csi_plugin::{LocalPlugin, Options};

use crate::args::csi::CsiPlugin;
use crate::os::Interrupts;
use crate::output::note;

/// Runs the local-disk CSI plugin until Ctrl-C.
pub(crate) async fn csi_plugin(args: CsiPlugin) -> anyhow::Result<()> {
    let mut interrupts = Interrupts::listen()?;
    // Clients connect only through the Unix socket, so the node stays on loopback.
    let address = ([127, 0, 0, 1], 0).into();
    let node =
        Node::builder().bind(address).start().await.context("cannot listen on the loopback address")?;
    let root = std::path::absolute(&args.root).context("failed to resolve --root to an absolute path")?;
    std::fs::create_dir_all(&root).with_context(|| format!("cannot create '{}'", root.display()))?;
    let mut options = Options::new(root, args.node_id.unwrap_or_else(|| node.hostname().to_owned()));
    options.capacity = args.capacity.map(|capacity| capacity.bytes());
    options.backing = args.backing;
    options.freeze_timeout = args.freeze_timeout;
    options.publish_by = args.publish_by.unwrap_or(options.publish_by);
    let plugin = LocalPlugin::start(&node, options, &args.endpoint).await?;
    note(&format!("CSI plugin at unix://{}", args.endpoint.display()));
    interrupts.next().await;
    plugin.stop().await;
    node.shutdown().await;
    Ok(())
}
