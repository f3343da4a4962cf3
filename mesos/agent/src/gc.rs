//! Garbage collection of sandboxes and checkpoints, in an actor separate from the agent's.

mod overflow;
mod trim;

use std::collections::{HashMap, HashSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use libprocess::metrics::{Counter, Gauge};
use libprocess::{Context, Future, Node, Pid, Process, Promise, Time};
use mesos_containerizer_api::StandaloneSandboxes;
use mesos_daemon::files::Files;
use mesos_workload::gc::{FAILURE_SPARED, Schedule, Spared, max_age};
use mesos_workload::{Garbage, Layout};
use overflow::Overflow;
use tracing::{info, warn};

use crate::disk_watch::level;
use crate::flags::AgentFlags;
use crate::metrics::{counter, gauge};
use crate::os::remove_sandbox;
use crate::process::AgentProcess;
use crate::sandbox::{detach_removed, remove_access_record};

/// The minimum time that a standalone container's exit status stays available, regardless of disk usage.
const STANDALONE_AGE_MIN: Duration = Duration::from_secs(600);

/// Garbage collector settings.
#[derive(Debug, Clone)]
pub(crate) struct GcOptions {
    /// `--gc_delay`.
    pub(crate) delay: Duration,
    /// `--gc_disk_headroom`.
    pub(crate) headroom: f64,
    /// `--disk_watch_interval`, after which a failed access to the schedule on disk is repeated.
    pub(crate) watch_interval: Duration,
    /// `--work_dir`. Nothing outside of it is ever removed.
    pub(crate) work_dir: PathBuf,
    /// The `/files` service, from which removed sandboxes are detached.
    pub(crate) files: Files,
}

/// A handle to the agent's garbage collector.
#[derive(Debug, Clone)]
pub(crate) struct GarbageCollector {
    pid: Pid<GcProcess>,
}

impl GarbageCollector {
    pub(crate) fn start(node: &Node, options: GcOptions) -> Self {
        let registry = node.metrics();
        let process = GcProcess {
            max_age: options.delay,
            options,
            schedule: Schedule::new(),
            spared: Spared::default(),
            on_idle: Vec::new(),
            aging: HashMap::new(),
            requests: 0,
            overflow: Overflow::default(),
            return_unused: Box::new(drop),
            horizon: Time::EPOCH,
            removing: HashSet::new(),
            promises: Vec::new(),
            wake: None,
            succeeded: counter(registry, "gc/path_removals_succeeded"),
            failed: counter(registry, "gc/path_removals_failed"),
            pending: gauge(registry, "gc/path_removals_pending"),
        };
        GarbageCollector { pid: node.spawn(process) }
    }

    /// Lets the agent decide which of the paths that were kept on disk are still garbage.
    pub(crate) fn consult(&self, agent: Pid<AgentProcess>) {
        self.on_reload(move |mut paths| {
            agent.tell(move |agent, _cx| {
                let in_use = agent.workload.directories_in_use();
                paths.retain(|path| !in_use.contains(path));
                agent.gc.restore(paths);
            });
        });
    }

    fn on_reload(&self, return_unused: impl Fn(Vec<PathBuf>) + Send + 'static) {
        self.pid.tell(|gc, _cx| gc.return_unused = Box::new(return_unused));
    }

    fn restore(&self, paths: Vec<PathBuf>) {
        self.pid.tell(move |gc, cx| gc.restore(cx, paths));
    }

    /// Schedules paths for removal once they are old enough. Fresh sandboxes keep their output for `spared`.
    pub(crate) fn collect(&self, garbage: Vec<Garbage>, spared: Duration) {
        self.pid.tell(move |gc, cx| gc.collect(cx, garbage, spared));
    }

    /// Removes what is too old for a disk with this usage, from 0 to 1. Resolves when no removal is in progress.
    pub(crate) fn adapt_to(&self, usage: f64) -> Future<()> {
        self.pid.ask_future(move |gc, cx| gc.adapt_to(cx, usage))
    }

    /// Removes everything but the output from the spared sandboxes, and from those of `ended` runs.
    pub(crate) fn trim(&self, ended: Vec<PathBuf>) -> Future<()> {
        self.pid.ask_future(move |gc, cx| gc.trim(cx, ended))
    }

    /// Cancels the scheduled removal of paths. The future resolves once none of them is being removed.
    pub(crate) fn keep(&self, paths: Vec<PathBuf>) -> Future<()> {
        self.pid.ask_future(move |gc, _cx| gc.keep(paths))
    }

    /// Returns the current maximum age of unused directories, which depends on disk usage.
    pub(crate) fn max_age(&self) -> Future<Duration> {
        self.pid.ask(|gc, _cx| gc.max_age)
    }

    pub(crate) fn terminate(&self) {
        self.pid.terminate();
    }
}

struct GcProcess {
    options: GcOptions,
    max_age: Duration,
    schedule: Schedule,
    /// The paths that join the schedule later.
    spared: Spared,
    /// Callers that wait until no removal is in progress.
    on_idle: Vec<Promise<()>>,
    overflow: Overflow,
    /// Passes those of the paths that are not in use to `restore`.
    return_unused: Box<dyn Fn(Vec<PathBuf>) + Send>,
    /// Paths that are due by this time are removed early, to free disk space.
    horizon: Time,
    /// Paths whose age is being looked up, with the number of the request. `keep` removes entries to cancel
    /// them.
    aging: HashMap<PathBuf, u64>,
    requests: u64,
    removing: HashSet<PathBuf>,
    /// Callers of `keep` that wait for in-progress removals to finish.
    promises: Vec<(Vec<PathBuf>, Promise<()>)>,
    wake: Option<(Time, libprocess::Timer)>,
    succeeded: Option<Counter>,
    failed: Option<Counter>,
    pending: Option<Gauge>,
}

impl Process for GcProcess {
    const ID_PREFIX: &'static str = "agent-garbage-collector";

    fn initialize(&mut self, cx: &mut Context<Self>) {
        self.clear_overflow(cx);
    }
}

impl GcProcess {
    fn collect(&mut self, cx: &mut Context<Self>, garbage: Vec<Garbage>, spared: Duration) {
        self.requests += 1;
        let request = self.requests;
        let garbage: Vec<Garbage> =
            garbage.into_iter().filter(|garbage| is_below(&garbage.path, &self.options.work_dir)).collect();
        self.aging.extend(garbage.iter().map(|garbage| (garbage.path.clone(), request)));
        // Reading file ages blocks.
        let aged = move || -> Vec<_> { garbage.into_iter().map(|it| (age(&it), it)).collect() };
        cx.run_blocking(aged, move |gc, cx, aged| {
            for (age, Garbage { path, fresh }) in aged {
                // The path may have been reused in the meantime.
                if gc.aging.get(&path) != Some(&request) {
                    continue;
                }
                gc.aging.remove(&path);
                let Some(age) = age else { continue };
                let wait = gc.options.delay.saturating_sub(age);
                info!(path = %path.display(), ?wait, "scheduling for removal");
                // How an earlier agent's tasks have ended is not known.
                let spared = if fresh { spared } else { FAILURE_SPARED.saturating_sub(age) };
                if spared.is_zero() || !path.starts_with(Layout::new(&gc.options.work_dir).agents()) {
                    gc.schedule.insert(path, cx.now() + wait);
                } else {
                    gc.schedule.keep(&path);
                    gc.spared.insert(path, cx.now() + spared, cx.now() + wait);
                }
            }
            gc.advance(cx);
        });
    }

    fn keep(&mut self, paths: Vec<PathBuf>) -> Future<()> {
        paths.iter().for_each(|path| {
            self.schedule.keep(path);
            self.spared.keep(path);
            self.aging.remove(path);
        });
        self.count();
        let busy: Vec<PathBuf> = paths.into_iter().filter(|path| self.removing.contains(path)).collect();
        if busy.is_empty() {
            return Future::ready(());
        }
        let promise = Promise::new();
        let future = promise.future();
        self.promises.push((busy, promise));
        future
    }

    /// Starts all work that is due.
    fn advance(&mut self, cx: &mut Context<Self>) {
        let horizon = self.horizon.max(cx.now());
        self.spared.release(cx.now(), &mut self.schedule);
        let due = self.schedule.take_due(horizon);
        self.remove(cx, due);
        if self.next_reload().is_some_and(|time| time <= horizon) {
            self.reload(cx);
        }
        self.spill(cx);
        self.count();
        self.rearm(cx);
        if self.removing.is_empty() {
            self.on_idle.drain(..).for_each(|promise| promise.set(()));
        }
    }

    fn rearm(&mut self, cx: &mut Context<Self>) {
        let next = [self.schedule.next(), self.spared.next(), self.next_reload()].into_iter().flatten().min();
        if next == self.wake.as_ref().map(|(time, _)| *time) {
            return;
        }
        if let Some((_, timer)) = self.wake.take() {
            timer.cancel();
        }
        if let Some(time) = next {
            let wait = time - cx.now();
            let timer = cx.delay(wait, |gc, cx| {
                gc.wake = None;
                gc.advance(cx);
            });
            self.wake = Some((time, timer));
        }
    }

    fn remove(&mut self, cx: &mut Context<Self>, paths: Vec<PathBuf>) {
        if paths.is_empty() {
            return;
        }
        self.removing.extend(paths.iter().cloned());
        let work = move || {
            let outcomes: Vec<bool> = paths.iter().map(|path| remove_tree(path)).collect();
            (paths, outcomes)
        };
        cx.run_blocking(work, |gc, cx, (paths, outcomes)| {
            for (path, removed) in paths.iter().zip(outcomes) {
                gc.removing.remove(path);
                if removed {
                    detach_removed(&gc.options.files, path);
                }
                let counter = if removed { &gc.succeeded } else { &gc.failed };
                counter.iter().for_each(Counter::inc);
            }
            gc.complete_promises();
            gc.advance(cx);
        });
    }

    /// Completes the promises whose paths are no longer being removed.
    fn complete_promises(&mut self) {
        for (busy, promise) in std::mem::take(&mut self.promises) {
            if busy.iter().any(|path| self.removing.contains(path)) {
                self.promises.push((busy, promise));
            } else {
                promise.set(());
            }
        }
    }

    fn adapt_to(&mut self, cx: &mut Context<Self>, usage: f64) -> Future<()> {
        self.max_age = max_age(self.options.delay, self.options.headroom, usage);
        self.horizon = cx.now() + self.options.delay.saturating_sub(self.max_age);
        self.overflow.has_failed = false;
        self.advance_until_idle(cx)
    }

    fn trim(&mut self, cx: &mut Context<Self>, ended: Vec<PathBuf>) -> Future<()> {
        let mut paths = self.spared.take_untrimmed();
        paths.extend(ended);
        // A directory that is about to be used again waits for this, as it does for a removal.
        paths.retain(|path| self.removing.insert(path.clone()));
        let agents = Layout::new(&self.options.work_dir).agents();
        let work = move || {
            paths.iter().for_each(|path| trim::runs_below(&agents, path));
            paths
        };
        cx.run_blocking(work, |gc, cx, paths| {
            for path in &paths {
                gc.removing.remove(path);
            }
            gc.complete_promises();
            gc.advance(cx);
        });
        self.advance_until_idle(cx)
    }

    fn advance_until_idle(&mut self, cx: &mut Context<Self>) -> Future<()> {
        let (promise, idle) = Promise::pair();
        self.on_idle.push(promise);
        self.advance(cx);
        idle
    }

    fn count(&self) {
        if let Some(gauge) = &self.pending {
            gauge.set((self.schedule.len() + self.spared.count() + self.overflow.len()) as f64);
        }
    }
}

/// Returns the retention policy for standalone sandboxes, which matches that of other sandboxes. The
/// containerizer removes them, because only it knows when a container ID is reused.
pub(crate) fn standalone_sandboxes(flags: &AgentFlags) -> StandaloneSandboxes {
    let (delay, headroom, work_dir) = (flags.gc_delay, flags.gc_disk_headroom, flags.work_dir.clone());
    StandaloneSandboxes {
        directory: work_dir.join("containers"),
        age_max: Arc::new(move || {
            let age = max_age(delay, headroom, level(&work_dir).map_or(0.0, |level| level.usage()));
            age.max(delay.min(STANDALONE_AGE_MIN))
        }),
    }
}

fn is_below(path: &Path, work_dir: &Path) -> bool {
    let inside = path.strip_prefix(work_dir).is_ok_and(|rest| {
        rest.components().next().is_some()
            && rest.components().all(|part| matches!(part, std::path::Component::Normal(_)))
    });
    if !inside {
        warn!(path = %path.display(), "not removing a path outside the work directory");
    }
    inside
}

/// Returns how long a path has been unused, or `None` if it does not exist.
fn age(garbage: &Garbage) -> Option<Duration> {
    let metadata = std::fs::symlink_metadata(&garbage.path).ok()?;
    if garbage.fresh {
        // Update the modification time so that a restarted agent can compute the age.
        if let Err(error) = mesos_os::set_modified(&garbage.path, SystemTime::now()) {
            warn!(path = %garbage.path.display(), %error, "failed to update the modification time");
        }
        return Some(Duration::ZERO);
    }
    let modified = metadata.modified().ok()?;
    Some(SystemTime::now().duration_since(modified).unwrap_or_default())
}

fn remove_tree(path: &Path) -> bool {
    match remove_sandbox(path).and_then(|()| remove_access_record(path)) {
        Ok(()) => {
            info!(path = %path.display(), "removed path");
            true
        }
        Err(error) => {
            warn!(path = %path.display(), %error, "failed to remove path");
            false
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use libprocess::Clock;
    use mesos_auth::LocalAuthorizer;
    use tempfile::TempDir;

    use super::*;

    const DAY: Duration = Duration::from_secs(24 * 3600);

    struct Fixture {
        directory: TempDir,
        node: Node,
        gc: GarbageCollector,
    }

    impl Fixture {
        async fn start() -> Self {
            let directory = TempDir::new().unwrap();
            let now = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap();
            let clock = Clock::paused(Time::EPOCH + now);
            let node = Node::builder().clock(clock).start().await.unwrap();
            let options = GcOptions {
                delay: 7 * DAY,
                headroom: 0.0,
                watch_interval: 1000 * DAY,
                work_dir: directory.path().to_owned(),
                files: Files::start(&node, Arc::new(LocalAuthorizer::default())).unwrap(),
            };
            let gc = GarbageCollector::start(&node, options);
            node.clock().settle().await;
            Fixture { directory, node, gc }
        }

        fn make(&self, name: &str) -> PathBuf {
            let path = self.directory.path().join(name);
            std::fs::create_dir_all(path.join("below")).unwrap();
            path
        }

        fn collect(&self, path: &Path) {
            self.gc.collect(vec![Garbage { path: path.to_owned(), fresh: true }], Duration::ZERO);
        }

        async fn pass(&self, duration: Duration) {
            self.node.clock().settle().await;
            self.node.clock().advance(duration).await;
        }
    }

    #[tokio::test]
    async fn path_is_removed_after_the_gc_delay() {
        let fixture = Fixture::start().await;
        let path = fixture.make("slaves/S/frameworks/F");
        fixture.collect(&path);
        fixture.pass(6 * DAY).await;
        assert!(path.exists());
        fixture.pass(DAY).await;
        assert!(!path.exists());
    }

    #[tokio::test]
    async fn full_disk_takes_old_sandboxes_and_leaves_the_output_of_a_failure() {
        let fixture = Fixture::start().await;
        let [old, failed] =
            ["old", "failed"].map(|it| fixture.make(&format!("slaves/S/frameworks/F/executors/{it}/runs/C")));
        let framework = fixture.directory.path().join("slaves/S/frameworks/F");
        std::fs::write(failed.join("stderr"), "the cause").unwrap();
        fixture.collect(&old);
        fixture.gc.collect(vec![Garbage { path: failed.clone(), fresh: true }], FAILURE_SPARED);
        fixture.pass(Duration::ZERO).await;
        fixture.gc.collect(vec![Garbage { path: framework.clone(), fresh: true }], Duration::from_secs(1));
        fixture.pass(FAILURE_SPARED / 2).await;

        fixture.gc.adapt_to(1.0).await.unwrap();
        assert!(!old.exists() && failed.join("below").exists());
        fixture.gc.trim(Vec::new()).await.unwrap();
        assert!(!failed.join("below").exists());
        assert_eq!(std::fs::read_to_string(failed.join("stderr")).unwrap(), "the cause");

        fixture.pass(FAILURE_SPARED).await;
        fixture.gc.adapt_to(1.0).await.unwrap();
        assert!(!framework.exists());
    }

    #[tokio::test]
    async fn path_with_a_future_mtime_is_kept_for_the_normal_delay() {
        let fixture = Fixture::start().await;
        let path = fixture.make("ahead");
        mesos_os::set_modified(&path, SystemTime::now() + 100 * DAY).unwrap();
        fixture.gc.collect(vec![Garbage { path: path.clone(), fresh: false }], Duration::ZERO);
        fixture.pass(6 * DAY).await;
        assert!(path.exists());
        fixture.pass(DAY).await;
        assert!(!path.exists());
    }

    #[tokio::test]
    async fn keep_cancels_removal_even_right_after_scheduling() {
        let fixture = Fixture::start().await;
        let (early, late) = (fixture.make("early"), fixture.make("late"));
        fixture.collect(&early);
        fixture.gc.keep(vec![early.clone()]).await.unwrap();
        fixture.collect(&late);
        fixture.pass(DAY).await;
        fixture.gc.keep(vec![late.clone()]).await.unwrap();
        fixture.pass(10 * DAY).await;
        assert!(early.exists() && late.exists());
    }

    /// Schedules more paths than are kept in memory. They have not been used for a week when they are read again.
    async fn overfilled(fixture: &Fixture) -> Vec<PathBuf> {
        let gc = fixture.gc.clone();
        fixture.gc.on_reload(move |mut paths| {
            paths.retain(|path| !path.ends_with("reused"));
            gc.restore(paths);
        });
        let numbers = (0..2 * overflow::BATCH_SIZE).map(|number| number.to_string());
        let paths: Vec<_> =
            numbers.chain(["reused".into()]).map(|it| fixture.directory.path().join(it)).collect();
        paths.iter().for_each(|path| std::fs::create_dir(path).unwrap());
        fixture.gc.collect(
            paths.iter().map(|path| Garbage { path: path.clone(), fresh: true }).collect(),
            Duration::ZERO,
        );
        fixture.pass(DAY).await;
        paths
    }

    async fn lengths(fixture: &Fixture) -> (usize, usize) {
        fixture.gc.pid.ask(|gc, _cx| (gc.schedule.len(), gc.overflow.len())).await.unwrap()
    }

    #[tokio::test]
    async fn long_schedule_is_kept_on_disk_and_spares_reused_paths() {
        let fixture = Fixture::start().await;
        let paths = overfilled(&fixture).await;
        assert_eq!(lengths(&fixture).await, (overflow::BATCH_SIZE + 1, overflow::BATCH_SIZE));
        assert!(paths.iter().all(|path| path.exists()));
        // The file system does not follow the paused clock.
        paths.iter().for_each(|path| mesos_os::set_modified(path, SystemTime::now() - 7 * DAY).unwrap());
        fixture.gc.keep(vec![fixture.directory.path().join("reused")]).await.unwrap();
        fixture.pass(6 * DAY).await;
        fixture.pass(Duration::ZERO).await;
        let left: Vec<_> = paths.iter().filter(|path| path.exists()).collect();
        assert_eq!(left, [&fixture.directory.path().join("reused")]);
        assert_eq!(lengths(&fixture).await, (0, 0));
        assert_eq!(fixture.directory.path().join("meta/gc").read_dir().unwrap().count(), 0);
    }

    #[tokio::test]
    async fn long_schedule_stays_in_memory_if_it_cannot_be_written() {
        let fixture = Fixture::start().await;
        std::fs::write(fixture.directory.path().join("meta"), "").unwrap();
        let paths = overfilled(&fixture).await;
        assert_eq!(lengths(&fixture).await, (2 * overflow::BATCH_SIZE, 0));
        fixture.pass(7 * DAY).await;
        assert_eq!(paths.iter().filter(|path| path.exists()).count(), 1);
    }

    #[tokio::test]
    async fn nothing_outside_of_the_work_directory_is_removed() {
        let fixture = Fixture::start().await;
        let other = TempDir::new().unwrap();
        let sneaky = fixture.directory.path().join("..").join(other.path().file_name().unwrap());
        for path in [other.path(), fixture.directory.path(), &sneaky] {
            fixture.collect(path);
        }
        fixture.pass(10 * DAY).await;
        assert!(other.path().exists() && fixture.directory.path().exists());
    }
}
