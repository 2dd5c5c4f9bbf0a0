//! The triggers of a mutual choice, and the SQL that they run.
//!
//! Suppose that user 7 says yes to user 3 in `choices (event, chooser, target, choice)`. The
//! internal side table has one row per pair, whose key is the scope (`event`) and the sorted ids
//! (3, 7). Its flags `low_yes` and `high_yes` record who says yes. Once both are true, the pair is
//! inserted into the matches table, such as `contacts`. Until then, no error may reveal the first
//! yes.
//!
//! A flag is NULL without a yes, and false for a *spent* yes, which makes no match. Suppose that the
//! application deletes the match of 3 and 7 while both yeses stand, and 7 then withdraws. That
//! spends the yes of 3, so that 7 cannot bring the match back alone by saying yes again.
//!
//! The second person to choose waits for the lock on the pair's row, and then sees both flags. A
//! statement locks its pairs in key order, so that two statements do not deadlock.

use super::setup::{has_strict_check, require_one_table, writing_matches};
use super::single_choice::SingleChoice;
use super::spec::MutualChoice;
use crate::attachment::table::Table;
use crate::attachment::{argument, store};
use crate::error::{self, pair as errors};
use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use crate::pg::catalog::{self, qualified_name, quote_ident};
use crate::pg::catalog::{lookup, operators};
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use crate::pg::last_value::{self, FeatureWrite};
use crate::pg::query::{self, Connection, Statement};
use crate::pg::role_switch::{RoleSwitch, SAFE_PATH};
use crate::pg::rows::row_set::RowChanges;
use crate::pg::transaction::row_buffer::{self, BufferKey, RowBuffer};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::pg::transaction::{open_statements, table_lock};
use pgrx::PgRelation;
use pgrx::prelude::*;
use std::cell::Cell;

/// The tables, columns and operators of a mutual choice, quoted for use in SQL.
pub struct ChoiceNames {
    pub choices: String,
    /// The side table's qualified name.
    pub state: String,
    matches: String,
    pub matches_id: Option<pg_sys::Oid>,
    choice: String,
    /// The side table's key columns: the scope, the smaller id and the larger id.
    pub key: Vec<String>,
    /// The matches table's columns for the scope and the two ids. After a rename, their names can
    /// differ from the side table's.
    match_key: Vec<String>,
    /// The choices table's key columns: the scope, the chooser and the target.
    pub of_choices: Vec<String>,
    /// The `=` operator for each of the side table's key columns.
    equal: Vec<String>,
    less: String,
}

impl ChoiceNames {
    pub fn new(choice: &MutualChoice, choices: &PgRelation, state: String) -> ChoiceNames {
        let columns = choice.choice_key();
        let types: Vec<_> = columns
            .clone()
            .map(|column| catalog::column(choices, column).type_oid)
            .collect();
        let key: Vec<_> = choice
            .match_key()
            .map(|column| quote_ident(column))
            .collect();
        let own_schema = choices.namespace();
        let schema = choice.schema.as_deref().unwrap_or(&own_schema);
        let equal = types.iter().map(|oid| operators::equal(*oid, *oid));

        ChoiceNames {
            choices: qualified_name(choices),
            state,
            matches: format!("{}.{}", quote_ident(schema), quote_ident(&choice.matches)),
            matches_id: lookup::RelationName::new(schema, &choice.matches).find_table(),
            choice: quote_ident(&choice.choice),
            match_key: key.clone(),
            key,
            of_choices: columns.map(|column| quote_ident(column)).collect(),
            equal: equal.map(|equal| equal.unwrap_or("=".into())).collect(),
            less: types
                .last()
                .and_then(|oid| operators::less(*oid, *oid))
                .unwrap_or("<".into()),
        }
    }

