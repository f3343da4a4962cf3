//! Tests of `mesos volumes export` and `import`.

use std::path::Path;
use std::process::Command;

use crate::harness::{Cluster, Connection, Shell, finish, until};

const FILL: &str = "cd data; chmod 1700 .; mkdir -p a/empty; mkdir -m 1777 uploads; mkdir -m 2770 shared; \
    echo text > a/file; ln a/file hard; ln -s /etc/passwd link; \
    mkfifo pipe; truncate -s 9M sparse; head -c 2000000 /dev/urandom > random; touch $(printf %0200d 1) \"new\nline\"; \
    chown -h 12:34 a/file link 2>/dev/null; touch -d 2020-01-01 a/file a; \
    mkdir old; echo 1 > old/file; ln old/file old/hard; ln -s file old/link; touch -h -d 1960-01-01 old/* old; true";

const DESCRIBE: &str = r#"cd data/; find . -mindepth 1 -printf "%p %y %m %U:%G %n %l %Ts\n" | sort; stat -c %a .; cksum random sparse"#;

fn sh(cluster: &Cluster, script: &str) {
    let mut command = Command::new("sh");
    command.args(["-ec", script, env!("CARGO_BIN_EXE_mesos")]).env("MESOS_MASTER", cluster.master());
    let done = finish(command.current_dir(cluster.scratch.path()));
    assert_eq!(done.code, Some(0), "{done:?}");
}

fn stored_volumes(cluster: &Cluster) -> usize {
    Path::new(&cluster.scratch.join("agent-0/csi/local_volumes/volumes")).read_dir().unwrap().count()
}

#[test]
fn exported_snapshot_is_imported_unchanged_and_bad_archives_leave_nothing() {
    let cluster = Cluster::separate(1, &[], &["--local_volumes"]);
    let (shell, file) = (Shell::of(&cluster), |name| cluster.scratch.join(name));
    shell.output("volumes create data --size 16MB");
    shell.output(&format!("run -q --volume data:data '{FILL}'"));
    shell.output("volumes snapshot data monday");
    shell.output(&format!("volumes export monday {}", file("monday.tar")));
    shell.fails(&format!("volumes export monday {}", file("monday.tar")), "already exists");
    sh(
        &cluster,
        "tar -tf monday.tar >/dev/null; tar -xOf monday.tar a/file | grep -q text; \
         { $0 volumes export monday || echo $? > status; } | head -c 1; grep -qx 141 status; \
         $0 volumes export monday | gzip | $0 volumes import piped --size 16MB",
    );
    let describe = |volume: &str| shell.output(&format!("run -q --volume {volume}:data '{DESCRIBE}'"));
    assert_eq!(describe("piped"), describe("data"));

    sh(
        &cluster,
        "head -c 1024 monday.tar > cut.tar; : > empty.tar; seq 1000 > text.tar; mkdir d; ln -s $PWD d/out; \
         tar -cf escape.tar -C d out; tar -rf escape.tar --transform s,^,out/new-, text.tar",
    );
    for (archive, size, part) in [
        ("monday.tar", 1, "400 Bad Request: the files do not fit into a volume of 1048576 bytes"),
        ("cut.tar", 16, "400 Bad Request: failed to read the archive: the archive is truncated"),
        ("empty.tar", 16, "truncated"),
        ("text.tar", 16, "not a tar archive"),
        ("escape.tar", 16, "passes through a symbolic link"),
        ("missing.tar", 16, "cannot read"),
    ] {
        shell.fails(&format!("volumes import bad {} --size {size}MB", file(archive)), part);
    }
    assert!(!Path::new(&file("new-text.tar")).exists());
    until("the aborted export's copy to be deleted", || (stored_volumes(&cluster) == 2).then_some(()));
    assert_eq!(shell.rows("volumes").len(), 2);
}

#[test]
fn import_that_is_interrupted_by_a_restart_leaves_no_volume() {
    let mut cluster = Cluster::separate(1, &[], &["--local_volumes"]);
    Shell::of(&cluster).output("volumes create first --size 1MB");
    let mut upload = Connection::open(cluster.agent(0));
    let path = "/api/ext/v1/storage/import?provider=local&name=half&profile=local&role=db&bytes=2000000";
    upload
        .send(format!("POST {path} HTTP/1.1\r\nHost: localhost\r\nContent-Length: 10240\r\n\r\n").as_bytes());
    until("the volume", || (stored_volumes(&cluster) == 2).then_some(()));
    assert_eq!(Shell::of(&cluster).rows("volumes").len(), 1);
    cluster.agent_daemon(0).kill();
    cluster.restart_agent(0);
    until("the import to fail", || {
        cluster.agent_daemon(0).log().contains("interrupted the import").then_some(())
    });
    assert_eq!((Shell::of(&cluster).rows("volumes").len(), stored_volumes(&cluster)), (1, 1));
}
