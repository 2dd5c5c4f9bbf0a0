//! The work of the triggers of a mutual choice. Each pair has one row in the side table, with a flag for each of the
//! two people. The second to choose waits for that row's lock and then sees both flags. A statement about many pairs
//! locks them in order, so that two such statements do not deadlock.

use super::setup::require_one_table;
use super::spec::MutualChoice;
use crate::attachment::argument;
use crate::pg::catalog::{self, qualified_name, quote_ident};
use crate::pg::context::{SAFE_SEARCH_PATH, as_role, with_settings};
use crate::pg::statement::Statement;
use crate::pg::transition_tables::{count_rows, with_transition_tables};
use crate::pg::trigger_cache::{Registry, Remembered};
use crate::pg::{lookup, operators, side_table};
use pgrx::PgRelation;
use pgrx::prelude::*;
use std::slice;

/// The names of a mutual choice, as SQL writes them.
pub struct Names {
    pub choices: String,
    pub state: String,
    matches: String,
    choice: String,
    /// The columns of a pair in the side table: the scope, then the two people.
    pub key: Vec<String>,
    /// The same columns in the matches. They differ after a rename.
    match_key: Vec<String>,
    /// The columns of the choices that they are made of.
    pub of_choices: Vec<String>,
    /// The operators that compare the key.
    equal: Vec<String>,
    less: String,
}

