//! Generates Rust types, JSON code and presence tables from the `.proto` files.
//!
//! The steps, in order:
//!
//! 1. [`protos`] compiles the `.proto` files. The v0 packages that have a v1 counterpart have no files:
//!    [`v0`] derives them from the v1 descriptors.
//! 2. [`patch`] adds a v0-only field to each of two v1 messages, so that the Rust types include it.
//! 3. `prost-build` generates the Rust types. Every v0 type is mapped to its v1 counterpart.
//! 4. [`model`] converts the descriptors to the input of the [`constructors`], [`hash`], [`json`] and
//!    [`tables`] generators.

mod constructors;
mod hash;
mod json;
mod model;
mod names;
mod patch;
mod protos;
mod tables;
mod v0;

use std::error::Error;
use std::fs;
use std::path::Path;

use prost::Message;

pub(crate) fn generate(package: &Path, out: &Path) -> Result<(), Box<dyn Error>> {
    let proto = &package.join("proto");
    let diff = v0::Diff::parse(&fs::read_to_string(proto.join("mesos.v0-diff.tsv"))?)?;
    let mut files = protos::compile(proto, &diff)?;
    fs::write(out.join("descriptors.bin"), protos::without_source_info(&files).encode_to_vec())?;

    fs::write(out.join("proto_files.rs"), protos::public_sources(proto)?)?;

    patch::add_v0_fields(&mut files)?;
    let model = model::Model::new(&files, &diff)?;
    let mut config = prost_build::Config::new();
    config.out_dir(out).btree_map(["."]).prost_path("crate::protobuf::runtime");
    // These large and rare fields would otherwise add to the size of every `Resource`, `Operation`, `Task`
    // or `Call`.
    for field in [
        "Volume.Source.csi_volume",
        "Offer.Operation.grow_volume",
        "Offer.Operation.shrink_volume",
        "Task.health_check",
        "scheduler.Call.update_framework",
    ] {
        config.boxed(format!(".mesos.v1.{field}"));
    }
    for (proto_name, rust_path) in model.v0_counterparts() {
        config.extern_path(format!(".{proto_name}"), rust_path);
    }
    for id in names::ORDERED {
        config.type_attribute(format!(".{id}"), "#[derive(PartialOrd, Ord)]");
    }
    patch::clear_deprecations(&mut files);
    config.compile_fds(files)?;

    fs::write(out.join("constructors.rs"), constructors::generate(&model))?;
    fs::write(out.join("hash.rs"), hash::generate(&model))?;
    fs::write(out.join("json.rs"), json::generate(&model))?;
    fs::write(out.join("tables.rs"), tables::generate(&model))?;
    Ok(())
}
