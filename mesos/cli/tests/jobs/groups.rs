//! Init steps, sidecars, files and checks with real tasks. `.ci/stack` covers images and private networks.

use mesos_testing::free_port;

use super::{SERVICE, running, write};
use crate::harness::{Cluster, Shell, until};

const QUICK: &str = "update = { healthy_for = '100ms', drain_delay = 0, max_failures = 1 }";

fn until_printed(shell: &Shell<'_>, command: &str, text: &str) {
    until(text, || shell.output(command).find(text));
}

#[test]
fn members_share_a_volume_and_have_their_own_logs() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    let lines = |init: &str| {
        format!(
            "command = 'cat work/seed; exec sleep 1000'\nvolumes = [{{ path = 'work', temporary = true }}]\n{QUICK}\n\
             init = [{{ name = 'seed', command = '{init}' }}]\n\
             sidecars = [{{ name = 'ship', command = 'echo shipping $(cat work/seed); exec sleep 1000', env.WHO = 'me' }}]"
        )
    };
    write(&shell, "web", &[&lines("echo seeding; echo grain > work/seed")]);
    shell.output("job apply web.toml");
    until_printed(&shell, "job logs web", "grain\n");
    until_printed(&shell, "job logs web --container ship", "shipping grain\n");
    assert_eq!(shell.output("job logs web --container seed"), "seeding\n");
    assert_eq!(shell.output("job exec web --container ship -- sh -c 'echo $WHO'"), "me\n");
    shell.fails("job logs web --container shop", "no sidecar or init step 'shop'; it has seed, ship");

    write(&shell, "web", &[&lines("echo no seed >&2; exit 3")]);
    let errors = shell.exits("job apply web.toml", 1).stderr;
    assert!(errors.contains("Init step 'seed' failed: Command exited with status 3"), "{errors}");
    let hint = errors.split("run 'mesos ").nth(1).and_then(|rest| rest.split('\'').next()).unwrap();
    assert_eq!(shell.output(hint), "no seed\n");
}

#[test]
fn file_follows_endpoints_and_keeps_its_content_when_it_cannot() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    let reload = "command = 'trap \"cat conf\" HUP; cat conf; while :; do sleep 0.1; done'";
    let file =
        "secrets.KEY.value = 'sesame'\nfiles = [{ path = 'conf', source = 'conf.j2', on_change = 'SIGHUP' }]";
    write(&shell, "web", &[reload, QUICK, file]);
    let template = "\u{feff}{% set all = endpoints('db', 'sql') %}\r\n{{ secrets.KEY }} {{ all | length }} {{ all[0].instance }}\r\n";
    shell.scratch.file("conf.j2", template);
    shell.fails("job plan web.toml", "conf.j2: line 1: there is no job 'db'");

    write(&shell, "db", &[SERVICE, "ports.sql = 0", "update.drain_delay = 0"]);
    shell.output("job apply db.toml");
    shell.output("job apply web.toml");
    let task = running(&shell, "web", "task_id");
    shell.output("job scale db 2");
    until_printed(&shell, "job logs web", "sesame 1 0\nsesame 2 0\n");

    write(&shell, "db", &[SERVICE]);
    assert!(shell.exits("job plan db.toml", 0).stderr.contains("the files of job 'web' use port 'sql'"));
    assert!(shell.exits("job stop db", 0).stderr.contains("use its endpoints: web"));
    until_printed(&shell, "job status web", "Failed to render 'conf': line 2");
    assert!(shell.output("job exec web -- cat conf").starts_with("sesame "));
    assert_eq!(running(&shell, "web", "task_id"), task);

    shell.scratch.file("conf.j2", "\n\n{{ secrets.OTHER }}");
    shell.fails("job plan web.toml", "conf.j2: line 3: 'OTHER' is not in 'secrets'");
}

#[test]
fn checks_use_https_and_headers_and_readiness_decides_about_discovery() {
    let port = free_port();
    let cluster = Cluster::separate(1, &[], &[&format!("--resources=cpus:2;mem:1024;ports:[{port}-{port}]")]);
    let (shell, server_port) = (Shell::of(&cluster), free_port());
    let _server = super::serve(&shell, server_port, "");
    let option = format!("--server 127.0.0.1:{server_port}");
    mesos_testing::make_certificate(shell.scratch.path());
    let script = "import http.server, os, ssl, sys\n\
        os.chdir(os.path.dirname(sys.argv[0]))\n\
        class Handler(http.server.BaseHTTPRequestHandler):\n \
            def do_GET(self):\n  \
                is_fine = self.headers['X-Key'] == '7' and not os.path.exists(self.path[1:])\n  \
                self.send_response(200 if is_fine else 503)\n  \
                self.end_headers()\n\
        server = http.server.HTTPServer(('127.0.0.1', int(os.environ['PORT_WEB'])), Handler)\n\
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)\n\
        context.load_cert_chain('ca.crt', 'key.pem')\n\
        server.socket = context.wrap_socket(server.socket, server_side=True)\n\
        server.serve_forever()\n";
    let program = format!("args = ['python3', '{}']", shell.scratch.file("server.py", script));
    let check = "port = 'web', https = true, headers.X-Key = 7, interval = '200ms'";
    let health = format!("health = {{ path = '/dead', {check} }}");
    let readiness = format!("readiness = {{ path = '/busy', {check} }}");
    write(&shell, "web", &[&program, "ports.web = 0", &health, &readiness, QUICK]);
    shell.output(&format!("job apply web.toml {option}"));
    let until_endpoints = |count: usize| {
        until("the endpoints", || {
            (shell.rows(&format!("job endpoints {option}")).len() == count).then_some(())
        });
    };
    let busy = shell.scratch.file("busy", "");
    until_endpoints(0);
    std::fs::remove_file(busy).unwrap();
    until_endpoints(1);
    assert_eq!(running(&shell, &format!("web {option}"), "task_id"), ["web.0.1"]);
}

#[test]
fn edited_file_reaches_the_running_task_with_its_mode() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    let apply = |text: &str| {
        let reload = "command = 'trap ./hello HUP; ./hello; while :; do sleep 0.1; done'";
        let file = format!(
            "files = [{{ path = 'hello', template = 'echo {text}', literal = true, mode = 755, on_edit = 'SIGHUP' }}]"
        );
        write(
            &shell,
            "web",
            &[reload, QUICK, &file, "readiness = { args = ['test', '-x', '/bin/sh'], interval = '200ms' }"],
        );
        shell.output("job apply web.toml");
    };
    apply("{{one}}");
    apply("two");
    until_printed(&shell, "job logs web", "{{one}}\ntwo\n");
    shell.output("job rollback web");
    until_printed(&shell, "job logs web", "two\n{{one}}\n");
    assert_eq!(running(&shell, "web", "task_id"), ["web.0.1"]);
}

#[test]
fn sidecar_restarts_without_its_task() {
    let cluster = Cluster::local(1);
    let shell = Shell::of(&cluster);
    let sidecar = "sidecars = [{ name = 'ship', restart_alone = true, command = 'echo up >> work/starts; until rm work/quit; do sleep 0.1; done' }]";
    write(
        &shell,
        "web",
        &["command = 'exec sleep 1000'", QUICK, sidecar, "volumes = [{ path = 'work', temporary = true }]"],
    );
    shell.output("job apply web.toml");
    shell.output("job exec web -- touch work/quit");
    until_printed(&shell, "job status web", "sidecar 'ship' is restarting");
    until_printed(&shell, "job exec web -- cat work/starts", "up\nup\n");
    assert_eq!(running(&shell, "web", "task_id"), ["web.0.1"]);
}
