//! Splits SQL text into statements with PostgreSQL's own parser.

use crate::pg::catalog::quote_ident;
use pgrx::{PgList, pg_sys};
use std::ffi::{CStr, CString};

/// The statement's kind, with the object that it is about.
#[derive(Debug, PartialEq)]
pub enum StatementKind {
    CreateTable {
        table: String,
        /// Empty where the statement gives none.
        schema: String,
    },
    CreateView(String),
    CreateFunction {
        /// Empty where the statement gives none.
        schema: String,
        function: String,
    },
    /// The table as SQL names it, with its schema where the statement gives one.
    CreateTrigger {
        trigger: String,
        table: String,
    },
    CreatePolicy {
        policy: String,
        table: String,
    },
    /// CREATE INDEX or ALTER TABLE.
    ChangeTable(String),
    /// Any SELECT. The modules' scripts use it to call functions.
    Call,
    Other,
}

pub struct ParsedStatement {
    pub text: String,
    pub kind: StatementKind,
}

/// Splits `text` into statements. PostgreSQL raises syntax errors itself.
pub fn split(text: &str) -> Vec<ParsedStatement> {
    let source = CString::new(text).unwrap_or_default();
    // SAFETY: raw_parser reads a NUL-terminated string and returns a list of RawStmt in the current
    // memory context; the tree is only read, and `source` outlives it.
    unsafe {
        let list = pg_sys::raw_parser(source.as_ptr(), pg_sys::RawParseMode::RAW_PARSE_DEFAULT);
        PgList::<pg_sys::RawStmt>::from_pg(list)
            .iter_ptr()
            .map(|raw| {
                let start = (*raw).stmt_location.max(0) as usize;
                let length = (*raw).stmt_len as usize;
                let end = if length == 0 {
                    text.len()
                } else {
                    start + length
                };
                ParsedStatement {
                    text: text[start..end].trim().to_owned(),
                    kind: kind((*raw).stmt),
                }
            })
            .collect()
    }
}

/// # Safety
/// `node` is a statement of a raw parse tree.
unsafe fn kind(node: *mut pg_sys::Node) -> StatementKind {
    // SAFETY: the tag of a node tells its struct, and the parser fills the names that its grammar
    // demands; a name it may leave out is checked for NULL in `name`.
    unsafe {
        match (*node).type_ {
            pg_sys::NodeTag::T_CreateStmt => {
                let create = node.cast::<pg_sys::CreateStmt>();
                StatementKind::CreateTable {
                    table: name((*(*create).relation).relname),
                    schema: name((*(*create).relation).schemaname),
                }
            }
            pg_sys::NodeTag::T_ViewStmt => {
                let create = node.cast::<pg_sys::ViewStmt>();
                StatementKind::CreateView(name((*(*create).view).relname))
            }
            pg_sys::NodeTag::T_CreateFunctionStmt => {
                let create = node.cast::<pg_sys::CreateFunctionStmt>();
                let parts = PgList::<pg_sys::Node>::from_pg((*create).funcname);
                let part = |index: usize| parts.get_ptr(index).unwrap_or(std::ptr::null_mut());
                let last = parts.len().saturating_sub(1);
                StatementKind::CreateFunction {
                    schema: if last > 0 {
                        string_value(part(0))
                    } else {
                        String::new()
                    },
                    function: string_value(part(last)),
                }
            }
            pg_sys::NodeTag::T_CreateTrigStmt => {
                let create = node.cast::<pg_sys::CreateTrigStmt>();
                let table = quote_ident(&name((*(*create).relation).relname));
                let schema = name((*(*create).relation).schemaname);
                StatementKind::CreateTrigger {
                    trigger: name((*create).trigname),
                    table: if schema.is_empty() {
                        table
                    } else {
                        format!("{}.{table}", quote_ident(&schema))
                    },
                }
            }
            pg_sys::NodeTag::T_CreatePolicyStmt => {
                let create = node.cast::<pg_sys::CreatePolicyStmt>();
                StatementKind::CreatePolicy {
                    policy: name((*create).policy_name),
                    table: name((*(*create).table).relname),
                }
            }
            pg_sys::NodeTag::T_IndexStmt => {
                let create = node.cast::<pg_sys::IndexStmt>();
                StatementKind::ChangeTable(name((*(*create).relation).relname))
            }
            pg_sys::NodeTag::T_AlterTableStmt => {
                let alter = node.cast::<pg_sys::AlterTableStmt>();
                StatementKind::ChangeTable(name((*(*alter).relation).relname))
            }
            pg_sys::NodeTag::T_SelectStmt => StatementKind::Call,
            _ => StatementKind::Other,
        }
    }
}

/// # Safety
/// `text` is NULL or NUL-terminated.
unsafe fn name(text: *const std::ffi::c_char) -> String {
    if text.is_null() {
        return String::new();
    }
    // SAFETY: not NULL, and NUL-terminated by this function's contract.
    unsafe { CStr::from_ptr(text).to_string_lossy().into_owned() }
}

/// # Safety
/// `node` is NULL or a String node.
unsafe fn string_value(node: *mut pg_sys::Node) -> String {
    if node.is_null() {
        return String::new();
    }
    // SAFETY: the node is not NULL, so the caller guarantees that it is a String node.
    unsafe { name((*node.cast::<pg_sys::String>()).sval) }
}
