//! What the engine that ran an image did for it: its user, directory and Docker's options.

use crate::Error;
use crate::job_file::JobFile;
use crate::node::Node;

const NO_OPTION: &str = "this Docker option is not supported";

/// Converts the user and the options of a job. `parameters` are the options of `docker run`.
pub(crate) fn convert(
    container: &Node<'_>,
    user: &Node<'_>,
    parameters: &Node<'_>,
    file: &mut JobFile,
) -> Result<(), Error> {
    if !file.has("image") {
        return Ok(());
    }
    let engine = container.get("type")?;
    if !engine.value.as_str().unwrap_or("DOCKER").eq_ignore_ascii_case("DOCKER") {
        engine.report(
            "the image now runs as under Docker: as its USER unless user is set, in / unless it sets a directory, and \
             without an entrypoint its arguments replace its whole command",
        );
        let volumes = container.value["volumes"].as_array().into_iter().flatten();
        if file.has("uris")
            || volumes.filter_map(|it| it["containerPath"].as_str()).any(|it| !it.starts_with('/'))
        {
            engine.note(
                "set working_dir = \".\" if the image has no directory and the program uses relative paths",
            );
        }
        return Ok(());
    }
    for parameter in parameters.items()? {
        option(&parameter, file)?;
    }
    if file.has("user") && !file.has("image_user") {
        file.set("image_user", true);
        user.note("owns the job; as under Docker, the program runs as the image's USER");
    }
    if file.has("uris") && !file.has("working_dir") {
        container.note(
            "as under Docker, fetched files are in $MESOS_SANDBOX, not in the image's working directory",
        );
    }
    Ok(())
}

fn option(parameter: &Node<'_>, file: &mut JobFile) -> Result<(), Error> {
    let key = parameter.value["key"].as_str().unwrap_or_default().trim_start_matches('-');
    let value = parameter.value["value"].as_str().unwrap_or_default().trim();
    let is_word = !value.is_empty()
        && value.len() <= 128
        && !value.contains(|it: char| it.is_whitespace() || it.is_control());
    let is_user = value.split(':').count() <= 2 && !value.split(':').any(str::is_empty);
    let own_key = match key {
        "user" | "u" if is_word && is_user => "image_user",
        "workdir" | "w" if is_word && value.starts_with('/') => "working_dir",
        "stop-signal" if is_word && is_signal(value) => "stop_signal",
        "entrypoint" => {
            parameter.report("put the entrypoint and its arguments into args");
            return Ok(());
        }
        _ => {
            parameter.report(NO_OPTION);
            return Ok(());
        }
    };
    parameter.consume();
    file.set(own_key, value);
    Ok(())
}

fn is_signal(text: &str) -> bool {
    let name = text.to_ascii_uppercase();
    let names = ["HUP", "INT", "QUIT", "KILL", "USR1", "USR2", "TERM", "WINCH", "PWR"];
    names.contains(&name.trim_prefix("SIG"))
        || name.parse().is_ok_and(|number: u8| (1..=31).contains(&number))
}