    /// Returns SQL expressions for the side table's key, given a row `c` of the choices: the scope,
    /// then LEAST and GREATEST of the two ids.
    pub fn key_of_choice(&self) -> Vec<String> {
        let [scope @ .., chooser, target] = &self.of_choices[..] else {
            return Vec::new();
        };
        let people =
            ["LEAST", "GREATEST"].map(|function| format!("{function}(c.{chooser}, c.{target})"));
        scope
            .iter()
            .map(|column| format!("c.{column}"))
            .chain(people)
            .collect()
    }

    /// Returns a condition that `columns` of the relation `alias` equal the key of the side table's
    /// row `s`.
    fn is_pair(&self, alias: &str, columns: &[String]) -> String {
        let terms = columns.iter().zip(&self.equal).zip(&self.key);
        let terms = terms.map(|((column, equal), key)| format!("{alias}.{column} {equal} s.{key}"));
        terms.collect::<Vec<_>>().join(" AND ")
    }
}

/// Returns a query for the keys of the choices in the relation `rows` that say yes. The SQL `yes`
/// becomes an extra column: `true` for added choices, and `false` for withdrawn ones. Skips NULL
/// keys, which can occur while a migration replaces a column.
pub fn yes_rows(names: &ChoiceNames, rows: &str, yes: &str) -> String {
    let columns = names.of_choices.join(", ");
    let has_key = names.of_choices.join(" IS DISTINCT FROM NULL AND ");
    format!(
        "SELECT {columns}, {yes} AS yes FROM {rows} WHERE {} AND {has_key} IS DISTINCT FROM NULL",
        names.choice
    )
}

/// Returns one statement that sets the flags for the choices in the query `source`, and inserts the
/// resulting matches. If the matches table is not writable, the first yes therefore fails just like
/// the second, and the error reveals nothing.
pub fn upsert(names: &ChoiceNames, source: &str) -> String {
    let pairs = format!(
        "SELECT {} FROM told WHERE low_yes AND high_yes",
        names.key.join(", ")
    );
    format!(
        "WITH told AS ({} RETURNING *) {}",
        set_flags(names, source),
        insert_matches(names, &pairs)
    )
}

/// Returns an upsert that sets or clears each chooser's flag by the column `yes` of the query
/// `source`. A withdrawal from two yeses spends the other one, until [`keep_matched_yeses`] runs.
/// Choosing oneself sets both flags, and the matches table's CHECK then rejects the pair.
pub fn set_flags(names: &ChoiceNames, source: &str) -> String {
    let state = &names.state;
    let less = &names.less;
    let key = names.key.join(", ");
    let pair = names.key_of_choice();
    let places: Vec<_> = (1..=pair.len()).map(|place| place.to_string()).collect();
    let places = places.join(", ");
    let [.., chooser, target] = &names.of_choices[..] else {
        return String::new();
    };

    let flag = |own: &str, other: &str| {
        format!(
            "{own} = CASE WHEN excluded.{own} IS NOT NULL THEN nullif(excluded.{own}, false)
                          WHEN NOT excluded.{other} AND s.{own} AND s.{other} THEN false
                          ELSE s.{own} END"
        )
    };
    format!(
        "INSERT INTO {state} AS s ({key}, low_yes, high_yes)
         SELECT {}, bool_or(CASE WHEN NOT c.{target} {less} c.{chooser} THEN c.yes END),
                bool_or(CASE WHEN NOT c.{chooser} {less} c.{target} THEN c.yes END)
         FROM ({source}) AS c GROUP BY {places} ORDER BY {places}
         ON CONFLICT ({key}) DO UPDATE SET {}, {}",
        pair.join(", "),
        flag("low_yes", "high_yes"),
        flag("high_yes", "low_yes"),
    )
}

