//! Baseline that transfers the same bytes without encoding or parsing them.

use libprocess::http::encode_message;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};

use super::{NAME, body};
use crate::local::runtime;
use crate::measure::{Sample, Stopwatch};

const CHUNK_BYTES: usize = 64 << 10;

pub(super) fn measure(count: u64) -> Sample {
    let runtime = runtime();
    runtime.block_on(async {
        let bytes: Vec<u8> = (0..count)
            .flat_map(|number| {
                encode_message("source(1)@127.0.0.1:40000", "receiver(1)", NAME, &body(number))
            })
            .collect();
        let total = bytes.len();
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("failed to bind on loopback");
        let address = listener.local_addr().expect("the listener is bound");
        let reading = tokio::spawn(async move {
            let (mut stream, _) = listener.accept().await.expect("failed to accept a connection");
            let mut chunk = vec![0; CHUNK_BYTES];
            let mut read = 0;
            while read < total {
                let count = stream.read(&mut chunk).await.expect("failed to read from the sender");
                assert_ne!(count, 0, "the stream closed before the last message");
                read += count;
            }
            read
        });
        let mut stream = TcpStream::connect(address).await.expect("failed to connect");

        let watch = Stopwatch::start();
        let writing = tokio::spawn(async move {
            for chunk in bytes.chunks(CHUNK_BYTES) {
                stream.write_all(chunk).await.expect("failed to write to the reader");
            }
            stream
        });
        assert_eq!(reading.await.expect("the reader panicked"), total);
        let sample = watch.stop(count);
        drop(writing.await);
        sample
    })
}
