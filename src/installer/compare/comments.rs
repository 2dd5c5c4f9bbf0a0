//! Compares and restores the comments on a module's objects. An application may replace them, because tools such as
//! PostGraphile read them.

use super::describe::{FactKey, SchemaDescription};
use super::kind::ObjectKind;
use crate::installer::registry::{ObjectOrigin, objects, record_objects, run};
use crate::installer::topics::existing::code;
use crate::pg::catalog::quote_literal;
use crate::pg::query;
use crate::pg::trees::parser::ParsedStatement;
use std::collections::HashMap;

/// The comments before the module's statements run.
#[derive(Default)]
pub struct Comments {
    found: SchemaDescription,
    recorded: SchemaDescription,
}

/// The texts that the module has set already, by the last part of their object's name.
pub struct Unchanged<'a>(HashMap<String, Vec<(String, &'a str)>>);

impl Comments {
    pub fn of(schema: &str) -> Comments {
        Comments {
            found: comments(schema),
            recorded: objects(schema, ObjectOrigin::Comment),
        }
    }

    /// Leaves out the functions among `repairs`, which may get other arguments.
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

    /// Records the module's comments, and puts back those that the application wrote.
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
    /// Checks whether the statement is a COMMENT that sets the same text again. It would still wait for VACUUM and ANALYZE.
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

/// Returns the object of a COMMENT statement, without quotes, arguments and the private schema.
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

/// The comments on the schema's relations, columns, routines and types, keyed by the words of COMMENT ON.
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