/// Returns a query for the pairs in which both say yes, but for which the side table `side` lacks a
/// flag, as after a load without triggers. It excludes ended matches, which still have both
/// flags, or a spent yes.
pub fn unseen_pairs(names: &ChoiceNames, side: &str) -> String {
    let pair = names.key_of_choice().join(", ");
    let key = names.key.join(", ");
    let same = names.is_pair("p", &names.key);
    format!(
        "SELECT * FROM (SELECT {pair} FROM ({}) AS c GROUP BY {pair} HAVING count(*) = 2) AS p ({key})
         WHERE NOT EXISTS (SELECT FROM {side} AS s ({key}) WHERE {same} AND (s.low_yes AND s.high_yes) IS NOT NULL)",
        yes_rows(names, &names.choices, "true"),
    )
}

/// Returns a query for the pairs in which both say yes, but which have neither both flags nor a
/// match.
pub fn unmatched_pairs(names: &ChoiceNames) -> String {
    format!(
        "{} EXCEPT SELECT {} FROM {}",
        unseen_pairs(names, &names.state),
        names.match_key.join(", "),
        names.matches
    )
}

/// Returns a query for the pairs in which a flag is set although the choices table no longer has
/// that yes.
pub fn withdrawn_choices(names: &ChoiceNames) -> String {
    let [scope @ .., low, high] = &names.key[..] else {
        return String::new();
    };
    let scope = String::from_iter(scope.iter().map(|column| format!("{column}, ")));
    let key = names.key.join(", ");
    let side = format!("{} AS s ({key})", names.state);
    format!(
        "SELECT DISTINCT {scope}LEAST({low}, {high}), GREATEST({low}, {high})
         FROM (SELECT {key}, true FROM {side} WHERE low_yes
               UNION ALL SELECT {scope}{high}, {low}, true FROM {side} WHERE high_yes
               EXCEPT {}) AS withdrawn",
        yes_rows(names, &names.choices, "true")
    )
}

/// Returns an UPDATE that spends the yeses again that were spent in the rows $1 of a former side
/// table, which are given as text.
pub fn restore_spent(names: &ChoiceNames) -> String {
    format!(
        "UPDATE {0} AS s SET low_yes = CASE WHEN s.low_yes THEN f.low_yes IS NOT FALSE END,
                             high_yes = CASE WHEN s.high_yes THEN f.high_yes IS NOT FALSE END
         FROM unnest($1::{0}[]) AS f WHERE {1}",
        names.state,
        names.is_pair("f", &names.key)
    )
}

/// Returns an INSERT of the query `pairs` into the matches table, which skips existing matches.
pub fn insert_matches(names: &ChoiceNames, pairs: &str) -> String {
    let key = names.match_key.join(", ");
    format!(
        "INSERT INTO {} ({key}) {pairs} ON CONFLICT ({key}) DO NOTHING",
        names.matches
    )
}

/// Returns SQL that is true if the side table's row `s` is the pair of a yes `c` in `old_rows`, and
/// for each of its two people, SQL that is true if the choices have their yes.
///
/// A false flag does not prove a spent yes. It is also false in a row that a withdrawal has just
/// inserted, and after a withdrawal under a release before 0.14.0.
fn pair_of_old_row(names: &ChoiceNames) -> (String, [String; 2]) {
    let choice = &names.choice;
    let same = names
        .key
        .iter()
        .zip(&names.equal)
        .zip(names.key_of_choice());
    let same = same.map(|((column, equal), value)| format!(" AND s.{column} {equal} {value}"));

    let mut reversed = names.of_choices.clone();
    if let [.., chooser, target] = &mut reversed[..] {
        std::mem::swap(chooser, target);
    }
    let says_yes = [&names.of_choices, &reversed].map(|columns| {
        format!(
            "EXISTS (SELECT FROM {} AS y WHERE y.{choice} AND {} OFFSET 0)",
            names.choices,
            names.is_pair("y", columns)
        )
    });
    (format!("c.{choice}{}", same.collect::<String>()), says_yes)
}

/// Returns a query for the pairs of `old_rows` that have a false flag.
fn spent_pairs(names: &ChoiceNames) -> String {
    let (is_pair, _) = pair_of_old_row(names);
    format!(
        "SELECT true FROM {} AS s, old_rows AS c WHERE {is_pair} AND NOT (s.low_yes AND s.high_yes) LIMIT 1",
        names.state
    )
}

