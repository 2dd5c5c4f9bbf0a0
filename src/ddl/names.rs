//! Knows where each engine's spec has names, and writes the spec with the present ones. Other keys stay as they are.

use super::attachment::{Attachment, Engine, items, text};
use super::benchmark;
use super::resolver::{Memory, Resolver, Uses};
use crate::pg::lookup::{self, Name};
use crate::pg::side_table;
use pgrx::pg_sys::Oid;
use serde_json::{Value, json};

/// Returns the spec of `then` with present names, and the objects that it uses.
pub fn follow(then: &Attachment, now: &Attachment, memory: &mut Memory) -> (Value, Uses) {
    Resolver {
        then,
        now,
        memory,
        parses: true,
        uses: Uses::default(),
    }
    .spec()
}

/// Returns a sentence for each name that has no object.
pub fn missing(attachment: &Attachment) -> Vec<String> {
    follow(attachment, attachment, &mut Memory::default())
        .1
        .missing
}

/// Returns the objects that a spec names outside its expressions. Takes no lock.
pub fn uses(now: &Attachment) -> Uses {
    let memory = &mut Memory::default();
    Resolver {
        then: now,
        now,
        memory,
        parses: false,
        uses: Uses::default(),
    }
    .spec()
    .1
}

impl Resolver<'_> {
    fn spec(mut self) -> (Value, Uses) {
        let (mut whole, own) = (self.then.spec.clone(), Some(self.now.table));
        let spec = &mut whole;
        match self.now.engine {
            Engine::Counter => each(spec, "counters").for_each(|counter| self.counter(counter)),
            Engine::CounterParent => self.children(spec),
            Engine::Log => self.side_tables(spec),
            Engine::Recording => self.recording(spec),
            Engine::Pair => self.columns_at(own, spec, &["/low", "/high"]),
            Engine::Choice => self.choice(spec),
            Engine::Protection => {
                for key in ["maintained", "immutable", "server", "initial", "functions"] {
                    self.properties(spec, key);
                }
            }
            Engine::Retention => self.retention(spec),
            Engine::Benchmark => self.benchmark(spec),
            Engine::PersonalData | Engine::ValueRules => {
                self.properties(spec, "columns");
                self.expressions(spec.get_mut("condition"));
            }
        }
        (whole, self.uses)
    }

    fn counter(&mut self, counter: &mut Value) {
        let (child, parent) = (Some(self.now.table), self.qualified(counter, "parent"));
        self.columns_at(parent, counter, &["/column"]);
        self.columns_at(child, counter, &["/value"]);
        for pair in each(counter, "key") {
            self.columns_at(child, pair, &["/0"]);
            self.columns_at(parent, pair, &["/1"]);
        }
        self.expressions(counter.get_mut("filter"));
    }

    /// A dropped child leaves the list.
    fn children(&mut self, spec: &mut Value) {
        let present = |child: &Value| {
            Some(Name::of(self.optional_table(&Name::parse(text(child))?)?)?.to_string())
        };
        spec["children"] = items(&spec["children"])
            .iter()
            .filter_map(present)
            .collect();
    }

    fn recording(&mut self, spec: &mut Value) {
        let (own, log) = (self.now.table, self.beside(spec, "schema", "log"));
        self.keys(log, spec, "mapping");
        for source in each(spec, "mapping") {
            if let Some(column) = text(source).strip_prefix("row.") {
                *source = json!(format!("row.{}", self.column(Some(own), column)));
            }
        }
        // An excluded name waits in `absent` while no column has it.
        let names = [items(&spec["exclude"]), items(&spec["absent"])].concat();
        let has_returned = |name: &&Value| {
            lookup::column_number(own, text(name)).is_some() || self.has_known(own, text(name))
        };
        let returned = items(&spec["absent"]).iter().filter(has_returned);
        let excluded = Vec::from_iter(items(&spec["exclude"]).iter().chain(returned).cloned());
        if !excluded.is_empty() {
            spec["exclude"] = json!(excluded);
        }
        self.properties(spec, "exclude");
        let absent = Vec::from_iter(
            names
                .iter()
                .filter(|name| !items(&spec["exclude"]).contains(name)),
        );
        set_unless(spec, "absent", json!(absent), &json!([]));
    }

    fn choice(&mut self, spec: &mut Value) {
        let (choices, matches) = (Some(self.now.table), self.beside(spec, "schema", "matches"));
        self.columns_at(choices, spec, &["/chooser", "/target", "/choice"]);
        self.columns_at(matches, spec, &["/low", "/high"]);
        let scopes = [
            (choices, &spec["scope"]),
            (matches, spec.get("match_scope").unwrap_or(&spec["scope"])),
        ];
        let [scope, match_scope] = scopes.map(|(table, scope)| {
            Value::from_iter(
                items(scope)
                    .iter()
                    .map(|name| self.column(table, text(name))),
            )
        });
        set_unless(spec, "match_scope", match_scope, &scope);
        spec["scope"] = scope;
        self.side_tables(spec);
    }

    fn retention(&mut self, spec: &mut Value) {
        let own = Some(self.now.table);
        self.columns_at(own, spec, &["/age_column"]);
        self.beside(spec, "log_schema", "log");
        let written = match spec["summary"] {
            Value::Null => own,
            _ => self.qualified(spec, "summary"),
        };
        self.keys(written, spec, "columns");
        self.expressions(each(spec, "columns"));
        self.expressions(spec.get_mut("condition"));
    }

    /// A benchmark stays in its schema when one of its tables moves.
    fn benchmark(&mut self, spec: &mut Value) {
        let (own, mut name) = (self.now.table, self.then.other("schema", "name"));
        if let Some(present) = self
            .optional_table(&benchmark::part(&name, "_queue"))
            .and_then(Name::of)
        {
            name.schema = present.schema;
        }
        for part in benchmark::parts(&name) {
            self.fixed(&part, part.find());
        }
        if name.schema != self.now.name.schema {
            set_unless(spec, "side_tables", Value::Null, &Value::Null);
        }
        if name.schema != self.now.name.schema || !spec["schema"].is_null() {
            spec["schema"] = json!(name.schema);
        }
        self.columns_at(Some(own), spec, &["/subject"]);
        if spec["holds"] == "consent" {
            for (key, usual) in [
                ("enabled_column", "enabled"),
                ("category_column", "category"),
            ] {
                let present = self.column(Some(own), spec[key].as_str().unwrap_or(usual));
                set_unless(spec, key, json!(present), &json!(usual));
            }
        }
    }

    fn side_tables(&mut self, spec: &Value) {
        for side in items(&spec["side_tables"]).iter().map(text) {
            let name = Name::new(&self.now.name.schema, side);
            let bound = || side_table::find(self.now.table, side).map(|side| side.oid);
            self.fixed(&name, name.find().or_else(bound));
        }
    }

    /// Follows a table that is written as in SQL.
    fn qualified(&mut self, spec: &mut Value, key: &str) -> Option<Oid> {
        let name = spec.get_mut(key)?;
        let table = self.table(&Name::parse(text(name))?)?;
        *name = json!(Name::of(table)?.to_string());
        Some(table)
    }

    /// Follows a table whose schema is left out while it is that of the trigger's table.
    fn beside(&mut self, spec: &mut Value, schema: &str, relation: &str) -> Option<Oid> {
        let table = self.table(&self.then.other(schema, relation))?;
        let name = Name::of(table)?;
        spec[relation] = json!(name.relation);
        set_unless(
            spec,
            schema,
            json!(name.schema),
            &json!(self.now.name.schema),
        );
        Some(table)
    }

    fn columns_at(&mut self, table: Option<Oid>, spec: &mut Value, pointers: &[&str]) {
        for pointer in pointers {
            if let Some(Value::String(name)) = spec.pointer_mut(pointer) {
                *name = self.column(table, name);
            }
        }
    }

    /// Follows the columns that are the keys of an object.
    fn keys(&mut self, table: Option<Oid>, spec: &mut Value, key: &str) {
        if let Some(Value::Object(object)) = spec.get_mut(key) {
            *object = object
                .iter()
                .map(|(name, value)| (self.column(table, name), value.clone()))
                .collect();
        }
    }

    /// Follows a list or object that gives columns a property. A renamed column keeps it, a new column of the same name
    /// gets it, and a dropped column leaves the others in force.
    fn properties(&mut self, spec: &mut Value, key: &str) {
        let table = self.now.table;
        match spec.get_mut(key) {
            Some(Value::Array(list)) => {
                for name in std::mem::take(list) {
                    for present in self
                        .columns(table, text(&name))
                        .into_iter()
                        .map(Value::from)
                    {
                        if !list.contains(&present) {
                            list.push(present);
                        }
                    }
                }
            }
            Some(Value::Object(object)) => {
                for (name, value) in std::mem::take(object) {
                    for present in self.columns(table, &name) {
                        if present == name || !object.contains_key(&present) {
                            object.insert(present, value.clone());
                        }
                    }
                }
            }
            _ => (),
        }
    }

    fn expressions<'v>(&mut self, values: impl IntoIterator<Item = &'v mut Value>) {
        for value in values {
            if let Value::String(sql) = value {
                *sql = self.expression(sql);
            }
        }
    }
}

/// Returns the items of a list, or the values of an object.
fn each<'v>(spec: &'v mut Value, key: &str) -> std::vec::IntoIter<&'v mut Value> {
    match spec.get_mut(key) {
        Some(Value::Array(list)) => Vec::from_iter(list),
        Some(Value::Object(object)) => Vec::from_iter(object.values_mut()),
        _ => Vec::new(),
    }
    .into_iter()
}

/// Sets a key that a spec leaves out while it has its default.
fn set_unless(spec: &mut Value, key: &str, value: Value, default: &Value) {
    if value != *default {
        spec[key] = value;
    } else if let Some(object) = spec.as_object_mut() {
        object.shift_remove(key);
    }
}
