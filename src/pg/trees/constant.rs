//! Recognizes stored expressions that are constants.

use crate::pg::catalog::lookup::is_builtin;
use crate::pg::utf8;
use pgrx::PgList;
use pgrx::pg_sys::{self, CoercionForm, Node, NodeTag};

/// Checks whether a stored tree, such as `pg_attrdef.adbin`, is a literal, or is made of literals,
/// arrays and casts.
pub fn is_constant(tree: &str) -> bool {
    // SAFETY: the catalog holds the trees of analyzed expressions.
    unsafe { is_constant_node(pg_sys::stringToNode(utf8::to_server(tree)).cast()) }
}

/// # Safety
/// `node` is an analyzed expression.
unsafe fn is_constant_node(node: *mut Node) -> bool {
    // SAFETY: the tag of a node tells its struct, and the arguments of an expression are
    // expressions.
    unsafe {
        pg_sys::check_stack_depth();
        let all = |list| {
            PgList::<Node>::from_pg(list)
                .iter_ptr()
                .all(|part| is_constant_node(part))
        };

        let argument = match (*node).type_ {
            NodeTag::T_Const => return true,
            NodeTag::T_ArrayExpr => return all((*node.cast::<pg_sys::ArrayExpr>()).elements),
            NodeTag::T_FuncExpr => {
                let call = &*node.cast::<pg_sys::FuncExpr>();
                return match call.funcformat {
                    CoercionForm::COERCE_IMPLICIT_CAST => all(call.args),
                    CoercionForm::COERCE_EXPLICIT_CAST => is_builtin(call.funcid) && all(call.args),
                    _ => false,
                };
            }
            NodeTag::T_RelabelType => (*node.cast::<pg_sys::RelabelType>()).arg,
            NodeTag::T_ArrayCoerceExpr => (*node.cast::<pg_sys::ArrayCoerceExpr>()).arg,
            NodeTag::T_CoerceToDomain => (*node.cast::<pg_sys::CoerceToDomain>()).arg,
            // An explicit cast of a text, such as `'now'::text::date`, can give another value each
            // time.
            NodeTag::T_CoerceViaIO => match &*node.cast::<pg_sys::CoerceViaIO>() {
                cast if cast.coerceformat == CoercionForm::COERCE_IMPLICIT_CAST => cast.arg,
                _ => return false,
            },
            _ => return false,
        };
        is_constant_node(argument.cast())
    }
}
