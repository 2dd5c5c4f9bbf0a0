//! Reads PostgreSQL's expression trees.

use super::nodes::{is_a, items, pointers};
use crate::pg::catalog::lookup::{is_builtin, text};
use crate::pg::query::record::output;
use crate::pg::utf8;
use pgrx::pg_sys::{self, Node, NodeTag, Oid};
use pgrx::{FromDatum, pg_guard};
use std::collections::BTreeSet;
use std::ffi::c_void;

/// An expression without its casts.
pub enum ExpressionTerm {
    Column,
    Text(String),
    Number(String),
    /// A function or an operator of PostgreSQL, with its arguments.
    Call(String, Vec<ExpressionTerm>),
    /// A call of a function that is not built in, with its unqualified name and its arguments.
    UserCall(String, Vec<ExpressionTerm>),
    /// `term = ANY (ARRAY[…])`.
    OneOf(Box<ExpressionTerm>, Vec<ExpressionTerm>),
    And(Vec<ExpressionTerm>),
    Other,
}

impl ExpressionTerm {
    /// Reads a `pg_node_tree` of the catalog.
    pub fn stored(tree: &str) -> ExpressionTerm {
        // SAFETY: PostgreSQL wrote the tree of an analyzed expression.
        unsafe { term(read(tree)) }
    }
}

/// Returns the columns that a `pg_node_tree` of the catalog reads.
pub fn stored_columns(tree: &str) -> Vec<i16> {
    // SAFETY: PostgreSQL wrote the tree of analyzed expressions over one table.
    unsafe { columns(read(tree)) }
}

/// Checks whether a `pg_node_tree` of the catalog calls a volatile function, such as `nextval`.
pub fn is_volatile(tree: &str) -> bool {
    // SAFETY: PostgreSQL wrote the tree of an analyzed expression, which the function only walks.
    unsafe { pg_sys::contain_volatile_functions(read(tree)) }
}

pub(super) unsafe fn read(tree: &str) -> *mut Node {
    // SAFETY: the text is NUL-terminated.
    unsafe { pg_sys::stringToNode(utf8::to_server(tree)).cast() }
}

/// # Safety
/// `node` is an analyzed expression.
unsafe fn term(node: *mut Node) -> ExpressionTerm {
    // SAFETY: the tag of a node tells its struct, and the functions and operators of a stored tree
    // exist.
    unsafe {
        pg_sys::check_stack_depth();
        let terms = |list| pointers(list).map(|one| term(one)).collect::<Vec<_>>();
        let call = |name, arguments| {
            ExpressionTerm::Call(text(name).unwrap_or_default(), terms(arguments))
        };

        match (*node).type_ {
            NodeTag::T_Var => ExpressionTerm::Column,
            NodeTag::T_Const => constant(&*node.cast()),
            NodeTag::T_RelabelType => term((*node.cast::<pg_sys::RelabelType>()).arg.cast()),
            NodeTag::T_FuncExpr => match &*node.cast::<pg_sys::FuncExpr>() {
                function if !is_builtin(function.funcid) => ExpressionTerm::UserCall(
                    text(pg_sys::get_func_name(function.funcid)).unwrap_or_default(),
                    terms(function.args),
                ),
                function if function.funcformat == pg_sys::CoercionForm::COERCE_EXPLICIT_CALL => {
                    call(pg_sys::get_func_name(function.funcid), function.args)
                }
                // Look through a cast only if it casts a number. A cast of a column can change its
                // value.
                cast => match terms(cast.args).into_iter().next() {
                    Some(number @ ExpressionTerm::Number(_)) => number,
                    _ => ExpressionTerm::Other,
                },
            },
            NodeTag::T_OpExpr => match &*node.cast::<pg_sys::OpExpr>() {
                operator if is_builtin(operator.opno) => {
                    call(pg_sys::get_opname(operator.opno), operator.args)
                }
                _ => ExpressionTerm::Other,
            },
            NodeTag::T_ScalarArrayOpExpr => {
                let test = &*node.cast::<pg_sys::ScalarArrayOpExpr>();
                let arguments: Vec<_> = pointers(test.args).collect();
                let mut list = arguments[1];
                if is_a(list, NodeTag::T_ArrayCoerceExpr) {
                    list = (*list.cast::<pg_sys::ArrayCoerceExpr>()).arg.cast();
                }
                let is_equality = is_builtin(test.opno)
                    && text(pg_sys::get_opname(test.opno)).as_deref() == Some("=");
                if test.useOr && is_equality && is_a(list, NodeTag::T_ArrayExpr) {
                    ExpressionTerm::OneOf(
                        Box::new(term(arguments[0])),
                        terms((*list.cast::<pg_sys::ArrayExpr>()).elements),
                    )
                } else {
                    ExpressionTerm::Other
                }
            }
            NodeTag::T_BoolExpr => match &*node.cast::<pg_sys::BoolExpr>() {
                all if all.boolop == pg_sys::BoolExprType::AND_EXPR => {
                    ExpressionTerm::And(terms(all.args))
                }
                _ => ExpressionTerm::Other,
            },
            _ => ExpressionTerm::Other,
        }
    }
}

