//! The system's libseccomp, used as Docker and runc use it.

use std::ffi::{CStr, CString, c_char, c_int, c_void};
use std::io::{Read, Seek};
use std::os::fd::AsRawFd;

use serde_json::Value;

use super::super::bpf::Instruction;
use super::super::{Abi, Host};

/// `SCMP_FLTATR_ACT_BADARCH`.
const ACTION_FOR_OTHER_ARCHITECTURES: c_int = 2;
const OPERATORS: [&str; 7] = ["NE", "LT", "LE", "EQ", "GE", "GT", "MASKED_EQ"];

/// `struct scmp_arg_cmp`.
#[repr(C)]
struct Comparison(u32, c_int, u64, u64);

pub(super) struct Library(*mut c_void);

/// Calls a function of the library, whose signature follows from the arguments.
macro_rules! call {
    ($library:expr, $name:literal($($value:expr => $kind:ty),*) -> $result:ty) => {{
        let function = $library.symbol($name);
        // SAFETY: the types are those of seccomp.h, and each pointer outlives the call.
        unsafe { std::mem::transmute::<*mut c_void, extern "C" fn($($kind),*) -> $result>(function)($($value),*) }
    }};
}

fn strings(list: &Value) -> Vec<&str> {
    list.as_array().into_iter().flatten().map(|item| item.as_str().unwrap()).collect()
}

fn action(name: &Value, errno: &Value) -> u32 {
    match name.as_str().unwrap() {
        "SCMP_ACT_ALLOW" => 0x7fff_0000,
        "SCMP_ACT_TRAP" => 0x3_0000,
        "SCMP_ACT_ERRNO" => 0x5_0000 | errno.as_u64().unwrap_or(1) as u32,
        other => panic!("{other}"),
    }
}

/// The profiles in these tests need no newer kernel than the host's.
fn applies(rule: &Value, host: Host) -> bool {
    let held = host.capabilities.to_string();
    let has = |name: &&str| held.split(", ").any(|held| name.strip_prefix("CAP_") == Some(held));
    let [included, excluded] = ["includes", "excludes"].map(|key| strings(&rule[key]["arches"]));
    (included.is_empty() || included.contains(&host.native.short_name()))
        && !excluded.contains(&host.native.short_name())
        && strings(&rule["includes"]["caps"]).iter().all(has)
        && !strings(&rule["excludes"]["caps"]).iter().any(has)
}

impl Library {
    pub(super) fn load() -> Option<Self> {
        // SAFETY: the name is NUL-terminated.
        let handle = unsafe { libc::dlopen(c"libseccomp.so.2".as_ptr(), libc::RTLD_NOW) };
        if handle.is_null() {
            stout::testing::skip("needs libseccomp");
            return None;
        }
        Some(Self(handle))
    }

    fn symbol(&self, name: &CStr) -> *mut c_void {
        // SAFETY: the library is never closed, and the name is NUL-terminated.
        let symbol = unsafe { libc::dlsym(self.0, name.as_ptr()) };
        assert!(!symbol.is_null(), "{name:?}");
        symbol
    }

    fn architecture(&self, name: &str) -> u32 {
        let name = CString::new(name.trim_start_matches("SCMP_ARCH_").to_lowercase()).unwrap();
        call!(self, c"seccomp_arch_resolve_name"(name.as_ptr() => *const c_char) -> u32)
    }

    fn resolve(&self, name: &str) -> c_int {
        let name = CString::new(name).unwrap();
        call!(self, c"seccomp_syscall_resolve_name"(name.as_ptr() => *const c_char) -> c_int)
    }

    pub(super) fn knows(&self, name: &str) -> bool {
        self.resolve(name) != -1
    }

    pub(super) fn number(&self, abi: Abi, name: &str) -> Option<u32> {
        let (architecture, name) = (self.architecture(abi.name()), CString::new(name).unwrap());
        let number = call!(self, c"seccomp_syscall_resolve_name_arch"(architecture => u32, name.as_ptr() => *const c_char) -> c_int);
        number.try_into().ok()
    }

    pub(super) fn name(&self, abi: Abi, number: u32) -> Option<String> {
        let architecture = self.architecture(abi.name());
        let name = call!(self, c"seccomp_syscall_resolve_num_arch"(architecture => u32, number => u32) -> *const c_char);
        // SAFETY: the result is null or a NUL-terminated string.
        (!name.is_null()).then(|| unsafe { CStr::from_ptr(name) }.to_string_lossy().into_owned())
    }

    /// Returns the program, and the names in the rules that apply.
    pub(super) fn compile(&self, profile: &Value, host: Host) -> (Vec<Instruction>, Vec<String>) {
        let default = action(&profile["defaultAction"], &profile["defaultErrnoRet"]);
        let context = call!(self, c"seccomp_init"(default => u32) -> *mut c_void);
        let kill = libc::SECCOMP_RET_KILL_PROCESS;
        call!(self, c"seccomp_attr_set"(context => *mut c_void, ACTION_FOR_OTHER_ARCHITECTURES => c_int, kill => u32) -> c_int);
        call!(self, c"seccomp_arch_remove"(context => *mut c_void, 0 => u32) -> c_int);
        let mut map = profile["archMap"].as_array().unwrap().iter();
        let own = map.find(|entry| entry["architecture"] == host.native.name()).unwrap();
        for name in [host.native.name()].into_iter().chain(strings(&own["subArchitectures"])) {
            let architecture = self.architecture(name);
            assert_eq!(
                call!(self, c"seccomp_arch_add"(context => *mut c_void, architecture => u32) -> c_int),
                0
            );
        }
        let mut names = Vec::new();
        for rule in profile["syscalls"].as_array().unwrap().iter().filter(|rule| applies(rule, host)) {
            for name in strings(&rule["names"]) {
                self.add(context, name, rule);
                names.push(name.to_owned());
            }
        }
        let mut file = tempfile::tempfile().unwrap();
        assert_eq!(
            call!(self, c"seccomp_export_bpf"(context => *mut c_void, file.as_raw_fd() => c_int) -> c_int),
            0
        );
        let mut bytes = Vec::new();
        file.rewind().and_then(|()| file.read_to_end(&mut bytes)).unwrap();
        let decode = |&[a, b, if_true, if_false, c, d, e, f]: &[u8; 8]| {
            (u16::from_le_bytes([a, b]), if_true, if_false, u32::from_le_bytes([c, d, e, f]))
        };
        (bytes.as_chunks().0.iter().map(decode).collect(), names)
    }

    fn add(&self, context: *mut c_void, name: &str, rule: &Value) {
        let comparison = |argument: &Value| {
            let number = |key: &str| argument[key].as_u64().unwrap_or_default();
            let operator =
                OPERATORS.iter().position(|it| argument["op"] == format!("SCMP_CMP_{it}")).unwrap();
            Comparison(number("index") as u32, operator as c_int + 1, number("value"), number("valueTwo"))
        };
        let comparisons: Vec<_> = rule["args"].as_array().into_iter().flatten().map(comparison).collect();
        let (action, number) = (action(&rule["action"], &rule["errnoRet"]), self.resolve(name));
        let result = call!(self, c"seccomp_rule_add_array"(
            context => *mut c_void,
            action => u32,
            number => c_int,
            comparisons.len() as u32 => u32,
            comparisons.as_ptr() => *const Comparison
        ) -> c_int);
        assert_eq!(result, 0, "{name}");
    }
}
