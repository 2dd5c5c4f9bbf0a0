//! Compares and restores the comments on a module's objects. An application may replace them, because tools such as
//! PostGraphile read them.

use super::describe::{Description, Key};
use super::registry::{Origin, objects, record_objects, run};
use crate::pg::catalog::{self, quote_literal};

/// Runs `work`, which sets the module's comments, and puts back those that the application wrote.
pub fn keep(schema: &str, work: impl FnOnce()) {
    let (before, recorded) = (comments(schema), objects(schema, Origin::Comment));
    work();
    let now = comments(schema);
    record_objects(schema, Origin::Comment, &now);
    let (recorded, now) = (recorded.index(), now.index());
    for (key, text) in &before.facts {
        let is_ours = recorded.get(key) == Some(&text.as_str());
        if !is_ours && now.get(key).is_some_and(|now| now != text) {
            run(
                &format!("COMMENT ON {} IS {}", key.relation, quote_literal(text)),
                &[],
            );
        }
    }
}

/// The comments on the schema's relations, columns, routines and types, keyed by the words of COMMENT ON.
fn comments(schema: &str) -> Description {
    let facts = catalog::rows(
        "SELECT 'comment', CASE WHEN o.type LIKE '% column' THEN 'column' ELSE o.type END || ' ' || o.identity, '', d.description, false
         FROM pg_namespace n JOIN pg_depend m ON m.refclassid = 'pg_namespace'::regclass AND m.refobjid = n.oid
         JOIN pg_description d ON d.classoid = m.classid AND d.objoid = m.objid
         CROSS JOIN LATERAL pg_identify_object(d.classoid, d.objoid, d.objsubid) AS o
         WHERE n.nspname IN ($1, $1 || '_private') AND m.classid IN ('pg_class'::regclass, 'pg_proc'::regclass, 'pg_type'::regclass)
         ORDER BY d.classoid, d.objoid, d.objsubid",
        &[schema.into()],
        Key::read,
    );
    Description { facts }
}
