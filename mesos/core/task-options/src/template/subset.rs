//! Checks that a template stays within the subset, and finds what it uses. All that is not listed is refused.

use minijinja::machinery::ast::{BinOp, BinOpKind, Call, CallArg, Expr, Stmt};
use minijinja::machinery::{Token, parse, tokenize};

use super::filters::{FILTERS, TESTS};
use super::values::{ENDPOINTS, ENV, SECRETS};
use super::{Dependency, Error, Lookup, syntax};

/// These limits keep the syntax tree shallow, because it is walked recursively.
const TAG_TOKENS_MAX: usize = 64;
const BLOCK_DEPTH_MAX: usize = 32;

/// What a template reads.
#[derive(Default)]
pub(super) struct Uses {
    pub(super) dependencies: Vec<Dependency>,
    pub(super) lookups: Vec<Lookup>,
    pub(super) uses_secrets: bool,
}

pub(super) fn check(source: &str) -> Result<Uses, Error> {
    check_tokens(source)?;
    let tree = parse(source, "template", syntax())?;
    let mut checker = Checker { uses: Uses::default(), names: vec![ENV, "loop"] };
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
    names: Vec<&'a str>,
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

impl<'a> Checker<'a> {
    fn statements(&mut self, statements: &[Stmt<'a>]) -> Result<(), Error> {
        statements.iter().try_for_each(|statement| self.statement(statement))
    }

    fn statement(&mut self, statement: &Stmt<'a>) -> Result<(), Error> {
        match statement {
            Stmt::Template(template) => self.statements(&template.children),
            Stmt::EmitRaw(_) => Ok(()),
            Stmt::EmitExpr(emit) => self.required(&emit.expr),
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
                self.names.push(variable.id);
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
                Ok(())
            }
            Expr::Var(variable) if self.names.contains(&variable.id) => Ok(()),
            Expr::Var(variable) => {
                let hint = "use env.NAME, secrets.NAME or endpoints(\"JOB\", \"PORT\")";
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
        if let (Expr::Var(variable), Some(name), Presence::Required) = (owner, name, presence)
            && let Some(table) = [ENV, SECRETS].into_iter().find(|table| *table == variable.id)
        {
            let line = owner.span().start_line.into();
            self.uses.lookups.push(Lookup { table, name: name.to_owned(), line });
        }
        self.required(owner)
    }

    fn operation(&mut self, operation: &BinOp<'a>) -> Result<(), Error> {
        let BinOp { op, left, right } = operation;
        match op {
            BinOpKind::Add if !is_number(left) && !is_number(right) => {
                refuse(left, "one side of '+' must be a number; write texts side by side instead")
            }
            BinOpKind::Mul | BinOpKind::Pow | BinOpKind::Concat => {
                refuse(left, "'*', '**' and '~' are not supported; write texts side by side instead")
            }
            _ => {
                self.required(left)?;
                self.required(right)
            }
        }
    }

    fn call(&mut self, call: &Call<'a>) -> Result<(), Error> {
        if !matches!(&call.expr, Expr::Var(function) if function.id == ENDPOINTS) {
            return refuse(&call.expr, "the only function is endpoints(\"JOB\", \"PORT\")");
        }
        let names = match &call.args[..] {
            [CallArg::Pos(job), CallArg::Pos(port)] => text_of(job).zip(text_of(port)),
            _ => None,
        };
        let Some((job, port)) = names else {
            return refuse(&call.expr, "expected endpoints(\"JOB\", \"PORT\") with two quoted names");
        };
        let line = call.expr.span().start_line.into();
        self.uses.dependencies.push(Dependency { job: job.to_owned(), port: port.to_owned(), line });
        Ok(())
    }
}
