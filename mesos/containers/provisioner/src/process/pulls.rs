//! Image pulls in flight.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use libprocess::{Context, Future, Pid, Promise};
use mesos_images::{Credentials, ImageName, LayerId, Platform, Source};
use tokio::sync::oneshot;
use tracing::{info, warn};

use super::{Container, ProvisionerProcess, RootfsRequest, Rules};
use crate::pull::{Origin, Progress, Pulled, Request};
use crate::puller::{self, PullerError};
use crate::store::{Record, Store};
use crate::unpack::Budget;
use crate::{Options, ProvisionError};

/// The key by which pulls are deduplicated. It includes the credentials, so that a caller cannot obtain an
/// image through another caller's access.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct PullKey {
    pub(super) name: ImageName,
    pub(super) credentials: Option<Credentials>,
    pub(super) rules: Rules,
}

/// An image that is being pulled.
pub(super) struct Pull {
    /// Distinguishes this pull from a later pull of the same image after this one is canceled.
    number: u64,
    waiters: Vec<RootfsRequest>,
    /// Empty until the puller has reported them.
    pub(super) layers: BTreeSet<LayerId>,
    pub(super) progress: Progress,
    /// Cancels the pull when dropped.
    _cancel_on_drop: oneshot::Sender<()>,
}

/// What the attempts of one pull share.
struct Attempts {
    pid: Pid<ProvisionerProcess>,
    options: Arc<Options>,
    store: Store,
    key: PullKey,
    number: u64,
    canceled: oneshot::Receiver<()>,
}

impl Attempts {
    /// Runs the puller in a new staging directory.
    async fn run(&mut self, request: Request) -> Result<Pulled, PullerError> {
        let (pid, key, number, store) = (&self.pid, &self.key, self.number, self.store.clone());
        let staging = pid.node().run_blocking(move || store.stage()).await?.map_err(PullerError::Staging)?;
        let request = Request { staging: staging.path().to_owned(), ..request };
        let report = |progress| {
            let key = key.clone();
            pid.tell(move |p, _cx| p.record_progress(&key, number, progress));
        };
        let admit = |layers| {
            let key = key.clone();
            let admitted = pid.ask_future(move |p, _cx| p.admit(key, number, layers));
            async { admitted.await.unwrap_or(false) }
        };
        let pulled = tokio::select! {
            pulled = puller::pull(&self.options, request, admit, report) => pulled,
            _ = &mut self.canceled => Err(PullerError::Canceled),
        };
        let _ = pid.node().run_blocking(move || staging.clean()).await;
        pulled
    }
}

impl ProvisionerProcess {
    /// Adds a waiter to the pull of an image. If that is new, returns its number and the signal of its cancellation.
    fn join_pull(&mut self, key: &PullKey, waiter: RootfsRequest) -> Option<(u64, oneshot::Receiver<()>)> {
        if let Some(pull) = self.pulls.get_mut(key) {
            pull.waiters.push(waiter);
            return None;
        }
        self.pull_count += 1;
        let (number, (wanted, canceled)) = (self.pull_count, oneshot::channel());
        let pull = Pull {
            number,
            waiters: vec![waiter],
            layers: BTreeSet::new(),
            progress: Progress::default(),
            _cancel_on_drop: wanted,
        };
        self.pulls.insert(key.clone(), pull);
        Some((number, canceled))
    }

    /// Stores an image under a second name without asking the registry, and then creates a root file system from it.
    /// With a record of its own, the name outlives a new pull or a prune of the first one.
    pub(super) fn copy_record(
        &mut self,
        cx: &mut Context<Self>,
        key: PullKey,
        waiter: RootfsRequest,
        record: Record,
    ) {
        let Some((number, _)) = self.join_pull(&key, waiter) else { return };
        self.keep_layers(&key, &record.layers);
        let login = self.own_logins(&key).into_iter().find(|login| record.holders.contains(login));
        self.store_record(cx, key, number, Pulled { login, ..as_pulled(record) });
    }

