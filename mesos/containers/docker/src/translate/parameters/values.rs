//! Parsers for the values of `docker run` options.

use std::ops::RangeInclusive;

use serde_json::{Value, json};

/// The value for the Engine API, or a description of the expected format.
pub(super) type Parsed = Result<Value, &'static str>;

pub(super) fn text(text: &str) -> Parsed {
    Ok(json!(text))
}

pub(super) fn flag(text: &str) -> Parsed {
    match text.to_ascii_lowercase().as_str() {
        "" | "1" | "t" | "true" => Ok(json!(true)),
        "0" | "f" | "false" => Ok(json!(false)),
        _ => Err("true or false"),
    }
}

pub(super) fn number(text: &str) -> Parsed {
    text.parse::<i64>().map(Value::from).map_err(|_| "a number")
}

/// Multiplies a decimal number, unless the result is negative or too large.
fn scaled(number: &str, factor: f64) -> Option<i64> {
    let product = number.trim().parse::<f64>().ok()? * factor;
    (0.0..i64::MAX as f64).contains(&product).then(|| product.round() as i64)
}

pub(super) fn size(text: &str) -> Parsed {
    let (number, unit) = text.split_at(text.find(char::is_alphabetic).unwrap_or(text.len()));
    let unit = unit.to_lowercase();
    let unit = unit.strip_suffix("ib").or(unit.strip_suffix('b')).unwrap_or(&unit);
    let power = (0..).zip(["", "k", "m", "g", "t", "p"]).find(|(_, known)| *known == unit);
    let bytes = power.and_then(|(power, _)| scaled(number, 1024_f64.powi(power)));
    bytes.or((text == "-1").then_some(-1)).map(Value::from).ok_or("a size such as 64m")
}

pub(super) fn cpus(text: &str) -> Parsed {
    scaled(text, 1e9).map(Value::from).ok_or("a number such as 1.5")
}

/// Parses a Go duration into nanoseconds.
pub(super) fn duration(text: &str) -> Parsed {
    const UNITS: [(&str, f64); 7] =
        [("ns", 1.0), ("us", 1e3), ("µs", 1e3), ("ms", 1e6), ("s", 1e9), ("m", 6e10), ("h", 3.6e12)];
    let add_term = |total: i64, (number, unit)| {
        total.checked_add(scaled(number, UNITS.iter().find(|(known, _)| *known == unit)?.1)?)
    };
    let parts = |is_unit: bool| {
        text.split(move |c: char| c.is_alphabetic() != is_unit).filter(|part| !part.is_empty())
    };
    let is_complete =
        text == "0" || (text.ends_with(char::is_alphabetic) && !text.starts_with(char::is_alphabetic));
    let total = parts(false).zip(parts(true)).try_fold(0, add_term).filter(|_| is_complete);
    total.map(Value::from).ok_or("a duration such as 1m30s")
}

pub(super) fn health_command(text: &str) -> Parsed {
    Ok(json!(["CMD-SHELL", text]))
}

pub(super) fn no_health_check(text: &str) -> Parsed {
    Ok(if flag(text)? == true { json!(["NONE"]) } else { Value::Null })
}

pub(super) fn restart_policy(text: &str) -> Parsed {
    let (name, count) = text.split_once(':').unwrap_or((text, "0"));
    Ok(json!({ "Name": name, "MaximumRetryCount": number(count).map_err(|_| "POLICY[:RETRIES]")? }))
}

pub(super) fn ulimit(text: &str) -> Parsed {
    let parse = || {
        let (name, limits) = text.split_once('=')?;
        let (soft, hard) = limits.split_once(':').unwrap_or((limits, limits));
        Some(json!({ "Name": name, "Soft": number(soft).ok()?, "Hard": number(hard).ok()? }))
    };
    parse().ok_or("NAME=SOFT[:HARD]")
}

/// Returns whether `text` has the form `VENDOR/CLASS=NAME`.
pub(super) fn is_cdi_name(text: &str) -> bool {
    let parts = text.split_once('=').and_then(|(kind, name)| Some((kind.split_once('/')?, name)));
    let is_name = |part: &str| part.starts_with(|c: char| c.is_ascii_alphanumeric()) && !part.contains('/');
    parts.is_some_and(|((vendor, class), name)| [vendor, class, name].into_iter().all(is_name))
}

pub(super) fn device(text: &str) -> Parsed {
    let (outside, inside, rights) = match text.split(':').collect::<Vec<_>>()[..] {
        [path] => (path, path, "rwm"),
        [outside, inside] if inside.starts_with('/') => (outside, inside, "rwm"),
        [path, rights] => (path, path, rights),
        [outside, inside, rights] => (outside, inside, rights),
        _ => return Err("PATH[:PATH][:rwm]"),
    };
    Ok(json!({ "PathOnHost": outside, "PathInContainer": inside, "CgroupPermissions": rights }))
}

pub(super) fn device_weight(text: &str) -> Parsed {
    let (path, weight) = text.rsplit_once(':').ok_or("PATH:WEIGHT")?;
    Ok(json!({ "Path": path, "Weight": number(weight)? }))
}

