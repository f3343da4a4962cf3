//! Tests of the provider's state machine with a scripted plugin and master.

use mesos_api::ext::v1::volume_claim::Access;
use mesos_api::ext::v1::volumes_claimed_message::Denial;
use mesos_api::ext::v1::{StorageProviderExtension, StorageResponse, VolumeClaim};
use mesos_api::json::from_str;
use mesos_api::resource_provider::ResourceProviderState;
use mesos_api::v1::resource_provider::event::PublishResources;
use mesos_api::v1::{self, OperationState};
use serde_json::{Value, json};

use super::*;
use crate::conversion::VolumeSpec;
use crate::disks::{ReportedVolume, profile};
use crate::profiles::Profile;

const MB: u64 = 1 << 20;

/// A provider whose writes, claims and queries complete at once. Jobs and timers wait for the test.
struct Fixture {
    model: Model,
    /// The capacity of each profile. A query for any other never completes.
    capacity: BTreeMap<&'static str, Result<QueryOutput, String>>,
    listed: Vec<&'static str>,
    /// The volumes that belong to another owner.
    foreign: Vec<&'static str>,
    claims: Vec<(Vec<VolumeClaim>, bool)>,
    state: Option<UpdateState>,
    jobs: VecDeque<(Uuid, Job)>,
    timers: Vec<(Duration, Timer)>,
    others: Vec<Effect>,
    journal: (Vec<ResourceProviderState>, StorageProviderExtension),
    count: u8,
}

fn model(stored: Stored, names: &[&str]) -> Model {
    let profile = |name: &&str| ((*name).to_owned(), Profile::new(Default::default(), BTreeMap::new()));
    let owner = Owner { id: "".into(), reservations: Vec::new() };
    Model::new(owner, Settings::default(), stored, names.iter().map(profile).collect(), 1 << 64)
}

impl Fixture {
    fn new(profiles: &[&str]) -> Self {
        Self {
            model: model(Stored::default(), profiles),
            capacity: [("fs", Ok(QueryOutput::Capacity(100 * MB)))].into(),
            listed: Vec::new(),
            foreign: Vec::new(),
            claims: Vec::new(),
            state: None,
            jobs: VecDeque::new(),
            timers: Vec::new(),
            others: Vec::new(),
            journal: Default::default(),
            count: 0,
        }
    }

    fn started() -> Self {
        let mut fixture = Self::new(&["fs"]);
        fixture.step(Input::Subscribed("p".into()));
        fixture
    }

    fn restart(&mut self, id: &str, profiles: &[&str]) {
        let (records, extension) = self.journal.clone();
        self.model = model(Stored::replay(records, extension).unwrap(), profiles);
        (self.state, self.jobs, self.timers) = (None, VecDeque::new(), Vec::new());
        self.step(Input::Subscribed(id.into()));
    }

    fn step(&mut self, input: Input) {
        let mut inputs = VecDeque::from([input]);
        while let Some(input) = inputs.pop_front() {
            for effect in self.model.apply(input) {
                inputs.extend(self.perform(effect));
            }
        }
    }

    fn perform(&mut self, effect: Effect) -> Option<Input> {
        match effect {
            Effect::Write(write) => {
                match write {
                    Write::Snapshot(_, record, extension) => self.journal = (vec![record], extension),
                    Write::Append(record) => self.journal.0.push(record),
                }
                return Some(Input::Written);
            }
            Effect::Query(query) => {
                let volume =
                    |id: &&str| ReportedVolume { id: (*id).to_owned(), bytes: MB, context: BTreeMap::new() };
                let output = match &query {
                    Query::Volumes => Ok(QueryOutput::Volumes(self.listed.iter().map(volume).collect())),
                    Query::Capacity(name, _) => self.capacity.get(name.as_str())?.clone(),
                };
                return Some(Input::QueryFinished(query, output));
            }
            Effect::Claim { claims, creating } => {
                let ids = claims.iter().map(|claim| claim.volume_id.clone());
                let volume_ids = ids.filter(|id| self.foreign.contains(&id.as_str())).collect();
                self.claims.push((claims, creating));
                return Some(Input::Claimed(vec![Denial {
                    volume_ids,
                    reason: "taken".into(),
                    temporary: None,
                }]));
            }
            Effect::State(state) => self.state = Some(state),
            Effect::RunJob(uuid, job) => self.jobs.push_back((uuid, job)),
            Effect::After(wait, timer) => self.timers.push((wait, timer)),
            Effect::Warn(_) => {}
            other => self.others.push(other),
        }
        None
    }