/// Returns an UPDATE that restores the yeses that a withdrawal has spent although their match still
/// exists. It needs a snapshot of its own, because the withdrawal may have waited for the
/// transaction that inserted the match.
fn keep_matched_yeses(names: &ChoiceNames) -> String {
    let (is_pair, [low, high]) = pair_of_old_row(names);
    format!(
        "UPDATE {} AS s SET low_yes = s.low_yes OR s.low_yes IS FALSE AND {low}, high_yes = s.high_yes OR s.high_yes IS FALSE AND {high}
         FROM old_rows AS c
         WHERE {is_pair} AND NOT (s.low_yes AND s.high_yes) AND EXISTS (SELECT FROM {} AS m WHERE {} OFFSET 0)",
        names.state,
        names.matches,
        names.is_pair("m", &names.match_key)
    )
}

/// Returns a DELETE of the side table's rows in which the choices in `old_rows` have withdrawn the
/// last yes, spent or not.
fn delete_empty_pairs(names: &ChoiceNames) -> String {
    let (is_pair, [low, high]) = pair_of_old_row(names);
    format!(
        "DELETE FROM {} AS s USING old_rows AS c
         WHERE {is_pair} AND (s.low_yes IS NULL OR NOT s.low_yes AND NOT {low}) AND (s.high_yes IS NULL OR NOT s.high_yes AND NOT {high})",
        names.state
    )
}

/// The prepared statements for one choices table, cached in each backend.
struct ChoiceStatements {
    tables: Vec<pg_sys::Oid>,
    matches: Option<pg_sys::Oid>,
    owner: pg_sys::Oid,
    /// The columns to copy when choices are buffered: the scope, the chooser, the target and the
    /// choice.
    reads: Vec<String>,
    truncate: String,
    /// The fast path for the usual request, an INSERT of exactly one choice.
    single: Option<SingleChoice>,
    /// True once a statement that includes the INSERT into the matches table has succeeded since
    /// the tables or privileges last changed. Until then the single-row fast path is not used. If
    /// the matches table is not writable, that path would fail only at the second yes, and so
    /// reveal the first.
    can_match: Cell<bool>,
    insert: Statement,
    update: Statement,
    delete: Statement,
    spent_pairs: Statement,
    keep_matched_yeses: Statement,
    delete_empty_pairs: Statement,
    /// Finds new rows in which people say yes to themselves, so that we can reject them. `None` if
    /// a CHECK on the matches table appears to do that already.
    self_choices: Option<Statement>,
    name: String,
}

impl Cacheable for ChoiceStatements {
    fn depends_on(&self, table: pg_sys::Oid) -> bool {
        self.tables.contains(&table)
    }
}

backend_state! {
    static BY_TRIGGER: &'static TriggerCache<ChoiceStatements> = TriggerCache::leak();
    static BY_TABLE: &'static TriggerCache<ChoiceStatements> = TriggerCache::leak();
}

/// Buffers changed choices until the outermost statement on the table ends. If an application's
/// trigger immediately withdraws a yes, the two changes then cancel out and create no match.
static CHOICE_BUFFER: RowBuffer = RowBuffer {
    engine: "mutual choice",
    drain: || {
        CHOICE_BUFFER
            .pending_keys()
            .into_iter()
            .for_each(apply_buffered)
    },
};

