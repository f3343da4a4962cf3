//! Tests for attaching to container input and output.

use mesos_api::v1::tty_info::WindowSize as Window;
use mesos_api::v1::{ContainerId, ContainerInfo, TtyInfo, container_info};
use mesos_linux_containerizer::Signal;
use mesos_linux_containerizer::{
    AttachError, ContainerClass, ContainerConfig, ContainerError, ContainerOutput, Output, WindowSize,
};

use crate::fixture::{self, Fixture, container_error, exited, nested, run, shell, signalled};
use crate::isolating::isolated;

fixture::tests![
    session_streams_stdin_stdout_and_stderr,
    session_waits_for_its_reader_and_loses_nothing,
    unread_input_is_not_an_error,
    terminal_supports_resizing_and_signals,
    terminal_can_be_attached_after_a_restart,
    container_without_terminal_cannot_be_attached_to,
    standalone_termination_is_available_until_removal,
    standalone_termination_survives_a_restart,
];

fn session(f: &Fixture, id: &ContainerId, script: &str) -> ContainerConfig {
    ContainerConfig { session: true, class: ContainerClass::Debug, ..f.config(id, shell(script)) }
}

fn with_terminal(mut config: ContainerConfig, rows: u32, columns: u32) -> ContainerConfig {
    config.container = Some(ContainerInfo {
        r#type: container_info::Type::Mesos as i32,
        tty_info: Some(TtyInfo { window_size: Some(Window { rows, columns }) }),
        ..Default::default()
    });
    config
}

async fn output(f: &Fixture, id: &ContainerId) -> ContainerOutput {
    f.containerizer.attach(id).await.unwrap().output().await.unwrap()
}

/// Reads standard output until it contains `text`.
async fn read_until(output: &mut ContainerOutput, text: &str) -> String {
    let mut all = String::new();
    while !all.contains(text) {
        match output.next().await.unwrap() {
            Some(Output::Stdout(data)) => all.push_str(&String::from_utf8_lossy(&data)),
            other => panic!("{other:?} after {all:?}"),
        }
    }
    all
}

fn session_streams_stdin_stdout_and_stderr() {
    run(|f| async {
        let root = ContainerId::from("root");
        let mut config = f.config(&root, shell("exec sleep 600"));
        config.environment = [("CODE".to_owned(), "4".to_owned())].into();
        f.containerizer.launch(&root, config).await.unwrap();
        let id = nested(&root, "session");
        let config = session(&f, &id, "while read line; do echo $line; echo $line >&2; done; exit $CODE");
        f.containerizer.launch(&id, config).await.unwrap();
        let mut output = output(&f, &id).await;
        let attachment = f.containerizer.attach(&id).await.unwrap();
        let mut input = attachment.input().await.unwrap();
        assert!(matches!(attachment.input().await, Err(AttachError::Busy)));
        input.write(b"one\n").await.unwrap();
        let mut both = [output.next().await.unwrap().unwrap(), output.next().await.unwrap().unwrap()];
        both.sort_by_key(|output| matches!(output, Output::Stderr(_)));
        assert_eq!(both, [Output::Stdout(b"one\n".to_vec()), Output::Stderr(b"one\n".to_vec())]);
        let size = WindowSize { rows: 1, columns: 1 };
        input.resize(size).await.unwrap();
        let refused = input.response().await.unwrap_err();
        assert!(refused.to_string().contains("no terminal"), "{refused}");

        let mut input = attachment.input().await.unwrap();
        input.close().await.unwrap();
        input.finish().await.unwrap();
        input.response().await.unwrap();
        assert_eq!(output.next().await.unwrap(), None);
        assert_eq!(f.wait(&id).await, exited(4));
        assert_eq!(f.read(&id, "stdout"), "one\n");
        f
    });
}

fn session_waits_for_its_reader_and_loses_nothing() {
    run(|f| async {
        let id = ContainerId::from("session");
        f.containerizer.launch(&id, session(&f, &id, "seq 1 200000")).await.unwrap();
        let mut output = output(&f, &id).await;
        let mut all = Vec::new();
        while let Some(Output::Stdout(data)) = output.next().await.unwrap() {
            all.extend(data);
        }
        let expected: String = (1..=200_000).map(|number| format!("{number}\n")).collect();
        assert!(all == expected.as_bytes(), "{} bytes, not {}", all.len(), expected.len());
        assert_eq!(f.wait(&id).await, exited(0));
        f
    });
}

fn unread_input_is_not_an_error() {
    let test = |f: Fixture| async move {
        let id = ContainerId::from("session");
        f.containerizer.launch(&id, session(&f, &id, "exec <&-; echo deaf; exec sleep 600")).await.unwrap();
        let mut output = output(&f, &id).await;
        read_until(&mut output, "deaf").await;
        let mut input = f.containerizer.attach(&id).await.unwrap().input().await.unwrap();
        // The supervisor may close the connection before the write completes.
        let _ = input.write(&[b'x'; 100_000]).await;
        input.response().await.unwrap();
        assert_eq!(f.containerizer.destroy(&id).await, Ok(Some(signalled(9))));
        f
    };
    run(test);
    // Repeat with a separate PID 1 alongside the command.
    isolated("filesystem/linux,namespaces/pid", test);
}

