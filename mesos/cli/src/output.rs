//! Human-readable output: tables, errors, and color on terminals.

pub(crate) mod quantities;

use std::borrow::Cow;
use std::io::{self, IsTerminal, Write};
use std::process::ExitCode;
use std::sync::LazyLock;
use std::time::{Duration, SystemTime};

use mesos_api::ext::v1::Amount;
use parking_lot::FairMutex;
use stout::duration::format_approximate;

/// The exit status that a shell reports for a process terminated by SIGPIPE.
pub(crate) const BROKEN_PIPE: u8 = 128 + 13;

/// Whether standard output and standard error go to the same terminal, pipe or file.
static STREAMS_ARE_MERGED: LazyLock<bool> = LazyLock::new(crate::os::streams_are_merged);

/// Whether [`write()`] has left a line without its newline at the destination of standard error. Writers to that
/// destination hold the lock, which is fair so that a message never waits for more than one chunk of each stream.
static LINE_IS_UNFINISHED: FairMutex<bool> = FairMutex::new(false);

/// The maximum size of such a chunk.
const CHUNK_BYTES_MAX: usize = 4096;

/// Error for a closed output pipe. It is not printed, because the reader closed the pipe deliberately.
#[derive(Debug)]
pub(crate) struct Closed;

impl std::fmt::Display for Closed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("the output pipe was closed")
    }
}

impl std::error::Error for Closed {}

/// Prints the error of a failed command and returns its exit status.
pub(crate) fn failure(failed: &anyhow::Error) -> ExitCode {
    if failed.is::<Closed>() {
        return ExitCode::from(BROKEN_PIPE);
    }
    error(failed);
    ExitCode::FAILURE
}

/// Prints an error and its causes.
pub(crate) fn error(error: &anyhow::Error) {
    let label = paint(io::stderr().is_terminal(), "31;1", "error:");
    let text = format!("{}{label} {}", mesos_daemon::logging::error_prefix(), stout::error::chain(&**error));
    note(&text);
}

/// Prints a diagnostic line to standard error, on a line of its own.
pub(crate) fn note(text: &str) {
    let mut is_unfinished = LINE_IS_UNFINISHED.lock();
    let newline = if std::mem::take(&mut *is_unfinished) { "\n" } else { "" };
    // There is nowhere to report a failure of this write.
    let _ = io::stderr().write_all(format!("{newline}{text}\n").as_bytes());
}

/// Prints `text` and a newline to standard output.
///
/// # Errors
///
/// Fails if the write fails, with [`Closed`] on a broken pipe.
pub(crate) fn line(text: &(impl AsRef<[u8]> + ?Sized)) -> anyhow::Result<()> {
    print(&[text.as_ref(), b"\n"].concat())
}

/// Writes bytes to standard output and flushes it. On a terminal, the control characters that JSON allows
/// unescaped are [escaped](escape_controls).
///
/// # Errors
///
/// Fails if the write fails, with [`Closed`] on a broken pipe.
pub(crate) fn print(bytes: &[u8]) -> anyhow::Result<()> {
    put(&mut io::stdout().lock(), &escape_for_terminal(bytes))
}

/// Returns the bytes [escaped](escape_controls) if standard output is a terminal, otherwise unchanged.
pub(crate) fn escape_for_terminal(bytes: &[u8]) -> Cow<'_, [u8]> {
    let text = io::stdout().is_terminal().then(|| std::str::from_utf8(bytes).ok()).flatten();
    text.map_or(bytes.into(), |text| escape_controls(text).into_bytes().into())
}

/// Replaces non-ASCII control characters with `\uXXXX` escapes, which preserves the meaning of JSON text.
fn escape_controls(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for c in text.chars() {
        match c.is_control() && !c.is_ascii() || affects_layout(c) {
            true => escaped.push_str(&format!("\\u{:04x}", u32::from(c))),
            false => escaped.push(c),
        }
    }
    escaped
}

