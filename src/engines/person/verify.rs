//! Searches the data for what is left of a person. It counts with the caller's rights, in one query for each table and log.

use super::link::Link;
use super::search::{self, Person, Value};
use super::spec::{Holds, Id};
use super::{defaults, export, gaps, map, notes};
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::Recorded;
use crate::error::{self, person as errors};
use crate::pg::catalog::{self, Required, quote_ident, quote_literal};
use crate::pg::owner_rights::as_owner;
use crate::pg::transaction::rewrite;
use pgrx::PgLogLevel;
use pgrx::pg_sys::Oid;
use std::collections::HashMap;

/// The table, the column, the kind of place, and the number of rows.
pub type Finding = (String, String, String, i64);

/// Lists the tables, the logs last. Seals repeat what their entries hold.
const TABLES: &str = "
SELECT c.oid, has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT'), row_security_active(c.oid),
       EXISTS (SELECT FROM @triggers@ t WHERE table_id = c.oid AND trigger_name = 'audit_append') AS is_log
FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
WHERE (c.relkind IN ('r', 'p') OR c.relkind = 'm' AND c.relispopulated) AND NOT c.relispartition AND c.relpersistence <> 't'
  AND n.nspname NOT IN ('pg_catalog', 'information_schema', 'community_core', 'community_state')
  AND NOT EXISTS (SELECT FROM @triggers@ t WHERE table_id = c.oid AND trigger_name = 'audit_protect')
ORDER BY is_log, 1";

/// Lists the columns that can hold text, and says whether each is a document or an array.
const TEXT_COLUMNS: &str = "
WITH RECURSIVE typed (name, type, is_array) AS (
    SELECT attname, atttypid, false FROM pg_attribute WHERE attrelid = $1 AND attnum > 0 AND NOT attisdropped
    UNION ALL
    SELECT c.name, CASE t.typtype WHEN 'd' THEN t.typbasetype ELSE t.typelem END, c.is_array OR t.typtype <> 'd'
    FROM typed c JOIN pg_type t ON t.oid = c.type WHERE t.typtype = 'd' OR t.typcategory = 'A')
SELECT c.name::text, c.is_array AND t.typtype <> 'c' OR t.typname IN ('json', 'jsonb') FROM typed c JOIN pg_type t ON t.oid = c.type
WHERE t.typtype = 'c' OR t.typtype = 'b' AND (t.typcategory = 'S' OR t.typname IN ('json', 'jsonb', 'xml', 'inet', 'tsvector', 'hstore'))";

struct RemainsSearch {
    person: Person,
    /// The columns that can name the person, each with the values that do.
    columns: Vec<(Link, Vec<Value>)>,
    /// A regular expression for the texts.
    pattern: Option<String>,
    recorded: Vec<Recorded>,
    /// The keys of the live rows that were found, by the place of their column in `columns`. They lack quotes, which a
    /// log has only around some parts of a key.
    live: HashMap<usize, Vec<String>>,
}

pub fn verify(people: Oid, id: &str, texts: &[String]) -> Vec<Finding> {
    let person = export::person_of(people, id);
    let mut search = RemainsSearch {
        pattern: pattern(texts),
        columns: columns(people, &person),
        person,
        recorded: Recorded::all()
            .iter()
            .flat_map(Recorded::in_each_log)
            .collect(),
        live: HashMap::new(),
    };
    let tables = catalog::rows(TABLES, &[], |row| {
        Ok((
            row.required::<Oid>(1)?,
            row.required::<bool>(2)?,
            row.required::<bool>(3)?,
            row.required::<bool>(4)?,
        ))
    });
    let mut findings = Vec::new();
    for (table, is_readable, is_filtered, is_log) in tables {
        let Some(table) = Table::of(table) else {
            continue;
        };
        if !is_readable {
            errors::not_verified(&table.name.to_string()).report(PgLogLevel::WARNING);
            continue;
        }
        // The owner's code must not run with the rights of a superuser, and forced row security then hides no row.
        let is_own = catalog::has_privileges_of(catalog::current_user(), table.owner);
        if is_filtered && !is_own {
            errors::partly_verified(&table.name.to_string()).report(PgLogLevel::WARNING);
        }
        let mut read = || match is_log {
            true => search.in_log(&table),
            false => search.in_table(&table),
        };
        findings.extend(rewrite::reading(&[table.oid], || match is_own {
            true => as_owner(table.owner, read),
            false => read(),
        }));
    }
    findings.sort();
    findings
}

