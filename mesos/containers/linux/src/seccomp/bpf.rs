//! Generates the classic BPF program that finds a call's decision by binary search.

use std::collections::{BTreeMap, BTreeSet};

use super::decisions::{Decision, Table};
use super::rules::{Action, Case, Comparison, Operator};
use super::{Abi, ProfileError};

/// An opcode, the numbers of instructions to skip if a comparison is true and false, and an operand.
pub(super) type Instruction = (u16, u8, u8, u32);

pub(super) const INSTRUCTIONS_MAX: usize = 4096;

pub(super) const LOAD: u16 = 0x20;
pub(super) const AND: u16 = 0x54;
pub(super) const JUMP: u16 = 0x05;
pub(super) const IF_EQUAL: u16 = 0x15;
pub(super) const IF_GREATER: u16 = 0x25;
pub(super) const IF_GREATER_OR_EQUAL: u16 = 0x35;
pub(super) const RETURN: u16 = 0x06;

// Offsets in the kernel's `struct seccomp_data`.
const NUMBER: u32 = 0;
const ARCHITECTURE: u32 = 4;
const ARGUMENTS: u32 = 16;

/// The number with which a tracer skips a call.
const SKIPPED: u32 = u32::MAX;

/// The first number that a decision holds for, and its code.
type Branch = (u32, Vec<Instruction>);

pub(super) fn program(tables: &[(Abi, Table)]) -> Result<Vec<Instruction>, ProfileError> {
    let mut program = vec![(LOAD, 0, 0, ARCHITECTURE)];
    for architecture in BTreeSet::from_iter(tables.iter().map(|(abi, _)| abi.audit_architecture())) {
        let own = tables.iter().filter(|(abi, _)| abi.audit_architecture() == architecture);
        let search = search(&branches(own));
        program.push((IF_EQUAL, 1, 0, architecture));
        program.push((JUMP, 0, 0, search.len() as u32 + 1));
        program.push((LOAD, 0, 0, NUMBER));
        program.extend(search);
    }
    program.push(finish(Action::KILL_PROCESS));
    match program.len() {
        length if length > INSTRUCTIONS_MAX => Err(ProfileError::TooLarge(length)),
        _ => Ok(program),
    }
}

/// Returns the code for all numbers of one architecture, whose ABIs are in the order of their numbers.
fn branches<'a>(tables: impl Iterator<Item = &'a (Abi, Table)>) -> Vec<Branch> {
    let mut all = BTreeMap::new();
    for (abi, table) in tables {
        all.extend(table.iter().map(|(number, decision)| (*number, decide(decision, *abi))));
        all.insert(abi.numbers().end() + 1, vec![finish(Action::KILL_PROCESS)]);
    }
    all.insert(SKIPPED, vec![finish(Action::NOT_IMPLEMENTED)]);
    let mut branches = Vec::from_iter(all);
    branches.dedup_by(|later, earlier| later.1 == earlier.1);
    branches
}

fn search(branches: &[Branch]) -> Vec<Instruction> {
    let (lower, upper) = match branches {
        [] => return Vec::new(),
        [(_, code)] => return code.clone(),
        _ => branches.split_at(branches.len() / 2),
    };
    let (pivot, below) = (upper[0].0, search(lower));
    let test = match u8::try_from(below.len()) {
        Ok(length) => vec![(IF_GREATER_OR_EQUAL, length, 0, pivot)],
        Err(_) => vec![(IF_GREATER_OR_EQUAL, 0, 1, pivot), (JUMP, 0, 0, below.len() as u32)],
    };
    [test, below, search(upper)].concat()
}

fn decide(decision: &Decision, abi: Abi) -> Vec<Instruction> {
    decision.cases.iter().flat_map(|case| try_case(case, abi)).chain([finish(decision.otherwise)]).collect()
}

/// Returns code that returns the case's action if it matches, and otherwise continues after its end.
fn try_case(case: &Case, abi: Abi) -> Vec<Instruction> {
    // Build the code backward, so that each comparison knows how far to jump. A case has at most 37 instructions.
    let mut code = vec![finish(case.action)];
    for comparison in case.comparisons.iter().rev() {
        code = [compare(comparison, abi, code.len() as u8), code].concat();
    }
    code
}

/// Returns code that continues after its end if the comparison holds, and otherwise skips `rest` more instructions.
fn compare(comparison: &Comparison, abi: Abi, rest: u8) -> Vec<Instruction> {
    // Each operator is one of the three jumps, or its negation.
    let (jump, if_true, if_false) = match comparison.operator {
        Operator::Equal => (IF_EQUAL, 0, rest),
        Operator::NotEqual => (IF_EQUAL, rest, 0),
        Operator::Greater => (IF_GREATER, 0, rest),
        Operator::LessOrEqual => (IF_GREATER, rest, 0),
        Operator::GreaterOrEqual => (IF_GREATER_OR_EQUAL, 0, rest),
        Operator::Less => (IF_GREATER_OR_EQUAL, rest, 0),
    };
    let load = |offset: u32, mask: u32| {
        let load = (LOAD, 0, 0, ARGUMENTS + 8 * u32::from(comparison.index) + offset);
        if mask == u32::MAX { vec![load] } else { vec![load, (AND, 0, 0, mask)] }
    };
    let mut low = load(0, comparison.mask as u32);
    low.push((jump, if_true, if_false, comparison.value as u32));
    if !abi.has_64_bit_arguments() {
        return low;
    }
    // The low halves decide only if the high halves are equal.
    let (value, low_length) = ((comparison.value >> 32) as u32, low.len() as u8);
    let mut high = load(4, (comparison.mask >> 32) as u32);
    if jump != IF_EQUAL {
        high.push((IF_GREATER, 1 + low_length + if_true, 0, value));
    }
    high.push((IF_EQUAL, 0, low_length + if_false, value));
    [high, low].concat()
}

fn finish(action: Action) -> Instruction {
    (RETURN, 0, 0, action.0)
}