impl ChoiceStatements {
    fn of(choice: &MutualChoice, choices: &PgRelation) -> ChoiceStatements {
        let own = Table::existing(choices.oid());
        let found = choice.side(&own);
        let mut tables = vec![choices.oid()];
        tables.extend(found.as_ref().map(|side| side.oid));

        // If the side table is missing, use its expected name, so that the statements fail with
        // PostgreSQL's usual error.
        let beside = choice.side_name(&own).to_string();
        let state = found.as_ref().map_or(beside, |side| side.name.clone());
        let mut names = with_settings(&[SAFE_SEARCH_PATH], || {
            ChoiceNames::new(choice, choices, state)
        });
        for (column, number) in names.key.iter_mut().zip(1..) {
            if let Some(name) = found
                .as_ref()
                .and_then(|side| lookup::column_name(side.oid, number))
            {
                *column = quote_ident(&name);
            }
        }

        let said = yes_rows(&names, "new_rows", "true");
        let unsaid = yes_rows(&names, "old_rows", "false");
        let columns = names.of_choices.join(", ");
        // Ignore a yes that occurs equally often in the old and new rows, as after an UPDATE of an
        // unrelated column.
        let balance = "sum(CASE WHEN yes THEN 1 ELSE -1 END)";
        let changes = format!(
            "SELECT {columns}, {balance} > 0 AS yes FROM ({said} UNION ALL {unsaid}) AS changes
             GROUP BY {columns} HAVING {balance} <> 0"
        );

        let matches = names.matches_id;
        tables.extend(matches);
        let is_unchecked =
            matches.is_some_and(|matches| !has_strict_check(matches, &choice.low, &choice.high));
        let [a, b] = [&choice.chooser, &choice.target].map(|column| quote_ident(column));
        let self_choices = format!("{said} AND NOT {a} {0} {b} AND NOT {b} {0} {a}", names.less);

        let statement = |sql| Statement::new(sql, &[]).unpinned();
        let reads: Vec<_> = choice
            .choice_key()
            .chain([&choice.choice])
            .cloned()
            .collect();
        let read_columns: Vec<_> = reads
            .iter()
            .map(|name| catalog::column(choices, name))
            .collect();

        ChoiceStatements {
            tables,
            matches,
            owner: catalog::owner(choices),
            reads,
            truncate: format!("DELETE FROM {} WHERE true", names.state),
            single: SingleChoice::new(
                read_columns,
                found.map(|side| side.oid),
                &names.state,
                &names.key.join(", "),
                |pair| insert_matches(&names, pair),
            ),
            can_match: Cell::new(false),
            insert: statement(upsert(&names, &said)),
            update: statement(upsert(&names, &changes)),
            delete: statement(set_flags(&names, &unsaid)),
            spent_pairs: statement(spent_pairs(&names)),
            keep_matched_yeses: statement(keep_matched_yeses(&names)),
            delete_empty_pairs: statement(delete_empty_pairs(&names)),
            self_choices: is_unchecked.then(|| statement(self_choices)),
            name: names.choices,
        }
    }

    /// Keeps `lastval()` for every choice. That can wait for a lock, and a wait at the second yes
    /// alone would reveal the first.
    fn apply(&self, changes: &RowChanges) {
        match changes.new.as_ref().and(self.matches) {
            Some(matches) => {
                last_value::keep(FeatureWrite::Insert(matches), || self.write(changes))
            }
            None => self.write(changes),
        }
    }

    fn write(&self, changes: &RowChanges) {
        let rows = changes.count();
        if let (Some(single), Some(row), 1) = (&self.single, &changes.new, rows)
            && self.can_match.get()
        {
            // Lock the matches table even if this choice creates no match. A lock timeout that only
            // a second yes could cause would reveal the first.
            if let Some(matches) = self.matches {
                table_lock::lock_for_writing(matches);
            }
            let applied =
                RoleSwitch::unrestricted(self.owner).run(|| single.apply(row, self.matches));
            if applied.is_some() {
                return;
            }
        }

        let set_flags = match (&changes.old, &changes.new) {
            (None, _) => &self.insert,
            (Some(_), None) => &self.delete,
            (Some(_), Some(_)) => &self.update,
        };
        RoleSwitch::unrestricted(self.owner)
            .with_settings(SAFE_PATH)
            .run(|| {
                query::connect(|connection| {
                    if let Some(rows) = &changes.old {
                        rows.register(connection, "old_rows");
                    }
                    if let Some(rows) = &changes.new {
                        rows.register(connection, "new_rows");
                    }

                    if let (Some(find), Some(_)) = (&self.self_choices, &changes.new)
                        && connection.execute(find.sized(rows), &[]) > 0
                    {
                        error::raise(errors::same_person(&self.name));
                    }

                    // A DELETE of choices does not write the matches, and must not lock them.
                    let matches = changes.new.as_ref().and(self.matches);
                    writing_matches(matches, || connection.execute(set_flags.sized(rows), &[]));
                    if changes.old.is_some() {
                        self.finish_withdrawals(connection, rows);
                    }
                    if changes.new.is_some() {
                        self.can_match.set(true);
                    }
                });
            });
    }

