//! Structure-aware targets. Their bytes select the pieces of an input, and how often each is repeated or nested, so that
//! a few bytes reach the largest and deepest shapes. Each parser runs on a small stack.

use std::collections::BTreeMap;

use mesos_discovery::dns::{self, Action, Client, Transport, Zones};
use mesos_discovery::{Directory, Instance, Task};
use mesos_job_api::spec::FILE_BYTES_MAX;
use mesos_task_options::template::{
    Inputs, OUTPUT_BYTES_MAX, Sample, TEMPLATE_BYTES_MAX, Template, TrialBudget,
};

/// Half of what the threads of a daemon have. Exceeding it ends the process.
const STACK_BYTES: usize = 1 << 20;
/// How often a piece can be repeated.
const REPETITIONS: [usize; 8] = [1, 1, 1, 2, 3, 30, 70, 20_000];

/// An opening and a closing text. `#` stands for the number of the repetition.
type Piece = (&'static str, &'static str);

/// Yields 0 once the bytes are used up.
struct Choices<'a>(std::slice::Iter<'a, u8>);

impl Choices<'_> {
    fn byte(&mut self) -> u8 {
        self.0.next().copied().unwrap_or(0)
    }

    fn one_of<T: Copy>(&mut self, options: &[T]) -> T {
        options[usize::from(self.byte()) % options.len()]
    }

    /// Returns some repeated pieces, which are nested within each other.
    fn statement(&mut self, pieces: &[Piece], leaves: &[&str], bytes_max: usize) -> String {
        let layers: Vec<_> = (0..self.byte() % 4).map(|_| self.one_of(pieces)).collect();
        let (mut text, mut closers, mut bytes) = (String::new(), Vec::new(), 0);
        let inner = self.one_of(&REPETITIONS[..7]);
        for number in 0..self.one_of(&REPETITIONS) {
            for (position, (opening, closing)) in layers.iter().enumerate() {
                for _ in 0..if position == 0 { inner } else { 1 } {
                    bytes += opening.len() + closing.len() + 4;
                    if bytes <= bytes_max {
                        text += &opening.replace('#', &number.to_string());
                        closers.push(*closing);
                    }
                }
            }
            if bytes > bytes_max {
                break;
            }
        }
        text += self.one_of(leaves);
        text.extend(closers.into_iter().rev());
        text
    }

    /// Returns up to four statements, each within one of the frames.
    fn text(&mut self, frames: &[Piece], pieces: &[Piece], leaves: &[&str], bytes_max: usize) -> String {
        let mut text = String::new();
        for _ in 0..=self.byte() % 4 {
            let (before, after) = self.one_of(frames);
            let room = bytes_max.saturating_sub(text.len() + 400);
            text += &format!("{before}{}{after}", self.statement(pieces, leaves, room));
        }
        text
    }
}

fn on_small_stack(parse: impl FnOnce() + Send) {
    std::thread::scope(|scope| {
        std::thread::Builder::new().stack_size(STACK_BYTES).spawn_scoped(scope, parse).expect("a thread");
    });
}

pub(crate) fn job_files(bytes: &[u8]) {
    const FRAMES: [Piece; 11] = [
        ("", "\n"),
        ("env = { ", " }\n"),
        ("env.", " = 1\n"),
        ("args = [", "]\n"),
        ("[", "]\n"),
        ("[[", "]]\n"),
        ("files = [{ path = 'f', template = '", "' }]\n"),
        ("expand = true\nenv.E = '", "'\n"),
        ("kind = 'scheduled'\nschedule.cron = '", " * * * *'\n"),
        ("[env]\n", "\n"),
        ("kill_grace_period = ", "\n"),
    ];
    const PIECES: [Piece; 13] = [
        ("a.", ""),
        ("a = {", "}"),
        ("[", "]"),
        ("{ a = ", " }"),
        ("{\"a\":", "}"),
        ("k# = 1, ", ""),
        ("k# = '${k1}'\n", ""),
        ("'x', ", ""),
        ("1,", ""),
        ("long", ""),
        ("${MESOS_JOB_IP}", ""),
        ("a.\n", "]"),
        ("[[sidecars]]\nname = 's#'\ncommand = 'x'\n", ""),
    ];
    let mut choices = Choices(bytes.iter());
    let (start, end) = choices.one_of(&[
        ("name = 'a'\ncommand = 'b'\n", ""),
        ("name = 'a'\nimage = 'b'\n", ""),
        ("{\"env\":", "}"),
    ]);
    let text = choices.text(&FRAMES, &PIECES, &["1", "a", "a = 1", "'x'", "nan", ""], FILE_BYTES_MAX);
    on_small_stack(|| crate::text::jobs(format!("{start}{text}{end}").as_bytes()));
}

/// A file that is rendered stays within its limit.
pub(crate) fn templates(bytes: &[u8]) {
    const FRAMES: [Piece; 4] =
        [("", ""), ("{{ ", " }}"), ("{% set a = ", " %}{{ a }}"), ("{% set a = env.A %}", "{{ a }}")];
    const PIECES: [Piece; 13] = [
        ("(", ")"),
        ("[", "]"),
        ("not ", ""),
        ("1 + ", ""),
        ("", " | tojson"),
        ("", " | join(env.A)"),
        ("{% if true %}", "{% endif %}"),
        ("{% for b in [1, 2, 3] %}", "{% endfor %}"),
        ("{% for b in env.A %}", "{% endfor %}"),
        ("{% set a = [a, a] | join %}", ""),
        ("{% set a = a | urlencode | tojson %}", ""),
        ("{% if false %}", "{% elif false %}{% endif %}"),
        ("{{ env.A }}", ""),
    ];
    let leaves = ["1", "env.A", "{{ env.A }}", "instances('p')", "endpoints('j', 'p')[0]", "text"];
    let source = Choices(bytes.iter()).text(&FRAMES, &PIECES, &leaves, TEMPLATE_BYTES_MAX);
    on_small_stack(|| {
        let Ok(template) = Template::parse(&source) else { return };
        let env = BTreeMap::from([("A".to_owned(), "%".repeat(100))]);
        let sample = Sample { env: env.clone(), ..Sample::default() };
        // A trial has a hundredth of the instructions, which keeps this target fast.
        if template.try_out(&sample, &mut TrialBudget::default())
            == Ok(mesos_task_options::template::Trial::Passed)
            && let Ok(content) = template.render(&Inputs { env, ..Inputs::default() })
        {
            assert!(content.len() <= OUTPUT_BYTES_MAX);
        }
    });
}

