//! Flags, resources, attributes, image names, manifests and job files.

use std::net::IpAddr;
use std::path::PathBuf;
use std::time::Duration;

use mesos_images::manifest::{Configuration, Document, LegacyImage, archive};
use mesos_images::{Credentials, ImageName, Platform, Source};
use mesos_job_api::Spec;
use mesos_resources::Resources;
use stout::flags::{Flags, Parsed, Parser};

stout::flags! {
    /// One flag of each type.
    struct Sample {
        "Sample" {
            /// A boolean.
            quiet: bool,
            /// An integer.
            port: u16 = 0,
            /// A fraction.
            factor: f64 = 0.0,
            /// A duration.
            timeout: Option<Duration>,
            /// A size.
            size: Option<stout::Bytes>,
            /// An address.
            ip: Option<IpAddr>,
            /// A path.
            directory: Option<PathBuf>,
            /// JSON.
            rules: Option<serde_json::Value>,
        }
    }
}

/// Each line is an argument. Accepted flags can be displayed, and a rejection has a reason.
pub(crate) fn flags(bytes: &[u8]) {
    // Without a slash, no value names a file to read.
    let text = String::from_utf8_lossy(bytes).replace('/', "");
    match Parser::new("fuzz", "").parse::<Sample>(text.split('\n')) {
        Ok(Parsed::Flags { flags, .. }) => assert!(!flags.values().is_empty()),
        Ok(Parsed::Help(_) | Parsed::Version) => {}
        Err(error) => assert!(!error.problems().is_empty()),
    }
}

/// Accepted resources contain themselves, and subtracting them leaves nothing.
pub(crate) fn resources(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    drop(mesos_workload::attributes::parse(&text));
    for resources in Resources::parse(&text, "*").into_iter().chain(text.parse::<Resources>()) {
        assert!(resources.contains(&resources), "{resources}");
        assert!((resources.clone() - &resources).is_empty(), "{resources}");
    }
}

/// An accepted repository cannot leave a directory.
pub(crate) fn images(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes);
    let source: Source = "https://registry.example".parse().expect("a registry");
    if let Ok(name) = ImageName::parse(&text, &source) {
        assert!(name.repository().split('/').all(|part| !["", ".", ".."].contains(&part)), "{name}");
    }
    let name = ImageName::parse("app:1", &source).expect("a name");
    drop((
        Document::parse(bytes),
        Configuration::parse(bytes, &Platform::of_this_program()),
        LegacyImage::signed_part(bytes),
    ));
    drop((
        archive::image(bytes, &name),
        archive::top_layer(bytes, &name),
        archive::layer(bytes),
        Credentials::parse(&text),
    ));
}

/// An accepted job is read back unchanged from the log's encoding, and its next run is in the future.
pub(crate) fn jobs(bytes: &[u8]) {
    const NOW: i64 = 1_800_000_000;
    let Ok(spec) = Spec::parse(&String::from_utf8_lossy(bytes)) else { return };
    let stored = serde_json::to_vec(&spec).expect("a job can be encoded");
    assert_eq!(serde_json::from_slice::<Spec>(&stored).expect("a stored job can be read"), spec);
    assert!(spec.schedule.is_none_or(|schedule| schedule.next(NOW).is_none_or(|next| next > NOW)));
}