/// Returns every mapped column, whatever an erasure does with it, and the look-alikes.
fn columns(people: Oid, person: &Person) -> Vec<(Link, Vec<Value>)> {
    let mut links = map::links();
    let declared = defaults::declared()
        .into_iter()
        .find(|one| one.table.oid == people);
    let alike = declared
        .map(|people| gaps::look_alikes(&people, &links))
        .unwrap_or_default();
    links.retain(|link| {
        link.serves(Some(people)) && matches!(link.entry.holds, Holds::Person | Holds::Parent)
    });
    // The children of a row that the person only acted on are not the person's.
    let (mut links, mut others): (Vec<_>, Vec<_>) = links.into_iter().partition(Link::leads_on);
    let mut values = search::in_tables(&links, person);
    let id = person.ids.concat();
    match notes::read(Some((people, &id))).pop() {
        Some(note) => {
            note.parents.pass_to(&links, &mut values);
            warn_of_shared_keys(people, &links);
        }
        None if links.iter().any(|link| link.parent.is_some()) => {
            errors::no_note(&id).report(PgLogLevel::WARNING)
        }
        None => (),
    }
    for (table, column) in alike {
        others.extend(
            Table::of(table)
                .map(|table| Link::of_default(table, &column, Holds::Person, &Default::default())),
        );
    }
    values.extend(search::start(&others, person));
    links.extend(others);
    for link in links.iter_mut().filter(|link| link.action.is_some()) {
        link.entry.condition = None;
    }
    let columns = links
        .into_iter()
        .zip(values.into_iter().map(Vec::from_iter));
    columns.filter(|(_, values)| !values.is_empty()).collect()
}

/// Names each table with rows behind a deleted parent that a search for several people has found. They may be this person's.
fn warn_of_shared_keys(people: Oid, links: &[Link]) {
    let nobody = Person::default();
    let mut values = search::start(links, &nobody);
    for note in notes::read(None)
        .iter()
        .filter(|note| note.people == people)
    {
        note.shared.pass_to(links, &mut values);
    }
    // A foreign key leaves no such row.
    let loose = links
        .iter()
        .zip(values)
        .filter(|(link, values)| link.action.is_none() && !values.is_empty());
    for (link, values) in loose {
        let (table, condition) = (
            link.table.name.to_string(),
            search::condition(link, &Vec::from_iter(values), &nobody),
        );
        let any = format!("SELECT true FROM {table} t WHERE {condition} LIMIT 1");
        if as_owner(link.table.owner, || catalog::values::<bool>(&any, &[])) == [true] {
            errors::rows_of_several(&table, &link.place.1).report(PgLogLevel::WARNING);
        }
    }
}

/// Spells out both cases of each letter, because PostgreSQL folds only those that the locale knows.
fn pattern(texts: &[String]) -> Option<String> {
    let letter = |letter: char| match letter {
        _ if letter.is_ascii_punctuation() => format!("\\{letter}"),
        _ if letter.is_alphabetic() => format!(
            "(?:{letter}|{}|{})",
            letter.to_lowercase(),
            letter.to_uppercase()
        ),
        _ => letter.to_string(),
    };
    if texts.iter().any(|text| text.trim().is_empty()) {
        error::raise(errors::empty_text());
    }
    let patterns = texts
        .iter()
        .map(|text| String::from_iter(text.chars().map(letter)));
    patterns.reduce(|all, one| format!("{all}|{one}"))
}

