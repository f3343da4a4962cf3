//! Arguments of `mesos module`.

use std::path::PathBuf;

use clap::builder::PossibleValuesParser;
use clap::{Args, Subcommand, ValueEnum};
use mesos_modules::check::SERVICES;

use super::examples::module as examples;

#[derive(Debug, Subcommand)]
pub(crate) enum Module {
    /// Write a working module to a new directory
    #[command(after_help = examples::INIT)]
    Init(Init),
    /// Call a module as the daemons would, and report what is wrong
    #[command(after_help = examples::TEST)]
    Test(Test),
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Language {
    Python,
    Rust,
}

#[derive(Debug, Args)]
pub(crate) struct Init {
    /// Directory to create, or an empty one. Its name becomes the name of the module
    pub(crate) directory: PathBuf,
    /// Programming language
    #[arg(long, value_enum, default_value = "python", ignore_case = true)]
    pub(crate) language: Language,
    /// Comma-separated services to implement
    #[arg(
        long = "service",
        value_name = "SERVICE",
        default_value = "Hook",
        value_delimiter = ',',
        ignore_case = true,
        value_parser = PossibleValuesParser::new(SERVICES)
    )]
    pub(crate) services: Vec<String>,
}

#[derive(Debug, Args)]
pub(crate) struct Test {
    /// File in the format of --modules, or a directory with modules.json. Defaults to the current directory
    #[arg(group = "location")]
    pub(crate) path: Option<PathBuf>,
    /// Shell command that starts the module
    #[arg(long, group = "location", group = "direct")]
    pub(crate) command: Option<String>,
    /// Address of a running module: unix:///PATH or HOST:PORT
    #[arg(long, group = "location", group = "direct")]
    pub(crate) endpoint: Option<String>,
    /// Parameter as in --modules, with --command or --endpoint. Can be repeated
    #[arg(long = "parameter", value_name = "KEY=VALUE", requires = "direct", value_parser = parameter)]
    pub(crate) parameters: Vec<(String, String)>,
    /// Print the results as JSON
    #[arg(long)]
    pub(crate) json: bool,
}

fn parameter(text: &str) -> Result<(String, String), &'static str> {
    let (key, value) = text.split_once('=').ok_or("expected KEY=VALUE")?;
    Ok((key.to_owned(), value.to_owned()))
}
