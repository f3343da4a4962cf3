//! Stops a build for an unsupported system with one message.
//!
//! Every crate that cannot compile there depends on this one, so Cargo never starts it. Unlike `compile_error!`, a
//! build script does not wait for this crate's dependencies, and is not followed by the errors of its source.

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    let system = std::env::var("CARGO_CFG_TARGET_OS").unwrap_or_default();
    if system != "linux" && system != "windows" {
        println!(
            "cargo::error=Mesos supports Linux and Windows, and cannot be built for {system}. Run this command in a \
             Linux virtual machine or container. To build only the actor library, run `cargo build -p libprocess`."
        );
    }
}
