//! Readers that never pause.

use std::process::ExitCode;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

use bars::{Limit, median};
use bench_support::child::{self, Child};
use nix::sched::{CpuSet, sched_setaffinity};
use nix::sys::signal::Signal;
use nix::unistd::Pid;

use crate::client::{Client, Question};
use crate::cluster;
use crate::master::{Handling, Master};

/// What this program is called with to be the readers; the address of the master follows.
pub(crate) const FLAG: &str = "--pollers";

const POLLERS: usize = 16;

/// `/health` is asked so often, with such pauses.
const CHECKS: usize = 200;
const PAUSE: Duration = Duration::from_millis(4);

/// The 99th percentile of status updates and of `/health` under polling, in milliseconds.
const P99_MAX: f64 = 20.0;

/// With and without them takes turns so often: what else the machine does shows in the slowest of a hundred first.
const ROUNDS: usize = 11;

/// So often the readers tell how many bytes they have read.
const TELLING_PAUSE: Duration = Duration::from_millis(200);
static READ: AtomicUsize = AtomicUsize::new(0);

pub(crate) fn measure(master: &mut Master, quick: bool) -> Vec<String> {
    let mut pollers = Child::start([FLAG, &master.address]);
    // All of them have read the state once.
    pollers.line();
    let mut seconds = 0.0;
    let mut turn = |signal| {
        pollers.signal(signal);
        let begun = cluster::now();
        let figures = (health(master), master.handling(cluster::now()));
        if signal == Signal::SIGCONT {
            seconds += cluster::now() - begun;
        }
        figures
    };
    let rounds = (0..if quick { 1 } else { ROUNDS }).map(|_| (turn(Signal::SIGSTOP), turn(Signal::SIGCONT)));
    let (alone, polled): (Vec<_>, Vec<_>) = rounds.unzip();
    let rate = bytes_read(&mut pollers) / 1e9 / seconds;
    println!("{:<14}{:>12}{:>12}{:>16}", "readers", "update, us", "its p99", "/health p99, ms");
    let [_, (health, polled)] = [(0, alone), (POLLERS, polled)].map(|(readers, rounds)| {
        let (health, handling): (Vec<f64>, Vec<Handling>) = rounds.into_iter().unzip();
        let (health, Handling { median, p99 }) = (median(health), Handling::median_of(&handling));
        let each: Vec<String> = handling.iter().map(|round| format!("{:.0}", round.p99)).collect();
        println!(
            "{readers:<14}{median:>12.0}{p99:>12.0}{health:>16.3}   p99 of each round: {}",
            each.join(" ")
        );
        (health, p99)
    });
    println!("Together they have read {rate:.2} GB a second.\n");
    vec![
        Limit::AtMost(P99_MAX).bar("state/polled/health_p99_ms", health),
        Limit::AtMost(P99_MAX).bar("state/polled/update_p99_ms", polled / 1e3),
    ]
}

/// How much the readers have read by now, after their first answers.
fn bytes_read(pollers: &mut Child) -> f64 {
    let now = cluster::now();
    loop {
        let line = pollers.line();
        let (time, bytes) = line.split_once(' ').expect("it prints two numbers");
        if time.parse::<f64>().expect("it is a time") >= now {
            return bytes.parse().expect("it is a number");
        }
    }
}

/// The 99th percentile of the milliseconds that `/health` takes.
fn health(master: &Master) -> f64 {
    let mut client = Client::connect(&master.address);
    let mut check = || {
        thread::sleep(PAUSE);
        let begun = Instant::now();
        client.ask(&Question::get("/health"));
        begun.elapsed().as_secs_f64() * 1e3
    };
    let mut took: Vec<f64> = (0..CHECKS).map(|_| check()).collect();
    took.sort_by(f64::total_cmp);
    took[CHECKS * 99 / 100]
}

/// Reads the state again and again, on one core and behind everybody else, until standard input ends.
pub(crate) fn child(arguments: &[String]) -> ExitCode {
    let address = arguments.iter().skip_while(|argument| *argument != FLAG).nth(1);
    let address = address.expect("the address of the master follows").clone();
    // The threads below have what this one has.
    stout::give_way();
    let mut core = CpuSet::new();
    core.set(thread::available_parallelism().map_or(0, |cores| cores.get() - 1))
        .expect("there is such a core");
    sched_setaffinity(Pid::from_raw(0), &core).expect("the core is there");
    let (read, has_read) = mpsc::channel();
    for _ in 0..POLLERS {
        let (address, read) = (address.clone(), read.clone());
        thread::spawn(move || {
            let mut client = Client::connect(&address);
            client.ask(&Question::get("/state"));
            read.send(()).expect("somebody counts");
            loop {
                READ.fetch_add(client.ask(&Question::get("/state")), Ordering::Relaxed);
            }
        });
    }
    has_read.iter().take(POLLERS).for_each(drop);
    println!("reading");
    thread::spawn(|| {
        loop {
            thread::sleep(TELLING_PAUSE);
            println!("{} {}", cluster::now(), READ.load(Ordering::Relaxed));
        }
    });
    child::serve(async {})
}
