//! Teams, and the ACL entries that follow from them.
//!
//! The entries are not stored in the authority's `acls.json`. They are appended to the copy that daemons get.

use std::collections::BTreeMap;
use std::io::{self, Error};
use std::path::Path;

use mesos_access::{Acls, Action, Rule, Subject};
use mesos_auth::Role;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::member::is_name;
use super::{Authority, Member, acls, files};

pub(super) const FILE: &str = "teams.json";
/// The longest name of a Unix user, which is also the limit for a team.
const NAME_MAX: usize = 32;
const EXTERNAL_PRINCIPAL_MAX: usize = 320;

/// What a member may do with the processes and files of the team's user.
const ON_USER: [Action; 14] = [
    Action::RunTask,
    Action::KillTask,
    Action::ViewFramework,
    Action::ViewTask,
    Action::ViewExecutor,
    Action::ViewContainer,
    Action::AccessSandbox,
    Action::LaunchNestedContainer,
    Action::LaunchNestedContainerSession,
    Action::WaitNestedContainer,
    Action::KillNestedContainer,
    Action::RemoveNestedContainer,
    Action::AttachContainerInput,
    Action::AttachContainerOutput,
];

/// What a member may do with the team's roles.
const ON_ROLES: [Action; 11] = [
    Action::RegisterFramework,
    Action::ReserveResources,
    Action::CreateVolume,
    Action::ResizeVolume,
    Action::CreateBlockDisk,
    Action::DestroyBlockDisk,
    Action::CreateMountDisk,
    Action::DestroyMountDisk,
    Action::DestroyRawDisk,
    Action::ViewRole,
    Action::GetQuota,
];

/// The endpoints that show only the containers that their client may view.
const ENDPOINTS: [&str; 3] = ["/containers", "/monitor/statistics", "/monitor/statistics.json"];

/// Principals that share a role and a Unix user, and see nothing of other teams.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct Team {
    /// Its name, which is also that of its role.
    pub name: String,
    /// The Unix user that its tasks run as.
    pub user: String,
    /// Its principals.
    pub members: Vec<String>,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Teams {
    teams: Vec<Team>,
    /// The user of each removed team. Its jobs, files and secrets may still exist.
    removed: BTreeMap<String, String>,
}

impl Teams {
    pub(super) fn read(directory: &Path) -> io::Result<Self> {
        files::read_json_or_default(&directory.join(FILE))
    }

    pub(super) fn write(&self, directory: &Path) -> io::Result<()> {
        files::write_json(&directory.join(FILE), self)
    }

    pub(super) fn remove_principal(&mut self, principal: &str) {
        for team in &mut self.teams {
            team.members.retain(|member| member != principal);
        }
    }

    /// Returns the ACLs with the entries of all teams appended.
    pub(super) fn extend(&self, base: &Value, members: &[Member]) -> io::Result<Value> {
        let parsed = Acls::from_json(base).map_err(Error::other)?;
        let names = |is_selected: &dyn Fn(&Member) -> bool| -> Vec<String> {
            members.iter().filter(|member| is_selected(member)).map(|member| member.name.clone()).collect()
        };
        let job_servers = names(&|member| member.serves_operators);
        // They can start a CSI plugin as root anyway, and need the teams' users to back up or stop jobs.
        let administrators = names(&|member| {
            let approver =
                parsed.approver(&Subject::named(&member.name), Action::ModifyResourceProviderConfig);
            member.role == Role::Operator && approver.approves_all()
        });
        let mut acls = base.clone();
        for team in &self.teams {
            team.grant(&mut acls, &job_servers);
            allow(&mut acls, Action::RunTask.rules(), &administrators, std::slice::from_ref(&team.user));
        }
        for (name, user) in &self.removed {
            allow(&mut acls, Action::RunTask.rules(), &administrators, std::slice::from_ref(user));
            // A job server that still has jobs in these roles could not subscribe otherwise.
            allow(&mut acls, Action::RegisterFramework.rules(), &job_servers, &roles(name));
        }
        Ok(acls)
    }
}

impl Team {
    fn grant(&self, acls: &mut Value, job_servers: &[String]) {
        let user = std::slice::from_ref(&self.user);
        let roles = roles(&self.name);
        for action in ON_USER {
            allow(acls, action.rules(), &self.members, user);
        }
        for action in ON_ROLES {
            allow(acls, action.rules(), &self.members, &roles);
        }
        for action in [Action::UnreserveResources, Action::DestroyVolume] {
            allow(acls, action.alternative_rule().as_slice(), &self.members, &roles);
        }
        allow(acls, Action::ViewFramework.alternative_rule().as_slice(), &self.members, job_servers);
        allow(acls, Action::GetEndpointWithPath.rules(), &self.members, &ENDPOINTS.map(str::to_owned));
        for member in self.members.iter().map(std::slice::from_ref) {
            allow(acls, Action::TeardownFramework.rules(), member, member);
        }
        allow(acls, Action::RunTask.rules(), job_servers, user);
        for action in [Action::RegisterFramework, Action::ReserveResources, Action::CreateVolume] {
            allow(acls, action.rules(), job_servers, &roles);
        }
    }
}

