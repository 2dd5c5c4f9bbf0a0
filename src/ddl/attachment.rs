//! Reads the engines of tables from their triggers, and says how each is called and undone.

use crate::pg::catalog::{self, quote_literal};
use crate::pg::latest_snapshot;
use crate::pg::lookup::{self, Name};
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

#[derive(Clone, Copy, PartialEq)]
pub enum Engine {
    Counter,
    /// The trigger on a counter's parent.
    CounterParent,
    Log,
    Recording,
    Pair,
    Choice,
    Protection,
    Retention,
    Benchmark,
    PersonalData,

    ValueRules,
}

impl Engine {
    fn of(function: &str, spec: &Value) -> Option<Engine> {
        Some(match function {
            "maintain_counter" if spec["partition_of"].is_null() => Engine::Counter,
            "maintain_new_parent" => Engine::CounterParent,
            "audit_append" => Engine::Log,
            "audit_record" => Engine::Recording,
            "canonicalize_pair" => Engine::Pair,
            "maintain_mutual_choice" => Engine::Choice,
            "protect_row" => Engine::Protection,
            "retention_policy" => Engine::Retention,
            "benchmark_changed" => Engine::Benchmark,
            "personal_data_entry" => Engine::PersonalData,
            "apply_value_rules" | "explain_checks" => Engine::ValueRules,
            _ => return None,
        })
    }

    pub fn name(self) -> &'static str {
        match self {
            Engine::Counter | Engine::CounterParent => "counter",
            Engine::Log => "audit log",
            Engine::Recording => "recording",
            Engine::Pair => "canonical pair",
            Engine::Choice => "mutual choice",
            Engine::Protection => "protection",
            Engine::Retention => "retention policy",
            Engine::Benchmark => "benchmark",
            Engine::PersonalData => "personal data",
            Engine::ValueRules => "value rules",
        }
    }

    /// Checks whether partitions need copies of the engine's statement triggers, which they do not inherit.
    pub fn is_copied(self) -> bool {
        matches!(
            self,
            Engine::Counter | Engine::Recording | Engine::Benchmark
        )
    }
}

#[derive(Clone, PartialEq)]
pub struct Trigger {
    pub oid: Oid,
    pub name: String,
    /// The place of its row in `pg_trigger`, which changes when the trigger is replaced.
    version: String,
}

/// The triggers of a table that share a function and an argument.
#[derive(Clone)]
pub struct Attachment {
    pub table: Oid,
    pub name: Name,
    pub owner: Oid,
    pub engine: Engine,
    /// A JSON object: one of the types in [`crate::spec`].
    pub spec: Value,
    /// Never empty.
    pub triggers: Vec<Trigger>,
}

/// The last column tells whether the table is a partition of a table with the same trigger.
const TRIGGERS: &str = "
SELECT t.tgrelid, t.oid, convert_to(t.tgname, 'UTF8'), t.ctid::text, f.name, t.tgargs,
       EXISTS (SELECT FROM pg_inherits i JOIN pg_class c ON c.oid = i.inhparent AND c.relkind = 'p'
               JOIN pg_trigger p ON (p.tgrelid, p.tgname) = (i.inhparent, t.tgname) WHERE i.inhrelid = t.tgrelid)
FROM unnest($1) AS r (oid),
     LATERAL (SELECT ctid, * FROM pg_trigger WHERE tgrelid = r.oid AND tgnargs = 1 AND tgparentid = 0 OFFSET 0) t,
     LATERAL (SELECT proname::text FROM pg_proc WHERE oid = t.tgfoid
              AND pronamespace = (SELECT to_regnamespace('community_core')) OFFSET 0) AS f (name)
ORDER BY t.tgrelid, t.tgname";

/// Runs a query on the catalog as it is now, whatever the transaction's snapshot shows.
pub fn latest<T: FromDatum + IntoDatum>(sql: &'static str, arguments: &[DatumWithOid]) -> Vec<T> {
    latest_snapshot::reading(|| catalog::values(sql, arguments))
}

/// Returns a string of a spec. A trigger that was written by hand may have none there.
pub fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

pub fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

impl Attachment {
    /// Returns the attachments of distinct tables, without the copies on partitions.
    pub fn on(tables: &[Oid]) -> Vec<Attachment> {
        let rows = || {
            catalog::rows(TRIGGERS, &[tables.to_vec().into()], |row| {
                Ok(Attachment::read(&row))
            })
        };
        let mut all = Vec::<Attachment>::new();
        for one in latest_snapshot::reading(rows).into_iter().flatten() {
            let mut of_table = all
                .iter_mut()
                .rev()
                .take_while(|other| other.table == one.table);
            match of_table.find(|other| other.engine == one.engine && other.spec == one.spec) {
                Some(same) if one.engine != Engine::Retention => same.triggers.extend(one.triggers),
                _ => all.push(one),
            }
        }
        all
    }

