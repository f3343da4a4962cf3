//! Runs compiled filters in an interpreter, so that no call is executed and any architecture can be tested.

mod libseccomp;

use serde_json::{Value, json};

use super::bpf::{AND, IF_EQUAL, IF_GREATER, IF_GREATER_OR_EQUAL, Instruction, JUMP, LOAD, RETURN};
use super::*;

const ALLOW: u32 = libc::SECCOMP_RET_ALLOW;
const KILL: u32 = libc::SECCOMP_RET_KILL_PROCESS;
const EPERM: u32 = libc::SECCOMP_RET_ERRNO | 1;
const ENOSYS: u32 = libc::SECCOMP_RET_ERRNO | 38;

/// The file of Debian's `golang-github-docker-docker-dev`. `MESOS_TEST_DOCKER_SECCOMP` can name another.
const DOCKER: &str = "/usr/share/gocode/src/github.com/docker/docker/profiles/seccomp/default.json";

fn run(program: &[Instruction], abi: Abi, number: u32, arguments: [u64; 6]) -> u32 {
    let mut data = vec![number, abi.audit_architecture(), 0, 0];
    data.extend(arguments.iter().flat_map(|argument| [*argument as u32, (argument >> 32) as u32]));
    let (mut next, mut accumulator) = (0, 0);
    loop {
        let (code, if_true, if_false, operand) = program[next];
        let skip = |holds: bool| usize::from(if holds { if_true } else { if_false });
        next += 1;
        match code {
            LOAD => accumulator = data[operand as usize / 4],
            AND => accumulator &= operand,
            JUMP => next += operand as usize,
            IF_EQUAL => next += skip(accumulator == operand),
            IF_GREATER => next += skip(accumulator > operand),
            IF_GREATER_OR_EQUAL => next += skip(accumulator >= operand),
            RETURN => return operand,
            _ => panic!("unknown opcode {code:#x}"),
        }
    }
}

fn host(native: Abi, capabilities: &[caps::Capability]) -> Host {
    Host {
        native,
        kernel: KernelVersion(6, 1),
        capabilities: capabilities.iter().map(|it| it.index()).collect(),
    }
}

fn compile(profile: &Value, host: Host) -> Result<Vec<Instruction>, ProfileError> {
    serde_json::from_value::<Profile>(profile.clone()).unwrap().program(host)
}

fn verdict(program: &[Instruction], abi: Abi, name: &str, first: u64) -> u32 {
    run(program, abi, abi.calls()[name], [first, 0, 0, 0, 0, 0])
}

fn docker_profile() -> Option<Value> {
    let path = std::env::var("MESOS_TEST_DOCKER_SECCOMP").unwrap_or_else(|_| DOCKER.to_owned());
    let text =
        std::fs::read_to_string(path).inspect_err(|_| stout::testing::skip("needs Docker's seccomp profile"));
    Some(serde_json::from_str(&text.ok()?).unwrap())
}

/// Returns all numbers that an ABI uses, and some beyond.
fn numbers(abi: Abi) -> impl Iterator<Item = u32> {
    (0..600).chain(0xf_0000..0xf_0009).map(move |number| abi.numbers().start() + number)
}

/// Returns the values around those that profiles compare the first argument with.
fn first_arguments() -> impl Iterator<Item = u64> {
    let flags = (0..64).map(|bit| 1 << bit);
    (0..45).chain(flags).chain([0x2_0008, 0xffff_ffff, (1 << 32) + 38, u64::MAX])
}

/// Compares the verdict on each call with that of libseccomp, to which runc adds ENOSYS for newer calls.
fn assert_same_as_libseccomp(profile: &Value, host: Host, samples: &[[u64; 6]]) {
    let Some(library) = libseccomp::Library::load() else { return };
    // Debian 12's library does not know that x32 has gained map_shadow_stack.
    let is_comparable = |name: &Value| library.knows(name.as_str().unwrap()) && name != "map_shadow_stack";
    let mut profile = profile.clone();
    for rule in profile["syscalls"].as_array_mut().unwrap() {
        rule["names"].as_array_mut().unwrap().retain(is_comparable);
    }
    let ours = compile(&profile, host).unwrap();
    let (theirs, names) = library.compile(&profile, host);
    let stubs_newer_calls = profile["defaultAction"] != "SCMP_ACT_ALLOW";
    for abi in Abi::ALL {
        let listed = names.iter().filter_map(|name| library.number(abi, name));
        let newest = listed.filter(|number| !abi.is_out_of_sequence(*number)).max().unwrap_or(u32::MAX);
        for number in numbers(abi) {
            let name = library.name(abi, number);
            let is_newer = number > newest && !(abi.is_out_of_sequence(number) && name.is_some());
            for arguments in samples {
                let expected = match run(&theirs, abi, number, *arguments) {
                    KILL => KILL,
                    _ if stubs_newer_calls && is_newer => ENOSYS,
                    verdict => verdict,
                };
                let actual = run(&ours, abi, number, *arguments);
                assert_eq!(actual, expected, "{abi:?} on {host:?}: {number} {name:?} {arguments:x?}");
            }
        }
    }
}

