//! Calls a condition on a uuid, and keeps its results for as long as the calling query runs.

use crate::error;
use crate::pg::catalog;
use crate::pg::unwinding::holders::LeakedAtExit;
use pgrx::prelude::*;
use pgrx::{PgMemoryContexts, Uuid};
use std::collections::HashMap;

/// Bounds the memory of one call site to about 2 MB.
const MOST_RESULTS: usize = 100_000;

/// The state of one call site in one query.
struct Memo {
    condition: pg_sys::FmgrInfo,
    results: HashMap<[u8; 16], Option<bool>>,
    /// The latest key and its result. Consecutive rows often share a key, and skip the hash table.
    last: Option<(Uuid, Option<bool>)>,
}

/// Calls the SQL function `condition` with `key`, and returns `None` for NULL. The results are
/// cached in the `FmgrInfo` of `call`, so each call site in a query has its own cache.
pub fn evaluate(call: pg_sys::FunctionCallInfo, condition: pg_sys::Oid, key: Uuid) -> Option<bool> {
    // SAFETY: the executor passes a call with its `flinfo`. Only this function sets its `fn_extra`,
    // to a `Memo` that is dropped with `fn_mcxt`. A query that the condition runs has call sites of
    // its own.
    unsafe {
        let site = (*call).flinfo;
        // Cache only if the call references a column. Otherwise its state can outlive the
        // statement, as in PL/pgSQL, and would return outdated results.
        if (*site).fn_extra.is_null() && pg_sys::contain_var_clause((*site).fn_expr) {
            let memo = Memo::of(condition, (*site).fn_mcxt);
            let mut context = PgMemoryContexts::For((*site).fn_mcxt);
            (*site).fn_extra = context
                .leak_and_drop_on_delete(LeakedAtExit::new(memo))
                .cast();
        }
        match (*site).fn_extra.cast::<LeakedAtExit<Memo>>().as_mut() {
            Some(memo) if memo.condition.fn_oid == condition => memo.result(key),
            _ => Memo::of(condition, pg_sys::CurrentMemoryContext).call(key),
        }
    }
}

impl Memo {
    fn of(function: pg_sys::Oid, context: pg_sys::MemoryContext) -> Memo {
        if !may_call(function) {
            error::raise(error::forbidden_condition(function.to_u32()));
        } else if !is_condition(function) {
            error::raise(error::not_a_condition(function.to_u32()));
        }
        let mut condition = pg_sys::FmgrInfo::default();
        // SAFETY: the function exists, and `context` outlives the result.
        unsafe { pg_sys::fmgr_info_cxt(function, &mut condition, context) };
        Memo {
            condition,
            results: HashMap::new(),
            last: None,
        }
    }

    fn result(&mut self, key: Uuid) -> Option<bool> {
        if self.last.is_none_or(|(last, _)| last != key) {
            self.last = Some((key, self.look_up(key)));
        }
        self.last?.1
    }

    fn look_up(&mut self, key: Uuid) -> Option<bool> {
        if let Some(known) = self.results.get(key.as_bytes()) {
            return *known;
        }
        if self.results.len() == MOST_RESULTS {
            self.results.clear();
        }
        let result = self.call(key);
        self.results.insert(*key.as_bytes(), result);
        result
    }

    fn call(&mut self, key: Uuid) -> Option<bool> {
        let function = self.condition.fn_addr?;
        let size =
            size_of::<pg_sys::FunctionCallInfoBaseData>() + size_of::<pg_sys::NullableDatum>();
        // SAFETY: the function takes one uuid and returns a boolean, and the zeroed call has room
        // for one argument. The guard turns an error of the function into a panic; its closure owns
        // nothing.
        unsafe {
            let call: pg_sys::FunctionCallInfo = pg_sys::palloc0(size).cast();
            (*call).flinfo = &mut self.condition;
            (*call).nargs = 1;
            (*call).args.as_mut_slice(1)[0].value = key.into_datum()?;
            let result = pg_sys::ffi::pg_guard_ffi_boundary(|| function(call));
            bool::from_datum(result, (*call).isnull)
        }
    }
}

/// Checks whether the function exists and the current user could call it by name.
fn may_call(function: pg_sys::Oid) -> bool {
    let user = catalog::current_user();
    let execute = pg_sys::AclMode::from(pg_sys::ACL_EXECUTE);
    // SAFETY: lookups in the catalog. The first answers InvalidOid for a missing function; the
    // others raise an ordinary ERROR.
    unsafe {
        let schema = pg_sys::get_func_namespace(function);
        if schema == pg_sys::InvalidOid || !catalog::may_use_schema(schema) {
            return false;
        }
        #[cfg(feature = "pg15")]
        let access = pg_sys::pg_proc_aclcheck(function, user, execute);
        #[cfg(not(feature = "pg15"))]
        let access = pg_sys::object_aclcheck(pg_sys::ProcedureRelationId, function, user, execute);
        access == pg_sys::AclResult::ACLCHECK_OK
    }
}

/// Checks whether an existing function maps one uuid to one boolean, and is not volatile.
fn is_condition(function: pg_sys::Oid) -> bool {
    let (mut types, mut count) = (std::ptr::null_mut(), 0);
    // SAFETY: lookups in the catalog. get_func_signature points `types` to `count` elements.
    unsafe {
        pg_sys::get_func_signature(function, &mut types, &mut count) == pg_sys::BOOLOID
            && count == 1
            && *types == pg_sys::UUIDOID
            && !pg_sys::get_func_retset(function)
            && pg_sys::get_func_prokind(function).to_ne_bytes() == *b"f"
            && pg_sys::func_volatile(function).to_ne_bytes() != *b"v"
    }
}
