//! Finds the attachments that a statement can affect. It reads the catalog through indexes, and locks nothing.

use super::mentions::{self, Mentions};
use crate::attachment::store::{self, Attachment};
use crate::attachment::trigger;
use crate::engines;
use crate::pg::catalog::{lookup, quote_ident, scan, type_name};
use crate::pg::query::{self, Snapshot};
use crate::pg::trees::ddl_command::{DdlAction, DdlCommand, DdlTarget};
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

/// Finds the row type of relation $1 if it is a composite type, or if another object uses it as one.
const COMPOSITE: &str = "
SELECT t.oid FROM pg_class c JOIN pg_type t ON t.oid = c.reltype
WHERE c.oid = $1 AND (c.relkind = 'c' OR EXISTS (
    SELECT FROM pg_depend WHERE refclassid = 'pg_type'::regclass AND refobjid IN (t.oid, t.typarray) AND deptype = 'n'))";

const OF_ROLE: &str = "SELECT oid FROM pg_class WHERE relowner = $1 AND relkind IN ('r', 'p', 'v')";

/// Finds the arrays, domains and row types that contain one of the types $1. Here and below, OFFSET keeps the index scans.
const CONTAINING: &str = "
SELECT CASE objsubid WHEN 0 THEN objid ELSE (SELECT nullif(reltype, 0) FROM pg_class WHERE oid = objid) END
FROM unnest($1) AS t (oid), LATERAL (SELECT * FROM pg_depend WHERE refclassid = 'pg_type'::regclass AND refobjid = t.oid OFFSET 0) d
WHERE classid = 'pg_type'::regclass OR objsubid > 0";

const OF_TYPES: &str = "SELECT typrelid FROM pg_type WHERE oid = ANY ($1) AND typrelid <> 0";

/// Finds the views that read the relations $1.
const VIEWS: &str = "
SELECT (SELECT ev_class FROM pg_rewrite w WHERE w.oid = objid)
FROM unnest($1) AS r (oid), LATERAL (SELECT classid, objid FROM pg_depend WHERE refclassid = 'pg_class'::regclass AND refobjid = r.oid OFFSET 0) d
WHERE classid = 'pg_rewrite'::regclass";

#[derive(Default)]
pub struct DdlScope {
    pub relations: Vec<Oid>,
    pub attachments: Vec<Attachment>,
    mentions: Mentions,
}

impl DdlScope {
    pub fn of(command: &DdlCommand) -> DdlScope {
        let mut relations = Vec::new();
        let mut types = Vec::new();
        let mut in_expressions = Vec::new();
        for target in &command.targets {
            match target {
                DdlTarget::Relation(oid) => {
                    relations.push(*oid);
                    types.extend(
                        Snapshot::Latest.run(|| query::values::<Oid>(COMPOSITE, &[(*oid).into()])),
                    );
                }
                DdlTarget::Role(role) => relations.extend(
                    Snapshot::Latest.run(|| query::values::<Oid>(OF_ROLE, &[(*role).into()])),
                ),
                DdlTarget::Schema(name) => {
                    relations.extend(lookup::members_of(name, "pg_class"));
                    types.extend(lookup::members_of(name, "pg_type"));
                    in_expressions.push(format!("{}.", quote_ident(name)));
                }
                DdlTarget::Type(oid) => {
                    types.push(*oid);
                    in_expressions.push(type_name(*oid, -1));
                }
                DdlTarget::Function(name) => {
                    in_expressions.push(format!(".{}(", quote_ident(name)))
                }
            }
        }
        if !types.is_empty() {
            relations.extend(Snapshot::Latest.run(|| {
                query::values::<Oid>(
                    OF_TYPES,
                    &[reachable(types, |types| {
                        Snapshot::Latest.run(|| query::values(CONTAINING, &[types.to_vec().into()]))
                    })
                    .into()],
                )
            }));
        }
        // A new partition leaves the other partitions of its table as they are.
        let siblings_stay = match command.action {
            DdlAction::CreateTable => relations.len(),
            DdlAction::Attach => relations.len().min(1),
            _ => 0,
        };
        let below = reachable(relations.split_off(siblings_stay), scan::children);
        DdlScope::with_dependents([relations, below].concat(), in_expressions)
    }

    /// Finds the attachments that use these relations or their parts.
    pub fn around(relations: Vec<Oid>) -> DdlScope {
        DdlScope::with_dependents(reachable(relations, scan::children), Vec::new())
    }

    /// Finds the attachments that use these relations or those above them, or have one of these texts in an expression.
    fn with_dependents(relations: Vec<Oid>, in_expressions: Vec<String>) -> DdlScope {
        if relations.is_empty() && in_expressions.is_empty() {
            return DdlScope::default();
        }
        let relations = reachable(relations, parents_and_views);
        // Most engines have triggers on all tables that they name, so they cannot name a table without any.
        let lack_triggers = in_expressions.is_empty() && !trigger::may_be_on(&relations);
        let mentions = Mentions::of(&relations, in_expressions);
        let mut tables = mentions.tables(lack_triggers);
        if !lack_triggers {
            tables.extend(&relations);
        }
        tables.sort_by_key(|table| table.to_u32());
        tables.dedup();
        let mut own: Vec<_> = mentions::originals_on(&tables)
            .iter()
            .map(|one| one.table)
            .collect();
        own.dedup();
        let mut attachments = store::on(&engines::all(), &own);
        let scope = DdlScope {
            relations,
            mentions,
            attachments: Vec::new(),
        };
        attachments.retain(|attachment| scope.concerns(attachment));
        DdlScope {
            attachments,
            ..scope
        }
    }

    pub fn parts(&self) -> Vec<Attachment> {
        self.attachments
            .iter()
            .flat_map(Attachment::detachable_parts)
            .filter(|part| self.concerns(part))
            .collect()
    }

    fn concerns(&self, attachment: &Attachment) -> bool {
        let uses = attachment.used_objects();
        let is_named = |sql: &String| self.mentions.are_in_sql(sql);
        uses.relations
            .iter()
            .chain([&attachment.table.oid])
            .any(|used| self.relations.contains(used))
            || uses.expressions.iter().any(is_named)
    }
}

/// Returns the tables of which the relations are parts, and the views that read them.
fn parents_and_views(relations: &[Oid]) -> Vec<Oid> {
    let parents = relations.iter().copied().flat_map(scan::parents);
    parents
        .chain(Snapshot::Latest.run(|| query::values::<Oid>(VIEWS, &[relations.to_vec().into()])))
        .collect()
}

/// Returns the objects and all that repeating `step` finds. The planner would size a recursive query for 200,000 rows.
fn reachable(mut open: Vec<Oid>, step: fn(&[Oid]) -> Vec<Oid>) -> Vec<Oid> {
    let mut found = HashSet::new();
    loop {
        open.retain(|next| found.insert(*next));
        if open.is_empty() {
            return Vec::from_iter(found);
        }
        open = step(&open);
    }
}
