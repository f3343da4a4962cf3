//! `mesos ls`, `mesos cat`, `mesos tail`.

use mesos_api::ContentType;
use mesos_api::v1::{FileInfo, agent};
use tokio::sync::watch;

use crate::api::NotFound;
use crate::args::{Cat, Ls, Tail};
use crate::follow::{Follower, Piece};
use crate::os::Interrupts;
use crate::output::{Screen, line, note, plain, print, table};
use crate::sandbox::{Sandbox, is_directory};

/// Size of the blocks in which a file is searched backward for its last lines, and in which those are read.
const BLOCK_BYTES: u64 = 1 << 20;

pub(super) async fn ls(args: Ls) -> anyhow::Result<()> {
    let sandbox = Sandbox::find(&args.place).await?;
    let mut files = sandbox.list(&args.path).await.map_err(|error| named(error, &args.path))?;
    // An empty listing means either an empty directory or a regular file.
    let file = if files.is_empty() { sandbox.file(&args.path).await? } else { None };
    if args.json {
        return line(&match file {
            Some(file) => ContentType::Json.encode(&list_response(file)),
            None => sandbox.agent().raw(&sandbox.list_call(&args.path), ContentType::Json).await?,
        });
    }
    files.extend(file);
    let rows: Vec<_> = files
        .into_iter()
        .map(|file| {
            let name = file.path.rsplit('/').next().unwrap_or_default();
            [
                plain(file.uid()),
                file.size().to_string(),
                format!("{}{}", plain(name), if is_directory(&file) { "/" } else { "" }),
            ]
        })
        .collect();
    print(table(["USER", "SIZE", "NAME"], &rows).as_bytes())
}

/// Builds a `LIST_FILES` response for a single file.
fn list_response(file: FileInfo) -> agent::Response {
    let list_files = agent::response::ListFiles { file_infos: vec![file] };
    agent::Response::list_files(list_files)
}

pub(super) async fn cat(args: Cat) -> anyhow::Result<()> {
    let sandbox = Sandbox::find(&args.place).await?;
    let mut file = sandbox.download(&args.path).await.map_err(|error| named(error, &args.path))?;
    let mut screen = Screen::default();
    while let Some(data) = sandbox.agent().chunk(&mut file).await? {
        screen.write(data).await?;
    }
    Ok(())
}

pub(super) async fn tail(args: Tail) -> anyhow::Result<()> {
    print_tail(Sandbox::find(&args.place), &args.path, args.lines, args.follow).await
}

/// Prints the last lines of a sandbox file and, if `follows` is set, everything appended to it.
pub(super) async fn print_tail(
    sandbox: impl Future<Output = anyhow::Result<Sandbox>>,
    path: &str,
    lines: usize,
    follows: bool,
) -> anyhow::Result<()> {
    if !follows {
        let mut blocks = Blocks::of_last_lines(sandbox.await?, path, lines).await?;
        let mut screen = Screen::default();
        while let Some(data) = blocks.next().await? {
            screen.write(data).await?;
        }
        return Ok(());
    }
    // Ctrl-C is the normal way to stop following, even with a request in flight, so it is not an error.
    let mut interrupts = Interrupts::listen()?;
    tokio::select! {
        () = interrupts.next() => Ok(()),
        result = follow(sandbox, path, lines) => result,
    }
}

/// Prints the last lines of a file, then everything appended to it.
async fn follow(
    sandbox: impl Future<Output = anyhow::Result<Sandbox>>,
    path: &str,
    lines: usize,
) -> anyhow::Result<()> {
    let sandbox = sandbox.await?;
    let (_never, over) = watch::channel(false);
    let mut follower = Follower::start(sandbox.clone(), path, false, over).await?;
    let (offset, _) = last_lines_of(&sandbox, path, lines).await?;
    follower.seek(offset);
    let mut screen = Screen::default();
    while let Some(piece) = follower.next().await? {
        match piece {
            Piece::Data(data) => screen.write(data).await?,
            Piece::Lost(loss) => note(&loss.warning(path)),
        }
    }
    Ok(())
}

/// Reads the last lines of a file block by block, however long they are.
pub(super) struct Blocks {
    sandbox: Sandbox,
    path: String,
    offset: u64,
    end: u64,
    /// The first block, which is read at once, so that many files can be opened concurrently.
    first: Option<Vec<u8>>,
}

impl Blocks {
    pub(super) async fn of_last_lines(sandbox: Sandbox, path: &str, lines: usize) -> anyhow::Result<Self> {
        let (offset, end) = last_lines_of(&sandbox, path, lines).await?;
        let mut blocks = Self { sandbox, path: path.to_owned(), offset, end, first: None };
        blocks.first = blocks.next().await?;
        Ok(blocks)
    }

