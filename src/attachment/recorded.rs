//! Reaches the recording of a table through its trigger's argument and the audit engine's SQL functions. The engines that
//! remove data use it to erase the log's copies.

use super::table::Table;
use super::{options, trigger};
use crate::pg::catalog::lookup::{self, Name};
use crate::pg::catalog::{self, quote_ident, quote_literal, side_table, written};
use crate::pg::transaction::subtransaction::{attempt, is_about_values};
use pgrx::datum::TimestampWithTimeZone;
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
    #[serde(default)]
    erasable: bool,
}

/// The part of a log's argument that this file reads.
#[derive(Default, Deserialize)]
#[serde(default)]
struct LogSpec {
    side_tables: Vec<String>,
    key: String,
    erasable: Vec<String>,
    times: Vec<String>,
}

impl LogSpec {
    fn of(log: Oid) -> LogSpec {
        let mut triggers = trigger::on(&[log]).into_iter();
        let found = triggers.find(|trigger| trigger.function == "audit_append");
        found
            .and_then(|trigger| serde_json::from_str(&trigger.argument).ok())
            .unwrap_or_default()
    }
}

const IMAGES: [&str; 4] = ["old", "new", "old.changed", "new.changed"];

const HAS_INDEX: &str = "
SELECT true FROM pg_index, pg_get_indexdef(indexrelid, 1, false) AS first
WHERE indrelid = $1 AND indisvalid AND strpos(first, $2) > 0 AND strpos(first, '->> ' || quote_literal($3)) > 0";

/// A recorded table. The methods run with the current user's rights.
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
SELECT ARRAY[coalesce(sum(e.erased), 0), coalesce(sum(e.kept), 0)]::bigint[]
FROM unnest($2) key, community_core.erase_audit_record($1::regclass, key) e";

impl Recorded {
    /// Returns the tables with an erasable recording, and their partitions.
    pub fn tables() -> Vec<Oid> {
        trigger::tables_whose(&[FUNCTION], |argument| {
            serde_json::from_str::<Spec>(argument).is_ok_and(|spec| spec.erasable)
        })
    }

    /// Returns all recorded tables, erasable or not, without their partitions.
    pub fn all() -> Vec<Recorded> {
        let recorded = trigger::tables_calling(&[FUNCTION])
            .into_iter()
            .filter_map(Recorded::of);
        recorded.filter(|one| !one.table.is_part()).collect()
    }

