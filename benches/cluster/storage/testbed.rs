//! The components involved in a storage operation: framework, cluster and plugin.

use std::time::Duration;

use libprocess::http::{Client, HeaderMap, Method, header};
use mesos_local::Cluster;
use mesos_modules::ModuleList;
use serde_json::json;
use tempfile::TempDir;

use crate::Result;
use crate::framework::Framework;
use crate::plugin::PluginServer;

const ADAPTOR: &str = "org_apache_mesos_UriDiskProfileAdaptor";

pub(crate) struct Testbed {
    pub(crate) framework: Framework,
    pub(crate) plugin: PluginServer,
    pub(crate) directory: TempDir,
    cluster: Cluster,
    client: Client,
    starts: usize,
}

impl Testbed {
    /// Starts a cluster without a provider and waits for the first offer.
    pub(crate) async fn start(allocation_interval: Duration) -> Result<Self> {
        // Avoid the system's temporary directory, which may be in memory.
        let directory = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR"))?;
        let (providers, profiles) = (directory.path().join("providers"), directory.path().join("profiles"));
        std::fs::create_dir(&providers)?;
        let capability = json!({ "mount": {}, "access_mode": { "mode": "SINGLE_NODE_WRITER" } });
        let matrix = json!({ "profile_matrix": { "fs": { "volume_capabilities": capability } } });
        std::fs::write(&profiles, matrix.to_string())?;
        let module = json!({ "name": ADAPTOR, "parameters": [{ "key": "uri", "value": profiles }] });
        let features = ["MULTI_ROLE", "HIERARCHICAL_ROLE", "RESERVATION_REFINEMENT", "RESOURCE_PROVIDER"];
        let features = features.map(|name| json!({ "type": name }));

        let mut options = mesos_local::Options::new(directory.path());
        options.master.allocation_interval = allocation_interval;
        options.agent.agent_features = Some(json!({ "capabilities": features }));
        options.agent.resource_provider_config_dir = Some(providers);
        options.agent.disk_profile_adaptor = Some(ADAPTOR.to_owned());
        options.agent.modules.listed.modules =
            Some(ModuleList(json!({ "libraries": [{ "modules": [module] }] })));
        let (cluster, plugin) = (Box::pin(Cluster::start(options)).await?, PluginServer::start().await?);
        let mut framework = Framework::start(&plugin.node, cluster.master().to_string());
        framework.offer().await?;
        Ok(Self { framework, plugin, directory, cluster, client: Client::new(), starts: 0 })
    }

    /// Starts the provider, or restarts it by changing its configuration.
    pub(crate) async fn start_provider(&mut self) -> Result<()> {
        let kind = format!("{}_RESOURCE_PROVIDER_CONFIG", if self.starts == 0 { "ADD" } else { "UPDATE" });
        self.starts += 1;
        let variables = json!([{ "name": "CSI_ENDPOINT", "value": self.plugin.endpoint },
            { "name": "START", "value": self.starts.to_string() }]);
        let container = json!({ "services": ["CONTROLLER_SERVICE", "NODE_SERVICE"],
            "command": { "environment": { "variables": variables } } });
        let info = json!({ "type": "org.apache.mesos.rp.local.storage", "name": "bench",
            "storage": { "plugin": { "type": "bench", "name": "bench", "containers": [container] } } });
        let call = json!({ "type": kind, kind.to_lowercase(): { "info": info } });
        let headers = HeaderMap::from_iter([(header::CONTENT_TYPE, "application/json".parse()?)]);
        let url = format!("http://{}/api/v1", self.cluster.agents()[0]);
        let status =
            self.client.request(Method::POST, &url, headers, serde_json::to_vec(&call)?).await?.status;
        if status.is_success() { Ok(()) } else { Err(format!("{kind} failed with {status}").into()) }
    }

    pub(crate) async fn shutdown(self) {
        self.framework.driver.stop();
        self.cluster.shutdown().await;
        self.plugin.node.shutdown().await;
    }
}