    fn fire_timers(&mut self) {
        std::mem::take(&mut self.timers).into_iter().for_each(|(_, timer)| self.step(Input::Timer(timer)));
    }

    /// Returns the disks of the last state update, each as `NAME:MEGABYTES`.
    fn offered(&self) -> String {
        let disks = Resources::from_protos(self.state.clone().expect("a state update").resources).unwrap();
        let text = |disk: &mesos_resources::Resource| {
            let name = disk.volume_name().or(volume_id(disk)).or(profile(disk)).unwrap();
            format!("{name}:{}", disk.scalar().unwrap().as_f64())
        };
        let mut all: Vec<_> = disks.iter().map(text).collect();
        all.sort();
        all.join(" ")
    }

    fn disk(&self, id: &str) -> v1::Resource {
        self.model.total().iter().find(|disk| volume_id(disk) == Some(id)).unwrap().to_proto()
    }

    fn operate(&mut self, kind: &str, field: &str, disk: &v1::Resource) {
        self.count += 1;
        let disk: Value = serde_json::from_str(&mesos_api::json::to_string(disk)).unwrap();
        let body =
            json!({ field: if field == "source" { disk } else { json!([disk]) }, "target_type": "MOUNT" });
        let info = from_str(&json!({ "type": kind, kind.to_lowercase(): body }).to_string()).unwrap();
        let resource_version_uuid = self.state.as_ref().unwrap().resource_version_uuid.clone();
        let operation_uuid = [self.count; 16].into();
        self.step(Input::Apply(Box::new(ApplyOperation {
            info,
            operation_uuid,
            resource_version_uuid,
            framework_id: None,
        })));
    }

    fn call(&mut self, kind: &str, body: &Value) {
        self.count += 1;
        let call = from_str(&json!({ "type": kind, kind.to_lowercase(): body }).to_string()).unwrap();
        self.step(Input::Request([self.count; 16].into(), Box::new(call), Some("ann".into())));
    }

    /// Completes the oldest job. A new volume or snapshot gets this ID.
    fn finish(&mut self, id: &'static str) -> Job {
        let (uuid, job) = self.jobs.pop_front().expect("a job");
        let output = match &job {
            Job::Create(_) => {
                self.listed.push(id);
                let volume = ReportedVolume { id: id.to_owned(), bytes: 0, context: BTreeMap::new() };
                JobOutput::Volume(CreatedVolume { volume, root: id.to_owned() })
            }
            Job::CreateSnapshot(_) => JobOutput::Snapshot { id: id.to_owned(), created_secs: 1.0 },
            Job::Delete(_) | Job::Destroy(_) => {
                self.listed.retain(|other| *other != id);
                JobOutput::Done
            }
            _ => JobOutput::Done,
        };
        self.step(Input::JobFinished(uuid, Ok(output)));
        job
    }

    fn create(&mut self, name: &str, id: &'static str) {
        self.call("CREATE_VOLUME", &json!({ "name": name, "profile": "fs", "bytes": 10 * MB, "role": "r" }));
        self.finish(id);
        self.response().unwrap();
    }

    fn response(&mut self) -> Result<Box<StorageResponse>, RequestError> {
        match self.others.pop() {
            Some(Effect::Respond(_, response)) => response,
            other => panic!("{other:?}"),
        }
    }