#[test]
fn default_profile_of_docker_has_the_verdicts_of_libseccomp() {
    let Some(profile) = docker_profile() else { return };
    let samples: Vec<_> = first_arguments().map(|first| [first, 0, 0, 0, 0, 0]).collect();
    for native in [Abi::X86_64, Abi::Aarch64] {
        for capabilities in [vec![], vec![caps::Capability::CAP_SYS_PTRACE], Vec::from_iter(caps::all())] {
            assert_same_as_libseccomp(&profile, host(native, &capabilities), &samples);
        }
    }
    assert_eq!(serde_json::from_value::<Profile>(profile).unwrap().unknown_calls(), [""; 0]);
}

#[test]
fn operators_and_multiplexed_calls_have_the_verdicts_of_libseccomp() {
    let values = [0, 4, 5, 6, 1 << 32, (1 << 32) + 4, (1 << 32) + 5, (1 << 32) + 6, 2 << 32, (2 << 32) + 5];
    let operators = ["EQ", "NE", "LT", "LE", "GT", "GE", "MASKED_EQ"];
    let names = ["read", "write", "close", "dup", "fcntl", "flock", "fsync"];
    let mut rules =
        vec![json!({ "names": ["connect", "accept", "shmget", "semop"], "action": "SCMP_ACT_TRAP" })];
    for (operator, name) in operators.iter().zip(names) {
        let first =
            json!({ "index": 1, "op": format!("SCMP_CMP_{operator}"), "value": values[6], "valueTwo": 4 });
        let second = json!({ "index": 5, "op": "SCMP_CMP_NE", "value": 7 });
        rules.push(
            json!({ "names": [name], "action": "SCMP_ACT_ERRNO", "errnoRet": 9, "args": [first, second] }),
        );
    }
    let samples = values.iter().flat_map(|value| [[0, *value, 0, 0, 0, 0], [0, *value, 0, 0, 0, 7]]);
    let samples: Vec<_> = samples.chain((0..25).map(|operation| [operation, 0, 0, 0, 0, 0])).collect();
    for others in [json!([]), json!(["SCMP_ARCH_X86"]), json!(["SCMP_ARCH_X32"])] {
        let map = json!([{ "architecture": "SCMP_ARCH_X86_64", "subArchitectures": others }]);
        let profile = json!({ "defaultAction": "SCMP_ACT_ALLOW", "archMap": map, "syscalls": rules });
        assert_same_as_libseccomp(&profile, host(Abi::X86_64, &[]), &samples);
    }
}

#[test]
fn builtin_profile_denies_all_that_docker_denies() {
    let Some(docker) = docker_profile() else { return };
    let mut allowed = std::collections::BTreeSet::new();
    for abi in Abi::ALL {
        let host = host(abi.kernel(), &[]);
        let (ours, theirs) = (Profile::builtin().program(host).unwrap(), compile(&docker, host).unwrap());
        for (name, number) in abi.calls() {
            let verdicts =
                |first| [&ours, &theirs].map(|program| run(program, abi, number, [first, 0, 0, 0, 0, 0]));
            // ENOSYS marks the calls that are newer than Docker's profile.
            if first_arguments().map(verdicts).any(|verdicts| verdicts == [ALLOW, EPERM]) {
                allowed.insert(name);
            }
        }
    }
    // Docker has allowed these since its version 20.10.
    for name in
        "name_to_handle_at pkey_alloc pkey_free pkey_mprotect process_vm_readv process_vm_writev uretprobe"
            .split(' ')
    {
        allowed.remove(name);
    }
    assert!(allowed.is_empty(), "{allowed:?}");
}

#[test]
fn builtin_profile_serves_ordinary_programs_on_each_abi() {
    for abi in Abi::ALL {
        let program = Profile::builtin().program(host(abi.kernel(), &[])).unwrap();
        for name in ["renameat", "setrlimit", "fchmodat2", "cachestat", "futex_wake", "setxattrat", "clone"] {
            assert_eq!(verdict(&program, abi, name, 0), ALLOW, "{abi:?} {name}");
        }
        for (name, first, expected) in [
            ("socket", 2, ALLOW),
            ("socket", 38, EPERM),
            ("socket", (1 << 32) + 40, EPERM),
            ("personality", 0xffff_ffff, ALLOW),
            ("personality", 0x4_0000, ENOSYS),
            ("clone", libc::CLONE_NEWUSER as u64, ENOSYS),
            ("clone3", 0, ENOSYS),
            ("open_tree_attr", 0, ENOSYS),
        ] {
            assert_eq!(verdict(&program, abi, name, first), expected, "{abi:?} {name} {first}");
        }
    }
    let program = Profile::builtin().program(host(Abi::X86_64, &[])).unwrap();
    assert_eq!([1, 3].map(|operation| verdict(&program, Abi::X86, "socketcall", operation)), [EPERM, ALLOW]);
    let names = ["renameat", "getrlimit", "setrlimit", "sync_file_range", "newfstatat", "fchmodat2"];
    assert_eq!(names.map(|name| Abi::Aarch64.calls()[name]), [38, 163, 164, 84, 79, 452]);
}

