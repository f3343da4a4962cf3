//! Finds texts in a definition that rely on the old cluster: its DNS names and its variables.

use serde_json::Value;

use crate::Error;
use crate::names::Names;
use crate::node::Node;

/// The most names that are listed for one field.
const NAMES_MAX: usize = 8;
const NAME_BYTES_MAX: usize = 253;

/// Notes each of these fields that has such a text. A note quotes only the name.
pub(crate) fn check(job: &Node<'_>, keys: &[&str]) -> Result<(), Error> {
    for key in keys {
        let field = job.get(key)?;
        let mut texts = Vec::new();
        collect(field.value, &mut texts);
        let words = texts
            .iter()
            .flat_map(|text| text.split(|it: char| !it.is_ascii_alphanumeric() && !"._-".contains(it)));
        let mut notes = Vec::new();
        for note in words.filter_map(|word| dns_note(word.trim_end_matches('.'))) {
            if notes.len() < NAMES_MAX && !notes.contains(&note) {
                notes.push(note);
            }
        }
        notes.into_iter().for_each(|note| field.note(note));
        let mentions = |words: &[&str]| texts.iter().any(|text| words.iter().any(|word| text.contains(word)));
        if mentions(&["MESOS_TASK_ID", "mesos_task_id"]) {
            field.note("MESOS_TASK_ID is not set; use MESOS_JOB_NAME and MESOS_JOB_INSTANCE");
        }
        if mentions(&["$HOST ", "$HOST:", "$HOST/", "$HOST\"", "${HOST}"])
            || texts.iter().any(|it| it.ends_with("$HOST"))
        {
            field.note("HOST is now the agent's IP address, not its name");
        }
    }
    Ok(())
}

fn collect<'a>(value: &'a Value, texts: &mut Vec<&'a str>) {
    match value {
        Value::String(text) => texts.push(text),
        Value::Array(items) => items.iter().for_each(|item| collect(item, texts)),
        Value::Object(fields) => fields.values().for_each(|field| collect(field, texts)),
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}

fn dns_note(word: &str) -> Option<String> {
    let is_old = [".mesos", ".thisdcos.directory", ".dcos.directory"].iter().any(|zone| word.ends_with(zone));
    // Java packages end in the same way.
    if !is_old
        || word.len() > NAME_BYTES_MAX
        || word.ends_with(".jobs.mesos")
        || word.ends_with("apache.mesos")
    {
        return None;
    }
    let replacement = match word.split_once(".marathon.") {
        Some((_, zone)) if zone.contains("l4lb") => "there are no virtual IPs; use JOB.jobs.mesos".to_owned(),
        Some((labels, _)) => {
            // Mesos-DNS joins the parts of an ID in reverse order.
            let app = labels
                .trim_end_matches("._tcp")
                .trim_end_matches("._udp")
                .rsplit('.')
                .next()
                .unwrap_or(labels);
            let app = app.trim_start_matches('_');
            let in_groups: Vec<_> = app.rsplit('-').collect();
            let [plain, grouped] =
                [app.to_owned(), in_groups.join("-")].map(|it| Names::default().assign(&it));
            match plain == grouped {
                true => format!("use {plain}.jobs.mesos"),
                false => {
                    format!("use {plain}.jobs.mesos, or {grouped}.jobs.mesos for /{}", in_groups.join("/"))
                }
            }
        }
        None => "use that host's own name, or JOB.jobs.mesos for a job".to_owned(),
    };
    Some(format!("the name {word} no longer resolves; {replacement}"))
}
