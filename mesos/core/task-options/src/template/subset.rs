//! Checks that a template stays within the subset, and finds what it uses. All that is not listed is refused.

use std::collections::BTreeSet;

use minijinja::machinery::ast::{BinOp, BinOpKind, Call, CallArg, Expr, Stmt};
use minijinja::machinery::{Token, parse, tokenize};

use super::filters::{FILTERS, TESTS};
use super::values::{ENDPOINTS, ENV, INSTANCES, SECRETS};
use super::{Dependency, Error, Lookup, syntax};
use crate::messages::OWN_INSTANCES;

/// These limits keep the syntax tree shallow, because it is walked recursively.
const TAG_TOKENS_MAX: usize = 64;
const BLOCK_DEPTH_MAX: usize = 32;

/// What a template reads.
#[derive(Clone, Debug, Default)]
pub(super) struct Uses {
    pub(super) dependencies: Vec<Dependency>,
    pub(super) lookups: Vec<Lookup>,
    pub(super) uses_secrets: bool,
    pub(super) computed: BTreeSet<Computed>,
    /// Whether release 0.1.2 rejects it.
    pub(super) has_newer_syntax: bool,
}

/// An input that a template does not just print, so that its value can decide whether the template works.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Computed {
    Variable(String),
    AnyVariable,
    Secret,
}

pub(super) fn check(source: &str) -> Result<Uses, Error> {
    check_tokens(source)?;
    let tree = parse(source, "template", syntax())?;
    let mut checker = Checker { uses: Uses::default(), names: ["loop"].into(), is_printing: false };
    checker.statement(&tree)?;
    Ok(checker.uses)
}

fn check_tokens(source: &str) -> Result<(), Error> {
    let mut tag_tokens = 0;
    // The depth of each open block. An `elif` nests in the previous branch.
    let mut open = Vec::new();
    let mut is_keyword = false;
    // The parser reports the errors of the tokenizer.
    for (token, span) in tokenize(source, false, syntax()).map_while(Result::ok) {
        let unsupported = |problem: String| Err(Error::at(span.start_line, problem));
        match token {
            Token::TemplateData(_) | Token::VariableStart | Token::BlockStart => tag_tokens = 0,
            Token::Ident("for" | "if") if is_keyword => open.push(1),
            Token::Ident("endfor" | "endif") if is_keyword => drop(open.pop()),
            Token::Ident("elif") if is_keyword => {
                if let Some(depth) = open.last_mut() {
                    *depth += 1;
                }
            }
            Token::Ident(keyword) if is_keyword && !["else", "set"].contains(&keyword) => {
                return unsupported(format!("'{keyword}' is not supported: use for, if, set or raw"));
            }
            _ => tag_tokens += 1,
        }
        is_keyword = matches!(token, Token::BlockStart);
        if tag_tokens > TAG_TOKENS_MAX {
            return unsupported(format!("a tag has at most {TAG_TOKENS_MAX} words and symbols"));
        }
        if open.iter().sum::<usize>() > BLOCK_DEPTH_MAX {
            return unsupported(format!("at most {BLOCK_DEPTH_MAX} blocks and branches can be nested"));
        }
    }
    Ok(())
}

struct Checker<'a> {
    uses: Uses,
    /// The variables that have been defined so far.
    names: BTreeSet<&'a str>,
    /// Whether the current tag only prints a variable or a secret.
    is_printing: bool,
}

/// Whether an expression may be undefined, because its value is tested or has a default.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Presence {
    Required,
    Optional,
}

fn refuse(expression: &Expr<'_>, problem: impl Into<String>) -> Result<(), Error> {
    Err(Error::at(expression.span().start_line, problem))
}

fn text_of<'a>(expression: &'a Expr<'_>) -> Option<&'a str> {
    match expression {
        Expr::Const(constant) => constant.value.as_str(),
        _ => None,
    }
}

fn is_number(expression: &Expr<'_>) -> bool {
    matches!(expression, Expr::Const(constant) if constant.value.is_number())
}

/// Returns whether the value of an expression cannot be a text or a list.
fn is_numeric(expression: &Expr<'_>) -> bool {
    match expression {
        Expr::Filter(filter) => ["int", "length"].contains(&filter.name),
        Expr::BinOp(operation) => matches!(operation.op, BinOpKind::Add | BinOpKind::Sub),
        _ => is_number(expression),
    }
}

