//! The protocol by which a process running as the task's user accesses the cache, which it cannot open
//! directly.
//!
//! The client sends the digest of a URI. The cache either sends the file or responds with whether it wants
//! it. If it does, the client fetches the file and sends its size and mode, and the cache responds with
//! whether it still wants it. As a result, the size need not be known in advance, a server cannot misreport
//! it, and the process with the agent's privileges never opens a user's path or contacts a server.

use std::fs::File;
use std::io::{self, Read, Write};
use std::path::Path;

use sha2::{Digest, Sha256};

use super::{Cache, Claim, Lookup, copy_exactly};
use crate::checksum::hexadecimal;
use crate::os::{self, Channel};

/// The cache's response about a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CacheResponse {
    Present,
    Wanted,
    Unwanted,
}

impl CacheResponse {
    fn send(self, mut stream: &Channel) -> io::Result<()> {
        stream.write_all(&[self as u8])
    }

    fn receive(stream: &Channel) -> io::Result<Self> {
        let [byte] = receive(stream)?;
        let known = [Self::Present, Self::Wanted, Self::Unwanted].into_iter().find(|it| *it as u8 == byte);
        known.ok_or_else(|| io::ErrorKind::InvalidData.into())
    }
}

/// The header that precedes a file's content.
struct Header {
    size: u64,
    mode: u32,
}

impl Header {
    fn of(file: &File) -> io::Result<Self> {
        let metadata = file.metadata()?;
        // The Hadoop client can also copy directories. The maximum size keeps them out of the cache.
        let size = if metadata.is_file() { metadata.len() } else { u64::MAX };
        Ok(Self { size, mode: mesos_os::mode(&metadata) })
    }

    fn send(&self, mut stream: &Channel) -> io::Result<()> {
        stream.write_all(&self.size.to_le_bytes())?;
        stream.write_all(&self.mode.to_le_bytes())
    }

    fn receive(stream: &Channel) -> io::Result<Self> {
        Ok(Self { size: u64::from_le_bytes(receive(stream)?), mode: u32::from_le_bytes(receive(stream)?) })
    }
}

fn receive<const N: usize>(mut stream: &Channel) -> io::Result<[u8; N]> {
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
    pub fn serve(&self, stream: Channel, user: &str) -> io::Result<()> {
        while let Ok(uri) = receive::<32>(&stream) {
            let key = hexadecimal(&Sha256::new().chain_update(uri).chain_update(user).finalize());
            match self.find(&key)? {
                Lookup::Present(file) => send_file(&file, &stream)?,
                Lookup::Missing(claim) => receive_file(claim, &stream)?,
                Lookup::Contended => CacheResponse::Unwanted.send(&stream)?,
            }
        }
        Ok(())
    }
}

fn send_file(file: &File, stream: &Channel) -> io::Result<()> {
    let header = Header::of(file)?;
    CacheResponse::Present.send(stream)?;
    header.send(stream)?;
    copy_exactly(file, stream, header.size)
}

fn receive_file(claim: Claim, stream: &Channel) -> io::Result<()> {
    CacheResponse::Wanted.send(stream)?;
    // A client whose fetch fails disconnects.
    let Ok(header) = Header::receive(stream) else { return Ok(()) };
    if !claim.reserve(header.size)? {
        return CacheResponse::Unwanted.send(stream);
    }
    CacheResponse::Wanted.send(stream)?;
    claim.fill(stream, header.mode)
}

/// A connection to the cache for one [`fetch`](crate::fetch()).
#[derive(Debug)]
pub struct CacheLink(Channel);

impl CacheLink {
    /// Wraps a stream whose other end is passed to [`Cache::serve`].
    pub fn new(stream: Channel) -> Self {
        Self(stream)
    }

    /// Serves `cache` from a thread of this process, for fetching as the process's own user.
    ///
    /// # Errors
    ///
    /// Fails if the channel or the thread cannot be created.
    pub fn in_process(cache: Cache) -> io::Result<Self> {
        let (server, client) = Channel::pair()?;
        std::thread::Builder::new().spawn(move || cache.serve(server, ""))?;
        Ok(Self(client))
    }

    /// Looks up `uri` and writes the file to `path` if it is cached. If the cache wants the file, the next
    /// call must be `offer`.
    pub(crate) fn lookup(&self, uri: &str, path: &Path) -> io::Result<CacheResponse> {
        (&self.0).write_all(&Sha256::digest(uri))?;
        let response = CacheResponse::receive(&self.0)?;
        if response == CacheResponse::Present {
            let header = Header::receive(&self.0)?;
            let file = File::create_new(path)?;
            mesos_os::set_file_mode(&file, header.mode)?;
            copy_exactly(&self.0, file, header.size)?;
        }
        Ok(response)
    }

    /// Offers the file to the cache. Returns `false` if the cache has no space for it.
    pub(crate) fn offer(&self, path: &Path) -> io::Result<bool> {
        let file = File::open(path)?;
        let header = Header::of(&file)?;
        header.send(&self.0)?;
        let is_wanted = CacheResponse::receive(&self.0)? == CacheResponse::Wanted;
        if is_wanted {
            copy_exactly(file, &self.0, header.size)?;
        }
        Ok(is_wanted)
    }
}

impl Drop for CacheLink {
    fn drop(&mut self) {
        os::disconnect(&self.0);
    }
}