    /// Protects the layers of a stored image from pruning while a pull relies on them.
    fn keep_layers(&mut self, key: &PullKey, layers: &[LayerId]) {
        if let Some(pull) = self.pulls.get_mut(key) {
            pull.layers = layers.iter().cloned().collect();
        }
    }

    /// Pulls an image, or joins a pull in flight, and then creates a root file system from it.
    pub(super) fn pull(&mut self, cx: &mut Context<Self>, key: PullKey, waiter: RootfsRequest) {
        let Some((number, canceled)) = self.join_pull(&key, waiter) else { return };
        info!(image = %key.name, "pulling image");
        let timer = self.metrics.as_ref().map(|metrics| metrics.pull.start());
        let (options, store) = (self.options.clone(), self.store.clone());
        let origin = self.origin(&key);
        let (reusable, own_logins) = (self.reusable_layers(&key), self.own_logins(&key));
        // Layers cannot be acquired during a prune.
        let is_reusable = |record: &&Record| {
            !self.retiring
                && record.runtime.stop_signal.is_some()
                && record.id_mapping == self.options.id_mapping
        };
        let stored = self.contents.images.get(&key.name).filter(is_reusable).cloned().map(as_pulled);
        if let Some(stored) = &stored {
            self.keep_layers(&key, &stored.layers);
        }
        self.measure();
        let limits = options.limits;
        let request = Request {
            image: key.name.clone(),
            origin,
            platform: Platform::of_this_program(),
            store: store.path().to_owned(),
            staging: PathBuf::new(),
            stall_timeout: options.stall_timeout,
            budget: Budget::new(limits.entries_max, limits.bytes_max),
            downloads_max: limits.downloads_max,
            memory_max: limits.memory_max,
            id_mapping: options.id_mapping.clone(),
            stored,
            reusable,
            own_logins,
        };
        let mut attempts = Attempts { pid: cx.pid(), options, store, key: key.clone(), number, canceled };
        let job = async move {
            match attempts.run(request.clone()).await {
                Err(error) if error.is_out_of_space() => {
                    info!(image = %attempts.key.name, "making room for an image");
                    // A failure is logged, and the second attempt then reports the full disk.
                    let _ = attempts.pid.ask_future(ProvisionerProcess::make_room).await;
                    attempts.run(request).await
                }
                pulled => pulled,
            }
        };
        cx.run(job, move |p, cx, pulled| {
            if let Some(timer) = timer {
                timer.stop();
            }
            p.pulled(cx, key, number, pulled);
            p.measure();
        });
    }

    fn record_progress(&mut self, key: &PullKey, number: u64, progress: Progress) {
        if let Some(pull) = self.pulls.get_mut(key).filter(|pull| pull.number == number) {
            pull.progress = progress;
            self.measure();
        }
    }

    fn origin(&self, key: &PullKey) -> Origin {
        let servers = match &self.options.source {
            Source::Directory(directory) => return Origin::Directory(directory.clone()),
            source => self.options.registries.endpoints(key.name.registry(), source),
        };
        let attempts = servers.into_iter().flat_map(|server| {
            let logins = self.options.credentials.logins_to_try(&server.host, key.credentials.as_ref());
            logins.into_iter().map(move |login| (server.clone(), login))
        });
        Origin::Registry(attempts.collect())
    }

    /// Protects a pull's layers from pruning. Resolves once no concurrent prune can remove them.
    fn admit(&mut self, key: PullKey, number: u64, layers: Vec<LayerId>) -> Future<bool> {
        if self.retiring {
            let (promise, admitted) = Promise::pair();
            self.waiting.push(Box::new(move |p, _cx| promise.associate(p.admit(key, number, layers))));
            return admitted;
        }
        let pull = self.pulls.get_mut(&key).filter(|pull| pull.number == number);
        let Some(pull) = pull else { return Future::ready(false) };
        pull.layers = layers.into_iter().collect();
        Future::ready(true)
    }

