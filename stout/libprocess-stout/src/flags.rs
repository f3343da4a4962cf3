//! Declarative command-line flags.
//!
//! Each flag is a field of a struct declared with [`flags!`](macro@crate::flags), and its doc comment is its
//! help text. That one declaration provides parsing from the command line, the environment and files, the
//! `--help` output, the effective values as JSON, and a Markdown reference table.
//!
//! ```
//! use std::time::Duration;
//! use libprocess_stout::flags::{self, Parsed, Parser};
//!
//! libprocess_stout::flags! {
//!     /// Flags shared by all servers.
//!     pub struct NetworkFlags {
//!         "Network" {
//!             /// Port to listen on.
//!             port: u16 = 5050,
//!         }
//!     }
//! }
//!
//! libprocess_stout::flags! {
//!     /// Flags of this server.
//!     pub struct ServerFlags {
//!         use network: NetworkFlags;
//!
//!         "Data" {
//!             /// Directory for the server's data.
//!             #[flag(required)]
//!             work_dir: std::path::PathBuf,
//!
//!             /// Timeout for inactive agents.
//!             #[flag(deprecated("slave_timeout"), check(flags::at_least(Duration::from_secs(1))))]
//!             agent_timeout: Duration = Duration::from_mins(10),
//!
//!             /// Reject writes.
//!             read_only: bool,
//!         }
//!     }
//! }
//!
//! let parser = Parser::new("server", "Serves.").environment_from("SERVER_", [("SERVER_PORT", "6000")]);
//! let Parsed::Flags { flags, warnings } =
//!     parser.parse::<ServerFlags>(["--work_dir=/tmp", "--slave_timeout", "90secs", "--no-read_only"])?
//! else {
//!     panic!("neither --help nor --version was given")
//! };
//! assert_eq!(flags.network.port, 6000);
//! assert_eq!(flags.agent_timeout, Duration::from_secs(90));
//! assert_eq!(warnings, ["flag '--slave_timeout' is deprecated: use '--agent_timeout'"]);
//! assert_eq!(flags::to_json(&flags)["agent_timeout"], "90secs");
//! # Ok::<(), libprocess_stout::flags::FlagsError>(())
//! ```
//!
//! # Sources of values
//!
//! - The command line: `--name=value` or `--name value`. Booleans are `--name`, `--no-name` or
//!   `--name=false`. Hyphens and underscores in a name are interchangeable.
//! - The environment: `PREFIX_NAME`. The command line takes precedence, and variables that match no flag are
//!   ignored.
//! - A file: a value of `file:///path` is replaced by the file's contents, except for flags that are
//!   themselves paths. JSON flags and flags with the `file` option also accept a plain absolute path.
//!
//! A leading byte order mark and a trailing carriage return are removed from every value, unless it is the
//! path of an existing file.
//!
//! # Flag options
//!
//! - `required`: the flag must be set.
//! - `default_is("text")`: describes a computed default in the help.
//! - `alias("name")`: an alternative name.
//! - `deprecated("name")`: an old name that still works, with a warning.
//! - `file`: a value that is an absolute path is replaced by the file's contents.
//! - `check(function)`: validates supplied values with a function from `&T` to `Result<(), String>`.

mod check;
mod given;
mod help;
mod ignored;
mod nearest;
mod parser;
mod presets;
mod spec;
mod value;

#[cfg(test)]
mod tests;

pub use check::{at_least, one_of, within};
pub use given::Given;
pub use help::{docs_table, help};
pub use ignored::{IgnoredFlag, ignored_table};
pub use nearest::nearest;
pub use parser::{FlagsError, Parsed, Parser};
pub use presets::Presets;
pub use spec::{Flag, FlagSpec};
pub use value::{FilePolicy, FlagValue};

/// A struct of flags; implemented by [`flags!`](macro@crate::flags).
pub trait Flags: Default {
    /// Returns the specification of each flag, in declaration order.
    fn specs() -> Vec<FlagSpec>;

    /// Builds the flags from the supplied values, using defaults for the rest. An invalid value is recorded
    /// as an error in `given` and replaced by the default.
    fn read(given: &mut Given) -> Self;

    /// Returns the effective values as text in declaration order, omitting unset flags.
    fn values(&self) -> Vec<(&'static str, String)>;
}

/// Returns the effective values as a JSON object of strings, sorted by name.
pub fn to_json(flags: &impl Flags) -> serde_json::Map<String, serde_json::Value> {
    let mut values = flags.values();
    values.sort_unstable();
    values.into_iter().map(|(name, text)| (name.to_owned(), text.into())).collect()
}

/// Declares a struct of [flags](mod@crate::flags).
#[macro_export]
macro_rules! flags {
    (
        $(#[$struct_meta:meta])*
        $visibility:vis struct $name:ident {
            $( use $part:ident : $part_type:ty; )*
            $( $group:literal {
                $(
                    $(#[doc = $doc:literal])+
                    $(#[flag( $( $option:ident $( ( $($argument:tt)* ) )? ),* $(,)? )])?
                    $field:ident : $type:ty $(= $default:expr)?
                ),* $(,)?
            } )*
        }
    ) => {
        $(#[$struct_meta])*
        #[derive(Clone, Debug)]
        $visibility struct $name {
            $(
                #[doc = concat!("See [`", stringify!($part_type), "`].")]
                pub $part: $part_type,
            )*
            $($(
                $(#[doc = $doc])+
                pub $field: $type,
            )*)*
        }

        impl ::std::default::Default for $name {
            fn default() -> Self {
                $name {
                    $( $part: ::std::default::Default::default(), )*
                    $($( $field: $crate::__flag_default!($type $(, $default)?), )*)*
                }
            }
        }

        impl $crate::flags::Flags for $name {
            fn specs() -> ::std::vec::Vec<$crate::flags::FlagSpec> {
                let mut specs = ::std::vec::Vec::new();
                $( specs.extend(<$part_type as $crate::flags::Flags>::specs()); )*
                $($( specs.extend([
                    $crate::flags::Flag::<$type>::new(
                        stringify!($field), $group, &[$($doc),+], $crate::__flag_default!($type $(, $default)?)
                    )
                    $($( .$option($( $($argument)* )?) )*)?
                    .into_spec()
                ]); )*)*
                specs
            }

            fn read(given: &mut $crate::flags::Given) -> Self {
                $name {
                    $( $part: <$part_type as $crate::flags::Flags>::read(given), )*
                    $($( $field: given.take(
                        $crate::flags::Flag::<$type>::new(
                            stringify!($field), $group, &[$($doc),+], $crate::__flag_default!($type $(, $default)?)
                        )
                        $($( .$option($( $($argument)* )?) )*)?
                    ), )*)*
                }
            }

            fn values(&self) -> ::std::vec::Vec<(&'static str, ::std::string::String)> {
                let mut values = ::std::vec::Vec::new();
                $( values.extend($crate::flags::Flags::values(&self.$part)); )*
                $($(
                    if let Some(text) = $crate::flags::FlagValue::to_text(&self.$field) {
                        values.push((stringify!($field), text));
                    }
                )*)*
                values
            }
        }
    };
}

/// Expands to the declared default, or to the type's default.
#[doc(hidden)]
#[macro_export]
macro_rules! __flag_default {
    ($type:ty) => {
        <$type as ::std::default::Default>::default()
    };
    ($type:ty, $default:expr) => {
        $default
    };
}
