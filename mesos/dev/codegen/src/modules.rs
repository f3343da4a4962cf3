//! Generates the module services. Mesos messages refer to the types in `mesos-api`.

use std::error::Error;
use std::path::Path;

use prost::Message;
use tonic_prost_build::{Config, configure};

/// Message fields that are several kilobytes in size. They are boxed, because passing them by value requires
/// a large stack.
const LARGE: [&str; 14] = [
    "AuthorizationObject.command",
    "AuthorizationObject.executor",
    "AuthorizationObject.framework",
    "AuthorizationObject.task",
    "AuthorizationObject.task_info",
    "DecorateTaskRequest.task",
    "DecorateTaskRequest.framework",
    "DecorateTaskRequest.agent",
    "DecorateExecutorRequest.executor",
    "DecorateExecutorRequest.framework",
    "ExecutorRemovedRequest.executor",
    "ExecutorRemovedRequest.framework",
    "PrepareRequest.command",
    "PrepareRequest.info",
];

const FILE: &str = "mesos/ext/modules/v1/modules.proto";

pub(crate) fn generate(package: &Path, out: &Path) -> Result<(), Box<dyn Error>> {
    let files = protox::compile([FILE], [package.join("proto"), package.join("../../api/proto")])?;
    let mut own = files.clone();
    own.file.retain(|file| file.name() == FILE);
    own.file.iter_mut().for_each(|file| file.source_code_info = None);
    std::fs::write(out.join("descriptors.bin"), own.encode_to_vec())?;
    let mut config = Config::new();
    config.btree_map(["."]);
    LARGE.iter().for_each(|field| {
        config.boxed(format!(".mesos.ext.modules.v1.{field}"));
    });
    configure()
        .out_dir(out)
        .extern_path(".mesos.v1", "::mesos_api::v1")
        .generate_default_stubs(true)
        .build_transport(false)
        .compile_fds_with_config(files, config)?;
    Ok(())
}