    fn status(&mut self) -> v1::OperationStatus {
        match self.others.pop() {
            Some(Effect::Status(update)) => update.status,
            other => panic!("{other:?}"),
        }
    }

    fn publish(&mut self, disk: v1::Resource) {
        self.step(Input::Publish(PublishResources { resources: vec![disk], ..Default::default() }));
    }
}

#[test]
fn failing_and_hanging_profiles_do_not_affect_the_others() {
    let mut fixture = Fixture::new(&["fs", "failing", "hanging", "unknown"]);
    fixture
        .capacity
        .extend([("failing", Err("offline".to_owned())), ("unknown", Ok(QueryOutput::Unsupported))]);
    fixture.step(Input::Subscribed("p".into()));
    fixture.fire_timers();
    assert_eq!(fixture.offered(), "fs:100 unknown:1048576");
    assert!(
        matches!(fixture.timers[..], [(wait, Timer::Refresh(_))] if wait.as_secs() == 5),
        "{:?}",
        fixture.timers
    );
    fixture.capacity.insert("failing", Ok(QueryOutput::Capacity(MB)));
    fixture.fire_timers();
    // The round is still waiting for the hanging profile.
    fixture.create("a", "v");
    (0..3).for_each(|_| fixture.fire_timers());
    assert_eq!(fixture.offered(), "a:10 failing:1 fs:100 unknown:1048576");
}

#[test]
fn capacity_and_volumes_are_refreshed_and_reported_only_if_they_change() {
    let mut fixture = Fixture::started();
    assert!(fixture.timers.iter().any(|(wait, _)| *wait == Duration::from_mins(1)));
    let before = fixture.state.clone();
    fixture.fire_timers();
    assert_eq!(fixture.state, before);
    fixture.listed = vec!["own", "other"];
    fixture.foreign = vec!["other"];
    fixture.capacity.insert("fs", Ok(QueryOutput::Capacity(7 * MB)));
    fixture.fire_timers();
    assert_eq!(fixture.offered(), "fs:7 own:1");
    assert_eq!(fixture.model.status().notes, ["not offering volume 'other': taken"]);
}

#[test]
fn volume_is_created_under_the_creating_flag_which_ends_with_its_claim() {
    let mut fixture = Fixture::started();
    fixture.create("a", "v");
    fixture.create("b", "w");
    let flags = |fixture: &Fixture| fixture.claims.iter().map(|(_, creating)| *creating).collect::<Vec<_>>();
    assert_eq!(flags(&fixture), [false, true]);
    fixture.fire_timers();
    let (claims, creating) = fixture.claims.last().unwrap();
    assert!(!creating && claims.len() == 2 && claims.iter().all(|claim| claim.access() == Access::Exclusive));
}

#[test]
fn new_volume_is_not_published_if_an_external_user_has_claimed_it_first() {
    let mut fixture = Fixture::started();
    fixture.create("a", "v");
    fixture.foreign = vec!["v"];
    fixture.publish(fixture.disk("v"));
    assert!(matches!(&fixture.others[..], [Effect::RefusePublish(_, reason)] if reason.contains("taken")));
}

#[test]
fn idle_volume_that_another_owner_has_taken_is_not_deleted() {
    let mut fixture = Fixture::new(&["fs"]);
    fixture.listed = vec!["v", "w"];
    fixture.step(Input::Subscribed("p".into()));
    fixture.foreign = vec!["v"];
    fixture.operate("DESTROY_DISK", "source", &fixture.disk("v"));
    assert_eq!((fixture.status().message(), fixture.jobs.len()), ("volume 'v' is taken", 0));
    assert_eq!(fixture.offered(), "fs:100 w:1");
    fixture.operate("DESTROY_DISK", "source", &fixture.disk("w"));
    assert!(matches!(fixture.finish("w"), Job::Destroy(destroy) if destroy.is_deleted));
    let status = fixture.status();
    assert_eq!((status.state(), status.converted_resources.len()), (OperationState::OperationFinished, 0));
    fixture.restart("p", &["fs"]);
    assert_eq!(fixture.offered(), "fs:100");
}

