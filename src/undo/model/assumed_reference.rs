//! Recognizes the columns that reference a primary key without a constraint, by their names:
//!
//! - `object_id` beside Django's `content_type_id` references the table of that content type.
//! - `target_id` beside `target_type` references the table that the type spells, as in Rails.
//! - `last_post_id` references `posts`, and `parent_id` its own table.
//! - `shop_payments.order_id` references `shop_orders`, unless there is a table `orders`.
//!
//! Both tables must be audited in the same log, and be in the same schema. A declaration in the
//! personal data map overrules the name, and its parent can be in any schema.

use super::column::INTEGERS;
use super::declared_references::DeclaredReferences;
use super::packed_row::PackedRow;
use super::target::ParentKey;
use crate::attachment::content_types::{ContentType, ContentTypes};
use crate::attachment::feature::DerivedData;
use crate::engines::audit::image::plain_text;
use crate::engines::audit::scope::ListedTable;
use crate::engines::audit::{self, IGNORE_REFERENCES, has_pseudonym, name_list};
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::types::PgType;
use crate::pg::catalog::{self, Column, column_value, columns, constraints};
use crate::pg::claims;
use crate::text::generic_key::{self, CONTENT_TYPES, is_content_type_of, is_type_of};
use crate::text::secret::words_with_digits;
use crate::text::table_name::{spellings, spells_table};
use pgrx::pg_sys::{self, INT8OID, Oid, TEXTOID, UUIDOID};
use std::cell::{OnceCell, RefCell};
use std::cmp::Reverse;
use std::collections::HashMap;
use std::rc::Rc;

/// A column that seems to reference other rows.
pub struct AssumedReference {
    pub table: Oid,
    /// The column with the id, followed by the column with the type if the key is polymorphic.
    pub columns: Vec<String>,
    /// The personal data map declares the reference, so it needs no warning.
    pub is_declared: bool,
    /// The [`comparable_type`] of the id.
    id_type: Oid,
    type_column: Option<TypeColumn>,
    /// The table whose name ends the column's name, such as `posts` for `last_post_id`. If there is
    /// a type column, this is the fallback for values that spell no table: `order_id` still
    /// references `orders` in a row whose `order_type` is `express`.
    named: Option<Rc<ParentTable>>,
    schema: Rc<AuditedSchema>,
}

enum TypeColumn {
    /// The values are names of models, such as `Post`.
    ModelName,
    /// The values are ids of Django's content types, whose tables are in the map.
    ContentType(Rc<HashMap<String, Rc<ParentTable>>>),
}

/// An audited table whose primary key has one column.
pub struct ParentTable {
    pub oid: Oid,
    name: String,
    pub key: String,
    key_type: Oid,
    /// The key's base type and its modifier, which limit its values.
    exact_type: (Oid, i32),
}

impl AssumedReference {
    /// Returns the table and the primary key that a row references. `value` reads its columns.
    pub fn parent<'a>(&self, value: impl Fn(&str) -> Option<&'a str>) -> Option<ParentKey> {
        let id = value(&self.columns[0]).filter(|id| *id != "null" && !has_pseudonym(id))?;
        let parent = self.parent_table(self.columns.get(1).and_then(|name| value(name)))?;
        let id = match parent.key_type {
            key_type if key_type == self.id_type => id.to_owned(),
            INT8OID => plain_text(id).parse::<i64>().ok()?.to_string(),
            _ => format!("\"{}\"", claims::uuid(&plain_text(id))?),
        };
        if !parent.can_hold(&id) {
            return None;
        }
        Some((parent.oid, PackedRow::from_iter([(&parent.key, id)])))
    }

    /// Returns the referenced table for a value of the type column, which is JSON.
    pub fn parent_table(&self, type_value: Option<&str>) -> Option<Rc<ParentTable>> {
        let typed = match (&self.type_column, type_value) {
            (None, _) | (_, None | Some("null")) => None,
            (Some(TypeColumn::ModelName), Some(value)) => self.schema.table_of_model(value),
            (Some(TypeColumn::ContentType(tables)), Some(value)) => tables.get(value).cloned(),
        };
        match typed {
            Some(parent) => parent.accepts(self.id_type).then_some(parent),
            None => self.named.clone(),
        }
    }

    /// Returns every table that a row may reference.
    pub fn parent_tables(&self) -> Vec<Rc<ParentTable>> {
        if self.type_column.is_none() {
            return self.named.iter().cloned().collect();
        }
        let all = self.schema.parents().iter();
        all.filter(|parent| parent.accepts(self.id_type))
            .cloned()
            .collect()
    }
}