impl RemainsSearch {
    /// Returns each text column of row `alias`, with SQL that is true if it has one of the texts.
    fn text_tests(&self, table: &Table, alias: &str) -> Vec<(String, String)> {
        let Some(pattern) = self.pattern.as_deref().map(quote_literal) else {
            return Vec::new();
        };
        catalog::rows(TEXT_COLUMNS, &[table.oid.into()], |row| {
            let name = row.required::<String>(1)?;
            let column = format!("{alias}.{}", quote_ident(&name));
            let test = match row.required(2)? {
                // `json` accepts a NUL and half a surrogate pair, which `jsonb` refuses.
                true => format!(
                    r#"EXISTS (SELECT FROM jsonb_path_query(regexp_replace(replace(to_json({column})::text, '\u0000', '\u0020'),
                                   '(\\\\|\\ud[89ab]..\\ud[c-f]..)|\\ud[89a-f]..', '\1', 'gi')::jsonb, 'strict $.**') v
                               WHERE CASE jsonb_typeof(v) WHEN 'array' THEN false
                                     WHEN 'object' THEN EXISTS (SELECT FROM jsonb_object_keys(v) k WHERE k ~ {pattern})
                                     ELSE v #>> '{{}}' ~ {pattern} END)"#
                ),
                // An output function runs no cast of another role.
                false => format!("concat({column}) COLLATE \"C\" ~ {pattern}"),
            };
            Ok((name, test))
        })
    }

    fn in_table(&mut self, table: &Table) -> Vec<Finding> {
        let mut tests = self.text_tests(table, "t");
        let recorded = self.recorded.iter().find(|one| one.table.oid == table.oid);
        let key = recorded.map_or("NULL::text".to_owned(), Recorded::key);
        let (mut numbers, mut keys) = (Vec::new(), String::new());
        for (number, (link, values)) in self.columns.iter().enumerate() {
            if link.table.oid != table.oid {
                continue;
            }
            // The owner's condition must not run with the caller's rights.
            let mut link = link.clone();
            link.entry.condition = None;
            let test = search::condition(&link, values, &self.person);
            keys += &format!(
                r#", array_remove(array_agg(replace({key}, '"', '')) FILTER (WHERE {test}), NULL)"#
            );
            numbers.push(number);
            match tests.iter_mut().find(|(name, _)| *name == link.place.1) {
                Some((_, other)) => *other += &format!(" OR {test}"),
                None => tests.push((link.place.1, test)),
            }
        }
        if tests.is_empty() {
            return Vec::new();
        }
        let counts = Vec::from_iter(
            tests
                .iter()
                .map(|(_, test)| format!("count(*) FILTER (WHERE {test})")),
        );
        let sql = format!(
            "SELECT ARRAY[{}]{keys} FROM {} t WHERE {}",
            counts.join(", "),
            table.name,
            search::any_of(tests.iter().map(|(_, test)| test.clone()))
        );
        let counts = catalog::rows(&sql, &[], |row| {
            for (place, number) in numbers.iter().enumerate() {
                self.live
                    .insert(*number, row.get(place + 2)?.unwrap_or_default());
            }
            row.required::<Vec<i64>>(1)
        });
        let found = tests
            .into_iter()
            .zip(counts.concat())
            .filter(|(_, count)| *count > 0);
        Vec::from_iter(found.map(|((column, _), count)| {
            (table.name.to_string(), column, "table".to_owned(), count)
        }))
    }

    /// Counts the entries with a text or with the actor, and those that hold values of a row that ever named the person.
    fn in_log(&self, log: &Table) -> Vec<Finding> {
        let mut recorded = Vec::from_iter(self.recorded.iter().filter(|one| one.log() == log.name));
        let stopped = recorded.first().map(|one| one.stopped_beside());
        recorded.splice(..0, stopped.iter().flatten());
        let label = |column: &str, kind: &str, test: &str| {
            format!(
                "CASE WHEN {test} THEN {} END",
                quote_literal(&format!("{kind} {column}"))
            )
        };
        let mut direct = Vec::from_iter(
            self.text_tests(log, "l")
                .iter()
                .map(|(column, test)| label(column, "log", test)),
        );
        let (mut table, mut key, mut has_values) =
            (String::new(), "NULL::text".to_owned(), "false".to_owned());
        let (mut named, mut actors) = (vec!["NULL::text".to_owned()], Recorded::actor_columns(log));
        for one in &recorded {
            table += &format!("WHEN {} THEN {} ", one.is_named(), one.table.literal());
            actors.extend(one.filled(&["user"]));
            let own = self
                .columns
                .iter()
                .enumerate()
                .filter(|(_, (link, _))| link.table.oid == one.table.oid);
            for (number, (link, values)) in own {
                let values = format!("{}::text[]", search::array(&search::texts(values, 0)));
                // A dropped table is likely to have had an `id` too, with another meaning.
                let is_own = match link.place.1 == "id" {
                    true => one.is_named(),
                    false => one.may_be_own(),
                };
                let mut test = format!(
                    "({is_own}) AND ({} OR {})",
                    one.has_value(&link.place.1, &values),
                    one.has_value_in_bulk(&link.place.1, &values)
                );
                if let Some(own_key) = one.logged_key() {
                    let live = search::array(self.live.get(&number).map_or(&[], Vec::as_slice));
                    test += &format!(
                        r#" OR {} AND replace({own_key}, '"', '') = ANY ({live}::text[])"#,
                        one.is_named()
                    );
                    key = own_key;
                }
                named.push(label(&link.place.1, "log", &test));
                has_values = one.has_values();
            }
        }
        actors.sort();
        actors.dedup();
        let id = quote_literal(&self.person.ids.concat());
        let is_id = |column: &&String| {
            log.column(column)
                .is_some_and(|column| Id::of(column.base_type).is_some())
        };
        let tests = actors.iter().filter(is_id).map(|column| {
            label(
                column,
                "actor",
                &format!("concat(l.{}) = {id}", quote_ident(column)),
            )
        });
        direct.extend(tests);
        let sql = format!(
            "SELECT e.name, hit, count(*) FROM (
                 SELECT name, direct, has_values,
                        CASE WHEN key IS NULL THEN named ELSE min(named) OVER (PARTITION BY name, key) END AS named
                 FROM (SELECT CASE {table} WHEN false THEN NULL ELSE {} END AS name, {key} AS key, coalesce({}) AS named,
                              {has_values} AS has_values, array_remove(ARRAY[{}]::text[], NULL) AS direct
                       FROM {} l) l) e,
                 unnest(e.direct || CASE WHEN e.has_values THEN e.named END) hit
             WHERE hit IS NOT NULL GROUP BY 1, 2",
            log.literal(),
            named.join(", "),
            direct.join(", "),
            log.name
        );
        catalog::rows(&sql, &[], |row| {
            let hit = row.required::<String>(2)?;
            let (kind, column) = hit.split_once(' ').unwrap_or_default();
            Ok((
                row.required(1)?,
                column.to_owned(),
                kind.to_owned(),
                row.required(3)?,
            ))
        })
    }
}
