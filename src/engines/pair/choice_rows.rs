//! The triggers of a mutual choice.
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
//! If 7 withdraws in the transaction that deletes the match, the yes of 3 stays valid, whichever
//! statement comes first. The matches table has no trigger that could report a later deletion. So
//! if a transaction commits with a match and only one yes, that yes is spent in advance. A later
//! change of the pair's choices makes it valid again while the match exists.
//!
//! The second person to choose waits for the lock on the pair's row, and then sees both flags. A
//! statement locks its pairs in key order, so that two statements do not deadlock.

use super::choice_sql::{self, ChoiceNames, yes_rows};
use super::setup::{has_strict_check, require_one_table, writing_matches};
use super::single_choice::SingleChoice;
use super::spec::MutualChoice;
use crate::attachment::table::Table;
use crate::attachment::{argument, store};
use crate::error::{self, pair as errors};
use crate::pg::OpenRelation;
use crate::pg::catalog::lookup;
use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use crate::pg::catalog::{self, quote_ident};
use crate::pg::context::{SAFE_SEARCH_PATH, with_settings};
use crate::pg::last_value::{self, FeatureWrite};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::snapshot::{Snapshot, WriteMark};
use crate::pg::query::{self, Connection, Statement};
use crate::pg::role_switch::{RoleSwitch, SAFE_PATH};
use crate::pg::rows::row_set::RowChanges;
use crate::pg::transaction::row_buffer::{self, BufferKey, RowBuffer};
use crate::pg::transaction::subtransaction::attempt_unless_locked;
use crate::pg::transaction::{deferred, open_statements, table_lock};
use pgrx::prelude::*;
use std::cell::Cell;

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
    insert: ChangeStatements,
    update: ChangeStatements,
    delete: ChangeStatements,
    matched_pairs: Statement,
    spend_single_yeses: Statement,
    delete_empty_pairs: Statement,
    /// Finds new rows in which people say yes to themselves, so that we can reject them. `None` if
    /// a CHECK on the matches table appears to do that already.
    self_choices: Option<Statement>,
    name: String,
}

/// The statements for one kind of write to the choices, such as an INSERT.
struct ChangeStatements {
    set_flags: Statement,
    keep_matched_yeses: Statement,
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

/// Buffers the changed choices of pairs that have a match, until the commit.
static MATCHED_BUFFER: RowBuffer = RowBuffer {
    engine: "mutual match",
    drain: judge_matched_pairs,
};

impl ChoiceStatements {
    /// Calls `work` with the statements of a choices table, unless that has lost the feature.
    fn with_table(table: pg_sys::Oid, work: impl FnOnce(&ChoiceStatements)) {
        if let Some(choice) = store::read(table) {
            let new = || ChoiceStatements::of(&choice, &catalog::open(table));
            work(&BY_TABLE.with(|cache| cache.get(table, new)));
        }
    }

    fn of(choice: &MutualChoice, choices: &OpenRelation) -> ChoiceStatements {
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
        let of_change = |set_flags: fn(&ChoiceNames, &str) -> String, source| {
            let keep = choice_sql::keep_matched_yeses(&names, source);
            ChangeStatements {
                set_flags: statement(set_flags(&names, source)),
                keep_matched_yeses: Statement::new(keep, &[pg_sys::TEXTARRAYOID]).unpinned(),
            }
        };
        let old_pairs = format!(
            "SELECT {} FROM ({unsaid}) AS c",
            names.key_of_choice().join(", ")
        );
        let reads: Vec<_> = choice
            .choice_key()
            .chain([&choice.choice])
            .cloned()
            .collect();
        let read_columns: Vec<_> = reads
            .iter()
            .map(|name| catalog::column(choices, name))
            .collect();

        let match_columns = choice
            .match_key()
            .map(|name| lookup::column_number(matches?, name))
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
                match_columns,
                &names,
            ),
            can_match: Cell::new(false),
            insert: of_change(choice_sql::upsert, &said),
            update: of_change(choice_sql::upsert, &changes),
            delete: of_change(choice_sql::set_flags, &unsaid),
            matched_pairs: statement(choice_sql::matched_pairs(&names, &old_pairs)),
            spend_single_yeses: statement(choice_sql::spend_single_yeses(&names, &unsaid)),
            delete_empty_pairs: statement(choice_sql::delete_empty_pairs(&names, &unsaid)),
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

        let statements = match (&changes.old, &changes.new) {
            (None, _) => &self.insert,
            (Some(_), None) => &self.delete,
            (Some(_), Some(_)) => &self.update,
        };
        let mut has_match = false;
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
                    let set_flags = statements.set_flags.sized(rows);
                    writing_matches(matches, || connection.execute(set_flags, &[]));
                    // A withdrawal must succeed even if the matches table cannot be read. The other
                    // yes then stays spent.
                    let keep = || self.keep_matched_yeses(connection, statements, changes);
                    has_match = attempt_unless_locked(keep) == Ok(true);
                    if changes.old.is_some() {
                        connection.execute(self.delete_empty_pairs.sized(rows), &[]);
                    }
                    if changes.new.is_some() {
                        self.can_match.set(true);
                    }
                });
            });

        if has_match && deferred::is_possible() {
            let table = self.tables[0];
            let key = BufferKey {
                table,
                target: table,
            };
            MATCHED_BUFFER.add_rows(key, changes, &self.reads);
            MATCHED_BUFFER.apply_at_commit();
        } else if has_match {
            self.spend_single_yeses(changes);
        }
    }

    /// Returns true if a changed pair lacks a yes and has a match, or had one that this transaction
    /// has deleted.
    fn keep_matched_yeses(
        &self,
        connection: &Connection,
        statements: &ChangeStatements,
        changes: &RowChanges,
    ) -> bool {
        let rows = changes.count();
        let mut matched = Vec::<String>::new();
        if changes.old.is_some() {
            let query = self.matched_pairs.sized(rows);
            let read = || connection.for_each(query, &[], |row| matched.push(row.value(1)));
            Snapshot::New.run(|| WriteMark::TRANSACTION_START.hiding_later_writes(read));
        }
        connection.execute(statements.keep_matched_yeses.sized(rows), &[matched.into()]) > 0
    }

    /// Does nothing if a migration has removed the matches table or the side table.
    fn spend_single_yeses(&self, changes: &RowChanges) {
        for rows in changes.old.iter().chain(&changes.new) {
            let spend = |connection: &Connection| {
                rows.register(connection, "old_rows");
                connection.execute(self.spend_single_yeses.sized(rows.count()), &[])
            };
            attempt_unless_locked(|| as_owner(self.owner, || query::connect(spend))).ok();
        }
    }
}

/// Spends the only yes of each pair whose choices the transaction has changed, if its match still
/// exists.
pub fn judge_matched_pairs() {
    while let Some(key) = MATCHED_BUFFER.pending_keys().pop() {
        let changes = MATCHED_BUFFER.take(key);
        ChoiceStatements::with_table(key.table, |own| own.spend_single_yeses(&changes));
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
        let apply = || ChoiceStatements::with_table(table, |own| own.apply(&changes));
        open_statements::during(CHOICE_BUFFER.engine, &[table], apply);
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