impl ParentTable {
    /// Checks whether the key can have the JSON value `id`. Looking up a `telegram_user_id` of ten
    /// digits in `users.id integer` would fail.
    fn can_hold(&self, id: &str) -> bool {
        let (base_type, modifier) = self.exact_type;
        let limit = modifier - pg_sys::VARHDRSZ;
        match base_type {
            pg_sys::INT2OID => id.parse::<i16>().is_ok(),
            pg_sys::INT4OID => id.parse::<i32>().is_ok(),
            _ if limit < 0 => true,
            pg_sys::VARCHAROID | pg_sys::BPCHAROID => {
                plain_text(id).chars().count() <= limit as usize
            }
            // The precision is in the modifier's upper half, and the scale in its lower one.
            pg_sys::NUMERICOID => {
                let digits = id
                    .trim_start_matches(['-', '0'])
                    .bytes()
                    .take_while(u8::is_ascii_digit);
                digits.count() as i32 <= (limit >> 16) - (limit & 0x3ff)
            }
            _ => true,
        }
    }

    /// Checks the type of a polymorphic or declared id, which may be text for any key.
    fn accepts(&self, id_type: Oid) -> bool {
        self.key_type == id_type
            || id_type == TEXTOID && [INT8OID, UUIDOID].contains(&self.key_type)
    }
}

/// Finds the references of a log's tables, each table's at its first use.
pub struct ReferenceFinder {
    ignored: Vec<(Oid, String)>,
    declared: DeclaredReferences,
    schemas: HashMap<Oid, Rc<AuditedSchema>>,
    known: HashMap<Oid, Vec<Rc<AssumedReference>>>,
}

impl ReferenceFinder {
    pub fn new(log: Oid, tables: &[Rc<ListedTable>]) -> ReferenceFinder {
        let mut by_schema = HashMap::<String, Vec<(Oid, String)>>::new();
        for table in tables {
            if let Some(name) = RelationName::of(table.oid) {
                let own = by_schema.entry(name.schema).or_default();
                own.push((table.oid, name.relation));
            }
        }

        let mut schemas = HashMap::new();
        for (name, tables) in by_schema {
            let schema = Rc::new(AuditedSchema {
                name,
                tables,
                ..AuditedSchema::default()
            });
            schemas.extend(schema.tables.iter().map(|(oid, _)| (*oid, schema.clone())));
        }
        ReferenceFinder {
            ignored: name_list::columns(log, IGNORE_REFERENCES.name),
            declared: DeclaredReferences::default(),
            schemas,
            known: HashMap::new(),
        }
    }

    /// `constrained_to` returns the table that a column references through a real foreign key.
    /// `derived` has the rollups of the database.
    pub fn of(
        &mut self,
        table: &ListedTable,
        constrained_to: &dyn Fn(&String) -> Option<Oid>,
        derived: &[DerivedData],
    ) -> Vec<Rc<AssumedReference>> {
        if !self.known.contains_key(&table.oid) {
            let found = self.find(table, constrained_to, derived);
            self.known.insert(table.oid, found);
        }
        self.known[&table.oid].clone()
    }

