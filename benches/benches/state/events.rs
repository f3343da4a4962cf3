//! Event delivery to 1,000 subscribers.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use bars::Limit;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::runtime::Runtime;
use tokio::sync::mpsc;

use crate::cluster;
use crate::master::{Master, raise_open_file_limit};
use crate::updates::{RATE, WINDOW};

/// Few agents are needed, since only the event rate matters.
const AGENTS: usize = 10;

/// Active subscriber counts, compared to get the marginal cost of a subscriber. `MANY` stalled subscribers
/// are then added.
const FEW: usize = 50;
const MANY: usize = 500;

/// One in this many active subscribers records event latency. It is prime, so the sample covers all of the
/// master's flush batches.
const SAMPLED_ONE_IN: usize = 23;

/// Read size of a subscriber.
const BUFFER_BYTES: usize = 16 << 10;

/// Limit on CPU time per subscriber and event, in microseconds.
const MICROS_PER_SUBSCRIBER_MAX: f64 = 8.0;

/// Latency limits, in milliseconds.
const DELAY_P99_MAX: f64 = 50.0;
const UPDATE_P99_MAX: f64 = 15.0;

/// 1.5 times the sum of the shared 64 MiB event buffer and 100 KiB per connection.
const MIB_MAX: f64 = 1.5 * (64.0 + (2 * MANY) as f64 * 0.1);

pub(crate) fn measure(quick: bool) -> Vec<String> {
    raise_open_file_limit();
    let scaled = |count: usize| if quick { count / 25 } else { count };
    let seconds = if quick { 1 } else { 10 };
    let mut master = Master::start(AGENTS);
    let memory = master.peak_memory();
    let runtime = Runtime::new().expect("failed to start the runtime");
    runtime.block_on(async {
        let columns = ["CPU us/event", "update p99, ms", "event p99, ms", "more MiB"];
        println!("{:<14}{}", "subscribers", columns.map(|column| format!("{column:>16}")).concat());
        let mut subscribers = Subscribers::new(&mut master);
        subscribers.add(scaled(FEW), true).await;
        let few = subscribers.figures(seconds).await;
        subscribers.add(scaled(MANY) - scaled(FEW), true).await;
        let many = subscribers.figures(seconds).await;
        subscribers.add(scaled(MANY), false).await;
        let all = subscribers.figures(seconds).await;
        let each = (many.micros - few.micros) / (scaled(MANY) - scaled(FEW)) as f64;
        println!("Each additional subscriber costs {each:.2} us per event.");
        vec![
            Limit::AtMost(MICROS_PER_SUBSCRIBER_MAX).bar("state/events/us_per_subscriber", each),
            Limit::AtMost(UPDATE_P99_MAX).bar("state/events/update_p99_ms", all.update),
            Limit::AtMost(DELAY_P99_MAX).bar("state/events/delay_p99_ms", all.delay),
            Limit::AtMost(MIB_MAX).bar("state/events/mib", subscribers.master.peak_memory() - memory),
        ]
    })
}

struct Figures {
    /// Master CPU time per event.
    micros: f64,
    /// 99th percentile of the time until an update is forwarded to its scheduler, in milliseconds.
    update: f64,
    /// 99th percentile of the time until a subscriber reads the update, in milliseconds.
    delay: f64,
}

struct Subscribers<'a> {
    master: &'a mut Master,
    memory: f64,
    count: usize,
    /// Subscribers that never read, held to keep their connections open.
    stalled: Vec<TcpStream>,
    latency_receiver: mpsc::UnboundedReceiver<f64>,
    latency_sender: mpsc::UnboundedSender<f64>,
    /// Whether latencies are being recorded.
    recording: Arc<AtomicBool>,
}

impl<'a> Subscribers<'a> {
    fn new(master: &'a mut Master) -> Self {
        let (latency_sender, latency_receiver) = mpsc::unbounded_channel();
        let memory = master.peak_memory();
        Self {
            master,
            memory,
            count: 0,
            stalled: Vec::new(),
            latency_receiver,
            latency_sender,
            recording: Arc::default(),
        }
    }