    /// A withdrawal must succeed even if the matches table cannot be read. The other yes then stays
    /// spent.
    fn finish_withdrawals(&self, connection: &Connection, rows: i64) {
        let execute = |statement: &Statement| connection.execute(statement.sized(rows), &[]);
        if execute(&self.spent_pairs) > 0 {
            attempt_unless_locked(|| execute(&self.keep_matched_yeses)).ok();
        }
        execute(&self.delete_empty_pairs);
    }
}

/// Applies the buffered changes of a choices table. Repeats if that buffers more, as when a trigger
/// on the matches table writes choices.
fn apply_buffered(key: BufferKey) {
    let table = key.table;
    for round in 0.. {
        if !CHOICE_BUFFER.has_rows(table) {
            break;
        }
        row_buffer::require_progress(round, table);
        let changes = CHOICE_BUFFER.take(key);
        let new = || {
            let choice = store::read(table).unwrap_or_default();
            ChoiceStatements::of(&choice, &catalog::open(table))
        };
        let apply = || BY_TABLE.with(|cache| cache.get(table, new)).apply(&changes);
        if lookup::is_table(table) {
            open_statements::during(CHOICE_BUFFER.engine, &[table], apply);
        }
    }
}

pub fn maintain(trigger: &PgTrigger) {
    let identity = catalog::trigger_identity(trigger);
    let choices = &identity.relation;
    let engine = CHOICE_BUFFER.engine;
    // An UPDATE can insert a match too.
    if trigger.event().fired_by_insert() || trigger.event().fired_by_update() {
        last_value::start_keeping();
    }
    if open_statements::is_start(trigger) {
        return open_statements::start(engine, choices.oid(), trigger);
    }
    open_statements::end(engine, choices.oid(), trigger);

    let changes = RowChanges::of(trigger);
    let is_truncate = matches!(trigger.op(), Ok(PgTriggerOperation::Truncate));
    if changes.count() == 0 && !is_truncate && !CHOICE_BUFFER.has_rows(choices.oid()) {
        return;
    }

    let new = || {
        if !trigger.trigger_data().tg_newtable.is_null() {
            require_one_table(choices);
        }
        ChoiceStatements::of(&argument::of(trigger), choices)
    };
    let maintenance = BY_TRIGGER.with(|cache| cache.get(identity.oid, new));

    if is_truncate {
        // TRUNCATE also removes choices that the transaction's snapshot does not show, so empty the
        // side table under the latest snapshot.
        RoleSwitch::unrestricted(maintenance.owner)
            .with_settings(SAFE_PATH)
            .run(|| query::execute_on_latest(&maintenance.truncate, &[]));
        return;
    }

    let table = choices.oid();
    let key = BufferKey {
        table,
        target: table,
    };
    let is_last = !open_statements::is_open(engine, table);
    if !is_last || CHOICE_BUFFER.has_rows(table) {
        CHOICE_BUFFER.add_rows(key, &changes, &maintenance.reads);
    } else {
        open_statements::during(engine, &[table], || maintenance.apply(&changes));
    }

    if is_last {
        apply_buffered(key);
    }
    CHOICE_BUFFER.apply_at_commit();
}