    fn find(
        &self,
        table: &ListedTable,
        constrained_to: &dyn Fn(&String) -> Option<Oid>,
        derived: &[DerivedData],
    ) -> Vec<Rc<AssumedReference>> {
        let (Some(schema), Some(recording)) = (self.schemas.get(&table.oid), &table.recording)
        else {
            return Vec::new();
        };
        let mut logged = columns::all(table.oid);
        logged.retain(|column| column.generated.is_none() && !recording.excludes(&column.name));

        let declared = self.declared.of(table.oid);
        let describe = |column| IdColumn::of(column, &declared);
        let mut ids: Vec<_> = logged.iter().filter_map(describe).collect();
        let is_content_type = |id: &mut IdColumn| match constrained_to(id.name) {
            Some(parent) => RelationName::of(parent).is_some_and(|it| it.relation == CONTENT_TYPES),
            None => {
                generic_key::names_content_type(&id.stem)
                    && catalog::find(&schema.name, CONTENT_TYPES).is_some()
            }
        };
        let mut content_types: Vec<_> = ids.extract_if(.., is_content_type).collect();
        ids.retain(|id| {
            constrained_to(id.name).is_none()
                && !derived.contains(&DerivedData::Column(table.oid, id.name.clone()))
        });
        if ids.is_empty() {
            return Vec::new();
        }

        let mut found = Vec::new();
        for id in &ids {
            let content_type =
                (content_types.iter()).find(|one| is_content_type_of(one.name, id.name));
            let model_name = logged.iter().find(|one| is_type_of(&one.name, id.name));

            // The digit belongs to the table's name in `s3_object_id`, but not in `user2_id`.
            let mut with_digits = words_with_digits(id.name);
            with_digits.pop();
            let mut named = schema.table_in_name(&with_digits);
            if named.is_none() && with_digits != id.stem {
                named = schema.table_in_name(&id.stem);
            }
            named = named.or_else(|| schema.table_with_prefix(table.oid, &id.stem));
            if id.stem == ["parent"] && model_name.is_none() {
                named = named.or_else(|| schema.parent(table.oid));
            }
            // The primary key `posts.post_id` does not reference itself.
            named.take_if(|parent| {
                parent.key_type != id.id_type || parent.oid == table.oid && parent.key == *id.name
            });
            if let Some(parent) = id.declared_parent {
                named = self.schemas.get(&parent).and_then(|own| own.parent(parent));
                named.take_if(|parent| !parent.accepts(id.id_type));
            }

            let type_column = if let Some(column) = content_type {
                named = None;
                let tables = schema.content_types(constrained_to(column.name));
                Some((column.name, TypeColumn::ContentType(tables)))
            } else {
                let column = model_name.filter(|column| can_hold_names(column));
                column.map(|column| (&column.name, TypeColumn::ModelName))
            };
            if type_column.is_some() || named.is_some() {
                found.push(id.reference(table.oid, type_column, named, schema));
            }
        }

        // Django allows any two names, such as `content_type_id` and `item_id`. Pair them if each
        // is the only one of its kind that is left.
        let is_used = |name: &String| found.iter().any(|one| one.columns.contains(name));
        let is_ignored = |name: &String| self.ignored.contains(&(table.oid, name.clone()));
        ids.retain(|id| !is_used(id.name) && !is_ignored(id.name));
        content_types.retain(|column| !is_used(column.name));
        // Apply the option `ignore_references` to `found` only now. If an ignored `object_id` were
        // removed earlier, its `content_type_id` would look unused, and be paired with an unrelated
        // id column below.
        found.retain(|one| !is_ignored(&one.columns[0]));
        if let ([id], [column]) = (&ids[..], &content_types[..]) {
            let tables = schema.content_types(constrained_to(column.name));
            let type_column = (column.name, TypeColumn::ContentType(tables));
            found.push(id.reference(table.oid, Some(type_column), None, schema));
        }
        found
    }
}

/// A column whose name ends in `id` or `pk`, or that is declared as a reference.
struct IdColumn<'a> {
    name: &'a String,
    /// The words before that ending.
    stem: Vec<String>,
    id_type: Oid,
    declared_parent: Option<Oid>,
}

impl<'a> IdColumn<'a> {
    fn of(column: &'a Column, declared: &HashMap<String, Oid>) -> Option<IdColumn<'a>> {
        let declared_parent = declared.get(&column.name).copied();
        let whole_name = || declared_parent.map(|_| words_with_digits(&column.name));
        Some(IdColumn {
            name: &column.name,
            stem: generic_key::stem(&column.name).or_else(whole_name)?,
            declared_parent,
            id_type: comparable_type(column),
        })
    }

    fn reference(
        &self,
        table: Oid,
        type_column: Option<(&String, TypeColumn)>,
        named: Option<Rc<ParentTable>>,
        schema: &Rc<AuditedSchema>,
    ) -> Rc<AssumedReference> {
        let (type_name, type_column) = type_column.unzip();
        Rc::new(AssumedReference {
            table,
            columns: [self.name].into_iter().chain(type_name).cloned().collect(),
            is_declared: self.declared_parent.is_some(),
            id_type: self.id_type,
            type_column,
            named,
            schema: schema.clone(),
        })
    }
}

/// Returns `bigint` for all integers, `text` for all strings, and otherwise the base type.
fn comparable_type(column: &Column) -> Oid {
    match catalog::base_type(column.type_oid) {
        base if INTEGERS.contains(&base) => INT8OID,
        base if audit::is_string(base) => TEXTOID,
        base => base,
    }
}

/// Checks for the type categories of strings and of enums.
fn can_hold_names(column: &Column) -> bool {
    b"SE".contains(&PgType::of(column.type_oid).category)
}

/// The tables of one schema that the log audits.
#[derive(Default)]
struct AuditedSchema {
    name: String,
    tables: Vec<(Oid, String)>,
    parents: OnceCell<Vec<Rc<ParentTable>>>,
    /// Caches the table that each value of a type column spells.
    models: RefCell<HashMap<String, Option<Rc<ParentTable>>>>,
    content_types: OnceCell<Rc<HashMap<String, Rc<ParentTable>>>>,
}

impl AuditedSchema {
    fn parents(&self) -> &[Rc<ParentTable>] {
        let describe = |(oid, name): &(Oid, String)| {
            let key = constraints::single_key_column(*oid)?;
            let column = columns::named(*oid, &key)?;
            Some(Rc::new(ParentTable {
                oid: *oid,
                name: name.clone(),
                key_type: comparable_type(&column),
                exact_type: column_value::base_type(column.type_oid, column.type_mod),
                key,
            }))
        };
        self.parents
            .get_or_init(|| self.tables.iter().filter_map(describe).collect())
    }

