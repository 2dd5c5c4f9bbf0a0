//! Compares and restores the comments on a module's objects. An application may replace them, because tools such as
//! PostGraphile read them.

use super::describe::{Description, Key};
use super::registry::{Origin, objects, record_objects, run};
use crate::pg::catalog::{self, quote_literal};

/// Runs `work`, which sets the module's comments, and puts back those that the application wrote. `work` gets the
/// comments of relations and columns that are the module's already: the object without quotes, and the quoted text.
pub fn keep(schema: &str, work: impl FnOnce(Vec<(String, String)>)) {
    let (before, recorded) = (comments(schema), objects(schema, Origin::Comment));
    let (recorded, found) = (recorded.index(), before.index());
    let is_set = |key: &&&Key| found.contains_key(**key) && !key.relation.contains('(');
    let quoted = |key: &&Key| {
        (
            key.relation.replace('"', ""),
            format!("'{}'", recorded[*key].replace('\'', "''")),
        )
    };
    work(recorded.keys().filter(is_set).map(quoted).collect());
    let mut now = comments(schema);
    for (key, text) in &mut now.facts {
        let Some(own) = found.get(key).filter(|own| recorded.get(key) != Some(own)) else {
            continue;
        };
        if own != text {
            run(
                &format!("COMMENT ON {} IS {}", key.relation, quote_literal(own)),
                &[],
            );
        } else if let Some(ours) = recorded.get(key).filter(|_| !key.relation.contains('(')) {
            *text = (*ours).to_owned();
        }
    }
    record_objects(schema, Origin::Comment, &now);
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
