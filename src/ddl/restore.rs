//! Keeps the relations that engines made as private after a restore as they were before it.
//!
//! A dump creates such a relation like any other, so default privileges open it, and the dump has no REVOKE for them.
//! It creates the engine's triggers before it runs its GRANTs. So the grants that exist then are not deliberate.

use crate::attachment::store;
use crate::engines;
use crate::pg::catalog::{latest, run};
use crate::pg::ddl_command::Event;
use crate::pg::keeper::as_owner;
use crate::pg::table_lock::lock_all;
use crate::pg::{lookup, side_table, writer};
use pgrx::pg_sys::{LOCKMODE, Oid, ShareUpdateExclusiveLock};

/// Revokes the privileges on relation $1 of each role that default privileges favour there.
const REVOKES: &str = "
SELECT DISTINCT format('REVOKE ALL ON %s FROM %s', c.oid::regclass, CASE g.grantee WHEN 0 THEN 'PUBLIC' ELSE g.grantee::regrole::text END)
FROM pg_class c, aclexplode(c.relacl) g, pg_default_acl d, aclexplode(d.defaclacl) usual
WHERE c.oid = $1 AND g.grantee <> c.relowner AND usual.grantee = g.grantee
  AND d.defaclobjtype = 'r' AND d.defaclnamespace IN (0, c.relnamespace)";

const HAS_DEFAULTS: &str = "SELECT true FROM pg_default_acl WHERE defaclobjtype = 'r' LIMIT 1";

/// Runs after each statement. Acts only if a restore has just created a trigger.
pub fn end(event: &Event) {
    let is_restored = |table: &Oid| lookup::owner(*table).is_some_and(writer::is_restore);
    let Some(table) = event.table_of_new_trigger().filter(is_restored) else {
        return;
    };
    if latest::<bool>(HAS_DEFAULTS, &[]).is_empty() {
        return;
    }
    for attachment in store::on(&engines::all(), &[table]) {
        let (spec, table) = (&attachment.spec, &attachment.table);
        let sides = spec.side_tables().iter();
        let sides = sides.filter_map(|name| Some(side_table::find(table.oid, name)?.oid));
        let made = sides
            .chain(spec.owned_relations(table))
            .chain(spec.made_log(table));
        // A trigger gives no right to the relations of other roles.
        for relation in made.filter(|one| lookup::owner(*one) == Some(table.owner)) {
            as_owner(table.owner, || close(relation));
        }
    }
}

fn close(relation: Oid) {
    let revokes = || latest::<String>(REVOKES, &[relation.into()]);
    if !revokes().is_empty() {
        // Two workers of a parallel restore would otherwise change the same row of the catalog.
        lock_all(&[(relation, ShareUpdateExclusiveLock as LOCKMODE)]);
        revokes().iter().for_each(|statement| run(statement));
    }
}