pub(super) fn device_rate(text: &str) -> Parsed {
    let (path, rate) = text.rsplit_once(':').ok_or("PATH:RATE")?;
    Ok(json!({ "Path": path, "Rate": size(rate)? }))
}

/// Parses `HOST=ADDRESS` or `HOST:ADDRESS`. The engine accepts only the latter, without brackets.
pub(super) fn extra_host(text: &str) -> Parsed {
    let (host, address) = text.split_once('=').or(text.split_once(':')).ok_or("HOST=ADDRESS")?;
    Ok(json!(format!("{host}:{}", address.trim_matches(['[', ']']))))
}

/// Splits `KEY[=VALUE],...`, where double quotes protect commas.
pub(super) fn fields(text: &str) -> impl Iterator<Item = (&str, &str)> {
    let mut is_quoted = false;
    let fields = text.split(move |c| {
        is_quoted ^= c == '"';
        c == ',' && !is_quoted
    });
    fields.map(|field| pair(field.trim_matches('"')))
}

fn pair(text: &str) -> (&str, &str) {
    text.split_once('=').unwrap_or((text, ""))
}

pub(super) fn mount(option: &str) -> Parsed {
    let mut mount = json!({ "Type": "volume" });
    for (key, value) in fields(option) {
        let (name, entry) = pair(value);
        let octal = |mode| u32::from_str_radix(mode, 8).map(Value::from).map_err(|_| "an octal tmpfs-mode");
        let (path, value): (&[&str], _) = match key.to_ascii_lowercase().as_str() {
            "type" => (&["Type"], text(value)),
            "source" | "src" => (&["Source"], text(value)),
            "target" | "destination" | "dst" => (&["Target"], text(value)),
            "readonly" | "ro" => (&["ReadOnly"], flag(value)),
            "consistency" => (&["Consistency"], text(value)),
            "bind-propagation" => (&["BindOptions", "Propagation"], text(value)),
            "bind-nonrecursive" => (&["BindOptions", "NonRecursive"], flag(value)),
            "volume-nocopy" => (&["VolumeOptions", "NoCopy"], flag(value)),
            "volume-subpath" => (&["VolumeOptions", "Subpath"], text(value)),
            "volume-label" => (&["VolumeOptions", "Labels", name], text(entry)),
            "volume-driver" => (&["VolumeOptions", "DriverConfig", "Name"], text(value)),
            "volume-opt" => (&["VolumeOptions", "DriverConfig", "Options", name], text(entry)),
            "tmpfs-size" => (&["TmpfsOptions", "SizeBytes"], size(value)),
            "tmpfs-mode" => (&["TmpfsOptions", "Mode"], octal(value)),
            _ => return Err("KEY=VALUE pairs with the keys of 'docker run --mount'"),
        };
        *path.iter().fold(&mut mount, |place, name| &mut place[name]) = value?;
    }
    if mount["Target"].is_null() { Err("a target") } else { Ok(mount) }
}

pub(super) fn gpus(text: &str) -> Parsed {
    let count = |text| if text == "all" { Ok(json!(-1)) } else { number(text) };
    let mut request = json!({ "Capabilities": [["gpu"]] });
    for field in fields(text) {
        match field {
            ("count", value) | (value, "") => request["Count"] = count(value)?,
            ("device", ids) => request["DeviceIDs"] = ids.split(',').collect(),
            ("driver", name) => request["Driver"] = json!(name),
            ("capabilities", names) => request["Capabilities"][0] = names.split(',').chain(["gpu"]).collect(),
            _ => return Err("all, a number, or count, device, driver or capabilities with a value"),
        }
    }
    if request.get("Count").or(request.get("DeviceIDs")).is_none() {
        request["Count"] = json!(1);
    }
    Ok(request)
}

/// Parses `[[IP:]HOST_PORT:]PORT[/PROTOCOL]`, where ports can be ranges, into each port and its binding.
pub(super) fn ports(text: &str) -> Option<Vec<(String, Value)>> {
    let range = |text: &str| -> Option<RangeInclusive<u16>> {
        let (first, last) = text.split_once('-').unwrap_or((text, text));
        Some(first.parse().ok()?..=last.parse().ok()?).filter(|range| !range.is_empty())
    };
    let (text, protocol) = text.split_once('/').unwrap_or((text, "tcp"));
    let mut parts = text.rsplitn(3, ':');
    let inside = range(parts.next()?).filter(|range| *range.start() > 0)?;
    let (outside, ip) = (parts.next().unwrap_or_default(), parts.next().unwrap_or_default());
    let host_ports: Vec<String> = match outside {
        "" => vec![String::new(); inside.len()],
        // The engine chooses from a range.
        _ if inside.len() == 1 => range(outside).map(|_| vec![outside.to_owned()])?,
        _ => {
            range(outside).filter(|range| range.len() == inside.len())?.map(|port| port.to_string()).collect()
        }
    };
    let binding = |(port, host_port)| {
        let port = format!("{port}/{}", protocol.to_ascii_lowercase());
        (port, json!({ "HostIp": ip.trim_matches(['[', ']']), "HostPort": host_port }))
    };
    Some(inside.zip(host_ports).map(binding).collect())
}
