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

/// Size of the blocks read when searching backward for the last lines of a file.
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
        let sandbox = sandbox.await?;
        let (mut offset, end) = last_lines_of(&sandbox, path, lines).await?;
        let mut screen = Screen::default();
        while offset < end {
            let (data, _) = sandbox.read_ahead(path, offset, BLOCK_BYTES.min(end - offset)).await?;
            if data.is_empty() {
                break;
            }
            offset += data.len() as u64;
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

/// Returns the offset of the last `lines` lines of a file, and its current size.
pub(super) async fn last_lines_of(sandbox: &Sandbox, path: &str, lines: usize) -> anyhow::Result<(u64, u64)> {
    let sized = sandbox.read(path, u64::MAX >> 1).await;
    let (_, end) = sized.map_err(|error| named(error, path))?;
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
    fn line_breaks_are_counted_from_the_end() {
        assert_eq!(last_breaks(b"a\nb\nc", 2), Ok(2));
        assert_eq!(last_breaks(b"a\nb\nc", 1), Ok(4));
        assert_eq!(last_breaks(b"a\nb\nc", 3), Err(2));
        assert_eq!(last_breaks(b"", 1), Err(0));
    }
}