#[test]
fn used_volume_of_another_owner_is_neither_offered_nor_published() {
    let mut fixture = Fixture::started();
    fixture.create("a", "v");
    fixture.foreign = vec!["v"];
    fixture.restart("p", &["fs"]);
    assert_eq!(fixture.offered(), "fs:100");
    fixture.publish(fixture.disk("v"));
    assert!(
        matches!(fixture.others.last(), Some(Effect::RefusePublish(_, reason)) if reason.contains("taken"))
    );
    fixture.foreign.clear();
    fixture.fire_timers();
    assert_eq!(fixture.offered(), "a:10 fs:100");
}

#[test]
fn slow_wipe_delays_only_its_own_volume_even_after_a_restart() {
    let mut fixture = Fixture::started();
    fixture.create("a", "v");
    fixture.create("b", "w");
    let mut next = fixture.disk("v");
    next.disk.as_mut().unwrap().persistence.as_mut().unwrap().id = "next".into();
    fixture.operate("DESTROY", "volumes", &fixture.disk("v"));
    fixture.operate("CREATE", "volumes", &next);
    fixture.restart("p", &["fs"]);
    assert_eq!(fixture.offered(), "b:10 fs:100 next:10");
    fixture.publish(next);
    assert!(fixture.others.is_empty());
    fixture.publish(fixture.disk("w"));
    assert!(matches!(fixture.others[..], [Effect::Publish(_)]));
    // If the wipe fails, the next user must not get the old data.
    let (uuid, _) = fixture.jobs.pop_front().unwrap();
    fixture.step(Input::JobFinished(uuid, Err("failed".into())));
    assert!(matches!(fixture.others.last(), Some(Effect::RefusePublish(..))));
    assert_eq!(fixture.offered(), "a:10 b:10 fs:100");
}

#[test]
fn interrupted_creation_waits_for_its_profile_and_keeps_its_name() {
    let mut fixture = Fixture::started();
    fixture.operate("CREATE_VOLUME", "source", &fixture.model.total().to_protos()[0]);
    let (name, _) = fixture.jobs[0].clone();
    fixture.listed = vec!["v"];
    fixture.restart("p", &[]);
    assert_eq!((fixture.offered().as_str(), fixture.jobs.len()), ("fs:100", 0));
    fixture.capacity.insert("fs", Ok(QueryOutput::Capacity(0)));
    fixture.step(Input::Profiles(model(Stored::default(), &["fs"]).profiles));
    assert_eq!(fixture.jobs[0].0, name);
    fixture.finish("v");
    assert_eq!(fixture.status().state(), OperationState::OperationFinished);
}

