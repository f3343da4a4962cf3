//! How a process with a user's rights uses the cache, which it cannot open.
//!
//! It asks with the digest of a URI. The cache sends the file, or says whether it wants it. If so, the process fetches it and
//! tells its size and mode, and the cache says whether it still wants it. So no size has to be known in advance, no server
//! can lie about one, and what has the agent's rights never opens a path of a user, or speaks to a server.

use std::fs::{File, Permissions};
use std::io::{self, Read, Write};
use std::net::Shutdown;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::UnixStream;
use std::path::Path;

use sha2::{Digest, Sha256};

use super::{Cache, Claim, Found, copy_exactly};
use crate::checksum::hexadecimal;

/// What the cache says about a file.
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

/// What comes before the content of a file.
struct Head {
    size: u64,
    mode: u32,
}

impl Head {
    fn of(file: &File) -> io::Result<Self> {
        let metadata = file.metadata()?;
        // Hadoop's client copies directories, too, for which no cache has room.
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
    /// Answers the [`CacheLink`] at the other end of `stream` until that is dropped. Whatever it says, it reads and adds
    /// only files of `user`. No thread is started.
    ///
    /// # Errors
    ///
    /// When the cache cannot be read or written. The other end goes on without it.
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
    // Who fails to fetch goes away.
    let Ok(head) = Head::receive(stream) else { return Ok(()) };
    if !claim.reserve(head.size)? {
        return Answer::Unwanted.send(stream);
    }
    Answer::Wanted.send(stream)?;
    claim.fill(stream, head.mode)
}

/// The way to a cache, for one [`fetch`](crate::fetch()).
#[derive(Debug)]
pub struct CacheLink(UnixStream);

impl CacheLink {
    /// Over a stream whose other end is [served](Cache::serve).
    pub fn new(stream: UnixStream) -> Self {
        Self(stream)
    }

    /// A file that is present is written to `path`; one that is wanted must be offered next.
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

    /// False if there is no room for it.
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
        // There may be another descriptor of it, such as the standard input.
        let _ = self.0.shutdown(Shutdown::Both);
    }
}
