//! The routes at which a master admits members, and gets a copy of the authority.

use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::time::Instant;

use libprocess::http::{Method, Reply, Request, Response, Route, StatusCode};
use libprocess::{Context, Node, Process};
use mesos_auth::{Bundle, LoginThrottle, Role};
use mesos_authority::{AdmissionError, Application, Authority, Origin, Referral, Standby};
use parking_lot::Mutex;
use tracing::{info, warn};

use super::{RELOAD_TIME, Seat, blocking};
use crate::requests::AUDIT;
use crate::security::gate::Gate;
use crate::security::sync::routes::{Outcome, failed, json, parse};
use crate::security::sync::{Directory, Shared};

/// The route that anyone may use. An application has its own credential.
pub(in crate::security) const JOIN_ROUTE: &str = "join";
/// The route at which the holder sends a copy of the authority to another master.
pub(in crate::security) const STANDBY_ROUTE: &str = "standby";

const APPLICATION_BYTES_MAX: usize = 8 << 10;
const STANDBY_BYTES_MAX: usize = 32 << 20;

struct Office {
    node: Node,
    shared: Arc<Shared>,
    started: Instant,
    hasher: RandomState,
    throttle: Mutex<LoginThrottle>,
}

pub(in crate::security) fn install<P: Process>(cx: &mut Context<P>, shared: &Arc<Shared>) {
    let office = Arc::new(Office {
        node: cx.node().clone(),
        shared: Arc::clone(shared),
        started: Instant::now(),
        hasher: RandomState::new(),
        throttle: Mutex::default(),
    });
    let (joins, copies) = (Arc::clone(&office), office);
    let help = "Returns the cluster's CAs (GET), or issues a certificate to the holder of a token (POST).";
    cx.serve_with(
        Route::new(JOIN_ROUTE).help(help).body_bytes_max(APPLICATION_BYTES_MAX),
        move |request: Request| {
            let office = Arc::clone(&joins);
            Reply::later(async move { office.join(request).await.unwrap_or_else(|refusal| refusal) })
        },
    );
    let help = "Stores the copy of the authority that another master sends (POST).";
    cx.serve_with(
        Route::new(STANDBY_ROUTE).help(help).body_bytes_max(STANDBY_BYTES_MAX),
        move |request: Request| {
            let office = Arc::clone(&copies);
            Reply::later(async move { office.store(request).await.unwrap_or_else(|refusal| refusal) })
        },
    );
}

impl Office {
    /// A closed master without an authority responds with 503, by which other new masters recognize it.
    fn directory(&self) -> Result<Arc<Directory>, Response> {
        self.shared.directory(&self.node).ok_or_else(|| match Gate::of(&self.node) {
            Some(gate) if gate.is_closed() => {
                Response::service_unavailable("This master has no authority yet")
            }
            _ => Response::conflict("this cluster is open and has no authority: see 'mesos security close'"),
        })
    }

    async fn join(&self, request: Request) -> Outcome {
        let bundle = self.directory()?.bundle().directory.clone();
        if request.method == Method::GET {
            let authorities = blocking(&self.node, move || std::fs::read_to_string(bundle.join(Bundle::CA)));
            return authorities.await.map(Response::text).map_err(failed);
        }
        let application: Application = parse(&request)?;
        let is_owner = match Gate::of(&self.node) {
            Some(gate) => gate.caller(&request.connection).await.is_owner && !request.is_forwarded(),
            None => false,
        };
        if !is_owner && !request.connection.is_encrypted {
            return Err(Response::forbidden("Joining needs TLS"));
        }
        let Some(seat) = self.shared.seat().filter(|seat| seat.is_held()) else {
            let standby = blocking(&self.node, move || Standby::read(&bundle)).await.ok().flatten();
            let mut referral = json(&Referral { holder: standby.map(|standby| standby.holder) })?;
            referral.status = StatusCode::MISDIRECTED_REQUEST;
            return Err(referral);
        };
        let origin = Origin { address: request.peer.ip(), is_owner };
        self.admit(&seat, application, origin, self.hasher.hash_one(&request.body)).await
    }

    async fn admit(&self, seat: &Arc<Seat>, application: Application, origin: Origin, guess: u64) -> Outcome {
        let turn = seat.turn.lock().await;
        if self.throttle.lock().wait(origin.address, guess, self.started.elapsed()).is_some() {
            return Err(Response::new(StatusCode::TOO_MANY_REQUESTS).with_text("Too many failed attempts"));
        }
        let path = seat.authority.clone();
        let admitted = self.node.run_blocking(move || {
            let mut authority = Authority::open(&path)?;
            authority.set_author(format!("a member that joins from {}", origin.address));
            authority.admit(&application, origin)
        });
        let admission = match admitted.await.map_err(failed)? {
            Ok(admission) => admission,
            Err(AdmissionError::File(error)) => {
                warn!(%error, "failed to admit a member");
                return Err(failed("The master cannot change its authority; see its log"));
            }
            Err(refusal) => {
                warn!(peer = %origin.address, %refusal, "refusing to admit a member");
                let delay = self.throttle.lock().fail(origin.address, guess, self.started.elapsed());
                drop(turn);
                let _ = self.node.clock().sleep(delay).await;
                return Err(Response::forbidden(refusal.to_string()));
            }
        };
        let object = format!("{}/{}", admission.kind, admission.name);
        info!(target: AUDIT, call = "JOIN", object, peer = %origin.address, outcome = "done", "admitted a member");
        let is_new = seat.publish(&self.node).await.map_err(failed)?;
        drop(turn);
        if is_new {
            // The member's first request must find its permissions.
            let _ = self.node.clock().sleep(RELOAD_TIME).await;
        }
        json(&admission)
    }

    async fn store(&self, request: Request) -> Outcome {
        if !matches!(request.certificate.as_deref().and_then(Role::of), Some((Role::Master, _))) {
            return Err(Response::forbidden("This endpoint requires the certificate of a master"));
        }
        let (standby, directory): (Standby, _) = (parse(&request)?, self.directory()?);
        let seat = self.shared.seat().ok_or_else(|| Response::conflict("This master has no --work_dir"))?;
        let _turn = seat.turn.lock().await;
        let (held, was_held, holder) = (seat.authority.clone(), seat.is_held(), standby.holder.clone());
        let stored = blocking(&self.node, move || {
            let policy = standby.store(&directory.bundle().directory, &held)?;
            if let Some(policy) = &policy
                && policy.contents()?.revision > directory.revision()
            {
                // The comparison with the leader reports a policy that does not follow.
                let _ = directory.install_policy(policy);
            }
            Ok(policy.is_some())
        });
        if !stored.await.map_err(failed)? {
            return Err(Response::conflict("Another master has taken the authority over"));
        }
        if was_held {
            warn!(
                holder,
                "security: another master has taken the authority over, so this one has set its own aside"
            );
        }
        Ok(Response::ok())
    }
}