/// Prints bytes, clearing the screen first if standard output is a terminal.
///
/// # Errors
///
/// Fails if the write fails, with [`Closed`] on a broken pipe.
pub(crate) fn redraw(bytes: &[u8]) -> anyhow::Result<()> {
    let clear: &[u8] = if io::stdout().is_terminal() { b"\x1b[H\x1b[2J" } else { b"" };
    print(&[clear, bytes].concat())
}

/// Standard output or standard error.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Stream {
    Out,
    Err,
}

/// Writes bytes on a blocking thread, so that a slow reader does not stall other tasks.
///
/// # Errors
///
/// Fails if the write fails, with [`Closed`] on a broken pipe.
pub(crate) async fn write(stream: Stream, bytes: Vec<u8>) -> anyhow::Result<()> {
    libprocess::run_blocking(move || write_blocking(stream, &bytes)).await?
}

fn write_blocking(stream: Stream, mut bytes: &[u8]) -> anyhow::Result<()> {
    if matches!(stream, Stream::Out) && !*STREAMS_ARE_MERGED {
        return put(&mut io::stdout().lock(), bytes);
    }
    while !bytes.is_empty() {
        let (chunk, rest) = bytes.split_at(chunk_len(bytes));
        let mut is_unfinished = LINE_IS_UNFINISHED.lock();
        *is_unfinished = !chunk.ends_with(b"\n");
        match stream {
            Stream::Out => put(&mut io::stdout().lock(), chunk)?,
            Stream::Err => put(&mut io::stderr().lock(), chunk)?,
        }
        bytes = rest;
    }
    Ok(())
}

/// Returns the length of the first chunk. If possible it ends with a line, so that other output splits no line.
fn chunk_len(bytes: &[u8]) -> usize {
    let Some(longest) = bytes.get(..CHUNK_BYTES_MAX) else { return bytes.len() };
    let last_newline = longest.iter().rposition(|byte| *byte == b'\n');
    last_newline.map_or(CHUNK_BYTES_MAX, |position| position + 1)
}

/// A writer of untrusted file contents to standard output. On a terminal, control codes are displayed instead
/// of interpreted; otherwise the bytes pass through unchanged.
#[derive(Debug, Default)]
pub(crate) struct Screen {
    /// The previous byte, since a character may be split across chunks.
    last: u8,
}

impl Screen {
    /// Writes the next chunk of the file.
    ///
    /// # Errors
    ///
    /// Same as [`write()`].
    pub(crate) async fn write(&mut self, bytes: Vec<u8>) -> anyhow::Result<()> {
        write(Stream::Out, if io::stdout().is_terminal() { self.escape_for_terminal(&bytes) } else { bytes })
            .await
    }

    fn escape_for_terminal(&mut self, bytes: &[u8]) -> Vec<u8> {
        let mut shown = Vec::with_capacity(bytes.len());
        for &byte in bytes {
            match (std::mem::replace(&mut self.last, byte), byte) {
                (_, b'\n' | b'\r' | b'\t') => shown.push(byte),
                (_, ..0x20 | 0x7f) => shown.extend([b'^', byte ^ 0x40]),
                // C1 controls (U+0080 to U+009F) become U+00BF, because their first byte may already have
                // been written.
                (0xc2, 0x80..0xa0) => shown.push(0xbf),
                _ => shown.push(byte),
            }
        }
        shown
    }
}

/// Writes and flushes. A broken pipe is reported as [`Closed`].
pub(crate) fn put(stream: &mut dyn Write, bytes: &[u8]) -> anyhow::Result<()> {
    stream.write_all(bytes).and_then(|()| stream.flush()).map_err(|error| match error.kind() {
        io::ErrorKind::BrokenPipe => Closed.into(),
        _ => anyhow::Error::new(error).context("cannot write the output"),
    })
}

/// Wraps `text` in an ANSI color code if the output is a color terminal and `NO_COLOR` is not set.
pub(crate) fn paint(terminal: bool, code: &str, text: &str) -> String {
    let wanted = std::env::var_os("NO_COLOR").is_none_or(|value| value.is_empty());
    if terminal && wanted && std::env::var_os("TERM").is_none_or(|value| value != "dumb") {
        format!("\x1b[{code}m{text}\x1b[0m")
    } else {
        text.to_owned()
    }
}