    fn read(row: &spi::SpiHeapTupleData) -> Option<Attachment> {
        let table = row.get(1).ok()??;
        let argument = row.get::<Vec<u8>>(6).ok()??;
        let spec = Value::Object(serde_json::from_slice(argument.strip_suffix(&[0])?).ok()?);
        let engine = Engine::of(&row.get::<String>(5).ok()??, &spec)?;
        if engine.is_copied() && row.get(7).ok()?? {
            return None;
        }
        let trigger = Trigger {
            oid: row.get(2).ok()??,
            name: String::from_utf8(row.get(3).ok()??).ok()?,
            version: row.get(4).ok()??,
        };
        Some(Attachment {
            table,
            name: Name::of(table)?,
            owner: lookup::owner(table)?,
            engine,
            spec,
            triggers: vec![trigger],
        })
    }

    pub fn id(&self) -> Oid {
        self.triggers[0].oid
    }

    /// Returns the attachment as it is now, unless it was undone or dropped.
    pub fn reload(&self) -> Option<Attachment> {
        Attachment::on(&[self.table])
            .into_iter()
            .find(|now| now.id() == self.id())
    }

    pub fn typed<T: DeserializeOwned>(&self) -> Option<T> {
        T::deserialize(&self.spec).ok()
    }

    /// Splits the attachment into the parts that one undo call each removes. A parent's trigger belongs to its children's.
    pub fn parts(&self) -> Vec<Attachment> {
        let counter = |counter| Attachment {
            spec: json!({"counters": [counter]}),
            ..self.clone()
        };
        match self.engine {
            Engine::Counter => items(&self.spec["counters"]).iter().map(counter).collect(),
            Engine::CounterParent => Vec::new(),
            _ => vec![self.clone()],
        }
    }

    /// Returns the relation that two keys of the spec name. Without a schema, it lies beside the table.
    pub fn other(&self, schema: &str, relation: &str) -> Name {
        Name::new(
            self.spec[schema].as_str().unwrap_or(&self.name.schema),
            text(&self.spec[relation]),
        )
    }

    /// Returns the name that tells a part from others of its engine, or the table that it writes.
    pub fn label(&self) -> Option<String> {
        let (counter, trigger) = (&self.spec["counters"][0], &self.triggers[0].name);
        Some(match self.engine {
            Engine::Counter => format!("{}.{}", text(&counter["parent"]), text(&counter["column"])),
            Engine::Recording => self.other("schema", "log").to_string(),
            Engine::Choice => self.other("schema", "matches").to_string(),
            Engine::Benchmark => self.other("schema", "name").to_string(),
            Engine::Retention => trigger.strip_prefix("retention_")?.to_owned(),
            Engine::PersonalData => {
                let mut columns = self.spec["columns"].as_object()?.iter();
                columns
                    .find(|(_, roles)| items(roles).contains(&json!("key")))?
                    .0
                    .clone()
            }
            Engine::ValueRules => trigger.clone(),
            _ => return None,
        })
    }

    /// Names a part in a message.
    pub fn title(&self) -> String {
        let label = self
            .label()
            .map_or(String::new(), |label| format!(" ({label})"));
        format!("{} on {}{label}", self.engine.name(), self.name)
    }

    /// Returns the statement that removes a part and leaves the rows.
    pub fn undo(&self) -> String {
        let (table, label) = (
            quote_literal(&self.name.to_string()),
            quote_literal(&self.label().unwrap_or_default()),
        );
        let call = match self.engine {
            Engine::Counter | Engine::CounterParent => {
                let (counter, quoted) = (&self.spec["counters"][0], |value| {
                    quote_literal(text(value))
                });
                let key =
                    Vec::from_iter(items(&counter["key"]).iter().map(|pair| quoted(&pair[0])));
                let key = match &key[..] {
                    [one] => one.clone(),
                    _ => format!("ARRAY[{}]", key.join(", ")),
                };
                format!(
                    "drop_counter({table}, {key}, {}, {})",
                    quoted(&counter["parent"]),
                    quoted(&counter["column"])
                )
            }
            Engine::Log => format!("drop_audit_log({table})"),
            Engine::Recording => format!("stop_audit_changes({table})"),
            Engine::Pair => format!("drop_canonical_pair({table})"),
            Engine::Choice => format!("drop_mutual_choice({table})"),
            Engine::Protection => format!("unprotect_columns({table})"),
            Engine::Retention => format!("drop_retention_policy({table}, {label})"),
            Engine::Benchmark => format!("drop_benchmark({label})"),
            Engine::PersonalData => format!("undeclare_personal_data({table}, {label})"),
            Engine::ValueRules => format!("drop_value_rules({table})"),
        };
        format!("SELECT community_core.{call}")
    }
}