    pub(super) async fn next(&mut self) -> anyhow::Result<Option<Vec<u8>>> {
        if self.first.is_some() || self.offset >= self.end {
            return Ok(self.first.take());
        }
        let bytes = BLOCK_BYTES.min(self.end - self.offset);
        let (data, _) = self.sandbox.read_ahead(&self.path, self.offset, bytes).await?;
        self.offset += data.len() as u64;
        Ok((!data.is_empty()).then_some(data))
    }
}

/// Returns the last lines of a file, of which it reads at most `bytes_max` bytes. A cut is marked.
pub(super) async fn excerpt_of(
    sandbox: &Sandbox,
    path: &str,
    lines: usize,
    bytes_max: u64,
) -> anyhow::Result<String> {
    let start = size_of(sandbox, path).await?.saturating_sub(bytes_max);
    let (text, _) = sandbox.read_ahead(path, start, bytes_max).await?;
    Ok(excerpt(&text, start, lines))
}

/// `skipped` bytes precede the text in its file.
fn excerpt(text: &[u8], skipped: u64, lines: usize) -> String {
    if lines == 0 {
        return String::new();
    }
    match last_breaks(text.trim_suffix(b"\n"), lines) {
        Ok(at) => String::from_utf8_lossy(&text[at..]).into_owned(),
        Err(_) if skipped == 0 => String::from_utf8_lossy(text).into_owned(),
        Err(_) => format!("[{skipped} bytes skipped]\n{}", String::from_utf8_lossy(text)),
    }
}

async fn size_of(sandbox: &Sandbox, path: &str) -> anyhow::Result<u64> {
    let (_, size) = sandbox.read(path, u64::MAX >> 1).await.map_err(|error| named(error, path))?;
    Ok(size)
}

/// Returns the offset of the last `lines` lines of a file, and its current size.
pub(super) async fn last_lines_of(sandbox: &Sandbox, path: &str, lines: usize) -> anyhow::Result<(u64, u64)> {
    let end = size_of(sandbox, path).await?;
    // A file cannot have more lines than bytes, so there is no need to scan it.
    if lines as u64 >= end {
        return Ok((0, end));
    }
    let (mut begin, mut wanted) = (end, lines);
    while begin > 0 && wanted > 0 {
        let start = begin.saturating_sub(BLOCK_BYTES);
        let (block, _) = sandbox.read_ahead(path, start, begin - start).await?;
        // A trailing newline terminates the last line and does not start a new one.
        let body = if begin == end { block.trim_suffix(b"\n") } else { &block };
        match last_breaks(body, wanted) {
            Ok(at) => return Ok((start + at as u64, end)),
            Err(found) => wanted -= found,
        }
        begin = start;
    }
    Ok((begin, end))
}

/// Returns the offset after the `count`-th newline from the end, or the number of newlines if there are
/// fewer.
fn last_breaks(text: &[u8], count: usize) -> Result<usize, usize> {
    let breaks = text.iter().enumerate().rev().filter(|(_, byte)| **byte == b'\n');
    let mut found = 0;
    for (at, _) in breaks {
        found += 1;
        if found == count {
            return Ok(at + 1);
        }
    }
    Err(found)
}

/// Replaces a [`NotFound`] error with one that names the file.
fn named(error: anyhow::Error, path: &str) -> anyhow::Error {
    if error.is::<NotFound>() {
        return anyhow::anyhow!(
            "'{path}' does not exist in the sandbox: run 'mesos ls TASK' to list its files"
        );
    }
    error
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn excerpt_is_marked_only_if_a_wanted_line_is_cut() {
        assert_eq!(excerpt(b"a\nb\n", 7, 1), "b\n");
        assert_eq!(excerpt(b"a\nb\n", 7, 2), "[7 bytes skipped]\na\nb\n");
        assert_eq!(excerpt(b"a\nb\n", 0, 5), "a\nb\n");
        assert_eq!(excerpt(b"a\nb\n", 7, 0), "");
    }

    #[test]
    fn line_breaks_are_counted_from_the_end() {
        assert_eq!(last_breaks(b"a\nb\nc", 2), Ok(2));
        assert_eq!(last_breaks(b"a\nb\nc", 1), Ok(4));
        assert_eq!(last_breaks(b"a\nb\nc", 3), Err(2));
        assert_eq!(last_breaks(b"", 1), Err(0));
    }
}
