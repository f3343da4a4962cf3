//! Testing timers and timeouts with virtual time. On a paused clock a week passes instantly, nothing sleeps,
//! and every run is deterministic.
//!
//! ```text
//! cargo run --example virtual_time
//! cargo test --example virtual_time
//! ```

use std::error::Error;
use std::time::Duration;

use libprocess::{Clock, Context, Node, Pid, Process, Time, Timer};

/// A screen that locks after an idle timeout, then issues a reminder once a day.
struct Screen {
    idle_max: Duration,
    locks: Option<Timer>,
    locked_at: Option<Time>,
    reminders: u32,
}

const DAY: Duration = Duration::from_secs(24 * 60 * 60);

impl Process for Screen {
    fn initialize(&mut self, cx: &mut Context<Self>) {
        self.touch(cx);
    }
}

impl Screen {
    fn new(idle_max: Duration) -> Self {
        Self { idle_max, locks: None, locked_at: None, reminders: 0 }
    }

    /// Restarts the idle timer.
    fn touch(&mut self, cx: &mut Context<Self>) {
        if let Some(timer) = self.locks.take() {
            timer.cancel();
        }
        self.locked_at = None;
        self.locks = Some(cx.delay(self.idle_max, Self::lock));
    }

    fn lock(&mut self, cx: &mut Context<Self>) {
        self.locked_at = Some(cx.now());
        cx.delay(DAY, Self::remind);
    }

    fn remind(&mut self, cx: &mut Context<Self>) {
        if self.locked_at.is_some() {
            self.reminders += 1;
            cx.delay(DAY, Self::remind);
        }
    }
}

/// Starts a screen on a node with a paused clock.
async fn screen() -> Result<(Clock, Node, Pid<Screen>), Box<dyn Error>> {
    let clock = Clock::paused(Time::EPOCH);
    let node = Node::builder().clock(clock.clone()).start().await?;
    let screen = node.spawn(Screen::new(Duration::from_secs(300)));
    // Wait until the actor is idle. Otherwise the clock could advance before the timer is set.
    clock.settle().await;
    Ok((clock, node, screen))
}

#[tokio::main]
async fn main() -> Result<(), Box<dyn Error>> {
    let (clock, node, screen) = screen().await?;
    let ask = async || screen.ask(|screen, _cx| (screen.locked_at, screen.reminders)).await;

    clock.advance(Duration::from_secs(299)).await;
    println!("after 299 s:      {:?}", ask().await?);
    screen.tell(Screen::touch);
    clock.settle().await;
    clock.advance(Duration::from_secs(299)).await;
    println!("touched, 299 s:   {:?}", ask().await?);
    clock.advance(Duration::from_secs(1)).await;
    println!("one second more:  {:?}", ask().await?);
    // Every timer that falls due during the advance fires, in order.
    clock.advance(7 * DAY).await;
    println!("a week later:     {:?}", ask().await?);

    node.shutdown().await;
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn touched_screen_stays_unlocked() {
        let (clock, node, screen) = screen().await.unwrap();
        for _ in 0..100 {
            clock.advance(Duration::from_secs(299)).await;
            assert_eq!(screen.ask(|screen, _cx| screen.locked_at).await, Ok(None));
            screen.tell(Screen::touch);
            clock.settle().await;
        }
        node.shutdown().await;
    }
}
