//! The output of a task as one line of JSON, which is printed while the file is read.

use anyhow::Result;
use serde_json::Value;

use crate::commands::files::Blocks;
use crate::output::{Stream, write};

pub(super) async fn print(task: &str, file: &str, mut blocks: Blocks) -> Result<()> {
    write(Stream::Out, format!("{{\"task_id\":{},\"{file}\":\"", Value::from(task)).into()).await?;
    let mut escaper = Escaper::default();
    let outcome = loop {
        match blocks.next().await {
            Ok(Some(block)) => write(Stream::Out, escaper.push(&block).into()).await?,
            end => break end.map(drop),
        }
    };
    // The line is completed after an error too, so that those of other tasks stay readable.
    write(Stream::Out, format!("{}\"}}\n", escaper.finish()).into()).await?;
    outcome
}

/// Turns blocks of bytes into the contents of a JSON string.
#[derive(Default)]
struct Escaper {
    /// The start of a character that the next block may complete.
    unfinished: Vec<u8>,
}

impl Escaper {
    fn push(&mut self, block: &[u8]) -> String {
        let mut text = [&self.unfinished, block].concat();
        let unfinished = text.utf8_chunks().last().map_or(0, |chunk| chunk.invalid().len());
        self.unfinished = text.split_off(text.len() - unfinished);
        escape(&text)
    }

    fn finish(self) -> String {
        escape(&self.unfinished)
    }
}

fn escape(text: &[u8]) -> String {
    let quoted = Value::from(String::from_utf8_lossy(text)).to_string();
    quoted[1..quoted.len() - 1].to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_the_same_however_it_is_split() {
        let text = b"\"a\xe2\x82\xac\xff\n\xf0\x9f";
        for size in 1..text.len() {
            let mut escaper = Escaper::default();
            let escaped: String = text.chunks(size).map(|block| escaper.push(block)).collect();
            assert_eq!(escaped + &escaper.finish(), "\\\"a\u{20ac}\u{fffd}\\n\u{fffd}");
        }
    }
}