#[test]
fn one_criterion_excludes_a_rule_and_all_must_hold_to_include_it() {
    let host = host(Abi::X86_64, &[caps::Capability::CAP_CHOWN]);
    for (key, criteria, applies) in [
        ("includes", json!({ "caps": ["CAP_CHOWN"], "arches": ["arm", "amd64"], "minKernel": "6.1" }), true),
        ("includes", json!({ "caps": ["CAP_CHOWN", "CAP_KILL"] }), false),
        ("includes", json!({ "minKernel": "6.10" }), false),
        ("includes", json!(null), true),
        ("excludes", json!({ "caps": ["CAP_CHOWN", "CAP_KILL"] }), false),
        ("excludes", json!({ "minKernel": "4.8" }), false),
        ("excludes", json!({ "caps": ["CAP_KILL"], "arches": ["arm64"], "minKernel": "7.0" }), true),
    ] {
        let rule = json!({ "name": "cachestat", "action": "SCMP_ACT_ERRNO", key: criteria });
        let program =
            compile(&json!({ "defaultAction": "SCMP_ACT_ALLOW", "syscalls": [rule] }), host).unwrap();
        assert_eq!(verdict(&program, Abi::X86_64, "cachestat", 0) == EPERM, applies, "{rule}");
    }
}

#[test]
fn strictest_matching_rule_decides() {
    let is = |value| json!({ "index": 0, "op": "SCMP_CMP_EQ", "value": value });
    let rules = json!([
        { "names": ["read", "future_call"], "action": "SCMP_ACT_ALLOW" },
        { "names": ["read"], "action": "SCMP_ACT_ERRNO", "args": [is(1), is(2)] },
    ]);
    let profile = json!({ "defaultAction": "SCMP_ACT_ERRNO", "syscalls": rules });
    let program = compile(&profile, host(Abi::X86_64, &[])).unwrap();
    assert_eq!([0, 1, 2].map(|first| verdict(&program, Abi::X86_64, "read", first)), [ALLOW, EPERM, EPERM]);
    assert_eq!(serde_json::from_value::<Profile>(profile).unwrap().unknown_calls(), ["future_call"]);
}

#[test]
fn rule_that_cannot_be_applied_is_an_error() {
    let many =
        Vec::from_iter((0..1000).map(|value| json!({ "index": 0, "op": "SCMP_CMP_EQ", "value": value })));
    for (key, value, problem) in [
        ("names", json!(["mkdri"]), "system call 'mkdri'"),
        ("names", json!([]), "either 'name' or 'names'"),
        ("name", json!("read"), "either 'name' or 'names'"),
        ("action", json!("SCMP_ACT_NOTIFY"), "action 'SCMP_ACT_NOTIFY'"),
        ("errnoRet", json!(70_000), "at most 4095"),
        ("args", json!([{ "index": 6, "op": "SCMP_CMP_EQ", "value": 1 }]), "0 to 5"),
        ("args", json!([{ "index": 0, "op": "==", "value": 1 }]), "operator '=='"),
        ("args", json!(many), "the kernel allows 4096"),
        ("includes", json!({ "caps": ["SYS_ADMIN"] }), "capability 'SYS_ADMIN'"),
        ("include", json!({}), "key 'include'"),
        ("includes", json!({ "arch": ["amd64"] }), "key 'arch'"),
        ("includes", json!({ "arches": ["x86_64"] }), "architecture 'x86_64'"),
        ("excludes", json!({ "minKernel": "new" }), "minKernel 'new'"),
    ] {
        let mut rule = json!({ "names": ["mkdir", "s390_sthyi"], "action": "SCMP_ACT_ERRNO" });
        rule[key] = value;
        let profile = json!({ "defaultAction": "SCMP_ACT_ALLOW", "syscalls": [rule] });
        let error = compile(&profile, host(Abi::X86_64, &[])).unwrap_err().to_string();
        assert!(error.contains(problem), "{error}");
    }
}

#[test]
fn default_profile_of_podman_compiles() {
    let Ok(text) = std::fs::read_to_string("/usr/share/containers/seccomp.json") else {
        return stout::testing::skip("needs Debian's golang-github-containers-common");
    };
    let program = compile(&serde_json::from_str(&text).unwrap(), host(Abi::X86_64, &[])).unwrap();
    assert_eq!(["read", "kexec_load"].map(|name| verdict(&program, Abi::X86, name, 0)), [ALLOW, EPERM]);
}

#[test]
fn filters_of_format_1_are_read() {
    let filters: Filters = serde_json::from_str("[[[6,0,0,2147418112]]]").unwrap();
    assert_eq!(filters, Filters(vec![Filter::Plain(vec![(RETURN, 0, 0, ALLOW)])]));
}
