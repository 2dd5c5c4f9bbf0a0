//! Generates the SQL of a mutual choice, whose side table and flags [`super::choice_rows`] explains.
//! In the SQL, `s` is a row of the side table, `c` a changed choice and `m` a match.

use super::spec::MutualChoice;
use crate::attachment::table::Table;
use crate::pg::OpenRelation;
use crate::pg::catalog::{self, operators, qualified_name, quote_ident};
use pgrx::pg_sys;

/// The tables, columns and operators of a mutual choice, quoted for use in SQL.
pub struct ChoiceNames {
    pub choices: String,
    /// The side table's qualified name.
    pub state: String,
    pub matches: String,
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
    pub less: String,
}

impl ChoiceNames {
    pub fn new(choice: &MutualChoice, choices: &OpenRelation, state: String) -> ChoiceNames {
        let columns = choice.choice_key();
        let types: Vec<_> = columns
            .clone()
            .map(|column| catalog::column(choices, column).type_oid)
            .collect();
        let key: Vec<_> = choice
            .match_key()
            .map(|column| quote_ident(column))
            .collect();
        let matches = choice.matches_name(&Table::existing(choices.oid()));
        let equal = types.iter().map(|oid| operators::equal(*oid, *oid));

        ChoiceNames {
            choices: qualified_name(choices),
            state,
            matches: matches.to_string(),
            matches_id: matches.find_table(),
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
        self.has_key(columns.iter().map(|column| format!("{alias}.{column}")))
    }

    fn has_key(&self, values: impl IntoIterator<Item = String>) -> String {
        let terms = values.into_iter().zip(&self.equal).zip(&self.key);
        let terms = terms.map(|((value, equal), key)| format!("{value} {equal} s.{key}"));
        terms.collect::<Vec<_>>().join(" AND ")
    }

    /// Returns a condition that the pair `s` has a match.
    fn has_match(&self) -> String {
        let is_pair = self.is_pair("m", &self.match_key);
        format!(
            "EXISTS (SELECT FROM {} AS m WHERE {is_pair} OFFSET 0)",
            self.matches
        )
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

/// Returns a query for those pairs in the query `pairs` that have no match.
pub fn unmatched_pairs(names: &ChoiceNames, pairs: &str) -> String {
    format!(
        "{pairs} EXCEPT SELECT {} FROM {}",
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

/// Returns a query for the keys, as text, of those pairs in the query `pairs` that have a match.
pub fn matched_pairs(names: &ChoiceNames, pairs: &str) -> String {
    let key = names.key.join(", ");
    format!(
        "SELECT ROW(s.*)::text FROM ({pairs}) AS s ({key}) WHERE {}",
        names.has_match()
    )
}

/// Returns, for each of the two people of the pair `s`, SQL that is true if the choices have their
/// yes.
///
/// A false flag does not prove a spent yes. It is also false in a row that a withdrawal has just
/// inserted, and after a withdrawal under a release before 0.14.0.
fn says_yes(names: &ChoiceNames) -> [String; 2] {
    let mut reversed = names.of_choices.clone();
    if let [.., chooser, target] = &mut reversed[..] {
        std::mem::swap(chooser, target);
    }
    [&names.of_choices, &reversed].map(|columns| {
        format!(
            "EXISTS (SELECT FROM {} AS y WHERE y.{} AND {} OFFSET 0)",
            names.choices,
            names.choice,
            names.is_pair("y", columns)
        )
    })
}

/// Returns an UPDATE that makes the yeses valid again in the pairs of the query `source` that have a
/// match. For a withdrawal, it is enough that the pair is among the [`matched_pairs`] in $1.
///
/// It needs a snapshot of its own, because a withdrawal may have waited for the transaction that
/// inserted the match.
pub fn keep_matched_yeses(names: &ChoiceNames, source: &str) -> String {
    let [low, high] = says_yes(names);
    let pair = names.key_of_choice();
    format!(
        "UPDATE {} AS s SET low_yes = s.low_yes OR s.low_yes IS FALSE AND {low}, high_yes = s.high_yes OR s.high_yes IS FALSE AND {high}
         FROM ({source}) AS c WHERE {} AND (s.low_yes AND s.high_yes) IS NOT TRUE
          AND ({} OR NOT c.yes AND ROW({})::text IN (SELECT unnest($1)))",
        names.state,
        names.has_key(pair.clone()),
        names.has_match(),
        pair.join(", ")
    )
}

/// Returns an UPDATE that spends the only yes of each pair in the query `source` that has a match.
/// `x <> x` is false, and keeps the NULL of a person without a yes.
pub fn spend_single_yeses(names: &ChoiceNames, source: &str) -> String {
    format!(
        "UPDATE {} AS s SET low_yes = s.low_yes <> s.low_yes, high_yes = s.high_yes <> s.high_yes
         FROM ({source}) AS c WHERE {} AND (s.low_yes IS TRUE) <> (s.high_yes IS TRUE) AND {}",
        names.state,
        names.has_key(names.key_of_choice()),
        names.has_match()
    )
}

/// Returns a DELETE of the side table's rows in which the choices in the query `source` have
/// withdrawn the last yes, spent or not.
pub fn delete_empty_pairs(names: &ChoiceNames, source: &str) -> String {
    let [low, high] = says_yes(names);
    format!(
        "DELETE FROM {} AS s USING ({source}) AS c
         WHERE {} AND (s.low_yes IS NULL OR NOT s.low_yes AND NOT {low}) AND (s.high_yes IS NULL OR NOT s.high_yes AND NOT {high})",
        names.state,
        names.has_key(names.key_of_choice())
    )
}