fn terminal_supports_resizing_and_signals() {
    run(|f| async {
        let id = ContainerId::from("terminal");
        let script = "trap 'stty size' WINCH; trap 'echo interrupted; exit 3' INT; stty size; \
                      while :; do read line && echo \"<$line>\"; done";
        let config = with_terminal(session(&f, &id, script), 30, 100);
        f.containerizer.launch(&id, config).await.unwrap();
        let mut output = output(&f, &id).await;
        read_until(&mut output, "30 100").await;
        let mut input = f.containerizer.attach(&id).await.unwrap().input().await.unwrap();
        input.write(b"typed\n").await.unwrap();
        // The terminal echoes the input, and then the script prints it.
        assert!(read_until(&mut output, "<typed>").await.contains("typed\r\n"));
        input.resize(WindowSize { rows: 40, columns: 120 }).await.unwrap();
        input.write(b"\n").await.unwrap();
        read_until(&mut output, "40 120").await;
        input.write(b"\x03").await.unwrap();
        read_until(&mut output, "interrupted").await;
        input.response().await.unwrap();
        assert_eq!(f.wait(&id).await, exited(3));
        f
    });
}

fn terminal_can_be_attached_after_a_restart() {
    run(|f| async {
        let id = ContainerId::from("terminal");
        let mut config = with_terminal(f.config(&id, shell("echo up; cat")), 24, 80);
        config.standalone = true;
        f.containerizer.launch(&id, config).await.unwrap();
        f.wait_for_file(&id, "stdout").await;
        let f = f.restarted().await;
        f.containerizer.recover(Vec::new()).await.unwrap();
        let mut output = output(&f, &id).await;
        let mut input = f.containerizer.attach(&id).await.unwrap().input().await.unwrap();
        input.write(b"again\n").await.unwrap();
        read_until(&mut output, "again").await;
        // Ctrl-D, the terminal's end-of-file character.
        input.write(b"\x04").await.unwrap();
        while output.next().await.unwrap().is_some() {}
        assert_eq!(f.wait(&id).await, exited(0));
        assert_eq!(f.read(&id, "stdout"), "up\r\nagain\r\nagain\r\n");
        f
    });
}

fn container_without_terminal_cannot_be_attached_to() {
    run(|f| async {
        let id = ContainerId::from("plain");
        f.launch(&id, "exec sleep 600").await;
        let error = f.containerizer.attach(&id).await.unwrap_err();
        assert_eq!(
            container_error(&error).to_string(),
            "I/O switchboard server was disabled for this container"
        );
        let error = f.containerizer.attach(&ContainerId::from("absent")).await.unwrap_err();
        assert!(matches!(container_error(&error), ContainerError::Unknown { .. }), "{error}");
        f
    });
}

fn standalone_termination_is_available_until_removal() {
    run(|f| async {
        let id = ContainerId::from("standalone");
        let config = |script: &str| ContainerConfig { standalone: true, ..f.config(&id, shell(script)) };
        for code in [1, 2] {
            f.containerizer.launch(&id, config(&format!("exit {code}"))).await.unwrap();
            for _ in 0..2 {
                assert_eq!(f.wait(&id).await, exited(code));
            }
        }
        f.containerizer.launch(&id, config("exec sleep 600")).await.unwrap();
        let error = f.containerizer.remove(&id).await.unwrap_err();
        assert!(matches!(container_error(&error), ContainerError::Running { .. }), "{error}");
        assert_eq!(f.containerizer.kill(&id, Signal::SIGTERM).await, Ok(true));
        assert_eq!(f.wait(&id).await, signalled(15));
        f.containerizer.remove(&id).await.unwrap();
        assert_eq!(f.containerizer.wait(&id).await, Ok(None));
        assert!(!f.runtime(&id).exists() && !f.sandbox(&id).exists());
        f
    });
}

fn standalone_termination_survives_a_restart() {
    run(|f| async {
        let [before, meanwhile] = ["before", "meanwhile"].map(ContainerId::from);
        for (id, script) in
            [(&before, "exit 5"), (&meanwhile, "while ! [ -e go ]; do sleep 0.01; done; exit 6")]
        {
            let config = ContainerConfig { standalone: true, ..f.config(id, shell(script)) };
            f.containerizer.launch(id, config).await.unwrap();
        }
        assert_eq!(f.wait(&before).await, exited(5));
        f.node.shutdown().await;
        std::fs::write(f.sandbox(&meanwhile).join("go"), "").unwrap();
        f.wait_for_status(&meanwhile).await;
        let f = f.restarted().await;
        f.containerizer.recover(Vec::new()).await.unwrap();
        assert_eq!(f.wait(&before).await, exited(5));
        assert_eq!(f.wait(&meanwhile).await, exited(6));
        f.containerizer.remove(&before).await.unwrap();
        assert!(!f.sandbox(&before).exists());
        f
    });
}
