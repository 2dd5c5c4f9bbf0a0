//! The pair engine: (a, b) and (b, a) are one row, and a match exists exactly when both people said yes. This holds
//! even if they choose at the same moment.

mod canonical;
mod choice_rows;
mod mutual_choice;
mod setup;
pub mod spec;

use crate::error::required;
use crate::pg::arguments::{Regclass, Texts};
use pgrx::AllocatedByPostgres;
use pgrx::prelude::*;

/// Keeps the pairs of a table in canonical order: a trigger turns (b,a) into (a,b), and CHECK (a < b) makes sure.
/// Turns the rows that are there, and sets both columns NOT NULL. Calling it again repairs.
///
/// - `table`: an ordinary or partitioned table of the caller's.
/// - `a`, `b`: two columns of one type that has an order.
///
/// Volatile. Errors: 22004 NULL, 23505 a pair is there in both orders but must be unique, 23514 a row pairs a person
/// with themself, 42501 not the owner, 42703 no such column, 42804 two types, 42883 no order.
///
/// ```sql
/// SELECT community_core.create_canonical_pair('contact_exchanges', 'user_a_id', 'user_b_id');
/// ```
#[pg_extern]
fn create_canonical_pair(table: Option<Regclass>, a: Option<&str>, b: Option<&str>) {
    canonical::create(
        required(table, "table").oid(),
        required(a, "a"),
        required(b, "b"),
    );
}

/// Makes a match when, and only when, two people chose each other: the row of the pair appears in `matches` in the
/// transaction of the second yes. A yes can be taken back until then; a match is never undone. The engine remembers
/// open choices in a side table that only the owner reads. Choices that are there count. Calling it again repairs,
/// also after tables or columns were renamed.
///
/// - `choices`: an ordinary table with a unique constraint on (scope, chooser, target).
/// - `scope`: columns of both tables within which a match is made; may be empty.
/// - `chooser`, `target`: who chooses whom. `choice`: boolean; true is yes.
/// - `matches`: a table of the same owner with a unique constraint on (scope, a, b), where a CHECK such as that of
///   `create_canonical_pair` keeps a below b.
///
/// Volatile. Errors: 22004 NULL, 42501 not the owner, 42703 no such column, 42804 types that do not fit, 42P07 the name
/// of the side table is taken, 42P16 a column may be NULL, 55000 a constraint is missing, or the choices have
/// partitions or children. A choice then fails with 23514 if a person chooses themself, and with 40001 under
/// REPEATABLE READ and SERIALIZABLE if the other person chose at the same time.
///
/// ```sql
/// SELECT community_core.create_mutual_choice('contact_exchange_choices', '{linkup_id}',
///     'chooser_user_id', 'target_user_id', 'choice', 'contact_exchanges');
/// ```
#[pg_extern]
fn create_mutual_choice(
    choices: Option<Regclass>,
    scope: Option<Texts>,
    chooser: Option<&str>,
    target: Option<&str>,
    choice: Option<&str>,
    matches: Option<Regclass>,
) {
    mutual_choice::create(&mutual_choice::Wanted {
        choices: required(choices, "choices").oid(),
        scope: required(scope, "scope").0,
        chooser: required(chooser, "chooser"),
        target: required(target, "target"),
        choice: required(choice, "choice"),
        matches: required(matches, "matches").oid(),
    });
}

/// Undoes `create_canonical_pair`: drops its trigger and the CHECK that it added. Rows and NOT NULL stay.
///
/// - `table`: a table of the caller's.
///
/// Returns whether it had a canonical pair. Volatile. Errors: 22004 NULL, 42501 not the owner.
///
/// ```sql
/// SELECT community_core.drop_canonical_pair('linkup.contact_exchanges');
/// ```
#[pg_extern]
fn drop_canonical_pair(table: Option<Regclass>) -> bool {
    canonical::remove(required(table, "table").oid())
}

/// Undoes `create_mutual_choice`: drops its triggers and its side table. Choices and matches stay.
///
/// - `choices`: a table of the caller's.
///
/// Returns whether it had a mutual choice. Volatile. Errors: 22004 NULL, 42501 not the owner.
///
/// ```sql
/// SELECT community_core.drop_mutual_choice('linkup.contact_exchange_choices');
/// ```
#[pg_extern]
fn drop_mutual_choice(choices: Option<Regclass>) -> bool {
    mutual_choice::remove(required(choices, "choices").oid())
}

