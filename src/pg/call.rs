//! Calls a function of the extension as PostgreSQL calls a trigger function: the current user needs no EXECUTE privilege.

use super::catalog;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::{self, Oid};

/// Finds a function whose arguments are stored as those of the types $2.
const FUNCTION: &str = "
SELECT oid FROM pg_proc WHERE proname = $1::name AND pronamespace = to_regnamespace('community_core') AND NOT proretset
   AND array_replace(ARRAY(SELECT unnest(proargtypes)), 'regclass'::regtype::oid, 'oid'::regtype::oid) = $2";

/// Calls a function with one to three arguments. Returns `None` if one is NULL, or the installed release lacks the function.
pub fn extension_function(name: &str, arguments: &[DatumWithOid]) -> Option<pg_sys::Datum> {
    let types = Vec::from_iter(arguments.iter().map(DatumWithOid::oid));
    let function = catalog::values::<Oid>(FUNCTION, &[name.into(), types.into()]).pop()?;
    let values = arguments
        .iter()
        .map(|argument| Some(argument.datum()?.sans_lifetime()));
    // SAFETY: the function takes these types. A NULL result is an ordinary ERROR.
    unsafe {
        let result = match values.collect::<Option<Vec<_>>>()?[..] {
            [one] => pg_sys::OidFunctionCall1Coll(function, Oid::INVALID, one),
            [first, second] => pg_sys::OidFunctionCall2Coll(function, Oid::INVALID, first, second),
            [first, second, third] => {
                pg_sys::OidFunctionCall3Coll(function, Oid::INVALID, first, second, third)
            }
            _ => return None,
        };
        pg_sys::CommandCounterIncrement();
        Some(result)
    }
}
