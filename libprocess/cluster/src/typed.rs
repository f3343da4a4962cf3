//! Kinds whose requests the compiler checks.

mod handles;

use std::collections::BTreeSet;
use std::time::Duration;

pub use handles::{TypedKeys, TypedPid};
use libprocess::keyed::KeyedBuilder;
use libprocess::remote::Request;
use libprocess::{Context, Process};

use crate::{Activation, Cluster, Error, Keys};

/// Declares a kind of actor: its name in the cluster, and the method that handles each request.
///
/// Each method has the form `async fn(&mut self, cx, request) -> Reply`. For a [`Process`], `cx` is its [`Context`].
/// With the word `durable`, the type implements [`Durable`](crate::Durable) instead, and `cx` is a [`Turn`](crate::Turn).
/// Stored state belongs to the name, so keep it when you rename the type.
///
/// ```
/// use std::time::Duration;
///
/// use libprocess::prelude::*;
/// use libprocess::request;
/// use libprocess_cluster::{Cluster, kind};
///
/// request!(struct Visit -> u64);
///
/// struct Page(u64);
/// impl Process for Page {}
///
/// kind!(Page as "pages" { Visit => visit });
///
/// impl Page {
///     async fn visit(&mut self, _cx: &mut Context<Self>, _: Visit) -> u64 {
///         self.0 += 1;
///         self.0
///     }
/// }
///
/// # libprocess::run(async {
/// # let node = Node::builder().start().await?;
/// let cluster = Cluster::builder().spawn(&node)?;
/// let pages = cluster.register(Duration::from_secs(600), |_activation| Page(0))?;
/// cluster.join().await?;
/// assert_eq!(pages.get("/index").ask(&Visit).await?, 1);
/// # Ok::<(), Box<dyn std::error::Error>>(()) }).unwrap().unwrap();
/// ```
///
/// A request that the kind does not list does not compile:
///
/// ```compile_fail,E0277
/// # use libprocess::prelude::*;
/// # use libprocess::request;
/// # use libprocess_cluster::{Cluster, kind};
/// request!(struct Visit -> ());
/// request!(struct Like -> ());
/// request!(struct Delete -> ());
/// # struct Page;
/// # impl Process for Page {}
/// # impl Page { async fn count<Q>(&mut self, _cx: &mut Context<Self>, _: Q) {} }
/// kind!(Page as "pages" { Visit => count, Like => count });
///
/// fn delete(cluster: &Cluster) {
///     cluster.kind::<Page>().get("/index").tell(&Delete);
/// }
/// ```
#[macro_export]
macro_rules! kind {
    (@with $context:ty, $actor:ty, $name:literal, $($request:ty => $method:ident),* $(,)?) => {
        impl $crate::Kind for $actor {
            const NAME: &'static str = $name;
            type Context = $context;

            fn list(_visitor: &mut impl $crate::__private::Visitor<Self>) {
                $(_visitor.visit::<$request>();)*
            }
        }

        $(impl $crate::Handles<$request> for $actor {
            fn handle(
                &mut self,
                cx: &mut $context,
                request: $request,
            ) -> impl ::std::future::Future<Output = <$request as $crate::__private::Request>::Reply> + Send {
                Self::$method(self, cx, request)
            }
        })*
    };
    (durable $actor:ty as $name:literal { $($handlers:tt)* }) => {
        $crate::kind!(@with $crate::Turn<Self>, $actor, $name, $($handlers)*);
    };
    ($actor:ty as $name:literal { $($handlers:tt)* }) => {
        $crate::kind!(@with $crate::__private::Context<Self>, $actor, $name, $($handlers)*);
    };
}

/// A type of actor that [`kind!`] has declared.
#[diagnostic::on_unimplemented(note = "declare it with `libprocess_cluster::kind!`")]
pub trait Kind: Sized + Send + 'static {
    /// The name of the kind in the cluster.
    const NAME: &'static str;
    /// What its handlers receive: a [`Context`] or a [`Turn`](crate::Turn).
    type Context: Hosting<Self>;

    #[doc(hidden)]
    fn list(visitor: &mut impl Visitor<Self>);
}

