//! The rules for file names and paths on Unix and Windows. Those of either system can be applied on any host.

use std::borrow::Cow;
use std::fmt::Write;

/// The conventions of an operating system's paths.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Style {
    /// Names are case-sensitive and can contain anything but `/` and NUL.
    Unix,
    /// Names are case-insensitive, and some characters and names are reserved.
    Windows,
}

/// Precedes two hexadecimal digits. Unlike `%`, it has no meaning in a batch file or a URL's query.
const ESCAPE: char = '@';

/// Precedes the hash that distinguishes names that differ only in case.
const HASH_SEPARATOR: &str = "@@";

impl Style {
    /// The style of the host.
    pub const NATIVE: Self = crate::os::PATH_STYLE;

    /// Returns whether a file can have this name. On Windows, that excludes drives, devices and alternate data streams.
    pub fn is_valid_name(self, name: &str) -> bool {
        match self {
            Self::Unix => !matches!(name, "" | "." | "..") && !name.contains(['/', '\0']),
            Self::Windows => {
                !name.is_empty()
                    && !name.contains(is_reserved)
                    && !name.ends_with(['.', ' '])
                    && !is_device(name)
            }
        }
    }

    /// Converts an identifier that is a valid name on Unix to a file name. Different identifiers name different files.
    ///
    /// ```
    /// use libprocess_stout::path::Style;
    ///
    /// assert_eq!(Style::Windows.escape("job:1"), "job@3a1");
    /// assert_eq!(Style::Windows.unescape("job@3a1"), "job:1");
    /// assert_eq!(Style::Unix.escape("job:1"), "job:1");
    /// ```
    pub fn escape(self, id: &str) -> Cow<'_, str> {
        if self == Self::Unix {
            return id.into();
        }
        let mut name = String::new();
        for (index, c) in id.char_indices() {
            let is_trimmed = index + 1 == id.len() && matches!(c, '.' | ' ');
            // A name with a tilde can be the short name of another file. The rest have a meaning in `cmd.exe`.
            if is_reserved(c)
                || matches!(c, ESCAPE | '~' | '%' | '&' | '^' | '!')
                || is_trimmed
                || index == 0 && is_device(id)
            {
                let _ = write!(name, "{ESCAPE}{:02x}", u32::from(c));
            } else {
                name.push(c);
            }
        }
        if id.contains(|c: char| c.is_ascii_uppercase() || !c.is_ascii()) {
            // FNV-1a. Stored names depend on it.
            let hash = id
                .bytes()
                .fold(0x811c_9dc5_u32, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193));
            let _ = write!(name, "{HASH_SEPARATOR}{hash:08x}");
        }
        name.into()
    }

    /// Reverses [`Style::escape`].
    pub fn unescape(self, name: &str) -> Cow<'_, str> {
        if self == Self::Unix {
            return name.into();
        }
        let mut parts = name.split_once(HASH_SEPARATOR).map_or(name, |(name, _)| name).split(ESCAPE);
        let mut id = parts.next().unwrap_or_default().to_owned();
        for part in parts {
            let decoded = part
                .split_at_checked(2)
                .and_then(|(digits, rest)| Some((char::from(u8::from_str_radix(digits, 16).ok()?), rest)));
            let (c, rest) = decoded.unwrap_or((ESCAPE, part));
            id.push(c);
            id.push_str(rest);
        }
        id.into()
    }

    /// Returns the path with `/` as its only separator.
    pub fn with_slashes(self, path: &str) -> Cow<'_, str> {
        match self {
            Self::Unix => path.into(),
            Self::Windows => path.replace('\\', "/").into(),
        }
    }

    /// Converts the path of a `file://` URI to a local one. On Windows, `/C:/data` becomes `C:/data`.
    pub fn local_path(self, uri_path: &str) -> &str {
        match (self, uri_path.as_bytes()) {
            (Self::Windows, [b'/', drive, b':', ..]) if drive.is_ascii_alphabetic() => &uri_path[1..],
            _ => uri_path,
        }
    }
}

/// Returns the local path in a `file://` URI, without percent-decoding. Returns `None` for any other text.
pub fn from_file_uri(text: &str) -> Option<&str> {
    text.strip_prefix("file://").map(|path| Style::NATIVE.local_path(path))
}

fn is_reserved(c: char) -> bool {
    c < ' ' || matches!(c, '<' | '>' | ':' | '"' | '/' | '\\' | '|' | '?' | '*')
}

/// Returns whether Windows treats the name as a device, which it does with any extension.
fn is_device(name: &str) -> bool {
    let stem = name.split('.').next().unwrap_or(name).trim_end_matches(' ').to_ascii_uppercase();
    let port = stem.strip_prefix("COM").or(stem.strip_prefix("LPT"));
    matches!(stem.as_str(), "CON" | "PRN" | "AUX" | "NUL" | "CONIN$" | "CONOUT$")
        || port.is_some_and(|port| matches!(port.parse(), Ok('0'..='9' | '¹' | '²' | '³')))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::Style::{Unix, Windows};

    #[test]
    fn windows_rejects_devices_drives_and_streams() {
        for name in [
            "NUL",
            "con.txt",
            "aux .tar.gz",
            "Com1",
            "LPT²",
            "CONOUT$",
            "C:",
            "a:b",
            "a*",
            "a.",
            "a ",
            r"..\a",
        ] {
            assert!(!Windows.is_valid_name(name) && Unix.is_valid_name(name), "{name}");
        }
        for name in ["null", "com10", "com", "a.con", ".profile", "données", "a b"] {
            assert!(Windows.is_valid_name(name), "{name}");
        }
    }

    #[test]
    fn stored_names_are_stable() {
        for (id, name) in
            [("web.1-a_b", "web.1-a_b"), ("a:*%", "a@3a@2a@25"), ("nul", "@6eul"), ("A", "A@@c40bf6cc")]
        {
            assert_eq!(Windows.escape(id), name);
        }
    }

    #[test]
    fn drive_letters_in_uris_lose_their_slash() {
        assert_eq!(["/C:/a", "C:/a", "/a"].map(|path| Windows.local_path(path)), ["C:/a", "C:/a", "/a"]);
        assert_eq!(Unix.local_path("/C:/a"), "/C:/a");
    }

    proptest! {
        #[test]
        fn escaped_names_are_valid_and_reversible(id in "(nul|COM1|[a-cA-C03@~:*?. éÉ]){1,6}") {
            let name = Windows.escape(&id);
            prop_assert!(Windows.is_valid_name(&name));
            prop_assert_eq!(Windows.unescape(&name), id.as_str());
            let upper = id.to_uppercase();
            prop_assert_eq!(Windows.escape(&upper).to_uppercase() == name.to_uppercase(), upper == id);
        }
    }
}
