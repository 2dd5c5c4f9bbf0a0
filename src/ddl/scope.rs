//! Finds the attachments that a statement can affect. It reads the catalog through indexes, and locks nothing.

use crate::attachment::store::{self, Attachment};
use crate::attachment::trigger;
use crate::engines;
use crate::pg::catalog::lookup::Name;
use crate::pg::catalog::{latest, quote_ident, type_name};
use crate::pg::trees::ddl_command::{Command, Target};
use pgrx::pg_sys::Oid;
use serde_json::json;
use std::collections::HashSet;

const OF_SCHEMA: &str = "
SELECT objid FROM pg_depend WHERE refclassid = 'pg_namespace'::regclass AND classid = $2::regclass
   AND refobjid = (SELECT oid FROM pg_namespace WHERE nspname = $1::name)";

/// Finds the row type of relation $1 if it is a composite type, or if another object uses it as one.
const COMPOSITE: &str = "
SELECT t.oid FROM pg_class c JOIN pg_type t ON t.oid = c.reltype
WHERE c.oid = $1 AND (c.relkind = 'c' OR EXISTS (
    SELECT FROM pg_depend WHERE refclassid = 'pg_type'::regclass AND refobjid IN (t.oid, t.typarray) AND deptype = 'n'))";

const OF_ROLE: &str = "SELECT oid FROM pg_class WHERE relowner = $1 AND relkind IN ('r', 'p', 'v')";

/// Finds the arrays, domains and row types that contain type $1.
const CONTAINING: &str = "
SELECT CASE objsubid WHEN 0 THEN objid ELSE (SELECT nullif(reltype, 0) FROM pg_class WHERE oid = objid) END
FROM pg_depend WHERE refclassid = 'pg_type'::regclass AND refobjid = $1 AND (classid = 'pg_type'::regclass OR objsubid > 0)";

const OF_TYPES: &str = "SELECT typrelid FROM pg_type WHERE oid = ANY ($1) AND typrelid <> 0";

const BELOW: &str = "SELECT inhrelid FROM pg_inherits WHERE inhparent = $1";

/// Finds the table of which $1 is a part, and the views that read it.
const ABOVE: &str = "
SELECT inhparent FROM pg_inherits WHERE inhrelid = $1
UNION ALL
SELECT (SELECT ev_class FROM pg_rewrite r WHERE r.oid = objid) FROM pg_depend
WHERE refclassid = 'pg_class'::regclass AND refobjid = $1 AND classid = 'pg_rewrite'::regclass";

#[derive(Default)]
pub struct Scope {
    pub relations: Vec<Oid>,
    pub attachments: Vec<Attachment>,
    /// Texts by which an expression names a changed object.
    in_expressions: Vec<String>,
}

impl Scope {
    pub fn of(command: &Command) -> Scope {
        let (mut relations, mut types, mut in_expressions) = (Vec::new(), Vec::new(), Vec::new());
        for target in &command.targets {
            match target {
                Target::Relation(oid) => {
                    relations.push(*oid);
                    types.extend(latest::<Oid>(COMPOSITE, &[(*oid).into()]));
                }
                Target::Role(role) => relations.extend(latest::<Oid>(OF_ROLE, &[(*role).into()])),
                Target::Schema(name) => {
                    let members = |class: &str| {
                        latest::<Oid>(OF_SCHEMA, &[name.as_str().into(), class.into()])
                    };
                    relations.extend(members("pg_class"));
                    types.extend(members("pg_type"));
                    in_expressions.push(format!("{}.", quote_ident(name)));
                }
                Target::Type(oid) => {
                    types.push(*oid);
                    in_expressions.push(type_name(*oid, -1));
                }
                Target::Function(name) => in_expressions.push(format!(".{}(", quote_ident(name))),
            }
        }
        if !types.is_empty() {
            relations.extend(latest::<Oid>(
                OF_TYPES,
                &[reachable(types, CONTAINING).into()],
            ));
        }
        Scope::around(relations, in_expressions)
    }

    /// Finds the attachments that use these relations, or have one of these texts in an expression.
    pub fn around(relations: Vec<Oid>, mut in_expressions: Vec<String>) -> Scope {
        if relations.is_empty() && in_expressions.is_empty() {
            return Scope::default();
        }
        let relations = reachable(reachable(relations, BELOW), ABOVE);
        // Most engines have triggers on all tables that they name, so they cannot name a table without any.
        let is_bare = in_expressions.is_empty() && !trigger::may_be_on(&relations);
        let engines = engines::all();
        let naming = engines
            .iter()
            .filter(|engine| engine.names_bare_tables || !is_bare);
        let functions = Vec::from_iter(naming.flat_map(|engine| engine.functions).copied());
        let mut words = Vec::new();
        for name in relations.iter().copied().filter_map(Name::of) {
            let bare = json!(name.relation);
            words.extend([format!(":{bare}"), format!("[{bare}"), format!("{bare}]")]);
            // An engine may name several relations by their stem: `<stem>_<part>`.
            words.extend(
                name.relation
                    .rsplit_once('_')
                    .map(|(stem, _)| format!(":{}", json!(stem))),
            );
            in_expressions.push(name.to_string());
        }
        words.extend(in_expressions.iter().map(|text| escaped(text)));
        let mut tables = trigger::tables_mentioning(&functions, words);
        tables.retain(|table| !relations.contains(table));
        let mut attachments = store::on(&engines, &[&tables[..], &relations].concat());
        let scope = Scope {
            relations,
            in_expressions,
            attachments: Vec::new(),
        };
        attachments.retain(|attachment| scope.concerns(attachment));
        Scope {
            attachments,
            ..scope
        }
    }

    pub fn parts(&self) -> Vec<Attachment> {
        self.attachments
            .iter()
            .flat_map(Attachment::parts)
            .filter(|part| self.concerns(part))
            .collect()
    }

    fn concerns(&self, attachment: &Attachment) -> bool {
        let uses = attachment.uses();
        let is_named = |sql: &String| self.in_expressions.iter().any(|text| sql.contains(text));
        uses.relations
            .iter()
            .chain([&attachment.table.oid])
            .any(|used| self.relations.contains(used))
            || uses.expressions.iter().any(is_named)
    }
}

/// Returns the objects and all that repeating `step` finds. The planner would size a recursive query for 200,000 rows.
fn reachable(mut open: Vec<Oid>, step: &'static str) -> Vec<Oid> {
    let mut found = HashSet::new();
    while let Some(next) = open.pop() {
        if found.insert(next) {
            open.extend(latest::<Oid>(step, &[next.into()]));
        }
    }
    Vec::from_iter(found)
}

/// Returns a text as it stands inside a JSON string.
fn escaped(text: &str) -> String {
    let quoted = json!(text).to_string();
    quoted[1..quoted.len() - 1].to_owned()
}