/// The form of a listing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Style {
    /// For people: names, short IDs and units.
    Terminal,
    /// For scripts: whole IDs and exact amounts, in a format that does not change.
    Piped,
}

impl Style {
    pub(crate) fn of_stdout() -> Self {
        if io::stdout().is_terminal() { Self::Terminal } else { Self::Piped }
    }

    /// Formats quantities in this style, or `none`.
    pub(crate) fn amounts(self, all: &[Amount]) -> String {
        if self == Self::Piped || all.is_empty() {
            return amounts(all);
        }
        quantities::list(all.iter().map(|one| (one.name.as_str(), one.value)))
    }
}

/// Formats a table in which each column is as wide as its widest cell.
pub(crate) fn table<const N: usize>(header: [&str; N], rows: &[[String; N]]) -> String {
    table_of_columns(header, rows, [true; N])
}

/// Like [`table`], but omits the columns that are empty in every row.
pub(crate) fn compact_table<const N: usize>(header: [&str; N], rows: &[[String; N]]) -> String {
    let has_text = |column: usize| rows.is_empty() || rows.iter().any(|row| !row[column].is_empty());
    table_of_columns(header, rows, std::array::from_fn(has_text))
}

fn table_of_columns<const N: usize>(header: [&str; N], rows: &[[String; N]], shown: [bool; N]) -> String {
    let mut widths = header.map(|cell| cell.chars().count());
    for row in rows {
        for (width, cell) in widths.iter_mut().zip(row) {
            *width = (*width).max(cell.chars().count());
        }
    }
    let mut text = String::new();
    let mut put = |cells: [&str; N]| {
        let mut line = String::new();
        for column in (0..N).filter(|column| shown[*column]) {
            let cell = cells[column];
            line.push_str(cell);
            line.push_str(&" ".repeat(widths[column] - cell.chars().count() + 2));
        }
        text.push_str(line.trim_end());
        text.push('\n');
    };
    put(header);
    for row in rows {
        put(row.each_ref().map(String::as_str));
    }
    text
}

/// Formats quantities as `name:value;...`, or `none`.
pub(crate) fn amounts(all: &[Amount]) -> String {
    if all.is_empty() {
        return NONE.to_owned();
    }
    let all: Vec<_> = all.iter().map(|one| format!("{}:{}", one.name, one.value)).collect();
    plain(&all.join(";"))
}

/// Formats a byte count with a unit and about three digits.
pub(crate) fn size(bytes: u64) -> String {
    const UNITS: [&str; 5] = ["B", "KB", "MB", "GB", "TB"];
    let (mut number, mut unit) = (bytes as f64, 0);
    while number >= 1000.0 && unit + 1 < UNITS.len() {
        number /= 1024.0;
        unit += 1;
    }
    let digits = if unit == 0 || number >= 99.95 { 0 } else { 1 };
    format!("{number:.digits$} {}", UNITS[unit])
}

/// Formats the time elapsed since a Unix timestamp in seconds.
pub(crate) fn ago(secs: f64) -> String {
    format!("{} ago", format_approximate(elapsed(secs)))
}

/// Formats the `AGE` column for a Unix timestamp in seconds, which may be unknown.
pub(crate) fn age(secs: Option<f64>) -> String {
    secs.filter(|secs| *secs > 0.0).map_or_else(|| "-".to_owned(), |secs| in_one_unit(elapsed(secs)))
}

fn elapsed(since_secs: f64) -> Duration {
    let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
    now.saturating_sub(Duration::try_from_secs_f64(since_secs).unwrap_or_default())
}

/// Formats a duration in the largest unit of which it has at least two.
fn in_one_unit(duration: Duration) -> String {
    let secs = duration.as_secs();
    let unit = [("d", 86_400), ("h", 3_600), ("m", 60)].into_iter().find(|(_, length)| secs >= 2 * length);
    let (name, length) = unit.unwrap_or(("s", 1));
    format!("{}{name}", secs / length)
}