    async fn add(&mut self, count: usize, read: bool) {
        for _ in 0..count {
            let stream = subscribe(&self.master.address).await;
            // Wait until the initial state starts to arrive, so that it is not measured.
            stream.readable().await.expect("the master did not respond");
            self.count += 1;
            if !read {
                self.stalled.push(stream);
            } else if self.count % SAMPLED_ONE_IN == 1 {
                tokio::spawn(watch(stream, self.latency_sender.clone(), Arc::clone(&self.recording)));
            } else {
                tokio::spawn(drain(stream));
            }
        }
    }

    async fn figures(&mut self, seconds: u32) -> Figures {
        self.recording.store(true, Ordering::Relaxed);
        let (cpu, started) = (self.master.cpu(), cluster::now());
        tokio::time::sleep(Duration::from_secs(seconds.into())).await;
        let cpu = self.master.cpu() - cpu;
        self.recording.store(false, Ordering::Relaxed);
        let mut delays = Vec::new();
        while let Ok(delay) = self.latency_receiver.try_recv() {
            delays.push(delay * 1e3);
        }
        delays.sort_by(f64::total_cmp);
        let delay = delays.get(delays.len() * 99 / 100).copied().unwrap_or(f64::NAN);
        let micros = cpu.as_secs_f64() * 1e6 / f64::from(RATE * seconds);
        let memory = self.master.peak_memory() - self.memory;
        // The first window may begin late.
        let windows = ((RATE * seconds) as usize / WINDOW).saturating_sub(1).max(1);
        let update = (0..windows).map(|_| self.master.update_latency(started).p99 / 1e3).fold(0.0, f64::max);
        println!("{:<14}{micros:>16.1}{update:>16.2}{delay:>16.2}{memory:>16.1}", self.count);
        Figures { micros, update, delay }
    }
}

async fn subscribe(address: &str) -> TcpStream {
    const CALL: &str = r#"{"type":"SUBSCRIBE"}"#;
    let mut stream = TcpStream::connect(address).await.expect("failed to connect to the master");
    let request = format!(
        "POST /api/v1 HTTP/1.1\r\nHost: master\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\r\n{CALL}",
        CALL.len()
    );
    stream.write_all(request.as_bytes()).await.expect("failed to send the request");
    stream
}

async fn drain(mut stream: TcpStream) {
    let mut buffer = vec![0; BUFFER_BYTES];
    while !matches!(stream.read(&mut buffer).await, Ok(0) | Err(_)) {}
}

/// Records the delivery latency of each update.
async fn watch(
    mut stream: TcpStream,
    latency_sender: mpsc::UnboundedSender<f64>,
    recording: Arc<AtomicBool>,
) {
    const KEY: &[u8] = br#""timestamp":"#;
    // The initial state contains the timestamps of earlier updates.
    let (mut text, subscribed) = (Vec::with_capacity(BUFFER_BYTES), cluster::now());
    while !matches!(stream.read_buf(&mut text).await, Ok(0) | Err(_)) {
        let now = cluster::now();
        let mut read = 0;
        while let Some(at) = text[read..].windows(KEY.len()).position(|window| window == KEY) {
            let begin = read + at + KEY.len();
            let Some(length) = text[begin..].iter().position(|byte| matches!(byte, b',' | b'}')) else {
                break;
            };
            let sent = std::str::from_utf8(&text[begin..begin + length])
                .ok()
                .and_then(|text| text.parse::<f64>().ok());
            read = begin + length;
            if let Some(sent) = sent.filter(|sent| *sent >= subscribed && recording.load(Ordering::Relaxed)) {
                // Sending fails only once the benchmark is over.
                let _ = latency_sender.send(now - sent);
            }
        }
        // Keep the tail, which may hold the start of the next timestamp.
        let keep = (KEY.len() + 32).min(text.len() - read);
        let rest = text.len() - keep;
        text.drain(..read.max(rest));
    }
}
