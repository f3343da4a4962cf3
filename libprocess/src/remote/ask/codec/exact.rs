//! Keeps JSON from changing a number. serde_json alone writes `null` for NaN and the infinities.

use std::fmt::Display;

use serde::ser::{self, Error, Serialize, Serializer};

/// The only magnitude of an `f32` whose shortest decimal form changes when it is read through an `f64`. serde
/// reads that way inside flattened fields and in tagged or untagged enums.
const DOUBLY_ROUNDED: f32 = 7.038_531e-26;

/// Wraps a value, a serializer or the state of a compound value, and checks each float that passes through it.
pub(super) struct Exact<T>(pub(super) T);

impl<T: Serialize + ?Sized> Serialize for Exact<&T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.0.serialize(Exact(serializer))
    }
}

/// Defines methods of `Serializer` that take no nested value.
macro_rules! forward {
    ($($method:ident($($argument:ident: $type:ty),*);)*) => {$(
        fn $method(self, $($argument: $type),*) -> Result<S::Ok, S::Error> {
            self.0.$method($($argument),*)
        }
    )*};
}

/// Defines methods of `Serializer` that begin a compound value.
macro_rules! begin {
    ($($method:ident($($argument:ident: $type:ty),*) -> $state:ident;)*) => {$(
        type $state = Exact<S::$state>;

        fn $method(self, $($argument: $type),*) -> Result<Self::$state, S::Error> {
            self.0.$method($($argument),*).map(Exact)
        }
    )*};
}

type Name = &'static str;

impl<S: Serializer> Serializer for Exact<S> {
    type Ok = S::Ok;
    type Error = S::Error;

    fn serialize_f32(self, value: f32) -> Result<S::Ok, S::Error> {
        if value.is_finite() && value.abs().to_bits() != DOUBLY_ROUNDED.to_bits() {
            self.0.serialize_f32(value)
        } else {
            self.serialize_f64(value.into())
        }
    }