/// Placeholder for an empty value.
pub(crate) const NONE: &str = "none";

/// Sanitizes untrusted text so that it is safe to print on one line of a terminal. Its lines are joined with
/// spaces.
pub(crate) fn plain(text: &str) -> String {
    sanitized_lines(text).collect::<Vec<_>>().join(" ")
}

/// Sanitizes an untrusted message and keeps its line breaks. Lines after the first are indented, so that they
/// cannot be mistaken for other output.
pub(crate) fn multiline(text: &str) -> String {
    sanitized_lines(text).collect::<Vec<_>>().join("\n  ")
}

/// Returns the lines that are not empty, with spaces for tabs and U+FFFD for other control characters.
fn sanitized_lines(text: &str) -> impl Iterator<Item = String> {
    let sanitize = |c: char| match c {
        '\t' => ' ',
        _ if c.is_control() || affects_layout(c) => '\u{fffd}',
        _ => c,
    };
    text.lines().filter(|line| !line.is_empty()).map(move |line| line.chars().map(sanitize).collect())
}

/// Returns whether a character affects the layout of others, by changing the text direction or breaking the
/// line.
fn affects_layout(c: char) -> bool {
    matches!(c, '\u{61c}' | '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{feff}')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn columns_are_as_wide_as_their_widest_cell() {
        let rows = [["a".into(), "TASK_RUNNING".into()], ["longer".into(), "x".into()]];
        assert_eq!(table(["ID", "STATE"], &rows), "ID      STATE\na       TASK_RUNNING\nlonger  x\n");
    }

    #[test]
    fn age_has_one_unit() {
        for (secs, text) in [(0, "0s"), (119, "119s"), (120, "2m"), (7_200, "2h"), (40 * 86_400, "40d")] {
            assert_eq!(in_one_unit(Duration::from_secs(secs)), text);
        }
        assert_eq!(age(None), "-");
        assert_eq!(age(Some(f64::NAN)), "-");
    }

    #[test]
    fn sizes_have_three_digits() {
        for (bytes, text) in [
            (0, "0 B"),
            (999, "999 B"),
            (1000, "1.0 KB"),
            (1 << 20, "1.0 MB"),
            (123 << 20, "123 MB"),
            (5 << 30, "5.0 GB"),
            (u64::MAX, "16777216 TB"),
        ] {
            assert_eq!(size(bytes), text);
        }
    }

    #[test]
    fn control_codes_are_escaped_across_chunk_boundaries() {
        let text = "é\t\x1b]0;x\x07\u{9b}2J\r\n".as_bytes();
        for at in 0..text.len() {
            let mut screen = Screen::default();
            let shown =
                [screen.escape_for_terminal(&text[..at]), screen.escape_for_terminal(&text[at..])].concat();
            assert_eq!(String::from_utf8_lossy(&shown), "é\t^[]0;x^G¿2J\r\n");
        }
    }

    #[test]
    fn line_breaks_become_spaces_or_indented_lines() {
        let text = "first\r\n\nerror:\tsecond\n";
        assert_eq!(plain(text), "first error: second");
        assert_eq!(multiline(text), "first\n  error: second");
    }

    #[test]
    fn multiline_text_cannot_move_the_cursor() {
        let text = "a\rb\x1b[2J\n\x08\x0b\x0c\u{85}\u{2028}";
        assert_eq!(multiline(text), "a\u{fffd}b\u{fffd}[2J\n  \u{fffd}\u{fffd}\u{fffd}\u{fffd}\u{fffd}");
    }

    #[test]
    fn untrusted_escape_codes_do_not_reach_the_terminal() {
        assert_eq!(plain("a\x1b[31mb\n"), "a\u{fffd}[31mb");
        assert_eq!(plain("\u{202e}nimda é"), "\u{fffd}nimda é");
        assert_eq!(escape_controls("\"\u{9b}31m\u{202e}é\"\n"), "\"\\u009b31m\\u202eé\"\n");
    }
}
