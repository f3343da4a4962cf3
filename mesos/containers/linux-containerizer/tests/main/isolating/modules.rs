//! Tests for isolator and container logger modules.

use std::fs;
use std::io::Read;
use std::os::unix::net::UnixListener;
use std::sync::Arc;

use mesos_api::v1::environment::Variable;
use mesos_api::v1::{ContainerId, Environment};
use mesos_linux_containerizer::{Isolation, IsolationOptions, Options};
use mesos_modules::wire::{
    CleanupRequest, CleanupResponse, Mount, PrepareLoggerRequest, PrepareLoggerResponse, PrepareRequest,
    PrepareResponse, UpdateRequest, UpdateResponse,
};
use mesos_modules::{ContainerLogger, Extension, Isolator, OnFailure, Request, Response, Status};
use parking_lot::Mutex;

use super::{Cgroups, resource};
use crate::fixture::{self, exited, run_with, shell};

fixture::tests![
    isolator_module_prepares_and_cleans_up_containers,
    failing_isolator_module_prevents_only_the_growth_of_a_container,
    logger_module_receives_a_copy_of_container_output
];

/// An isolator that mounts a directory into containers and rejects those named `no`.
#[derive(Default)]
struct MountIsolator {
    directory: String,
    /// The containers that currently have the mount.
    users: Mutex<Vec<String>>,
}

#[mesos_modules::async_trait]
impl Isolator for MountIsolator {
    async fn prepare(&self, request: Request<PrepareRequest>) -> Result<Response<PrepareResponse>, Status> {
        let container = request.into_inner().container.unwrap_or_default();
        if container.id == "no" {
            return Err(Status::permission_denied("there is no room"));
        }
        let (name, value) = ("SHOWN_TO".to_owned(), Some(container.id.clone()));
        let variables = vec![Variable { name, value, ..Variable::default() }];
        self.users.lock().push(container.id);
        let mount = Mount { source: self.directory.clone(), target: "shown".into(), read_only: true };
        Ok(Response::new(PrepareResponse {
            environment: Some(Environment { variables }),
            mounts: vec![mount],
        }))
    }

    async fn cleanup(&self, request: Request<CleanupRequest>) -> Result<Response<CleanupResponse>, Status> {
        let container = request.into_inner().container.unwrap_or_default();
        self.users.lock().retain(|user| *user != container.id);
        Ok(Response::new(CleanupResponse {}))
    }
}

fn isolator_module_prepares_and_cleans_up_containers() {
    if !nix::unistd::geteuid().is_root() {
        return mesos_testing::skip("container isolation requires root");
    }
    let (cgroups, directory) = (Cgroups::new(), tempfile::tempdir().unwrap());
    fs::write(directory.path().join("file"), "text").unwrap();
    let isolator = Arc::new(MountIsolator {
        directory: directory.path().display().to_string(),
        ..MountIsolator::default()
    });
    let service: Arc<dyn Isolator> = Arc::clone(&isolator) as _;
    let module = Extension { module: "shows".into(), on_failure: OnFailure::Closed, service };
    let options = IsolationOptions {
        isolation: "filesystem/linux".into(),
        launcher: Some("linux".into()),
        cgroups_root: (&cgroups.0).into(),
        ..IsolationOptions::default()
    };
    run_with(Isolation::with_modules(options, vec![module]).unwrap(), |f| async {
        let id = ContainerId::from("c");
        let script = r#"test "$SHOWN_TO $(cat shown/file)" = "c text" && ! touch shown/file"#;
        assert_eq!(f.run(&id, script).await, exited(0), "{}", f.read(&id, "stderr"));
        assert!(isolator.users.lock().is_empty(), "the module's cleanup was not called");
        let refused = ContainerId::from("no");
        let error = f.containerizer.launch(&refused, f.config(&refused, shell("true"))).await.unwrap_err();
        assert!(error.to_string().contains("call to module 'shows' failed: there is no room"), "{error}");
        f
    });
}

/// An isolator that becomes unavailable once a container runs.
struct FailingIsolator;

#[mesos_modules::async_trait]
impl Isolator for FailingIsolator {
    async fn prepare(&self, _: Request<PrepareRequest>) -> Result<Response<PrepareResponse>, Status> {
        Ok(Response::new(PrepareResponse::default()))
    }

    async fn update(&self, _: Request<UpdateRequest>) -> Result<Response<UpdateResponse>, Status> {
        Err(Status::unavailable("it is restarting"))
    }
}

fn failing_isolator_module_prevents_only_the_growth_of_a_container() {
    let service: Arc<dyn Isolator> = Arc::new(FailingIsolator);
    let module = Extension { module: "fails".into(), on_failure: OnFailure::Closed, service };
    let options = IsolationOptions { launcher: Some("posix".into()), ..IsolationOptions::default() };
    run_with(Isolation::with_modules(options, vec![module]).unwrap(), |f| async {
        let id = ContainerId::from("c");
        let mut config = f.config(&id, shell("sleep 600"));
        config.resources = vec![resource("cpus", 0.1), resource("cpus", 0.2)];
        f.containerizer.launch(&id, config).await.unwrap();
        for (cpus, is_accepted) in [(0.4, false), (0.3, true), (0.1, true), (0.2, false)] {
            let resources = vec![resource("cpus", cpus)];
            let updated =
                f.containerizer.update(&id, resources, Default::default(), Default::default()).await;
            assert_eq!(updated.is_ok(), is_accepted, "{cpus} CPUs: {updated:?}");
        }
        f.containerizer.destroy(&id).await.unwrap();
        f
    });
}

/// A logger that requests the standard output of containers on a socket.
struct SocketLogger(String);

#[mesos_modules::async_trait]
impl ContainerLogger for SocketLogger {
    async fn prepare_logger(
        &self,
        request: Request<PrepareLoggerRequest>,
    ) -> Result<Response<PrepareLoggerResponse>, Status> {
        assert_eq!(request.into_inner().container.unwrap_or_default().id, "c");
        Ok(Response::new(PrepareLoggerResponse { stdout_socket: self.0.clone(), ..Default::default() }))
    }
}

fn logger_module_receives_a_copy_of_container_output() {
    fixture::run(|f| async {
        let path = f.directory.path().join("logger");
        let listener = UnixListener::bind(&path).unwrap();
        let reader = std::thread::spawn(move || {
            let mut text = String::new();
            listener.accept().unwrap().0.read_to_string(&mut text).unwrap();
            text
        });
        let service = Arc::new(SocketLogger(path.display().to_string()));
        let logger =
            Extension { module: "listens".into(), on_failure: OnFailure::Closed, service: service as _ };
        let options =
            Options { logger: Some(logger), ..fixture::options(&f.directory.path().join("second")) };
        let containerizer = mesos_linux_containerizer::start(&f.node, options);
        containerizer.recover(Vec::new()).await.unwrap();
        let id = ContainerId::from("c");
        containerizer.launch(&id, f.config(&id, shell("echo out; echo err >&2"))).await.unwrap();
        assert_eq!(containerizer.wait(&id).await.unwrap(), Some(exited(0)));
        assert_eq!((reader.join().unwrap().as_str(), f.read(&id, "stdout").as_str()), ("out\n", "out\n"));
        f
    });
}
