//! The settings of a task that Marathon and Chronos write in the same way.

use std::collections::HashSet;

use crate::Error;
use crate::job_file::{JobFile, size};
use crate::node::Node;

/// The amounts that a task requests. Sizes are in megabytes.
#[derive(Clone, Copy)]
pub(crate) struct Resources {
    pub(crate) cpus: f64,
    pub(crate) mem: u32,
    pub(crate) disk: u32,
}

/// The meaning of an amount of 0.
#[derive(Clone, Copy, PartialEq)]
pub(crate) enum Zero {
    Literal,
    Default,
}

/// Converts `cpus`, `mem` and `disk`, and returns the amounts that were written.
pub(crate) fn resources(
    job: &Node<'_>,
    defaults: Resources,
    zero: Zero,
    file: &mut JobFile,
) -> Result<Resources, Error> {
    let is_set = |amount: f64| amount > 0.0 || zero == Zero::Literal;
    let read_size = |field| Ok(megabytes(field)?.filter(|it| is_set(f64::from(*it))));
    let cpus_field = job.get("cpus")?;
    let requested = cpus_field.number()?.filter(|it| is_set(*it)).unwrap_or(defaults.cpus);
    let cpus = requested.clamp(0.01, 1e6);
    if cpus != requested {
        cpus_field.report(format!("changed to {cpus}, the closest value that the job allows"));
    }
    let mem_field = job.get("mem")?;
    let mem = mem_field.clamp(read_size(&mem_field)?.unwrap_or(defaults.mem), 1, u32::MAX);
    let disk_field = job.get("disk")?;
    let disk = read_size(&disk_field)?.unwrap_or(defaults.disk);
    file.set_in("resources", "cpus", cpus);
    file.set_in("resources", "mem", size(mem));
    if disk > 0 {
        file.set_in("resources", "disk", size(disk));
    }
    Ok(Resources { cpus, mem, disk })
}

pub(crate) fn megabytes(field: &Node<'_>) -> Result<Option<u32>, Error> {
    let Some(number) = field.number()? else { return Ok(None) };
    if number.fract() != 0.0 {
        field.report("rounded up to whole megabytes");
    }
    Ok(Some(number.ceil() as u32))
}

/// Converts `fetch` and the older `uris`. An API response can repeat one in the other.
pub(crate) fn uris(job: &Node<'_>, file: &mut JobFile) -> Result<(), Error> {
    let mut uris = Vec::new();
    for artifact in job.get("fetch")?.items()? {
        uris.extend(artifact.get("uri")?.text()?);
    }
    for uri in job.get("uris")?.items()? {
        uris.extend(uri.text()?);
    }
    let mut seen = HashSet::new();
    uris.retain(|uri| seen.insert(*uri));
    if !uris.is_empty() {
        file.set("uris", uris);
    }
    Ok(())
}

/// Copies a string, unless it is absent or blank.
pub(crate) fn copy_text(field: &Node<'_>, key: &str, file: &mut JobFile) -> Result<(), Error> {
    if let Some(text) = field.text()? {
        file.set(key, text);
    }
    Ok(())
}

/// Copies the name of an image, without the blanks around it.
pub(crate) fn copy_image(field: &Node<'_>, file: &mut JobFile) -> Result<(), Error> {
    let Some(name) = field.text()?.map(str::trim) else { return Ok(()) };
    if name.contains(char::is_whitespace) {
        return Err(field.invalid("the name of an image, without blanks"));
    }
    file.set("image", name);
    Ok(())
}
