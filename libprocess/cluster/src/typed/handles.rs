//! The handles of typed kinds.

use std::fmt;
use std::marker::PhantomData;
use std::time::Duration;

use libprocess::remote::{AskError, Codec, Request};

use super::{Handles, Kind};
use crate::{ClusterPid, Durable, Keys, Watch};

/// A handle to the actors of the [kind](crate::kind!) `K`. Cloning it is cheap.
pub struct TypedKeys<K>(Keys, PhantomData<fn() -> K>);

/// A [`ClusterPid`] that takes only the requests that the [kind](crate::kind!) `K` handles.
pub struct TypedPid<K>(ClusterPid, PhantomData<fn() -> K>);

impl Keys {
    pub(super) fn typed<K>(self) -> TypedKeys<K> {
        TypedKeys(self, PhantomData)
    }
}

impl ClusterPid {
    /// Asks with one of this crate's own requests, which follows no tell and delays no leave.
    pub(crate) async fn ask_for_cluster<Q: Request>(&self, request: &Q) -> Result<Q::Reply, AskError> {
        let payload = <Q::Codec as Codec<Q>>::encode(request).map_err(AskError::InvalidRequest)?;
        let (reply, _) = self.ask_internal(Q::NAME, payload).await?;
        <Q::Codec as Codec<Q::Reply>>::decode(&reply).map_err(AskError::InvalidReply)
    }
}

impl<K: Kind> TypedKeys<K> {
    /// Returns the handle of a key, which has at most 1,024 bytes. Its actor starts with the first request.
    pub fn get(&self, key: impl AsRef<str>) -> TypedPid<K> {
        TypedPid(self.0.get(key), PhantomData)
    }
}

impl<K: Kind> TypedPid<K> {
    /// See [`ClusterPid::with_timeout`].
    #[must_use]
    pub fn with_timeout(&self, timeout: Duration) -> Self {
        Self(self.0.with_timeout(timeout), PhantomData)
    }

    /// Sends `request` and waits for the reply, as [`ClusterPid::ask`] does.
    ///
    /// # Errors
    ///
    /// Fails in the same cases, and with [`AskError::Failed`] if a durable actor cannot save.
    pub fn ask<Q: Request>(
        &self,
        request: &Q,
    ) -> impl Future<Output = Result<Q::Reply, AskError>> + Send + use<K, Q>
    where
        K: Handles<Q>,
    {
        self.0.ask(request)
    }

    /// See [`ClusterPid::tell`].
    pub fn tell<Q: Request>(&self, request: &Q) -> bool
    where
        K: Handles<Q>,
    {
        self.0.tell(request)
    }

    /// Queues `request` on this node, as [`ClusterPid::try_tell`] does.
    ///
    /// # Errors
    ///
    /// Fails in the same cases.
    pub fn try_tell<Q: Request>(&self, request: &Q) -> Result<(), AskError>
    where
        K: Handles<Q>,
    {
        self.0.try_tell(request)
    }

    /// Returns a stream of the key's state: first the current one, and then each change once it is saved.
    #[doc(alias("subscribe", "stream", "observe"))]
    pub fn watch(&self) -> Watch<K>
    where
        K: Durable,
    {
        Watch::new(&self.0)
    }

    /// Returns the same handle without its type, which has further settings.
    pub fn untyped(&self) -> &ClusterPid {
        &self.0
    }
}

impl<K> Clone for TypedKeys<K> {
    fn clone(&self) -> Self {
        Self(self.0.clone(), PhantomData)
    }
}

impl<K> Clone for TypedPid<K> {
    fn clone(&self) -> Self {
        Self(self.0.clone(), PhantomData)
    }
}

impl<K> fmt::Debug for TypedKeys<K> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl<K> fmt::Debug for TypedPid<K> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}
