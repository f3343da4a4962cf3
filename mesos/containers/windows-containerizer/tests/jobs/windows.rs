mod caps;
mod commands;
#[path = "../../../containerizer-api/tests/contract/mod.rs"]
mod contract;
mod fixture;
mod lifecycle;
mod probe;

use std::process::ExitCode;

use libtest_mimic::{Arguments, Trial};

macro_rules! trials {
    ($($test:path),* $(,)?) => {
        vec![$(Trial::test(stringify!($test), || Ok(libprocess::run($test())?))),*]
    };
}

pub(crate) fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args().skip(1).collect();
    match arguments.split_first() {
        Some((first, pids)) if first == "containerizer-launch" => {
            return mesos_windows_containerizer::launch_main(pids.iter().map(Into::into).collect());
        }
        Some((first, rest)) if first == "probe" => return probe::main(rest),
        _ => {}
    }
    let mut tests = trials![
        commands::arguments_arrive_unchanged,
        commands::shell_text_and_exit_codes_are_preserved,
        commands::variables_are_case_insensitive,
        commands::programs_are_found_in_the_sandbox_and_on_the_path,
        commands::unsupported_settings_are_rejected_by_name,
        commands::output_is_rotated,
        lifecycle::destroy_kills_descendants_and_nested_containers,
        lifecycle::exit_of_the_command_kills_its_orphans,
        lifecycle::sigterm_is_ctrl_c,
        lifecycle::contract_of_all_containerizers_holds,
        lifecycle::destroy_cancels_a_fetch,
        lifecycle::session_relays_input_and_output,
        lifecycle::unread_session_can_be_destroyed,
    ];
    let needs_windows = trials![
        caps::cpu_cap_is_enforced_measured_and_updated,
        caps::memory_cap_is_enforced_and_updated,
        lifecycle::volume_is_linked_and_survives_the_sandbox,
    ];
    let is_wine = std::env::var_os("MESOS_TEST_WINE").is_some();
    tests.extend(needs_windows.into_iter().map(|test| match is_wine {
        true => test.with_kind("skipped under Wine").with_ignored_flag(true),
        false => test,
    }));
    libtest_mimic::run(&Arguments::from_args(), tests).exit_code()
}
