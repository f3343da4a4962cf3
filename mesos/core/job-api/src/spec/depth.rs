//! The limit on the nesting of a job file. Parsers and destructors recurse, so it protects the stack.

use serde_json::Value;
use toml_parser::Source;
use toml_parser::lexer::TokenKind;

/// The maximum number of tables and lists within each other.
pub const DEPTH_MAX: usize = 32;

/// Returns the offset at which one statement of a TOML text exceeds the limit. The parser limits dotted keys and inline
/// tables separately, so their product can be thousands of levels deep.
pub(super) fn excess_in_toml(text: &str) -> Option<usize> {
    // The closing token and the depth of each open table or list.
    let mut open: Vec<(TokenKind, usize)> = Vec::new();
    let mut dots = 0;
    for token in Source::new(text).lex() {
        let (closing, outer) = open.last().copied().unwrap_or((TokenKind::Newline, 0));
        let depth = outer + dots + 1;
        match token.kind() {
            TokenKind::Dot => dots += 1,
            TokenKind::LeftCurlyBracket => {
                open.push((TokenKind::RightCurlyBracket, depth));
                dots = 0;
            }
            TokenKind::LeftSquareBracket => {
                open.push((TokenKind::RightSquareBracket, depth));
                dots = 0;
            }
            TokenKind::Comma if !open.is_empty() => dots = 0,
            kind if kind == closing => {
                open.pop();
                dots = 0;
            }
            _ => {}
        }
        // The dot of a number counts too, which the exact check corrects.
        if depth > DEPTH_MAX + 1 {
            return Some(token.span().start());
        }
    }
    None
}

/// Returns the number of tables and lists within each other.
pub(super) fn depth_of(value: &Value) -> usize {
    let deepest = match value {
        Value::Object(fields) => fields.values().map(depth_of).max(),
        Value::Array(items) => items.iter().map(depth_of).max(),
        _ => return 0,
    };
    1 + deepest.unwrap_or(0)
}
