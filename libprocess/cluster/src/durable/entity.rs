//! The process that runs a durable actor: it loads, calls the handlers, and saves.

use std::panic::AssertUnwindSafe;

use futures::FutureExt;
use futures::future::BoxFuture;
use libprocess::remote::{Codec, Request};
use libprocess::{Context, Failure, Process, Promise};
use tracing::warn;

use super::alarms::Wake;
use super::record::{Record, Reminder};
use super::row::{Row, RowError, Unhandled};
use super::turn::{Effects, Ending, millis};
use super::{Durable, Turn, schema};
use crate::typed::{Hosting, Visitor};
use crate::watch::Subscribe;
use crate::{Activation, Cluster, Error, Handles};

/// The process of a key of the durable kind `A`.
pub struct Entity<A> {
    actor: A,
    turn: Turn<A>,
    row: Row,
    /// What a load would return.
    saved: Record,
}

impl<A: Durable> Hosting<A> for Turn<A> {
    type Actor = Entity<A>;

    fn prepare(cluster: &Cluster) -> Result<(), Error> {
        cluster.0.storage.prepare(&cluster.0.node)
    }

    fn create(activation: Activation, create: &impl Fn(Activation) -> A) -> Entity<A> {
        Entity {
            row: Row::new(A::NAME, &activation),
            turn: Self::new(activation.clone()),
            actor: create(activation),
            saved: Record::new(A::VERSION, Default::default()),
        }
    }

    fn install(cx: &mut Context<Entity<A>>) {
        A::list(cx);
        install(cx, |entity, cx, Wake| entity.fire_next_reminder(cx).boxed());
        cx.install_request(|entity, _cx, subscribe: Subscribe| {
            entity.row.shared.watches.feeds.subscribe(&entity.row.id, subscribe, entity.saved.snapshot())
        });
    }
}

impl<A: Durable> Visitor<A> for Context<Entity<A>> {
    fn visit<Q: Request>(&mut self)
    where
        A: Handles<Q>,
    {
        install(self, |entity, cx, request: Q| entity.serve(cx, request).boxed());
    }
}

type Handler<A, Q> = for<'a> fn(
    &'a mut Entity<A>,
    &'a mut Context<Entity<A>>,
    Q,
) -> BoxFuture<'a, Result<<Q as Request>::Reply, RowError>>;

/// Installs a handler that no caller can interrupt, and whose error ends the actor.
fn install<A: Durable, Q: Request>(cx: &mut Context<Entity<A>>, handler: Handler<A, Q>) {
    cx.install_request_future(move |_, cx, request: Q| {
        let (promise, reply) = Promise::pair();
        cx.continue_async(async move |entity: &mut Entity<A>, cx: &mut Context<Entity<A>>| {
            match handler(entity, cx, request).await {
                Ok(output) => promise.set(output),
                Err(error) => promise.fail(entity.end(cx, &error)),
            }
        });
        reply
    });
}

impl<A: Durable> Process for Entity<A> {
    const ID_PREFIX: &'static str = A::NAME;

    async fn on_start(&mut self, cx: &mut Context<Self>) -> Result<(), Failure> {
        if let Some(record) = self.row.claim().await? {
            let stored = record.snapshot();
            match schema::decode::<A>(stored.version, &stored.state) {
                Ok(state) => *self.actor.state() = state,
                Err(error) => {
                    self.row.postpone_all(&record, millis(cx.now())).await?;
                    return Err(error.into());
                }
            }
            self.saved = record;
        }
        self.saved.restate(A::VERSION, schema::encode::<A>(self.actor.state())?);
        Ok(())
    }

    async fn on_stop(&mut self, _cx: &mut Context<Self>) -> Result<(), Failure> {
        self.row.release().await;
        Ok(())
    }
}

impl<A: Durable> Entity<A> {
    async fn serve<Q: Request>(&mut self, cx: &mut Context<Self>, request: Q) -> Result<Q::Reply, RowError>
    where
        A: Handles<Q>,
    {
        let reply = self.actor.handle(&mut self.turn, request).await;
        self.finish_turn(cx).await?;
        Ok(reply)
    }

