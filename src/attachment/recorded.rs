//! Reaches the recording of a table through its trigger's argument and the audit engine's SQL functions. The engines that
//! remove data use it to erase the log's copies.

use super::table::Table;
use super::trigger;
use crate::pg::catalog::lookup;
use crate::pg::catalog::{self, quote_ident, written};
use crate::pg::transaction::subtransaction::{attempt, is_about_values};
use pgrx::pg_sys::Oid;
use serde::Deserialize;
use std::collections::BTreeMap;

const FUNCTION: &str = "audit_record";

/// The part of a recording's argument that this file reads.
#[derive(Deserialize)]
struct Spec {
    schema: Option<String>,
    log: String,
    mapping: BTreeMap<String, String>,
}

/// A table whose recording is erasable. The methods run with the current user's rights.
pub struct Recorded {
    pub table: Table,
    spec: Spec,
}

/// The last value other than NULL that the log has for each column of a row.
pub struct Past {
    /// The values as a JSON object.
    pub image: String,
    pub texts: BTreeMap<String, String>,
    pub is_deleted: bool,
}

const PAST: &str = "
WITH change AS MATERIALIZED (SELECT * FROM community_core.audit_history($1::regclass, $2) WITH ORDINALITY)
SELECT ARRAY[jsonb_object_agg(v.key, v.value ORDER BY c.ordinality, i.place)::text,
             jsonb_object_agg(v.key, v.value #>> '{}' ORDER BY c.ordinality, i.place)::text,
             (SELECT new_data IS NULL FROM change ORDER BY ordinality DESC LIMIT 1)::text]
FROM change c, unnest(ARRAY[c.old_data, c.new_data]) WITH ORDINALITY i (image, place), jsonb_each(i.image) v
WHERE v.value <> 'null' HAVING count(*) > 0";

const ERASE: &str = "
SELECT sum(e.kept)::bigint FROM unnest($2) key, community_core.erase_audit_record($1::regclass, key) e";

impl Recorded {
    /// Returns the tables with an erasable recording, and their partitions.
    pub fn tables() -> Vec<Oid> {
        trigger::tables_mentioning(&[FUNCTION], vec![r#""erasable":true"#.to_owned()])
    }

    /// `table` is one of [`Recorded::tables`].
    pub fn of(table: Oid) -> Option<Recorded> {
        let mut triggers = trigger::on(&[table]).into_iter();
        let trigger = triggers.find(|trigger| trigger.function == FUNCTION)?;
        Some(Recorded {
            table: Table::of(table)?,
            spec: serde_json::from_str(&trigger.argument).ok()?,
        })
    }

    /// Returns SQL for the key of row `t`, as `erase` takes it.
    pub fn key(&self) -> String {
        let key = self.table.primary_key();
        let texts = Vec::from_iter(
            key.iter()
                .map(|name| format!("t.{}::text", quote_ident(name))),
        );
        match &texts[..] {
            [text] => text.clone(),
            _ => format!("jsonb_build_array({})::text", texts.join(", ")),
        }
    }

    /// Returns the key and the past of each row whose column had one of the values last. Deleted rows count.
    pub fn rows_with(&self, column: &str, values: &[String]) -> Vec<(String, Past)> {
        let rows = self.candidates(column, values).into_iter();
        let rows = rows.filter_map(|key| self.past(&key).map(|past| (key, past)));
        let has_value = |past: &Past| {
            past.texts
                .get(column)
                .is_some_and(|one| values.contains(one))
        };
        rows.filter(|(_, past)| has_value(past)).collect()
    }

    /// Reads the log once. An entry under a name that no table has may stem from before a rename, so it counts too.
    fn candidates(&self, column: &str, values: &[String]) -> Vec<String> {
        let filled = |sources: &[&str]| {
            let columns = self.spec.mapping.iter();
            let columns = columns.filter(|(_, source)| sources.contains(&source.as_str()));
            Vec::from_iter(columns.map(|(name, _)| format!("l.{}", quote_ident(name))))
        };
        let images = filled(&["old", "new", "old.changed", "new.changed"]);
        let Some(key) = filled(&["key"]).pop().filter(|_| !images.is_empty()) else {
            return Vec::new();
        };
        let column = catalog::quote_literal(column);
        let tests = images
            .iter()
            .map(|image| format!("{image}::jsonb ->> {column} = ANY ($1)"));
        let is_own = filled(&["table"]).pop().map_or("true".to_owned(), |name| {
            format!(
                "{name}::text IN (SELECT relname::text FROM pg_class WHERE oid = ANY ($2))
                 OR {name}::text NOT IN (SELECT relname::text FROM pg_class WHERE relkind IN ('r', 'p'))"
            )
        });
        let sql = format!(
            "SELECT DISTINCT to_jsonb({key}) #>> '{{}}' FROM {} l WHERE ({}) AND ({is_own}) ORDER BY 1",
            self.table.beside(&self.spec.schema, &self.spec.log),
            Vec::from_iter(tests).join(" OR "),
        );
        let tables = [vec![self.table.oid], lookup::partitions(self.table.oid)].concat();
        written(&sql, &[values.to_vec().into(), tables.into()])
    }

    fn past(&self, key: &str) -> Option<Past> {
        let read = || written::<Vec<String>>(PAST, &[self.table.oid.into(), key.into()]).pop();
        let [image, texts, is_deleted] = match attempt(read) {
            Ok(found) => <[String; 3]>::try_from(found?).ok()?,
            // The key is that of another table, and has another type.
            Err(failure) if is_about_values(&failure) => return None,
            Err(failure) => failure.rethrow(),
        };
        Some(Past {
            image,
            texts: serde_json::from_str(&texts).ok()?,
            is_deleted: is_deleted == "true",
        })
    }

    /// Erases the values of the rows from their entries. Warns of entries that keep them.
    pub fn erase(&self, keys: Vec<String>) {
        let kept = written::<i64>(ERASE, &[self.table.oid.into(), keys.into()]).pop();
        if let Some(kept) = kept.filter(|kept| *kept > 0) {
            pgrx::warning!(
                "{kept} log entries keep values of {}, because they were not sealed as erasable",
                self.table.name
            );
        }
    }
}