fn constant(constant: &pg_sys::Const) -> ExpressionTerm {
    // SAFETY: a constant that is not NULL has a value of its type.
    let value = || unsafe { output(constant.constvalue, constant.consttype) };
    match constant.consttype {
        _ if constant.constisnull => ExpressionTerm::Other,
        pg_sys::TEXTOID | pg_sys::VARCHAROID => ExpressionTerm::Text(value()),
        pg_sys::INT2OID | pg_sys::INT4OID | pg_sys::INT8OID | pg_sys::NUMERICOID => {
            ExpressionTerm::Number(value())
        }
        _ => ExpressionTerm::Other,
    }
}

/// The numbers of the columns, with 0 for the whole row and less for system columns.
///
/// # Safety
/// `node` is an analyzed expression over one relation, whose number is 1.
pub(in crate::pg) unsafe fn columns(node: *mut Node) -> Vec<i16> {
    // SAFETY: the caller passes an analyzed expression. Before planning, the list holds Var nodes
    // only. Unlike `pull_varattnos`, this function accepts a subquery.
    let found = unsafe { items::<pg_sys::Var>(pg_sys::pull_vars_of_level(node, 0)) };
    let numbers: BTreeSet<_> = found.iter().map(|column| column.varattno).collect();
    Vec::from_iter(numbers)
}

/// The parts of an expression that can compare the label of an enum as text.
#[derive(Clone, Default)]
pub struct Labels {
    /// The enums whose values it casts to another type.
    pub cast_enums: Vec<Oid>,
    /// Its constants of a text type, and the elements of its constant arrays.
    pub texts: Vec<String>,
}

/// Collects the labels of an expression. Changes each cast of an enum so that PostgreSQL takes it
/// for immutable: only renaming a label changes its result, and the event triggers see that.
///
/// # Safety
/// `node` is an analyzed expression that is neither printed nor run afterwards.
pub(in crate::pg) unsafe fn take_labels(node: *mut Node) -> Labels {
    let mut labels = Labels::default();
    // SAFETY: the context is what `visit` expects.
    unsafe { visit(node, std::ptr::from_mut(&mut labels).cast()) };
    labels
}

/// Only PostgreSQL may call this: the guard turns an error into a jump past all callers in Rust.
#[pg_guard]
unsafe extern "C-unwind" fn walker(node: *mut Node, context: *mut c_void) -> bool {
    // SAFETY: PostgreSQL passes on the arguments that `visit` gave it.
    unsafe { visit(node, context) }
}

unsafe fn visit(node: *mut Node, context: *mut c_void) -> bool {
    if node.is_null() {
        return false;
    }
    // SAFETY: the tag of a node tells its struct, and `take_labels` passed the context.
    unsafe {
        let labels = &mut *context.cast::<Labels>();
        if is_a(node, NodeTag::T_CoerceViaIO) {
            let cast = &mut *node.cast::<pg_sys::CoerceViaIO>();
            let source = pg_sys::getBaseType(pg_sys::exprType(cast.arg.cast()));
            if pg_sys::type_is_enum(source) {
                labels.cast_enums.push(source);
                let implicit = pg_sys::CoercionForm::COERCE_IMPLICIT_CAST;
                cast.arg =
                    pg_sys::makeRelabelType(cast.arg, pg_sys::TEXTOID, -1, Oid::INVALID, implicit)
                        .cast();
            }
        } else if is_a(node, NodeTag::T_Const) {
            let value = &*node.cast::<pg_sys::Const>();
            if let ExpressionTerm::Text(text) = constant(value) {
                labels.texts.push(text);
            } else if [pg_sys::TEXTARRAYOID, pg_sys::VARCHARARRAYOID].contains(&value.consttype) {
                let items = Vec::<Option<String>>::from_datum(value.constvalue, value.constisnull);
                labels.texts.extend(items.into_iter().flatten().flatten());
            }
        }
        pg_sys::expression_tree_walker(node, Some(walker), context)
    }
}
