//! Command aliases: the names of Apache Mesos' programs, and forms such as `mesos agent list`.

/// Rewrites the arguments to the equivalent `mesos` command line.
pub(crate) fn expand(mut arguments: Vec<String>) -> Vec<String> {
    let name =
        arguments.first().and_then(|path| path.rsplit(std::path::is_separator).next()).unwrap_or_default();
    let command = match name.trim_suffix(std::env::consts::EXE_SUFFIX) {
        "mesos-master" => "master",
        "mesos-agent" | "mesos-slave" => "agent",
        "mesos-local" => "local",
        "mesos-execute" => "execute",
        "mesos-log" => "log",
        "mesos-ps" => return rewrite_script(arguments, &["ps"]),
        "mesos-resolve" => "resolve",
        "mesos-cat" => return rewrite_script(rewrite_file_options(arguments), &["cat"]),
        // The original prints the file from its first byte and follows it forever.
        "mesos-tail" => {
            return rewrite_script(rewrite_file_options(arguments), &["tail", "--follow", "--lines", ALL]);
        }
        _ => return list(arguments),
    };
    arguments.insert(1, command.to_owned());
    arguments
}

/// A line count larger than that of any file.
const ALL: &str = "4294967295";

/// Rewrites `mesos agent list` and similar forms. Any other `mesos agent` command line starts the daemon.
fn list(mut arguments: Vec<String>) -> Vec<String> {
    if arguments.get(2).is_some_and(|verb| verb == "list") {
        let plural = match arguments[1].as_str() {
            "agent" | "agents" => "agents",
            "framework" | "frameworks" => "frameworks",
            "task" | "tasks" => "tasks",
            "role" | "roles" => "roles",
            "operation" | "operations" => "operations",
            _ => return arguments,
        };
        drop(arguments.splice(1..3, [plural.to_owned()]));
    }
    arguments
}

/// Rewrites the arguments of an Apache Mesos script, whose `--timeout` is a plain number of seconds.
fn rewrite_script(arguments: Vec<String>, command: &[&str]) -> Vec<String> {
    let mut rewritten: Vec<String> = ["mesos"].iter().chain(command).map(|word| (*word).to_owned()).collect();
    for mut argument in arguments.into_iter().skip(1) {
        let follows = rewritten.last().is_some_and(|before| before == "--timeout");
        let timeout = if follows { Some(argument.as_str()) } else { argument.strip_prefix("--timeout=") };
        if timeout.is_some_and(|timeout| timeout.parse::<f64>().is_ok()) {
            argument.push_str("secs");
        }
        rewritten.push(argument);
    }
    rewritten
}

/// Converts the `--task` and `--file` options of Apache Mesos' scripts to trailing positional arguments.
fn rewrite_file_options(arguments: Vec<String>) -> Vec<String> {
    let mut arguments = arguments.into_iter();
    let mut rewritten: Vec<String> = arguments.next().into_iter().collect();
    let (mut task, mut file) = (None, None);
    while let Some(argument) = arguments.next() {
        let (name, value) = match argument.split_once('=') {
            Some((name, value)) => (name, Some(value.to_owned())),
            None => (argument.as_str(), None),
        };
        let place = match name {
            "--task" => &mut task,
            "--file" => &mut file,
            _ => {
                rewritten.push(argument);
                continue;
            }
        };
        *place = value.or_else(|| arguments.next());
    }
    rewritten.extend(task);
    rewritten.extend(file);
    rewritten
}

/// Reads `mesos job exec -it` as `-t`, because `-i` selects an instance there and input is forwarded anyway.
pub(crate) fn accept_docker_flags(mut arguments: Vec<String>) -> Vec<String> {
    if arguments.get(1..3).is_some_and(|words| words == ["job", "exec"]) {
        // A later word can belong to the program.
        for word in arguments.iter_mut().skip(3).take(2).filter(|word| *word == "-it" || *word == "-ti") {
            "-t".clone_into(word);
        }
    }
    arguments
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(typed: &str, expected: &str) {
        let arguments = expand(typed.split(' ').map(str::to_owned).collect());
        assert_eq!(arguments[1..].join(" "), expected, "{typed}");
    }

    #[test]
    fn program_name_selects_command() {
        check("/usr/sbin/mesos-slave --port=1", "agent --port=1");
        check("mesos-agent --port=1", "agent --port=1");
        check("mesos-agent list", "agent list");
        check("mesos-master --port=1", "master --port=1");
        check("mesos-local --port=1", "local --port=1");
        check("mesos-execute --port=1", "execute --port=1");
        check("mesos-log --port=1", "log --port=1");
        check("mesos-ps --master=m:1", "ps --master=m:1");
        check("mesos-resolve zk://z:1/m", "resolve zk://z:1/m");
        check("./mesos --port=1", "--port=1");
    }

    #[test]
    fn task_and_file_options_become_positional() {
        check("mesos-cat --master=m:1 --task=t --framework f --file=x", "cat --master=m:1 --framework f t x");
        check("mesos-cat --file x --task t", "cat t x");
        check("mesos-cat t x", "cat t x");
        check("mesos-tail --task t", &format!("tail --follow --lines {ALL} t"));
    }

    #[test]
    fn script_timeout_accepts_plain_seconds() {
        check("mesos-ps --timeout 5", "ps --timeout 5secs");
        check("mesos-ps --timeout 5ms", "ps --timeout 5ms");
        check("mesos-cat --timeout=2.5 --task 7", "cat --timeout=2.5secs 7");
    }

    #[test]
    fn list_commands_accept_singular_aliases() {
        check("mesos agent list --json", "agents --json");
        check("mesos task list", "tasks");
        check("mesos tasks list --all", "tasks --all");
        check("mesos agent --work_dir list", "agent --work_dir list");
        check("mesos quota list", "quota list");
    }
}
