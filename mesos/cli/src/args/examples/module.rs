//! Examples and notes for `mesos module`.

pub(in crate::args) const ALL: &str = "Examples:
  mesos module init site                    write a hook in Python to the directory 'site'
  mesos module test site                    call it as an agent would";

pub(in crate::args) const INIT: &str = "Examples:
  mesos module init site
  mesos module init vault --language rust --service SecretResolver
  mesos module init policy --service Authenticator,ObjectAuthorizer

The module does not depend on the Mesos source code. Its README.md has the commands to build, test
and deploy it.";

pub(in crate::args) const TEST: &str = "Examples:
  mesos module test site
  mesos module test /etc/mesos/modules.json --json
  mesos module test --command 'exec python3 module.py' --parameter team=search
  mesos module test --endpoint unix:///run/site.sock

The module gets real calls, about objects named mesos-module-test. No cluster is needed.

Exit status: 0 if no check failed, 1 otherwise.";