/// Builds the side table of a mutual choice anew from the choices. The event triggers call it after a change of types.
///
/// - `choices`: a table of the caller's.
/// - `make_matches`: also inserts the missing matches of pairs in which both say yes.
///
/// Returns whether there was a side table. Volatile. Errors: 22004 NULL, 42501 not the owner.
///
/// ```sql
/// SELECT community_core.rebuild_mutual_choice('linkup.contact_exchange_choices');
/// ```
#[pg_extern]
fn rebuild_mutual_choice(
    choices: Option<Regclass>,
    make_matches: default!(Option<bool>, "true"),
) -> bool {
    mutual_choice::rebuild(
        required(choices, "choices").oid(),
        required(make_matches, "make_matches"),
    )
}

/// Row trigger of `create_canonical_pair`.
#[pg_trigger]
fn canonicalize_pair<'a>(
    trigger: &'a PgTrigger<'a>,
) -> Result<Option<PgHeapTuple<'a, AllocatedByPostgres>>, PgHeapTupleError> {
    Ok(canonical::sort(trigger))
}

/// Statement trigger of `create_mutual_choice`.
#[pg_trigger]
fn maintain_mutual_choice<'a>(
    trigger: &'a PgTrigger<'a>,
) -> Result<Option<PgHeapTuple<'a, AllocatedByPostgres>>, PgHeapTupleError> {
    choice_rows::maintain(trigger);
    Ok(None)
}

extension_sql!(
    r#"
CREATE FUNCTION canonical_pair(a uuid, b uuid, OUT low uuid, OUT high uuid)
LANGUAGE sql IMMUTABLE STRICT PARALLEL SAFE AS 'SELECT LEAST(a, b), GREATEST(a, b)';
COMMENT ON FUNCTION canonical_pair(uuid, uuid) IS
'Returns two uuids in the order of a canonical pair, low before high. NULL for NULL. Immutable, parallel safe. Example: SELECT low, high FROM community_core.canonical_pair(recipient_id, requester_id)';
COMMENT ON FUNCTION create_canonical_pair(regclass, text, text) IS
'Keeps the pairs of a table in canonical order: a trigger turns (b,a) into (a,b), and CHECK (a < b) makes sure. Turns the rows that are there. table: of the caller; a, b: two columns of one type that has an order. Calling it again repairs. Volatile. Errors: 22004, 23505, 23514, 42501, 42703, 42804, 42883. Example: SELECT community_core.create_canonical_pair(''contact_exchanges'', ''user_a_id'', ''user_b_id'')';
COMMENT ON FUNCTION create_mutual_choice(regclass, text[], text, text, text, regclass) IS
'Makes a row in matches when, and only when, two people said yes to each other in the same scope. choices: a table without partitions or children, unique on (scope, chooser, target); scope: columns of both tables; choice: boolean; matches: unique on (scope, a, b) with a CHECK that keeps a below b. Calling it again repairs, also after tables or columns were renamed. Volatile. Errors: 22004, 42501, 42703, 42804, 42P07, 42P16, 55000. Example: SELECT community_core.create_mutual_choice(''contact_exchange_choices'', ''{linkup_id}'', ''chooser_user_id'', ''target_user_id'', ''choice'', ''contact_exchanges'')';
COMMENT ON FUNCTION drop_canonical_pair(regclass) IS
'Undoes create_canonical_pair: drops its trigger and the CHECK that it added. Rows and NOT NULL stay. table: of the caller. Returns whether it had a canonical pair. Volatile. Errors: 22004, 42501. Example: SELECT community_core.drop_canonical_pair(''linkup.contact_exchanges'')';
COMMENT ON FUNCTION drop_mutual_choice(regclass) IS
'Undoes create_mutual_choice: drops its triggers and its side table. Choices and matches stay. choices: a table of the caller. Returns whether it had a mutual choice. Volatile. Errors: 22004, 42501. Example: SELECT community_core.drop_mutual_choice(''linkup.contact_exchange_choices'')';
COMMENT ON FUNCTION rebuild_mutual_choice(regclass, boolean) IS
'Builds the side table of a mutual choice anew from the choices. The event triggers call it after a change of types. choices: a table of the caller; make_matches: also inserts missing matches. Returns whether there was a side table. Volatile. Errors: 22004, 42501. Example: SELECT community_core.rebuild_mutual_choice(''linkup.contact_exchange_choices'')';
COMMENT ON FUNCTION canonicalize_pair() IS
'Row trigger BEFORE INSERT OR UPDATE of create_canonical_pair. Puts the values of the two columns that its argument names in order.';
COMMENT ON FUNCTION maintain_mutual_choice() IS
'Statement trigger of create_mutual_choice. Error: 40001 under REPEATABLE READ and SERIALIZABLE if the other person chose at the same time.';
"#,
    name = "pair_comments",
    requires = [
        create_canonical_pair,
        create_mutual_choice,
        drop_canonical_pair,
        drop_mutual_choice,
        rebuild_mutual_choice,
        canonicalize_pair,
        maintain_mutual_choice
    ]
);