    /// Returns `None` unless the table is recorded.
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
        let columns = Vec::from_iter(key.iter().map(|name| format!("t.{}", quote_ident(name))));
        match &columns[..] {
            [] => "NULL::text".to_owned(),
            [column] => format!("concat({column})"),
            _ => format!(
                "jsonb_build_array({})::text",
                Vec::from_iter(columns.iter().map(|column| format!("concat({column})"))).join(", ")
            ),
        }
    }

    /// Returns the key and the past of each row whose column had one of the values last. Deleted rows count.
    pub fn rows_with(
        &self,
        column: &str,
        values: &[String],
        since: Option<TimestampWithTimeZone>,
    ) -> Vec<(String, Past)> {
        let rows = self
            .candidates(&self.has_value(column, "$1"), values, since)
            .into_iter();
        let rows = rows.filter_map(|key| self.past(&key).map(|past| (key, past)));
        let has_value = |past: &Past| {
            past.texts
                .get(column)
                .is_some_and(|one| values.contains(one))
        };
        rows.filter(|(_, past)| has_value(past)).collect()
    }

    pub fn log(&self) -> Name {
        self.table.beside(&self.spec.schema, &self.spec.log)
    }

    pub fn is_held(&self) -> bool {
        self.log()
            .find()
            .is_some_and(|log| options::stored(log, "hold").is_some())
    }

    /// Returns the log's columns that one of the sources fills.
    pub fn filled(&self, sources: &[&str]) -> Vec<String> {
        let columns = self.spec.mapping.iter();
        let columns = columns.filter(|(_, source)| sources.contains(&source.as_str()));
        columns.map(|(name, _)| name.clone()).collect()
    }

    /// As [`Recorded::filled`], as SQL for entry `l`.
    pub fn of_entry(&self, sources: &[&str]) -> Vec<String> {
        Vec::from_iter(
            self.filled(sources)
                .iter()
                .map(|name| format!("l.{}", quote_ident(name))),
        )
    }

    /// Returns the column with which a log's list of erasable columns begins. It names the actor.
    pub fn actor_columns(log: &Table) -> Vec<String> {
        let spec = LogSpec::of(log.oid);
        spec.erasable.into_iter().take(1).collect()
    }

    /// Returns SQL for the key that entry `l` names, as `erase` takes it.
    pub fn logged_key(&self) -> Option<String> {
        Some(format!(
            "(to_jsonb({}) #>> '{{}}')",
            self.of_entry(&["key"]).pop()?
        ))
    }

    /// Returns SQL for the text of a column in each image of entry `l`.
    fn texts_of(&self, column: &str) -> Vec<String> {
        let (images, column) = (self.of_entry(&IMAGES), quote_literal(column));
        Vec::from_iter(
            images
                .iter()
                .map(|image| format!("{image}::jsonb ->> {column}")),
        )
    }

    /// Returns SQL that is true if an image of entry `l` has one of the texts in the array `values`.
    pub fn has_value(&self, column: &str, values: &str) -> String {
        let texts = self.texts_of(column).into_iter();
        texts.fold("false".to_owned(), |all, text| {
            format!("{all} OR {text} = ANY ({values})")
        })
    }

    /// Returns SQL that is true if entry `l` has an image.
    pub fn has_values(&self) -> String {
        let images = self.of_entry(&IMAGES).into_iter();
        images.fold("false".to_owned(), |all, image| {
            format!("{all} OR {image} IS NOT NULL")
        })
    }

    /// Returns SQL that is true if entry `l` has the present name of the table or of a partition.
    pub fn is_named(&self) -> String {
        let tables = [vec![self.table.oid], lookup::partitions(self.table.oid)].concat();
        let names = Vec::from_iter(tables.into_iter().filter_map(Name::of));
        let test = |source, part: fn(&Name) -> &String| {
            let list =
                Vec::from_iter(names.iter().map(|name| quote_literal(part(name)))).join(", ");
            let column = self.of_entry(&[source]).pop();
            column.map_or("true".to_owned(), |column| {
                format!("{column}::text IN ({list})")
            })
        };
        format!(
            "{} AND {}",
            test("table", |name| &name.relation),
            test("schema", |name| &name.schema)
        )
    }

    /// As [`Recorded::is_named`]. An entry under a name that no table has may stem from before a rename, so it counts too.
    pub fn may_be_own(&self) -> String {
        let Some(name) = self.of_entry(&["table"]).pop() else {
            return "true".to_owned();
        };
        let (place, places) = match self.of_entry(&["schema"]).pop() {
            Some(schema) => (format!("{schema}::text, "), "nspname::text, "),
            None => (String::new(), ""),
        };
        format!(
            "{} OR ({place}{name}::text) NOT IN (SELECT {places}relname::text FROM pg_class JOIN pg_namespace n ON n.oid = relnamespace
                                                 WHERE relkind IN ('r', 'p'))",
            self.is_named()
        )
    }

    /// Returns the statements that create the indexes which the search for a column lacks.
    pub fn missing_indexes(&self, column: &str) -> Vec<String> {
        let (log, literal) = (self.log(), quote_literal(column));
        let is_missing = |image: &String| {
            let arguments = [log.find().into(), image.as_str().into(), column.into()];
            catalog::values::<bool>(HAS_INDEX, &arguments).is_empty()
        };
        let images = self.filled(&IMAGES).into_iter().filter(is_missing);
        let statement = |image: String| {
            let text = format!("({}::jsonb ->> {literal})", quote_ident(&image));
            format!("CREATE INDEX CONCURRENTLY ON {log} ({text}) WHERE {text} IS NOT NULL")
        };
        images.map(statement).collect()
    }

    /// Returns SQL for the images of entry `l`, as rows `image`.
    pub fn images(&self) -> String {
        format!(
            "unnest(ARRAY[{}]::jsonb[]) image",
            self.of_entry(&IMAGES).join(", ")
        )
    }

    /// Returns SQL that is true if the seal of entry `l` allows the erasure of its row.
    pub fn is_erasable(&self) -> Option<String> {
        let log = self.log().find()?;
        let spec = LogSpec::of(log);
        Some(format!(
            "EXISTS (SELECT FROM {} s WHERE s.personal IS NOT NULL AND s.entry = l.{} \
             AND jsonb_path_query_array(s.personal, '$[*].person') ? ('record:' || {}))",
            side_table::find(log, spec.side_tables.first()?)?.name,
            quote_ident(&spec.key),
            self.logged_key()?
        ))
    }

    /// Returns those of the keys whose rows are deleted, and have an entry with values since the time.
    pub fn deleted_among(&self, keys: &[String], since: TimestampWithTimeZone) -> Vec<String> {
        let key = self.logged_key().unwrap_or_default();
        let test = format!("{key} = ANY ($1) AND ({})", self.has_values());
        let mut keys = self.candidates(&test, keys, Some(since));
        keys.retain(|key| self.past(key).is_some_and(|past| past.is_deleted));
        keys
    }

    /// Returns the keys in the entries that pass `test`, which gets the values as $1. Reads the entries since a time, or
    /// else the whole log.
    fn candidates(
        &self,
        test: &str,
        values: &[String],
        since: Option<TimestampWithTimeZone>,
    ) -> Vec<String> {
        let Some(key) = self.logged_key() else {
            return Vec::new();
        };
        let time = since
            .and(self.log().find())
            .and_then(|log| LogSpec::of(log).times.into_iter().next());
        let sql = format!(
            "SELECT DISTINCT {key} FROM {} l WHERE ({}) AND ({}) AND {} ORDER BY 1",
            self.log(),
            test,
            self.may_be_own(),
            time.map_or("true".to_owned(), |time| format!(
                "l.{} >= $2",
                quote_ident(&time)
            )),
        );
        written(&sql, &[values.to_vec().into(), since.into()])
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

    /// Erases the values of the rows from their entries. Returns the numbers of entries that lost their values and that keep
    /// them, and warns of the latter.
    pub fn erase(&self, keys: Vec<String>) -> (i64, i64) {
        let counts = written::<Vec<i64>>(ERASE, &[self.table.oid.into(), keys.into()]).concat();
        let [erased, kept] = counts.try_into().unwrap_or([0, 0]);
        if kept > 0 {
            pgrx::warning!(
                "{kept} log entries keep values of {}, because they were not sealed as erasable",
                self.table.name
            );
        }
        (erased, kept)
    }
}