    /// Stores what a handler has changed.
    async fn finish_turn(&mut self, cx: &mut Context<Self>) -> Result<(), RowError> {
        let Effects { edits, ending } = std::mem::take(&mut self.turn.effects);
        match ending {
            Ending::Fail(error) => Err(error.into()),
            Ending::Delete => {
                self.row.delete().await?;
                self.saved = Record::new(A::VERSION, Default::default());
                cx.terminate();
                Ok(())
            }
            Ending::Save => {
                let state = schema::encode::<A>(self.actor.state())?;
                if state != self.saved.state() {
                    // A state that cannot be loaded again must not replace one that can.
                    schema::decode::<A>(A::VERSION, &state)?;
                }
                self.save(self.saved.after(state, edits, millis(cx.now()))).await
            }
        }
    }

    async fn save(&mut self, record: Option<Record>) -> Result<(), RowError> {
        if let Some(record) = record {
            self.row.save(&self.saved, &record).await?;
            self.saved = record;
        }
        Ok(())
    }

    /// Handles the oldest reminder that is due, so that requests can come between two. Returns the time of the next.
    async fn fire_next_reminder(&mut self, cx: &mut Context<Self>) -> Result<Option<i64>, RowError> {
        if let Some((name, reminder)) = self.saved.first_due(millis(cx.now())) {
            match self.fire(cx, &name, &reminder).await {
                Ok(()) => self.row.shared.metrics.reminders_fired.inc(),
                Err(error @ (RowError::Store(_) | RowError::Fenced)) => return Err(error),
                Err(cause) => {
                    warn!(kind = A::NAME, key = self.turn.key(), name, %cause, "postponing a reminder");
                    self.row.shared.metrics.reminders_postponed.inc();
                    self.save(self.saved.with_postponed(name, millis(cx.now()))).await?;
                    // A handler that has run may have left changes that are not saved.
                    if !matches!(cause, RowError::Unhandled(_)) {
                        return Err(cause);
                    }
                }
            }
        }
        Ok(self.saved.next_due())
    }

    async fn fire(
        &mut self,
        cx: &mut Context<Self>,
        name: &str,
        reminder: &Reminder,
    ) -> Result<(), RowError> {
        let mut search = Search { reminder, found: Err(Unhandled::Unknown(reminder.request.clone())) };
        A::list(&mut search);
        let call = search.found?;
        self.turn.effects.edits.push((name.to_owned(), reminder.after_firing(millis(cx.now()))));
        let handling = AssertUnwindSafe(call(&mut self.actor, &mut self.turn));
        handling.catch_unwind().await.map_err(|_| RowError::Panicked)?;
        self.finish_turn(cx).await
    }

    /// Ends the actor, so that its successor loads what is really stored. Returns the error for the caller.
    fn end(&self, cx: &mut Context<Self>, error: &RowError) -> Failure {
        warn!(kind = A::NAME, key = self.turn.key(), %error, "ending a durable actor whose changes are not saved");
        self.row.shared.metrics.saves_failed.inc();
        let failure = Failure::from(format!("cannot save {} {:?}: {error}", A::NAME, self.turn.key()));
        cx.fail(failure.clone());
        failure
    }
}

type Call<A> = Box<dyn for<'a> FnOnce(&'a mut A, &'a mut Turn<A>) -> BoxFuture<'a, ()> + Send>;

/// Finds the handler of a reminder.
struct Search<'a, A> {
    reminder: &'a Reminder,
    found: Result<Call<A>, Unhandled>,
}

impl<A: Durable> Visitor<A> for Search<'_, A> {
    fn visit<Q: Request>(&mut self)
    where
        A: Handles<Q>,
    {
        if Q::NAME == self.reminder.request {
            let request = <Q::Codec as Codec<Q>>::decode(self.reminder.payload.as_bytes());
            self.found = request.map_err(Unhandled::Undecodable).map(|request| -> Call<A> {
                Box::new(|actor, turn| Box::pin(async move { drop(actor.handle(turn, request).await) }))
            });
        }
    }
}
