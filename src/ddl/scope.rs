//! Finds the attachments that a DDL statement can affect. An attachment is one feature configured
//! on one table, such as a rollup, stored as the JSON argument of its triggers.
//!
//! `ALTER TABLE posts` affects the attachments on `posts`, and also a rollup on `likes` whose
//! argument references `posts`. The search extends to partitions, inheritance children, parent
//! tables and dependent views. It reads only the catalog, mostly through indexes, and locks no
//! application table.

use super::mentions::{self, Mentions};
use crate::attachment::store::{self, Attachment};
use crate::attachment::trigger;
use crate::engines;
use crate::pg::catalog::{lookup, quote_ident, scan, type_name};
use crate::pg::query::{self, Snapshot};
use crate::pg::trees::ddl_command::{DdlAction, DdlCommand, DdlTarget};
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

/// Finds the row type of relation $1 if it is a composite type, or if another object uses it as
/// one.
const COMPOSITE: &str = "
SELECT t.oid FROM pg_class c JOIN pg_type t ON t.oid = c.reltype
WHERE c.oid = $1 AND (c.relkind = 'c' OR EXISTS (
    SELECT FROM pg_depend WHERE refclassid = 'pg_type'::regclass AND refobjid IN (t.oid, t.typarray) AND deptype = 'n'))";

const OF_ROLE: &str = "SELECT oid FROM pg_class WHERE relowner = $1 AND relkind IN ('r', 'p', 'v')";

/// Finds the arrays, domains and row types that directly contain one of the types $1. OFFSET 0
/// keeps the planner from flattening the subquery, so that it scans `pg_depend` by index.
const CONTAINING: &str = "
SELECT CASE objsubid WHEN 0 THEN objid ELSE (SELECT nullif(reltype, 0) FROM pg_class WHERE oid = objid) END
FROM unnest($1) AS t (oid), LATERAL (SELECT * FROM pg_depend WHERE refclassid = 'pg_type'::regclass AND refobjid = t.oid OFFSET 0) d
WHERE classid = 'pg_type'::regclass OR objsubid > 0";

const OF_TYPES: &str = "SELECT typrelid FROM pg_type WHERE oid = ANY ($1) AND typrelid <> 0";

/// Finds the views that directly read the relations $1. OFFSET 0 preserves the index scan of
/// `pg_depend`.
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

        // Add the targets' partitions and inheritance children. Skip that for the parent in CREATE
        // TABLE and ATTACH PARTITION, because a new partition does not affect the existing ones.
        let siblings_stay = match command.action {
            DdlAction::CreateTable => relations.len(),
            DdlAction::Attach => relations.len().min(1),
            _ => 0,
        };
        let below = reachable(relations.split_off(siblings_stay), scan::children);
        DdlScope::with_dependents([relations, below].concat(), in_expressions)
    }

    /// Finds the attachments that DDL on `relations`, or on their partitions and inheritance
    /// children, can affect.
    pub fn around(relations: Vec<Oid>) -> DdlScope {
        DdlScope::with_dependents(reachable(relations, scan::children), Vec::new())
    }

    /// Finds the attachments that use `relations`, their parent tables, or views over any of them.
    /// Also finds those with a stored expression that contains one of `in_expressions`, such as the
    /// type name `public.mood`.
    fn with_dependents(relations: Vec<Oid>, in_expressions: Vec<String>) -> DdlScope {
        if relations.is_empty() && in_expressions.is_empty() {
            return DdlScope::default();
        }

        let relations = reachable(relations, parents_and_views);
        // Most features have triggers on every table that they reference. If none of the relations
        // has a trigger of the extension, only the arguments of the other features need to be
        // searched.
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

    /// Returns the affected attachments, with each rollup as a separate element. Unaffected rollups
    /// of the same child table are omitted.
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

/// Returns the relations' direct partitioning or inheritance parents, and the views that read the
/// relations.
fn parents_and_views(relations: &[Oid]) -> Vec<Oid> {
    let parents = relations.iter().copied().flat_map(scan::parents);
    parents
        .chain(Snapshot::Latest.run(|| query::values::<Oid>(VIEWS, &[relations.to_vec().into()])))
        .collect()
}

/// Returns the OIDs in `open` and all that applying `step` repeatedly finds. This is a loop because
/// the planner would size a recursive query for 200,000 rows.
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