    /// Removes and returns a finished pull, unless a later pull has replaced it.
    fn take_pull(&mut self, key: &PullKey, number: u64) -> Option<Pull> {
        self.pulls.get(key).filter(|pull| pull.number == number)?;
        self.pulls.remove(key)
    }

    fn pulled(
        &mut self,
        cx: &mut Context<Self>,
        key: PullKey,
        number: u64,
        pulled: Result<Pulled, PullerError>,
    ) {
        let mut pulled = match pulled {
            Ok(pulled) => pulled,
            Err(error) => {
                let problem = stout::error::chain(&error);
                let Some(pull) = self.take_pull(&key, number) else { return };
                warn!(image = %key.name, %problem, "failed to pull image");
                let error = Arc::new(error);
                // An image whose ID mapping is unknown is better than none.
                let stored = self.contents.images.get(&key.name);
                let is_stored = stored.is_some_and(|record| self.can_serve(&key, record));
                for waiter in pull.waiters {
                    if is_stored && waiter.accepts_stored {
                        self.serve(cx, key.clone(), waiter);
                        continue;
                    }
                    let image = key.name.to_string();
                    waiter.promise.fail(ProvisionError::Pull { image, source: error.clone() });
                    self.finish_operation(cx, &waiter.container);
                }
                return;
            }
        };
        // An image without a configuration has no stop signal either.
        pulled.runtime.stop_signal.get_or_insert_default();
        self.store_record(cx, key, number, pulled);
    }

    /// Records an image whose layers are in the store, and serves those who wait for it.
    fn store_record(&mut self, cx: &mut Context<Self>, key: PullKey, number: u64, pulled: Pulled) {
        let holders = self.holders_after(&key, &pulled);
        let now = cx.now().as_secs_f64();
        let record = Record {
            name: key.name.clone(),
            digest: pulled.digest,
            name_digest: pulled.name_digest,
            layers: pulled.layers,
            runtime: pulled.runtime,
            holders,
            id_mapping: self.options.id_mapping.clone(),
            pulled: now,
            last_used: now,
            pull: number,
        };
        info!(image = %key.name, new_layers = pulled.new.len(), "pulled image");
        self.contents.layers.extend(pulled.new);
        if self.pulls.get(&key).is_none_or(|pull| pull.number != number) {
            return; // The pull was canceled, so its layers may have been pruned.
        }
        let (store, written) = (self.store.clone(), record.clone());
        cx.run_blocking(
            move || store.put_image(&written),
            move |p, cx, written| {
                if let Err(error) = written {
                    // The image remains usable until the agent restarts.
                    warn!(image = %record.name, %error, "failed to write the image record");
                }
                // The pull has protected the layers so far. From here on, the image and its containers do.
                let Some(pull) = p.take_pull(&key, number) else { return };
                if p.contents.images.get(&key.name).is_none_or(|current| current.pull < number) {
                    p.contents.images.insert(key.name.clone(), record);
                }
                p.measure();
                for waiter in pull.waiters {
                    p.serve(cx, key.clone(), waiter);
                }
            },
        );
    }

    /// Removes and returns a container's pending requests, canceling any pull that has no requests left.
    pub(super) fn withdraw(&mut self, container: &Container) -> Vec<RootfsRequest> {
        let mut withdrawn = Vec::new();
        self.pulls.retain(|_, pull| {
            let (own, others) = std::mem::take(&mut pull.waiters)
                .into_iter()
                .partition(|waiter| waiter.container == *container);
            pull.waiters = others;
            let ended = !Vec::is_empty(&own) && pull.waiters.is_empty();
            withdrawn.extend(own);
            !ended
        });
        withdrawn
    }
}

fn as_pulled(Record { digest, name_digest, layers, runtime, .. }: Record) -> Pulled {
    Pulled { digest, name_digest, layers, runtime, new: Vec::new(), login: None }
}
