//! The fast path of a mutual choice for one inserted row, which is the usual request.
//!
//! If user 7 says yes to user 3, it sets the flag `high_yes` for the pair (3, 7) in the internal
//! side table. It does so without starting an executor where possible, and otherwise by an upsert.
//! If `low_yes` is already set, it inserts the match, and otherwise looks for an existing one. A
//! pair's key begins with its scope columns, such as an event.

use super::choice_sql::{ChoiceNames, insert_matches, matched_pairs};
use super::setup::writing_matches;
use crate::pg::catalog::{Column, columns, lookup};
use crate::pg::context::with_settings;
use crate::pg::direct::flag_upsert::{self, PairFlag};
use crate::pg::direct::key_probe;
use crate::pg::query::{self, Connection, Statement};
use crate::pg::role_switch::SAFE_PATH;
use crate::pg::rows::column_order::ColumnOrder;
use crate::pg::rows::row_set::RowSet;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::Oid;
use std::cmp::Ordering;

pub struct SingleChoice {
    /// The columns of the choices table, in this order: scope, chooser, target and choice.
    columns: Vec<Column>,
    order: ColumnOrder,
    /// The side table, if its key has the same built-in types as the choices. Only then can it be
    /// written without an executor, because no cast is needed.
    direct: Option<Oid>,
    /// The numbers of the matches table's columns for the scope and the two ids. `None` if one is
    /// missing.
    match_columns: Option<Vec<i16>>,
    of_lower: Chooser,
    of_higher: Chooser,
}

/// The statements for one of the two cases: the chooser has the pair's smaller id, or its larger
/// id.
struct Chooser {
    /// An upsert that sets the chooser's flag, and returns the other person's flag.
    say_yes: Statement,
    find_match: Statement,
    insert_match: Statement,
}

impl SingleChoice {
    /// Returns `None` if the types of chooser and target cannot be compared.
    pub fn new(
        columns: Vec<Column>,
        side_id: Option<Oid>,
        match_columns: Option<Vec<i16>>,
        names: &ChoiceNames,
    ) -> Option<SingleChoice> {
        let side = &names.state;
        let key = names.key.join(", ");
        let [scope @ .., chooser, target, _] = &columns[..] else {
            return None;
        };
        let types: Vec<_> = scope
            .iter()
            .chain([chooser, target])
            .map(|column| column.type_oid)
            .collect();

        let statements = |people: [usize; 2], own: &str, other: &str| {
            let places = (1..=scope.len()).chain(people.map(|place| scope.len() + place));
            let pair = places
                .map(|place| format!("${place}"))
                .collect::<Vec<_>>()
                .join(", ");
            let say_yes = format!(
                "INSERT INTO {side} ({key}, {own}) VALUES ({pair}, true) ON CONFLICT ({key}) DO UPDATE SET {own} = true RETURNING {other}"
            );
            let statement = |sql| Statement::new(sql, &types).unpinned();
            let pair = format!("VALUES ({pair})");
            Chooser {
                say_yes: statement(say_yes),
                find_match: statement(matched_pairs(names, &pair)),
                insert_match: statement(insert_matches(names, &pair)),
            }
        };

        Some(SingleChoice {
            order: ColumnOrder::of(chooser, target)?,
            direct: side_id.filter(|side| needs_no_cast(&columns[..types.len()], *side)),
            of_lower: statements([1, 2], "low_yes", "high_yes"),
            of_higher: statements([2, 1], "high_yes", "low_yes"),
            match_columns,
            columns,
        })
    }

    /// Returns `None` if the row's key or choice is NULL, if the chooser is the target, or if the
    /// pair has a match without two valid yeses. The caller then runs the general statements.
    pub fn apply(&self, row: &RowSet, matches: Option<Oid>) -> Option<()> {
        // Skip setting a safe search path if the side table can be written without an executor. The
        // key then has only built-in types, whose operators look up no names.
        let settings = if self.direct.is_some() {
            &[]
        } else {
            SAFE_PATH
        };
        with_settings(settings, || {
            row.with_first_row(&self.columns, |values| self.apply_values(values, matches))
        })
    }

    fn apply_values(&self, values: &[DatumWithOid], matches: Option<Oid>) -> Option<()> {
        let (choice, key) = values.split_last()?;
        let (scope, [chooser, target]) = key.split_last_chunk()?;
        if key.iter().any(|value| value.datum().is_none()) {
            return None;
        }

        let (statements, flag, people) = match self.order.compare(chooser, target)? {
            Ordering::Less => (&self.of_lower, PairFlag::Low, [chooser, target]),
            Ordering::Greater => (&self.of_higher, PairFlag::High, [target, chooser]),
            Ordering::Equal => return None,
        };

        // A newly inserted "no" changes no flag.
        if choice.datum()?.sans_lifetime().value() == 0 {
            return Some(());
        }

        let pair: Vec<_> = scope.iter().chain(people).collect();
        let mut other_flag = self
            .direct
            .and_then(|side| flag_upsert::set_flag(side, &pair, flag));
        // `set_flag` succeeds only under READ COMMITTED, which `is_absent` needs too.
        if other_flag == Some(false)
            && let (Some(matches), Some(columns)) = (matches, &self.match_columns)
            && key_probe::is_absent(matches, columns, &pair)
        {
            return Some(());
        }

        let finish_in_sql = |connection: &Connection| {
            if other_flag.is_none() {
                connection.for_each(&statements.say_yes, key, |row| other_flag = row.get(1));
            }
            if other_flag != Some(true) {
                return (connection.execute(&statements.find_match, key) == 0).then_some(());
            }
            writing_matches(matches, || {
                connection.execute(&statements.insert_match, key)
            });
            Some(())
        };
        with_settings(SAFE_PATH, || query::connect(finish_in_sql))
    }
}

/// Returns true if the choices' `key` and the side table's key have identical built-in types.
/// Chooser and target must also have one type, because either can be stored first.
fn needs_no_cast(key: &[Column], side: Oid) -> bool {
    let is_same = |a: &Column, b: &Column| {
        lookup::is_builtin(a.type_oid) && (a.type_oid, a.type_mod) == (b.type_oid, b.type_mod)
    };
    matches!(key, [.., chooser, target] if is_same(chooser, target))
        && key
            .iter()
            .zip(&columns::all(side))
            .all(|(a, b)| is_same(a, b))
}