impl Names {
    pub fn new(choice: &MutualChoice, choices: &PgRelation, state: String) -> Names {
        let columns = choice.choice_key();
        let types: Vec<_> = columns
            .clone()
            .map(|column| catalog::column(choices, column).type_oid)
            .collect();
        let key = Vec::from_iter(choice.match_key().map(|column| quote_ident(column)));
        let schema = choice.schema.as_deref().unwrap_or(choices.namespace());
        let equal = types.iter().map(|oid| operators::equal(*oid, *oid));
        Names {
            choices: qualified_name(choices),
            state,
            matches: format!("{}.{}", quote_ident(schema), quote_ident(&choice.matches)),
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

    /// Returns the key of the pair of row `c` of the choices: the scope, then the two people, the lower first.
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
}

/// The choices among `rows` that are a yes, each with whether it counts from now on.
pub fn source(names: &Names, rows: &str, yes: &str) -> String {
    let columns = names.of_choices.join(", ");
    format!(
        "SELECT {columns}, {yes} AS yes FROM {rows} WHERE {}",
        names.choice
    )
}

/// Sets the flags that `source` says, and writes the matches that result. As this is one statement, the first yes fails
/// as the second would if a match cannot be written: an error never tells what the other person chose.
pub fn upsert(names: &Names, source: &str, is_one: bool) -> String {
    let (key, match_key) = (names.key.join(", "), names.match_key.join(", "));
    format!(
        "WITH told AS ({} RETURNING *)
         INSERT INTO {} ({match_key}) SELECT {key} FROM told WHERE low_yes AND high_yes ON CONFLICT ({match_key}) DO NOTHING",
        set_flags(names, source, is_one),
        names.matches,
    )
}

/// A flag that `source` says nothing about is NULL there, and stays. One row needs neither groups nor an order.
/// A person who chooses themself sets both flags, and the CHECK of the matches refuses that pair.
pub fn set_flags(names: &Names, source: &str, is_one: bool) -> String {
    let (state, less, key) = (&names.state, &names.less, names.key.join(", "));
    let pair = names.key_of_choice();
    let places: Vec<_> = (1..=pair.len()).map(|place| place.to_string()).collect();
    let places = places.join(", ");
    let [.., chooser, target] = &names.of_choices[..] else {
        return String::new();
    };
    let (flag, order) = match is_one {
        true => ("", String::new()),
        false => ("bool_or", format!("GROUP BY {places} ORDER BY {places}")),
    };
    format!(
        "INSERT INTO {state} AS s ({key}, low_yes, high_yes)
         SELECT {}, {flag}(CASE WHEN NOT c.{target} {less} c.{chooser} THEN c.yes END),
                {flag}(CASE WHEN NOT c.{chooser} {less} c.{target} THEN c.yes END)
         FROM ({source}) AS c {order}
         ON CONFLICT ({key}) DO UPDATE SET low_yes = coalesce(excluded.low_yes, s.low_yes),
                                           high_yes = coalesce(excluded.high_yes, s.high_yes)",
        pair.join(", "),
    )
}

/// Deletes the rows of pairs in which no one says yes any more.
fn forget(names: &Names) -> String {
    let pair = names.key_of_choice();
    let same = names.key.iter().zip(&names.equal).zip(pair);
    let same: Vec<_> = same
        .map(|((column, equal), value)| format!("s.{column} {equal} {value}"))
        .collect();
    format!(
        "DELETE FROM {} AS s USING old_rows AS c
         WHERE c.{} AND {} AND s.low_yes IS NOT TRUE AND s.high_yes IS NOT TRUE",
        names.state,
        names.choice,
        same.join(" AND ")
    )
}

/// The statements of one trigger.
struct Maintenance {
    tables: Vec<pg_sys::Oid>,
    owner: pg_sys::Oid,
    statements: Vec<Statement>,
    /// Takes the place of the others if one row was inserted, as most often.
    for_one: Option<Statement>,
}

impl Remembered for Maintenance {
    fn depends_on(&self, table: pg_sys::Oid) -> bool {
        self.tables.contains(&table)
    }
}

thread_local! {
    static CACHE: &'static Registry<Maintenance> = Registry::leak();
}

impl Maintenance {
    fn of(trigger: &PgTrigger, choices: &PgRelation) -> Maintenance {
        let (name, table) = (trigger.name().unwrap_or_default(), qualified_name(choices));
        let choice: MutualChoice =
            argument::read(name, &table, &trigger.extra_args().unwrap_or_default());
        let [side] = &choice.side_tables;
        let found = side_table::find(choices.oid(), side);
        let mut tables = vec![choices.oid()];
        tables.extend(found.as_ref().map(|side| side.oid));
        // PostgreSQL itself says that a missing table does not exist.
        let beside = format!("{}.{}", quote_ident(choices.namespace()), quote_ident(side));
        let mut names = Names::new(
            &choice,
            choices,
            found.as_ref().map_or(beside, |side| side.name.clone()),
        );
        for (column, number) in names.key.iter_mut().zip(1..) {
            if let Some(name) = found
                .as_ref()
                .and_then(|side| lookup::column_name(side.oid, number))
            {
                *column = quote_ident(&name);
            }
        }
        let data = trigger.trigger_data();
        let (has_old, has_new) = (!data.tg_oldtable.is_null(), !data.tg_newtable.is_null());
        let said = source(&names, "new_rows", "true");
        let unsaid = source(&names, "old_rows", "false");
        let for_one = (has_new && !has_old).then(|| upsert(&names, &said, true));
        let statements = match (has_old, has_new) {
            (false, false) => vec![format!("DELETE FROM {} WHERE true", names.state)],
            (false, true) => {
                require_one_table(choices);
                vec![upsert(&names, &said, false)]
            }
            (true, false) => vec![set_flags(&names, &unsaid, false), forget(&names)],
            (true, true) => {
                require_one_table(choices);
                let columns = names.of_choices.join(", ");
                // A yes before and after the statement is no change.
                let changes = format!(
                    "SELECT {columns}, bool_or(yes) AS yes FROM ({said} UNION ALL {unsaid}) AS changes
                     GROUP BY {columns} HAVING count(*) = 1"
                );
                vec![upsert(&names, &changes, false), forget(&names)]
            }
        };
        Maintenance {
            tables,
            owner: catalog::owner(choices),
            statements: statements
                .into_iter()
                .map(|sql| Statement::new(sql, &[]))
                .collect(),
            for_one: for_one.map(|sql| Statement::new(sql, &[])),
        }
    }
}

pub fn maintain(trigger: &PgTrigger) {
    let rows = count_rows(trigger);
    if rows == 0 && !matches!(trigger.op(), Ok(PgTriggerOperation::Truncate)) {
        return;
    }
    let identity = catalog::trigger_identity(trigger);
    let choices = &identity.relation;
    let maintenance = CACHE.with(|cache| {
        cache.get(identity.oid, || {
            with_settings(&[SAFE_SEARCH_PATH], || Maintenance::of(trigger, choices))
        })
    });
    let for_one = maintenance.for_one.as_ref().filter(|_| rows == 1);
    let statements = for_one.map_or(&maintenance.statements[..], slice::from_ref);
    as_role(maintenance.owner, || {
        with_settings(&[SAFE_SEARCH_PATH], || {
            with_transition_tables(trigger, |client| {
                for statement in statements {
                    statement.execute_sized(client, rows);
                }
            });
        });
    });
}
