//! Tests of the CSI client against a healthy plugin, faulty plugins and an independent implementation.

mod broken;
mod foreign;
mod plugin_upgrades;
mod specification;
mod volumes;
mod world;