/// Each converted job is a TOML file.
pub(crate) fn imports(bytes: &[u8]) {
    const FRAMES: [Piece; 7] = [
        (r#","ports":["#, "]"),
        (r#","args":["#, "]"),
        (r#","env":{"#, "}"),
        (r#","labels":"#, ""),
        (r#","groups":["#, "]"),
        (r#","apps":["#, "]"),
        (r#","constraints":["#, "]"),
    ];
    const PIECES: [Piece; 8] = [
        ("[", "]"),
        (r#"{"a":"#, "}"),
        ("0,", ""),
        (r#""k#":"v","#, ""),
        (r#""x","#, ""),
        (r#"{"id":"g","groups":["#, "]}"),
        (r#"{"id":"same","cmd":"x"},"#, ""),
        (r#"["k#","CLUSTER","v"],"#, ""),
    ];
    let leaves = ["0", r#""x""#, r#""k":"v""#, r#"{"id":"a","cmd":"x"}"#, r#"["hostname","UNIQUE"]"#, ""];
    let mut choices = Choices(bytes.iter());
    let start = choices.one_of(&[
        r#"{"id":"/a","cmd":"x""#,
        r#"{"id":"/""#,
        r#"{"name":"a","command":"x","schedule":"R//PT1H""#,
    ]);
    let text = choices.text(&FRAMES, &PIECES, &leaves, 64 << 10);
    on_small_stack(|| {
        for job in
            mesos_job_import::convert(&format!("{start}{text}}}")).into_iter().flat_map(|import| import.jobs)
        {
            let is_readable =
                job.toml.len() > FILE_BYTES_MAX || mesos_job_api::spec::document(&job.toml).is_ok();
            assert!(is_readable, "{}", job.toml);
        }
    });
}

fn zones() -> Zones {
    let mut directory = Directory::default();
    for index in 0..300_u16 {
        let [high, low] = index.to_be_bytes();
        let ports = BTreeMap::from([("http".to_owned(), 80)]);
        let task = Task { serial: index.into(), address: [10, 0, high, low].into(), ports, is_healthy: true };
        directory.apply(Instance {
            job: "web".to_owned(),
            index: index.into(),
            user: None,
            tasks: vec![task],
        });
    }
    Zones::from([("jobs.mesos".to_owned(), directory)])
}

/// A response has the ID of its query, and fits its transport.
pub(crate) fn dns(bytes: &[u8]) {
    const LABELS: [&[u8]; 8] =
        [b"\x03web", b"\x03WEB", b"\x010", b"\x05_http\x04_tcp", b"\x01\xff", b"\xc0\x0c", b"\x3f", b""];
    const RECORDS: [&[u8]; 4] = [
        // EDNS, an address, and two names that point to the question and to themselves.
        b"\0\0\x29\xff\xff\0\0\0\0\0\0",
        b"\xc0\x0c\0\x01\0\x01\0\0\0\0\0\x04\x01\x02\x03\x04",
        b"\xc0\x0c\0\x05\0\x01\0\0\0\0\0\x02\xc0\x0c",
        b"\0\0\x05\0\x01\0\0\0\0\xff\xff\xc0",
    ];
    let mut choices = Choices(bytes.iter());
    let mut question = Vec::new();
    for _ in 0..choices.byte() % 4 {
        question.extend(choices.one_of(&LABELS).repeat(choices.one_of(&REPETITIONS[..7])));
    }
    question.extend(choices.one_of::<&[u8]>(&[
        b"\x03web\x04jobs\x05mesos\0",
        b"\x04jobs\x05mesos\0",
        b"\0",
        b"",
    ]));
    question.extend([0, choices.one_of(&[1, 6, 28, 33, 255, 0]), 0, 1]);
    let (questions, records) = (choices.one_of(&REPETITIONS), choices.one_of(&[0, 0, 1, 2, 4000]));
    let mut query = vec![choices.byte(), choices.byte(), choices.one_of(&[0, 1, 1, 0x28, 0x80]), 0];
    for count in [questions, 0, 0, records] {
        query.extend((count as u16).to_be_bytes());
    }
    query.extend(question.repeat(questions));
    query.extend(choices.one_of(&RECORDS).repeat(records));
    query.truncate(choices.one_of(&[65_535, 65_535, 65_535, 512, 13]));
    let transport = choices.one_of(&[Transport::Udp, Transport::Tcp]);
    let client = Client {
        transport,
        may_recurse: choices.one_of(&[false, true]),
        host: None,
        rotation: choices.byte().into(),
    };
    on_small_stack(|| {
        let response = match dns::respond(&query, &zones(), client) {
            Action::Respond(response) => Some(response),
            Action::Forward => dns::failure(&query),
            Action::Ignore => None,
        };
        let bytes_max = if transport == Transport::Udp { query.len().max(8192) } else { 65_535 };
        assert!(response.is_none_or(|it| it[..2] == query[..2] && it.len() <= bytes_max));
    });
}