/// Returns whether an expression is one variable or secret, with filters that accept any text.
fn is_plain_text(expression: &Expr<'_>) -> bool {
    match expression {
        Expr::Filter(filter) if ["lower", "upper", "tojson", "urlencode"].contains(&filter.name) => {
            filter.args.is_empty() && filter.expr.as_ref().is_some_and(is_plain_text)
        }
        Expr::GetAttr(access) => matches!(access.expr, Expr::Var(_)),
        Expr::GetItem(access) => {
            matches!(access.expr, Expr::Var(_)) && text_of(&access.subscript_expr).is_some()
        }
        _ => false,
    }
}

impl<'a> Checker<'a> {
    fn statements(&mut self, statements: &[Stmt<'a>]) -> Result<(), Error> {
        statements.iter().try_for_each(|statement| self.statement(statement))
    }

    fn statement(&mut self, statement: &Stmt<'a>) -> Result<(), Error> {
        match statement {
            Stmt::Template(template) => self.statements(&template.children),
            Stmt::EmitRaw(_) => Ok(()),
            Stmt::EmitExpr(emit) => {
                self.is_printing = is_plain_text(&emit.expr);
                self.required(&emit.expr)?;
                self.is_printing = false;
                Ok(())
            }
            Stmt::IfCond(condition) => {
                self.required(&condition.expr)?;
                self.statements(&condition.true_body)?;
                self.statements(&condition.false_body)
            }
            Stmt::ForLoop(repetition) if repetition.recursive => {
                refuse(&repetition.iter, "a loop cannot be recursive")
            }
            Stmt::ForLoop(repetition) => {
                self.required(&repetition.iter)?;
                self.define(&repetition.target)?;
                repetition.filter_expr.iter().try_for_each(|filter| self.required(filter))?;
                self.statements(&repetition.body)?;
                self.statements(&repetition.else_body)
            }
            Stmt::Set(assignment) => {
                self.required(&assignment.expr)?;
                self.define(&assignment.target)
            }
            Stmt::SetBlock(block) => refuse(&block.target, "'set' needs '=' and a value"),
            _ => Err(Error::at(1_usize, "only for, if, set and raw are supported")),
        }
    }

    fn define(&mut self, target: &Expr<'a>) -> Result<(), Error> {
        match target {
            Expr::Var(variable) if ![ENV, SECRETS, ENDPOINTS].contains(&variable.id) => {
                self.names.insert(variable.id);
                Ok(())
            }
            _ => refuse(target, "expected the name of one new variable"),
        }
    }

    fn required(&mut self, expression: &Expr<'a>) -> Result<(), Error> {
        self.expression(expression, Presence::Required)
    }

    fn expression(&mut self, expression: &Expr<'a>, presence: Presence) -> Result<(), Error> {
        match expression {
            Expr::Const(_) => Ok(()),
            Expr::Var(variable) if variable.id == SECRETS => {
                self.uses.uses_secrets = true;
                self.uses.computed.insert(Computed::Secret);
                Ok(())
            }
            Expr::Var(variable) if variable.id == ENV => {
                self.uses.computed.insert(Computed::AnyVariable);
                Ok(())
            }
            Expr::Var(variable) if self.names.contains(&variable.id) => Ok(()),
            Expr::Var(variable) => {
                let hint = "use env.NAME, secrets.NAME, endpoints(\"JOB\", \"PORT\") or instances(\"PORT\")";
                refuse(expression, format!("'{}' is undefined: {hint}", variable.id))
            }
            Expr::GetAttr(access) => self.access(&access.expr, Some(access.name), presence),
            Expr::GetItem(access) => {
                self.required(&access.subscript_expr)?;
                self.access(&access.expr, text_of(&access.subscript_expr), presence)
            }
            Expr::UnaryOp(operation) => self.required(&operation.expr),
            Expr::BinOp(operation) => self.operation(operation),
            Expr::Compare(comparison) => {
                self.required(&comparison.expr)?;
                comparison.ops.iter().try_for_each(|operand| self.required(&operand.expr))
            }
            Expr::IfExpr(choice) => {
                let parts = [&choice.test_expr, &choice.true_expr].into_iter().chain(&choice.false_expr);
                parts.into_iter().try_for_each(|part| self.required(part))
            }
            Expr::Filter(filter) if FILTERS.contains(&filter.name) => {
                let presence = if filter.name == "default" { Presence::Optional } else { Presence::Required };
                self.uses.has_newer_syntax |= filter.name == "default" && filter.args.len() > 1;
                filter.expr.iter().try_for_each(|input| self.expression(input, presence))?;
                filter.args.iter().try_for_each(|argument| match argument {
                    CallArg::Pos(argument) => self.required(argument),
                    _ => refuse(expression, "a filter takes only positional arguments"),
                })
            }
            Expr::Filter(filter) => refuse(
                expression,
                format!("unknown filter '{}': expected {}", filter.name, FILTERS.join(", ")),
            ),
            Expr::Test(test) if TESTS.contains(&test.name) && test.args.is_empty() => {
                self.expression(&test.expr, Presence::Optional)
            }
            Expr::Test(_) => refuse(expression, "the only tests are 'is defined' and 'is undefined'"),
            Expr::Call(call) => self.call(call),
            Expr::List(list) if list.items.iter().all(|item| matches!(item, Expr::Const(_))) => Ok(()),
            Expr::List(_) => refuse(expression, "a list can contain only strings and numbers"),
            Expr::Slice(_) | Expr::Tuple(_) | Expr::Map(_) => {
                refuse(expression, "slices, tuples and maps are not supported")
            }
        }
    }

    fn access(&mut self, owner: &Expr<'a>, name: Option<&str>, presence: Presence) -> Result<(), Error> {
        let is_owner = |table: &&str| matches!(owner, Expr::Var(variable) if variable.id == *table);
        let (Some(table), Some(name)) = ([ENV, SECRETS].into_iter().find(is_owner), name) else {
            return self.required(owner);
        };
        self.uses.uses_secrets |= table == SECRETS;
        if presence == Presence::Required {
            let line = owner.span().start_line.into();
            self.uses.lookups.push(Lookup { table, name: name.to_owned(), line });
        }
        if !self.is_printing {
            let input = if table == ENV { Computed::Variable(name.to_owned()) } else { Computed::Secret };
            self.uses.computed.insert(input);
        }
        Ok(())
    }

    fn operation(&mut self, operation: &BinOp<'a>) -> Result<(), Error> {
        let BinOp { op, left, right } = operation;
        match op {
            BinOpKind::Add if !is_numeric(left) && !is_numeric(right) => {
                refuse(left, "one side of '+' must be a number; write texts side by side instead")
            }
            BinOpKind::Mul | BinOpKind::Pow | BinOpKind::Concat => {
                refuse(left, "'*', '**' and '~' are not supported; write texts side by side instead")
            }
            _ => {
                self.uses.has_newer_syntax |=
                    matches!(op, BinOpKind::Add) && !is_number(left) && !is_number(right);
                self.required(left)?;
                self.required(right)
            }
        }
    }

    fn call(&mut self, call: &Call<'a>) -> Result<(), Error> {
        let function = match &call.expr {
            Expr::Var(function) => function.id,
            _ => "",
        };
        let names: Vec<_> = call
            .args
            .iter()
            .map(|argument| match argument {
                CallArg::Pos(name) => text_of(name).filter(|name| *name != OWN_INSTANCES),
                _ => None,
            })
            .collect();
        let (job, port) = match (function, &names[..]) {
            (ENDPOINTS, [Some(job), Some(port)]) => (*job, *port),
            (INSTANCES, [Some(port)]) => (OWN_INSTANCES, *port),
            (ENDPOINTS, _) => {
                return refuse(&call.expr, "expected endpoints(\"JOB\", \"PORT\") with two quoted names");
            }
            (INSTANCES, _) => return refuse(&call.expr, "expected instances(\"PORT\") with a quoted name"),
            _ => {
                return refuse(
                    &call.expr,
                    "the only functions are endpoints(\"JOB\", \"PORT\") and instances(\"PORT\")",
                );
            }
        };
        self.uses.has_newer_syntax |= function == INSTANCES;
        let line = call.expr.span().start_line.into();
        self.uses.dependencies.push(Dependency { job: job.to_owned(), port: port.to_owned(), line });
        Ok(())
    }
}