    fn serialize_f64(self, value: f64) -> Result<S::Ok, S::Error> {
        if value.is_finite() {
            self.0.serialize_f64(value)
        } else {
            Err(S::Error::custom(format_args!("JSON cannot represent the number {value}")))
        }
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<S::Ok, S::Error> {
        self.0.serialize_some(&Exact(value))
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(
        self,
        name: Name,
        value: &T,
    ) -> Result<S::Ok, S::Error> {
        self.0.serialize_newtype_struct(name, &Exact(value))
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        name: Name,
        index: u32,
        variant: Name,
        value: &T,
    ) -> Result<S::Ok, S::Error> {
        self.0.serialize_newtype_variant(name, index, variant, &Exact(value))
    }

    fn collect_str<T: Display + ?Sized>(self, value: &T) -> Result<S::Ok, S::Error> {
        self.0.collect_str(value)
    }

    forward! {
        serialize_bool(value: bool);
        serialize_i8(value: i8);
        serialize_i16(value: i16);
        serialize_i32(value: i32);
        serialize_i64(value: i64);
        serialize_i128(value: i128);
        serialize_u8(value: u8);
        serialize_u16(value: u16);
        serialize_u32(value: u32);
        serialize_u64(value: u64);
        serialize_u128(value: u128);
        serialize_char(value: char);
        serialize_str(value: &str);
        serialize_bytes(value: &[u8]);
        serialize_none();
        serialize_unit();
        serialize_unit_struct(name: Name);
        serialize_unit_variant(name: Name, index: u32, variant: Name);
    }

    begin! {
        serialize_seq(length: Option<usize>) -> SerializeSeq;
        serialize_tuple(length: usize) -> SerializeTuple;
        serialize_tuple_struct(name: Name, length: usize) -> SerializeTupleStruct;
        serialize_tuple_variant(name: Name, index: u32, variant: Name, length: usize) -> SerializeTupleVariant;
        serialize_map(length: Option<usize>) -> SerializeMap;
        serialize_struct(name: Name, length: usize) -> SerializeStruct;
        serialize_struct_variant(name: Name, index: u32, variant: Name, length: usize) -> SerializeStructVariant;
    }
}

/// Implements the traits of compound values, given their methods and the arguments before the nested value.
macro_rules! compound {
    ($($state:ident { $($method:ident($($field:ident)?)),* })*) => {$(
        impl<S: ser::$state> ser::$state for Exact<S> {
            type Ok = S::Ok;
            type Error = S::Error;

            $(fn $method<T: Serialize + ?Sized>(&mut self, $($field: Name,)? value: &T) -> Result<(), S::Error> {
                self.0.$method($($field,)? &Exact(value))
            })*

            fn end(self) -> Result<S::Ok, S::Error> {
                self.0.end()
            }
        }
    )*};
}

compound! {
    SerializeSeq { serialize_element() }
    SerializeTuple { serialize_element() }
    SerializeTupleStruct { serialize_field() }
    SerializeTupleVariant { serialize_field() }
    SerializeMap { serialize_key(), serialize_value() }
    SerializeStruct { serialize_field(name) }
    SerializeStructVariant { serialize_field(name) }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::fmt::Debug;

    use proptest::prelude::*;
    use serde::de::DeserializeOwned;
    use serde::{Deserialize, Serialize};

    use super::DOUBLY_ROUNDED;
    use crate::remote::{Codec, Json};

    /// The debug form tells all floats apart, also the two zeros.
    #[track_caller]
    fn assert_round_trip<T: Serialize + DeserializeOwned + Debug>(sent: &T) {
        let received: T = Json::decode(&Json::encode(sent).unwrap()).unwrap();
        assert_eq!(format!("{received:?}"), format!("{sent:?}"));
    }

    #[derive(Debug, Serialize, Deserialize)]
    struct Wrapper(f64);

    #[derive(Debug, Serialize, Deserialize)]
    struct Pair(u8, f64);

    #[derive(Debug, Serialize, Deserialize)]
    struct Fields<T> {
        value: T,
    }

    #[derive(Debug, Serialize, Deserialize)]
    struct Flattened<T> {
        #[serde(flatten)]
        fields: Fields<T>,
    }

    #[derive(Debug, Serialize, Deserialize)]
    enum Place {
        Optional(Option<f64>),
        Tuple(u8, f64),
        Struct { value: f64 },
        Wrapper(Wrapper),
        Pair(Pair),
        Array([f64; 1]),
        List(Vec<Fields<f64>>),
        Value(BTreeMap<u8, f64>),
        Key(BTreeMap<Key, u8>),
        Flattened(Flattened<f64>),
    }

    /// A float that can be the key of a map.
    #[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Clone, Serialize, Deserialize)]
    #[serde(from = "f64", into = "f64")]
    struct Key(u64);

    impl From<f64> for Key {
        fn from(value: f64) -> Self {
            Self(value.to_bits())
        }
    }

    impl From<Key> for f64 {
        fn from(key: Key) -> Self {
            Self::from_bits(key.0)
        }
    }

    fn places(value: f64) -> [Place; 10] {
        [
            Place::Optional(Some(value)),
            Place::Tuple(0, value),
            Place::Struct { value },
            Place::Wrapper(Wrapper(value)),
            Place::Pair(Pair(0, value)),
            Place::Array([value]),
            Place::List(vec![Fields { value }]),
            Place::Value([(0, value)].into()),
            Place::Key([(value.into(), 0)].into()),
            Place::Flattened(Flattened { fields: Fields { value } }),
        ]
    }

    fn assert_f32_round_trip(value: f32) {
        assert_round_trip(&(value, Flattened { fields: Fields { value } }));
    }

    proptest! {
        #[test]
        fn finite_floats_arrive_unchanged(double: f64, single: f32) {
            assert_round_trip(&places(double));
            assert_f32_round_trip(single);
        }
    }

    #[test]
    fn extreme_numbers_arrive_unchanged() {
        for value in [-0.0, f64::MAX, f64::MIN, f64::from_bits(1)] {
            assert_round_trip(&places(value));
        }
        for value in [-0.0, f32::MAX, f32::from_bits(1), DOUBLY_ROUNDED, -DOUBLY_ROUNDED] {
            assert_f32_round_trip(value);
        }
        assert_round_trip(&(u64::MAX, i64::MIN, u128::MAX, i128::MIN, BTreeMap::from([(u128::MAX, 0)])));
    }

    #[test]
    fn non_finite_number_is_refused_at_any_depth() {
        for value in [f64::NAN, f64::INFINITY, f64::NEG_INFINITY] {
            for place in places(value) {
                assert_eq!(Json::encode(&place), Err(format!("JSON cannot represent the number {value}")));
            }
        }
        assert!(Json::encode(&Some(f32::INFINITY)).is_err());
    }
}