/// Returns a team's role and its descendants.
fn roles(name: &str) -> [String; 2] {
    [name.to_owned(), format!("{name}/%")]
}

fn allow(acls: &mut Value, rules: &[Rule], principals: &[String], objects: &[String]) {
    for rule in rules.iter().filter(|_| !principals.is_empty() && !objects.is_empty()) {
        acls::append(acls, rule, principals, serde_json::json!({ "values": objects }));
    }
}

impl Authority {
    /// Returns the teams in the order in which they were added.
    pub fn teams(&self) -> &[Team] {
        &self.teams.teams
    }

    /// Adds a team without members.
    ///
    /// # Errors
    ///
    /// Fails if a name is invalid or belongs or belonged to another team, or the user is root or nobody.
    pub fn add_team(&mut self, name: &str, user: &str) -> io::Result<()> {
        for (kind, text) in [("team", name), ("user", user)] {
            if !is_name(text, NAME_MAX, "-_.") || text.bytes().all(|byte| byte.is_ascii_digit()) {
                return Err(Error::other(format!(
                    "invalid {kind} '{}': expected up to {NAME_MAX} letters, digits and '-_.', and not only digits",
                    text.escape_debug()
                )));
            }
        }
        if user == "root" {
            return Err(Error::other("a team cannot run as root, which can read the files of all teams"));
        }
        if user == "nobody" {
            return Err(Error::other(
                "a team cannot run as nobody, the default user of all other principals",
            ));
        }
        if let Some((old, its_user)) =
            self.teams.removed.iter().find(|(old, its)| (*old == name) != (*its == user))
        {
            return Err(Error::other(format!(
                "the removed team '{old}' had the user '{its_user}', and this team would inherit its data; use both \
                 of these names or neither"
            )));
        }
        if let Some(other) = self.teams().iter().find(|team| team.name.eq_ignore_ascii_case(name)) {
            return Err(Error::other(format!("the team '{}' already exists", other.name)));
        }
        if let Some(other) = self.teams().iter().find(|team| team.user == user) {
            return Err(Error::other(format!("the user '{user}' belongs to the team '{}'", other.name)));
        }
        self.teams.removed.remove(name);
        self.teams.teams.push(Team { name: name.to_owned(), user: user.to_owned(), members: Vec::new() });
        Ok(())
    }

    /// Removes a team, so that its members lose its permissions.
    ///
    /// # Errors
    ///
    /// Fails if there is no such team.
    pub fn remove_team(&mut self, name: &str) -> io::Result<()> {
        let user = self.team(name)?.user.clone();
        self.teams.teams.retain(|team| team.name != name);
        self.teams.removed.insert(name.to_owned(), user);
        Ok(())
    }

    /// Adds an operator, a framework or an external principal, whose name has a colon, to a team.
    ///
    /// # Errors
    ///
    /// Fails if the team or the principal does not exist.
    pub fn join(&mut self, team: &str, principal: &str) -> io::Result<()> {
        let is_member =
            self.members().iter().any(|member| !member.role.is_daemon() && member.name == principal);
        let is_external = principal.contains(':')
            && principal.len() <= EXTERNAL_PRINCIPAL_MAX
            && !principal.contains(char::is_control);
        if !is_member && !is_external {
            return Err(Error::other(format!(
                "'{}' is neither an operator, a framework nor an external principal such as oidc:NAME",
                principal.escape_debug()
            )));
        }
        let members = &mut self.team(team)?.members;
        if !members.iter().any(|member| member == principal) {
            members.push(principal.to_owned());
        }
        Ok(())
    }

    /// Removes a principal from a team.
    ///
    /// # Errors
    ///
    /// Fails unless it is a member.
    pub fn leave(&mut self, team: &str, principal: &str) -> io::Result<()> {
        let members = &mut self.team(team)?.members;
        let index = members.iter().position(|member| member == principal).ok_or_else(|| {
            Error::other(format!("'{}' is not a member of the team '{team}'", principal.escape_debug()))
        })?;
        members.remove(index);
        Ok(())
    }

    pub(super) fn team(&mut self, name: &str) -> io::Result<&mut Team> {
        self.teams.teams.iter_mut().find(|team| team.name == name).ok_or_else(|| {
            Error::other(format!("there is no team '{}'; see 'mesos security teams'", name.escape_debug()))
        })
    }
}