#[test]
fn provider_with_a_new_id_inherits_volumes_and_pending_work() {
    let mut fixture = Fixture::started();
    fixture.create("a", "v");
    let pool = fixture.model.owner.pool("fs", mesos_resources::Scalar::from_f64(5.0));
    fixture.operate("CREATE_VOLUME", "source", &pool);
    fixture.finish("w");
    fixture.operate("CREATE_VOLUME", "source", &pool);
    fixture.restart("new", &["fs"]);
    fixture.finish("x");
    assert!(fixture.model.total().iter().all(|disk| disk.provider_id() == Some("new")));
    let status = fixture.model.status();
    let describe =
        |it: &mesos_api::ext::v1::StorageVolume| format!("{} {:?} {}", it.id(), it.r#type(), it.name());
    assert_eq!(status.volumes.iter().map(describe).collect::<Vec<_>>(), ["v Mount a", "w Raw ", "x Mount "]);
}

#[test]
fn operator_grows_snapshots_restores_and_destroys_a_volume_across_restarts() {
    let mut fixture = Fixture::started();
    fixture.create("a", "v");
    assert_eq!(fixture.offered(), "a:10 fs:90");
    fixture.call("GROW_VOLUME", &json!({ "volume_id": "v", "bytes": 30 * MB }));
    assert_eq!(fixture.offered(), "fs:70");
    fixture.capacity.insert("fs", Ok(QueryOutput::Capacity(90 * MB)));
    fixture.restart("p", &["fs"]);
    assert!(matches!(fixture.finish("v"), Job::Expand(_, bytes) if bytes == 30 * MB));
    assert_eq!(fixture.offered(), "a:30 fs:70");
    fixture.call("CREATE_SNAPSHOT", &json!({ "volume_id": "v", "name": "s" }));
    fixture.finish("snapshot-1");
    fixture.capacity.insert("fs", Ok(QueryOutput::Capacity(100 * MB)));
    fixture.call("DESTROY_VOLUME", &json!({ "volume_id": "v" }));
    fixture.finish("v");
    assert_eq!(fixture.offered(), "fs:100");
    fixture.restart("p", &["fs"]);
    fixture.call(
        "CREATE_VOLUME",
        &json!({ "name": "b", "profile": "fs", "bytes": 30 * MB, "role": "r", "snapshot": "s" }),
    );
    let Job::Create(create) = fixture.finish("w") else { panic!() };
    assert_eq!(create.volume, VolumeSpec::New { bytes: 30 * MB, snapshot: Some("snapshot-1".into()) });
    let volume = fixture.response().unwrap().volume.unwrap();
    assert_eq!((volume.name(), volume.role(), volume.principal()), ("b", "r", "ann"));
    fixture.call("DESTROY_SNAPSHOT", &json!({ "name": "s" }));
    fixture.finish("");
    assert_eq!(fixture.model.status().snapshots, []);
}

#[test]
fn invalid_and_failed_calls_change_nothing() {
    let mut fixture = Fixture::started();
    fixture.create("a", "v");
    let create = |field: &str, value: Value| {
        let mut body = json!({ "name": "b", "profile": "fs", "bytes": MB, "role": "r" });
        body[field] = value;
        ("CREATE_VOLUME", body)
    };
    let rows = [
        (create("name", json!("../b")), "'create_volume.name'"),
        (create("name", json!("a")), "volume 'a' already exists"),
        (create("profile", json!("x")), "'create_volume.profile' is 'x', but the profiles are: fs"),
        (create("bytes", json!(0)), "'create_volume.bytes'"),
        (create("bytes", json!(u64::MAX)), "has only 90MB available"),
        (create("role", json!("*")), "'create_volume.role'"),
        (create("snapshot", json!("s")), "snapshot 's' not found"),
        (("GROW_VOLUME", json!({ "volume_id": "v", "bytes": MB })), "'grow_volume.bytes'"),
        (("GROW_VOLUME", json!({ "volume_id": "v", "bytes": 101 * MB })), "has only 90MB available"),
        (("DESTROY_VOLUME", json!({ "volume_id": "x" })), "volume 'x' not found"),
        (("CREATE_SNAPSHOT", json!({ "volume_id": "v", "name": "" })), "'create_snapshot.name'"),
        (("DESTROY_SNAPSHOT", Value::Null), "'destroy_snapshot' is required"),
    ];
    let before = (fixture.state.clone(), fixture.journal.clone());
    for ((kind, body), expected) in rows {
        fixture.call(kind, &body);
        let error = fixture.response().unwrap_err().to_string();
        assert!(error.contains(expected), "{error}");
    }
    assert_eq!((fixture.state.clone(), fixture.journal.clone()), before);
    fixture.call("DESTROY_VOLUME", &json!({ "volume_id": "v" }));
    let (uuid, _) = fixture.jobs.pop_front().unwrap();
    fixture.step(Input::JobFinished(uuid, Err("in use".into())));
    assert_eq!(fixture.response(), Err(RequestError::Failed("in use".into())));
    assert_eq!(fixture.offered(), "a:10 fs:90");
}
