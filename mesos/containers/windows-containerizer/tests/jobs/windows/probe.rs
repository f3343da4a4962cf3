//! The commands that containers run, here and in the mixed cluster test.

use std::io::{self, BufRead, BufReader, Write};
use std::net::TcpListener;
use std::process::{Command, ExitCode};

pub(super) fn main(arguments: &[String]) -> ExitCode {
    let arguments: Vec<&str> = arguments.iter().map(String::as_str).collect();
    let child = |rest: &[&str]| {
        Command::new(std::env::current_exe().unwrap()).arg("probe").args(rest).spawn().unwrap()
    };
    match arguments[..] {
        ["echo", ref rest @ ..] => rest.iter().for_each(|argument| println!("{argument}")),
        ["cat"] => drop(io::copy(&mut io::stdin(), &mut io::stdout()).unwrap()),
        ["print", bytes] => print!("{}", "x".repeat(bytes.parse().unwrap())),
        ["serve", port] => serve(port),
        ["parent", ref rest @ ..] => drop(child(rest).wait()),
        ["orphan", ref rest @ ..] => {
            drop(child(rest));
            while !std::path::Path::new("port").exists() {
                std::thread::sleep(std::time::Duration::from_millis(10));
            }
        }
        ["trap", action] => libprocess::run(trap(action)).unwrap(),
        ["spin"] => loop {
            std::hint::spin_loop();
        },
        ["allocate", megabytes] => {
            let mut memory = Vec::<u8>::new();
            let reserved = memory.try_reserve_exact(megabytes.parse::<usize>().unwrap() << 20);
            std::hint::black_box(&memory);
            return ExitCode::from(u8::from(reserved.is_err()));
        }
        _ => panic!("unknown probe {arguments:?}"),
    }
    ExitCode::SUCCESS
}

/// Writes its port to the file `port`. Answers `/healthy` with 200 and all else with 500.
fn serve(port: &str) {
    let listener = TcpListener::bind(format!("127.0.0.1:{port}")).unwrap();
    stout::fs::write_atomic("port", listener.local_addr().unwrap().port().to_string().as_bytes()).unwrap();
    for mut client in listener.incoming().flatten() {
        let head: String = BufReader::new(&client)
            .lines()
            .map_while(Result::ok)
            .take_while(|line| !line.is_empty())
            .collect();
        let status = if head.starts_with("GET /healthy ") { "200 OK" } else { "500 Error" };
        let _ = write!(client, "HTTP/1.1 {status}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n");
    }
}

async fn trap(action: &str) {
    let mut interrupts = tokio::signal::windows::ctrl_c().unwrap();
    println!("ready");
    interrupts.recv().await;
    // Long enough for a parent that does not handle Ctrl-C to exit first.
    tokio::time::sleep(std::time::Duration::from_millis(300)).await;
    println!("interrupted");
    if action == "stay" {
        std::future::pending().await
    }
}
