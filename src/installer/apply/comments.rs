//! Preserves the comments that an application has set on a module's objects, for tools such as
//! PostGraphile. The module's own texts are recorded in `community_state`, and a comment that
//! differs from its recorded text is the application's.

use super::existing::code;
use crate::installer::compare::describe::{FactKey, SchemaDescription};
use crate::installer::compare::kind::ObjectKind;
use crate::installer::registry::{ObjectOrigin, objects, record_objects, run};
use crate::pg::catalog::quote_literal;
use crate::pg::query;
use crate::pg::trees::parser::ParsedStatement;
use std::collections::HashMap;

/// The comments in the catalog (`found`) and the module's recorded texts (`recorded`), both read
/// before a repair or upgrade runs the module's COMMENT statements.
#[derive(Default)]
pub struct Comments {
    found: SchemaDescription,
    recorded: SchemaDescription,
}

/// The comments that the module has already set, as pairs of object and text. The key is the
/// unqualified name, such as `title` for the column `forum.community_posts.title`.
pub struct Unchanged<'a>(HashMap<String, Vec<(String, &'a str)>>);

impl Comments {
    pub fn of(schema: &str) -> Comments {
        Comments {
            found: comments(schema),
            recorded: objects(schema, ObjectOrigin::Comment),
        }
    }

    /// Returns the recorded texts of the objects that still have a comment, which need not be set
    /// again. Excludes the functions in `repairs`, which are about to be created or replaced: with
    /// other arguments, a function is a new object without a comment.
    pub fn unchanged(&self, repairs: &[FactKey]) -> Unchanged<'_> {
        let found = self.found.index();
        let mut all = HashMap::<_, Vec<_>>::new();
        for (key, text) in self
            .recorded
            .facts
            .iter()
            .filter(|(key, _)| found.contains_key(key))
        {
            let name = key.bare_name().replace('"', "");
            let last = last_part(&name).to_owned();
            if !repairs
                .iter()
                .any(|one| one.kind == ObjectKind::Function && one.bare_name() == last)
            {
                all.entry(last).or_default().push((name, text.as_str()));
            }
        }
        Unchanged(all)
    }

    /// Call this after the module's statements have run. Records their comments, and restores the
    /// application's comments that they overwrote.
    pub fn record_and_restore(&self, schema: &str) {
        let recorded = self.recorded.index();
        let found = self.found.index();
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
            } else if let Some(ours) = recorded.get(key) {
                *text = (*ours).to_owned();
            }
        }

        if now.index() != recorded {
            record_objects(schema, ObjectOrigin::Comment, &now);
        }
    }
}

impl Unchanged<'_> {
    /// Checks whether the statement is a COMMENT with the recorded text. The installer skips it
    /// then, because its lock would wait for VACUUM and ANALYZE.
    pub fn contains(&self, statement: &ParsedStatement) -> bool {
        let code = code(statement);
        let Some(object) = object_of(code) else {
            return false;
        };

        let is_same = |(name, text): &(String, &str)| {
            let quoted = [
                format!("'{}'", text.replace('\'', "''")),
                format!("$${text}$$"),
            ];
            name.strip_suffix(&object)
                .is_some_and(|schema| schema.ends_with('.'))
                && quoted.iter().any(|one| code.ends_with(one))
        };
        self.0
            .get(last_part(&object))
            .is_some_and(|all| all.iter().any(is_same))
    }
}

/// Returns the object of a COMMENT statement without quotes, arguments and the qualifier
/// `<schema>_private`: `feed` for `COMMENT ON FUNCTION feed(uuid, integer) IS …`.
pub fn object_of(code: &str) -> Option<String> {
    let object = code
        .strip_prefix("COMMENT ON ")?
        .split_whitespace()
        .nth(1)?;
    let object = object.split('(').next()?.replace('"', "");
    Some(object.rsplit("_private.").next()?.to_owned())
}

fn last_part(name: &str) -> &str {
    name.rsplit('.').next().unwrap_or(name)
}

/// Reads the comments on the schema's relations, columns, routines and types. Each key has the
/// words that follow COMMENT ON, such as `table forum.community_posts`.
fn comments(schema: &str) -> SchemaDescription {
    let facts = query::rows(
        "SELECT 'comment', CASE WHEN o.type LIKE '% column' THEN 'column' ELSE o.type END || ' ' || o.identity, '', d.description, false
         FROM pg_namespace n JOIN pg_depend m ON m.refclassid = 'pg_namespace'::regclass AND m.refobjid = n.oid
         JOIN pg_description d ON d.classoid = m.classid AND d.objoid = m.objid
         CROSS JOIN LATERAL pg_identify_object(d.classoid, d.objoid, d.objsubid) AS o
         WHERE n.nspname IN ($1, $1 || '_private') AND m.classid IN ('pg_class'::regclass, 'pg_proc'::regclass, 'pg_type'::regclass)
         ORDER BY d.classoid, d.objoid, d.objsubid",
        &[schema.into()],
        FactKey::read,
    );
    SchemaDescription { facts }
}
