//! The short declaration of a request.

/// Declares a [request](crate::remote::Request) with the type of its reply, both encoded as [JSON](crate::remote::Json).
///
/// It defines a struct that derives serde's traits, or takes the name of a type that has them. The request's name on
/// the wire is that of the type, without its module. To rename the type, keep the old name with `as`.
///
/// ```
/// use libprocess::remote::Request;
/// use libprocess::request;
///
/// request!(struct Show -> u64);
/// request!(pub struct Bid { pub bidder: String, pub cents: u64 } -> Result<(), String>);
/// request!(#[derive(Debug)] struct Extend(u32) -> () as "Prolong");
///
/// #[derive(serde::Serialize, serde::Deserialize)]
/// enum Switch {
///     On,
///     Off,
/// }
/// request!(Switch -> bool);
///
/// assert_eq!([Show::NAME, Bid::NAME, Extend::NAME, Switch::NAME], ["Show", "Bid", "Prolong", "Switch"]);
/// ```
///
/// A struct that it defines rejects fields that it does not know. A node of an older version therefore refuses a
/// request with a new field, and does not handle it as if the field were missing. Your crate must depend on serde
/// with the feature `derive`.
#[macro_export]
#[cfg_attr(docsrs, doc(cfg(feature = "serde")))]
macro_rules! request {
    ($(#[$meta:meta])* $visibility:vis struct $name:ident { $($fields:tt)* } -> $($rest:tt)+) => {
        #[derive(::serde::Serialize, ::serde::Deserialize)]
        #[serde(deny_unknown_fields)]
        $(#[$meta])*
        $visibility struct $name { $($fields)* }
        $crate::request!($name -> $($rest)+);
    };
    ($(#[$meta:meta])* $visibility:vis struct $name:ident $(($($fields:tt)*))? -> $($rest:tt)+) => {
        #[derive(::serde::Serialize, ::serde::Deserialize)]
        $(#[$meta])*
        $visibility struct $name $(($($fields)*))?;
        $crate::request!($name -> $($rest)+);
    };
    ($name:ident -> $reply:ty) => {
        $crate::request!($name -> $reply as stringify!($name));
    };
    ($name:ident -> $reply:ty as $wire_name:expr) => {
        impl $crate::remote::Request for $name {
            const NAME: &'static str = $wire_name;
            type Reply = $reply;
            type Codec = $crate::remote::Json;
        }
    };
}
