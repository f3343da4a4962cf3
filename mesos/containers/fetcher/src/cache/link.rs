//! The protocol by which a process running as the task's user accesses the cache, which it cannot open
//! directly.
//!
//! The client sends the digest of a URI. The cache either sends the file or responds with whether it wants
//! it. If it does, the client fetches the file and sends its size and mode, and the cache responds with
//! whether it still wants it. As a result, the size need not be known in advance, a server cannot misreport
//! it, and the process with the agent's privileges never opens a user's path or contacts a server.

use std::fs::{File, Permissions};
use std::io::{self, Read, Write};
use std::net::Shutdown;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::UnixStream;
use std::path::Path;

use sha2::{Digest, Sha256};

use super::{Cache, Claim, Found, copy_exactly};
use crate::checksum::hexadecimal;

/// The cache's response about a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Answer {
    Present,
    Wanted,
    Unwanted,
}

impl Answer {
    fn send(self, mut stream: &UnixStream) -> io::Result<()> {
        stream.write_all(&[self as u8])
    }

    fn receive(stream: &UnixStream) -> io::Result<Self> {
        let [byte] = receive(stream)?;
        let known = [Self::Present, Self::Wanted, Self::Unwanted].into_iter().find(|it| *it as u8 == byte);
        known.ok_or_else(|| io::ErrorKind::InvalidData.into())
    }
}

/// The header that precedes a file's content.
struct Head {
    size: u64,
    mode: u32,
}

impl Head {
    fn of(file: &File) -> io::Result<Self> {
        let metadata = file.metadata()?;
        // The Hadoop client can also copy directories. The maximum size keeps them out of the cache.
        let size = if metadata.is_file() { metadata.len() } else { u64::MAX };
        Ok(Self { size, mode: metadata.permissions().mode() })
    }

    fn send(&self, mut stream: &UnixStream) -> io::Result<()> {
        stream.write_all(&self.size.to_le_bytes())?;
        stream.write_all(&self.mode.to_le_bytes())
    }

    fn receive(stream: &UnixStream) -> io::Result<Self> {
        Ok(Self { size: u64::from_le_bytes(receive(stream)?), mode: u32::from_le_bytes(receive(stream)?) })
    }
}

fn receive<const N: usize>(mut stream: &UnixStream) -> io::Result<[u8; N]> {
    let mut bytes = [0; N];
    stream.read_exact(&mut bytes)?;
    Ok(bytes)
}

impl Cache {
    /// Serves the [`CacheLink`] at the other end of `stream` until it is dropped. Regardless of what the
    /// client sends, it can only read and add files of `user`. Starts no threads.
    ///
    /// # Errors
    ///
    /// Fails if the cache cannot be read or written. The client then continues without the cache.
    pub fn serve(&self, stream: UnixStream, user: &str) -> io::Result<()> {
        while let Ok(uri) = receive::<32>(&stream) {
            let key = hexadecimal(&Sha256::new().chain_update(uri).chain_update(user).finalize());
            match self.find(&key)? {
                Found::Present(file) => hand_out(&file, &stream)?,
                Found::Missing(claim) => take_in(claim, &stream)?,
                Found::Contended => Answer::Unwanted.send(&stream)?,
            }
        }
        Ok(())
    }
}

fn hand_out(file: &File, stream: &UnixStream) -> io::Result<()> {
    let head = Head::of(file)?;
    Answer::Present.send(stream)?;
    head.send(stream)?;
    copy_exactly(file, stream, head.size)
}

fn take_in(claim: Claim, stream: &UnixStream) -> io::Result<()> {
    Answer::Wanted.send(stream)?;
    // A client whose fetch fails disconnects.
    let Ok(head) = Head::receive(stream) else { return Ok(()) };
    if !claim.reserve(head.size)? {
        return Answer::Unwanted.send(stream);
    }
    Answer::Wanted.send(stream)?;
    claim.fill(stream, head.mode)
}

/// A connection to the cache for one [`fetch`](crate::fetch()).
#[derive(Debug)]
pub struct CacheLink(UnixStream);

impl CacheLink {
    /// Wraps a stream whose other end is passed to [`Cache::serve`].
    pub fn new(stream: UnixStream) -> Self {
        Self(stream)
    }

    /// Looks up `uri` and writes the file to `path` if it is cached. If the cache wants the file, the next
    /// call must be `offer`.
    pub(crate) fn ask(&self, uri: &str, path: &Path) -> io::Result<Answer> {
        (&self.0).write_all(&Sha256::digest(uri))?;
        let answer = Answer::receive(&self.0)?;
        if answer == Answer::Present {
            let head = Head::receive(&self.0)?;
            let file = File::create_new(path)?;
            file.set_permissions(Permissions::from_mode(head.mode))?;
            copy_exactly(&self.0, file, head.size)?;
        }
        Ok(answer)
    }

    /// Offers the file to the cache. Returns `false` if the cache has no space for it.
    pub(crate) fn offer(&self, path: &Path) -> io::Result<bool> {
        let file = File::open(path)?;
        let head = Head::of(&file)?;
        head.send(&self.0)?;
        let is_wanted = Answer::receive(&self.0)? == Answer::Wanted;
        if is_wanted {
            copy_exactly(file, &self.0, head.size)?;
        }
        Ok(is_wanted)
    }
}

impl Drop for CacheLink {
    fn drop(&mut self) {
        // The socket may have another descriptor, such as stdin.
        let _ = self.0.shutdown(Shutdown::Both);
    }
}
