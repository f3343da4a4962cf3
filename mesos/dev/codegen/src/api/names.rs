//! Maps protobuf names to Rust names, using the same rules as `prost-build`.

use heck::{ToSnakeCase, ToUpperCamelCase};

/// Messages that also derive `Ord`, so that they can be keys of ordered maps.
pub(crate) const ORDERED: [&str; 10] = [
    "mesos.v1.AgentID",
    "mesos.v1.ContainerID",
    "mesos.v1.ExecutorID",
    "mesos.v1.FrameworkID",
    "mesos.v1.MachineID",
    "mesos.v1.OfferID",
    "mesos.v1.OperationID",
    "mesos.v1.ResourceProviderID",
    "mesos.v1.TaskID",
    "mesos.v1.UUID",
];

/// Returns the module of this crate that holds a package's types.
pub(crate) fn module(package: &str) -> String {
    let path = match package {
        "mesos" => "v0",
        "csi" => "csi::v0_1",
        "csi.v0" => "csi::v0_2",
        "csi.v1" => "csi::v1",
        _ => package.trim_prefix("mesos."),
    };
    format!("crate::{}", path.replace('.', "::"))
}

/// Returns the Rust path of a type. `names` lists the enclosing messages, outermost first, and then the type.
pub(crate) fn type_path(package: &str, names: &[String]) -> String {
    let mut path = module(package);
    if let Some((name, outer)) = names.split_last() {
        for message in outer {
            path.push_str("::");
            path.push_str(&module_name(message));
        }
        path.push_str("::");
        path.push_str(&type_name(name));
    }
    path
}

/// Returns the name of the module that holds a message's nested types.
pub(crate) fn module_name(message: &str) -> String {
    field(message)
}

pub(crate) fn type_name(name: &str) -> String {
    name.to_upper_camel_case()
}

pub(crate) fn field(name: &str) -> String {
    let name = name.to_snake_case();
    match name.as_str() {
        "self" | "super" | "extern" | "crate" => format!("{name}_"),
        "as" | "async" | "await" | "box" | "break" | "const" | "continue" | "do" | "dyn" | "else"
        | "enum" | "false" | "final" | "fn" | "for" | "gen" | "if" | "impl" | "in" | "let" | "loop"
        | "macro" | "match" | "mod" | "move" | "mut" | "override" | "priv" | "pub" | "ref" | "return"
        | "static" | "struct" | "trait" | "true" | "try" | "type" | "typeof" | "unsafe" | "unsized"
        | "use" | "virtual" | "where" | "while" | "yield" | "abstract" | "become" => format!("r#{name}"),
        _ => name,
    }
}
