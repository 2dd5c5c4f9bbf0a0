//! Applies one inserted choice, which is the usual request. The side table is written without an executor where possible,
//! and otherwise by a plain upsert. Only the second yes of a pair starts a statement on the matches.

use super::setup::writing_matches;
use crate::pg::catalog::{Column, columns, lookup};
use crate::pg::context::with_settings;
use crate::pg::direct::flag_upsert::{self, PairFlag};
use crate::pg::query::{self, Connection, Statement};
use crate::pg::role_switch::SAFE_PATH;
use crate::pg::rows::column_order::ColumnOrder;
use crate::pg::rows::row_set::RowSet;
use pgrx::datum::DatumWithOid;
use pgrx::pg_sys::Oid;
use std::cmp::Ordering;

pub struct SingleChoice {
    /// The scope, the chooser, the target and the choice.
    columns: Vec<Column>,
    order: ColumnOrder,
    /// The side table, if it can store the values of a choice as they are.
    direct: Option<Oid>,
    of_lower: Chooser,
    of_higher: Chooser,
}

/// The statements for a chooser on one side of the pair.
struct Chooser {
    /// Returns the other person's flag.
    say_yes: Statement,
    insert_match: Statement,
}

impl SingleChoice {
    /// `side` and `key` name the side table and its key. `insert_matches` makes the statement for a query of pairs.
    pub fn new(
        columns: Vec<Column>,
        side_id: Option<Oid>,
        side: &str,
        key: &str,
        insert_matches: impl Fn(&str) -> String,
    ) -> Option<SingleChoice> {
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
            Chooser {
                say_yes: Statement::new(say_yes, &types).unpinned(),
                insert_match: Statement::new(insert_matches(&format!("VALUES ({pair})")), &types)
                    .unpinned(),
            }
        };
        Some(SingleChoice {
            order: ColumnOrder::of(chooser, target)?,
            direct: side_id.filter(|side| needs_no_cast(&columns[..types.len()], *side)),
            of_lower: statements([1, 2], "low_yes", "high_yes"),
            of_higher: statements([2, 1], "high_yes", "low_yes"),
            columns,
        })
    }

    /// Returns `None` and writes nothing if the row has a NULL, or names one person twice.
    pub fn apply(&self, row: &RowSet, matches: Option<Oid>) -> Option<()> {
        // The operators of built-in types look up no name, so they need no safe search path.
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
        if choice.datum()?.sans_lifetime().value() == 0 {
            return Some(());
        }
        let pair: Vec<_> = scope.iter().chain(people).collect();
        let mut other_flag = self
            .direct
            .and_then(|side| flag_upsert::set_flag(side, &pair, flag));
        if other_flag == Some(false) {
            return Some(());
        }
        let finish_in_sql = |connection: &Connection| {
            if other_flag.is_none() {
                connection.for_each(&statements.say_yes, key, |row| other_flag = row.get(1));
            }
            if other_flag == Some(true) {
                writing_matches(matches, || {
                    connection.execute(&statements.insert_match, key)
                });
            }
        };
        with_settings(SAFE_PATH, || query::connect(finish_in_sql));
        Some(())
    }
}

/// Checks whether the key of the choices and that of the side table have the same built-in types, in either order of the people.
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
