//! Applies one inserted choice, which is the usual request. Its values become the arguments of a plain upsert, and only the
//! second yes of a pair starts a statement on the matches.

use crate::pg::catalog::Column;
use crate::pg::rows::column_order::ColumnOrder;
use crate::pg::rows::row_set::RowSet;
use crate::pg::statement::Statement;
use pgrx::spi::SpiClient;
use std::cmp::Ordering;

pub struct SingleChoice {
    /// The scope, the chooser, the target and the choice.
    columns: Vec<Column>,
    order: ColumnOrder,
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
                say_yes: Statement::new(say_yes, &types),
                insert_match: Statement::new(insert_matches(&format!("VALUES ({pair})")), &types),
            }
        };
        Some(SingleChoice {
            order: ColumnOrder::of(chooser, target)?,
            of_lower: statements([1, 2], "low_yes", "high_yes"),
            of_higher: statements([2, 1], "high_yes", "low_yes"),
            columns,
        })
    }

    /// Returns `None` and writes nothing if the row has a NULL, or names one person twice.
    pub fn apply(&self, client: &mut SpiClient, row: &RowSet) -> Option<()> {
        row.with_first_row(&self.columns, |values| {
            let (choice, key) = values.split_last()?;
            let [chooser, target] = key.last_chunk()?;
            key.iter()
                .all(|value| value.datum().is_some())
                .then_some(())?;
            let statements = match self.order.compare(chooser, target)? {
                Ordering::Less => &self.of_lower,
                Ordering::Greater => &self.of_higher,
                Ordering::Equal => return None,
            };
            let mut is_mutual = false;
            if choice.datum()?.sans_lifetime().value() != 0 {
                statements
                    .say_yes
                    .each(client, key, |other| is_mutual = other.value(1));
            }
            if is_mutual {
                statements.insert_match.execute(client, key);
            }
            Some(())
        })
    }
}