/// A [`Kind`] that handles requests of type `Q`.
#[diagnostic::on_unimplemented(
    message = "the kind `{Self}` does not handle the request `{Q}`",
    note = "list the request and its method in the `kind!` of `{Self}`"
)]
pub trait Handles<Q: Request>: Kind {
    #[doc(hidden)]
    fn handle(&mut self, cx: &mut Self::Context, request: Q) -> impl Future<Output = Q::Reply> + Send;
}

/// Is shown each request of a kind.
pub trait Visitor<K> {
    /// Called once for each request.
    fn visit<Q: Request>(&mut self)
    where
        K: Handles<Q>;
}

/// The way in which the actors of a kind run.
pub trait Hosting<K>: Send {
    /// The process of each key.
    type Actor: Process;

    /// Prepares the node for the kind.
    ///
    /// # Errors
    ///
    /// Fails if the cluster's settings do not allow such actors.
    fn prepare(cluster: &Cluster) -> Result<(), Error>;

    /// Creates the process of a key.
    fn create(activation: Activation, create: &impl Fn(Activation) -> K) -> Self::Actor;

    /// Installs the handlers.
    fn install(cx: &mut Context<Self::Actor>);
}

type Builder<K> = KeyedBuilder<String, <<K as Kind>::Context as Hosting<K>>::Actor>;

impl<P: Process + Kind<Context = Self>> Hosting<P> for Context<P> {
    type Actor = P;

    fn prepare(_cluster: &Cluster) -> Result<(), Error> {
        Ok(())
    }

    fn create(activation: Activation, create: &impl Fn(Activation) -> P) -> P {
        create(activation)
    }

    fn install(cx: &mut Self) {
        P::list(cx);
    }
}

impl<P: Process + Kind<Context = Self>> Visitor<P> for Context<P> {
    fn visit<Q: Request>(&mut self)
    where
        P: Handles<Q>,
    {
        self.install_request_async(async |actor: &mut P, cx: &mut Self, request: Q| {
            actor.handle(cx, request).await
        });
    }
}

/// Finds two requests that would share a handler.
#[derive(Default)]
struct Names {
    seen: BTreeSet<&'static str>,
    repeated: Option<&'static str>,
}

impl<K> Visitor<K> for Names {
    fn visit<Q: Request>(&mut self) {
        if !self.seen.insert(Q::NAME) {
            self.repeated = Some(Q::NAME);
        }
    }
}

impl Cluster {
    /// Like [`Cluster::keyed`], for a type that [`kind!`] has declared.
    ///
    /// For a [durable](crate::Durable) kind, `create` gives the actor the state of a key that has none stored.
    ///
    /// # Errors
    ///
    /// Fails in the same cases, if two requests have the same name, or if a durable kind needs a
    /// [state store](crate::ClusterBuilder::state_store).
    pub fn register<K: Kind>(
        &self,
        idle_timeout: Duration,
        create: impl Fn(Activation) -> K + Send + Sync + 'static,
    ) -> Result<TypedKeys<K>, Error> {
        self.register_with(idle_timeout, create, |builder| builder)
    }

    /// Like [`Cluster::register`], with the settings of a local [`Keyed`](libprocess::keyed::KeyedBuilder).
    ///
    /// # Errors
    ///
    /// Fails in the same cases.
    pub fn register_with<K: Kind>(
        &self,
        idle_timeout: Duration,
        create: impl Fn(Activation) -> K + Send + Sync + 'static,
        configure: impl FnOnce(Builder<K>) -> Builder<K>,
    ) -> Result<TypedKeys<K>, Error> {
        let mut names = Names::default();
        K::list(&mut names);
        if let Some(name) = names.repeated {
            let reason = format!("two requests of the kind '{}' have the name '{name}'", K::NAME);
            return Err(Error::InvalidSetting(reason));
        }
        K::Context::prepare(self)?;
        let create = move |activation| K::Context::create(activation, &create);
        let configure = |builder| configure(builder).on_started(K::Context::install);
        self.keyed_with(K::NAME, idle_timeout, create, configure).map(Keys::typed)
    }

    /// Like [`Cluster::keys`], for a type that [`kind!`] has declared.
    pub fn kind<K: Kind>(&self) -> TypedKeys<K> {
        self.keys(K::NAME).typed()
    }
}

impl Activation {
    /// Like [`Activation::keys`], for a type that [`kind!`] has declared.
    pub fn kind<K: Kind>(&self) -> TypedKeys<K> {
        self.keys(K::NAME).typed()
    }
}