    fn parent(&self, table: Oid) -> Option<Rc<ParentTable>> {
        self.parents().iter().find(|one| one.oid == table).cloned()
    }

    fn spelled_by(&self, value: &str) -> Option<Rc<ParentTable>> {
        // Comparing the first letters is much faster, which matters with hundreds of tables.
        let initial = |name: &str| {
            let letter = name.chars().find(|letter| letter.is_alphanumeric());
            letter.and_then(|letter| letter.to_lowercase().next())
        };
        let own = initial(value);
        let mut parents = self.parents().iter();
        parents
            .find(|one| initial(&one.name) == own && spells_table(value, &one.name))
            .cloned()
    }

    /// Returns the table that the most words at the end of a column's `stem` spell.
    fn table_in_name(&self, stem: &[String]) -> Option<Rc<ParentTable>> {
        (0..stem.len()).find_map(|first| self.spelled_by(&stem[first..].concat()))
    }

    /// Returns `shop_orders` for the `stem` of `order_id` or `last_order_id`, if the `child` table
    /// is `shop_payments`. The longest prefix is tried first.
    fn table_with_prefix(&self, child: Oid, stem: &[String]) -> Option<Rc<ParentTable>> {
        let (_, name) = self.tables.iter().find(|(oid, _)| *oid == child)?;
        let name = words_with_digits(name);
        (1..name.len()).rev().find_map(|length| {
            let spell = |first| [&name[..length], &stem[first..]].concat().concat();
            (0..stem.len()).find_map(|first| self.spelled_by(&spell(first)))
        })
    }

    /// Returns `shop_orders` for the JSON string `"Shop::Order"`, or else `orders`.
    fn table_of_model(&self, value: &str) -> Option<Rc<ParentTable>> {
        if let Some(known) = self.models.borrow().get(value) {
            return known.clone();
        }
        let model = plain_text(value);
        let without_namespace = || self.spelled_by(model.rsplit([':', '\\', '.', '/']).next()?);
        let found = self.spelled_by(&model).or_else(without_namespace);
        self.models
            .borrow_mut()
            .insert(value.to_owned(), found.clone());
        found
    }

    /// Returns the tables by the ids of their content types. `constrained_to` is the table of
    /// content types, if a foreign key references it.
    fn content_types(&self, constrained_to: Option<Oid>) -> Rc<HashMap<String, Rc<ParentTable>>> {
        let read = || {
            let table = constrained_to.or_else(|| catalog::find(&self.name, CONTENT_TYPES))?;
            Some(self.tables_of_content_types(ContentTypes::of(table)?.read()))
        };
        self.content_types
            .get_or_init(|| Rc::new(read().unwrap_or_default()))
            .clone()
    }

    /// Maps the ids of Django's content types to tables.
    ///
    /// If no table has the default name, the model has set `db_table`. It then gets a table that is
    /// no other model's default, and whose name spells the model with or without a prefix: `posts`
    /// for `post`, or `django_flatpage` for `flatpage`.
    fn tables_of_content_types(&self, types: Vec<ContentType>) -> HashMap<String, Rc<ParentTable>> {
        let parents = self.parents().iter();
        let mut by_name: HashMap<_, _> =
            parents.map(|one| (one.name.to_lowercase(), one)).collect();
        let mut tables = HashMap::new();
        let mut renamed = Vec::new();
        for one in types {
            if let Some(table) = by_name.remove(&one.default_table) {
                tables.insert(one.id, table.clone());
            } else if catalog::find(&self.name, &one.default_table).is_none() {
                renamed.push((one.id, one.model));
            }
        }

        // Insert the longest names first, so that `items` replaces `order_items` for `item`.
        let mut unclaimed: Vec<_> = by_name.into_iter().collect();
        unclaimed.sort_by_key(|(name, _)| Reverse((name.len(), name.clone())));
        let mut by_model = HashMap::new();
        for (name, table) in unclaimed {
            let without_prefix = name.split_once('_').map_or(&*name, |(_, rest)| rest);
            for model in &spellings(&name) | &spellings(without_prefix) {
                by_model.insert(model, table);
            }
        }
        for (id, model) in renamed {
            if let Some(table) = by_model.get(&model) {
                tables.insert(id, Rc::clone(table));
            }
        }
        tables
    }
}
