//! Follows the person's id from the subject of a view to the columns of its tables.
//!
//! ```sql
//! SELECT u.id, sum(i.price) FROM users u
//! JOIN orders o ON o.user_id = u.id JOIN items i ON i.order_id = o.id GROUP BY u.id
//! ```
//!
//! To compute the row of user 7, it is enough to read the rows with 7 in `u.id` and `o.user_id`, so
//! these columns are *tied* to the person. `i.order_id` is tied through a *link*: only the items of
//! the orders of user 7 matter, and `orders.id` is unique. Foreign keys prove nothing here, because
//! `bans.moderator_id` references `users` too.

use crate::attachment::table::Table;
use crate::pg::catalog::{columns, constraints, lookup};
use crate::pg::trees::view_query::{
    Join, Relation, RelationColumn, RelationId, RowLimit, Select, Term, ViewQuery, reader,
};
use pgrx::pg_sys::Oid;
use std::collections::{BTreeMap, BTreeSet};

/// What a column must contain in the rows that can affect a person, unless an outer join makes it
/// NULL.
#[derive(Clone, Copy, PartialEq)]
pub enum TiedValue {
    PersonId,
    /// The `key` of a row of `table` that has the person's id in the column `person`.
    LinkKey {
        table: Oid,
        key: i16,
        person: i16,
    },
}

pub struct Ties<'a> {
    pub query: &'a ViewQuery,
    columns: BTreeMap<RelationColumn, TiedValue>,
    /// For each relation, the sets of columns that identify at most one of its rows.
    unique_keys: Vec<Vec<Vec<i16>>>,
    /// The relations on the side of an outer join that may be missing.
    optional: BTreeSet<RelationId>,
    /// The tables that contribute the same row to all of a person's joined rows, as `users` and
    /// their `teams` do.
    single: BTreeSet<RelationId>,
    has_changed: bool,
}

impl<'a> Ties<'a> {
    pub fn of(query: &'a ViewQuery, subject: i16, without_index: Option<Oid>) -> Ties<'a> {
        let keys_of = |relation| unique_keys(relation, without_index);
        let mut ties = Ties {
            query,
            columns: BTreeMap::new(),
            unique_keys: query.relations.iter().map(keys_of).collect(),
            optional: BTreeSet::new(),
            single: BTreeSet::new(),
            has_changed: false,
        };
        for relation in &query.relations {
            if let Relation::Select(select) = relation {
                let optional = select.from.optional.iter();
                ties.optional.extend(optional.flat_map(Join::all_relations));
            }
        }

        ties.add(ViewQuery::ROOT, subject, TiedValue::PersonId);
        while std::mem::take(&mut ties.has_changed) {
            pgrx::check_for_interrupts();
            for (id, relation) in query.relations.iter().enumerate() {
                ties.spread(id, relation);
            }
        }
        ties
    }

    pub fn of_relation(&self, relation: RelationId) -> Vec<(i16, TiedValue)> {
        let [first, last] = [1, i16::MAX].map(|number| RelationColumn { relation, number });
        let own = self.columns.range(first..=last);
        own.map(|(column, value)| (column.number, *value)).collect()
    }

    /// Records that a column is tied. If it is tied both directly and through a link, the direct
    /// tie is kept, because the person can then be identified without a query on the link's table.
    fn add(&mut self, relation: RelationId, number: i16, value: TiedValue) {
        let column = RelationColumn { relation, number };
        let is_better = |known: &TiedValue| value == TiedValue::PersonId && *known != value;
        if self.columns.get(&column).is_none_or(is_better) {
            self.columns.insert(column, value);
            self.has_changed = true;
        }
    }

    fn spread(&mut self, id: RelationId, relation: &Relation) {
        match relation {
            Relation::Table(_) => (),
            Relation::Computed(term) => self.spread_in_term(term),
            Relation::SetOperation { branches, .. } => {
                for (number, value) in self.of_relation(id) {
                    for branch in branches {
                        self.add(*branch, number, value);
                    }
                }
            }
            Relation::Select(select) => {
                for (number, value) in self.of_relation(id) {
                    if let Some(input) = copied_input(select, number)
                        && keeps_apart(select, input)
                    {
                        self.add(input.relation, input.number, value);
                    }
                }
                self.spread_in_join(select, &select.from);
                for output in &select.outputs {
                    self.spread_in_term(&output.term);
                }
                self.spread_in_term(&select.other_clauses);
            }
        }
    }

    fn spread_in_join(&mut self, select: &Select, join: &Join) {
        // The condition of a LEFT JOIN removes no row of its left side, and so ties none.
        let restricted = join.all_relations();
        for condition in &join.conditions {
            match condition {
                Term::Equal {
                    compares_ids: true, ..
                } => {
                    for (known, other) in condition.equated() {
                        let known = match known {
                            Term::Subquery(query) => Some(first_output(*query)),
                            _ => known.column(),
                        };
                        if let (Some(known), Some(other)) = (known, other.column()) {
                            self.spread_to_column(known, other, &restricted);
                        }
                    }
                    self.spread_in_term(condition);
                }
                // NULL and false both remove the row here, so a NULL in the subquery is harmless.
                Term::In { id, query } => {
                    self.spread_to_subquery(*id, *query);
                    self.spread_to_column(first_output(*query), *id, &restricted);
                }
                _ => self.spread_in_term(condition),
            }
        }

        for relation in &join.relations {
            if self.is_single(select, join, *relation) {
                self.has_changed |= self.single.insert(*relation);
            }
        }
        for optional in &join.optional {
            self.spread_in_join(select, optional);
        }
    }

    /// `id NOT IN (SELECT user_id FROM bans)` ties `bans` only if neither side can be NULL. One ban
    /// without a user would change the result for everybody.
    fn spread_in_term(&mut self, term: &Term) {
        if let Term::In { id, query } = term {
            let found = first_output(*query);
            let is_tied = self.columns.contains_key(id) && !self.optional.contains(&id.relation);
            if (is_tied || self.is_never_null(*id)) && self.is_never_null(found) {
                self.spread_to_subquery(*id, *query);
            }
        }
        for operand in term.operands() {
            self.spread_in_term(operand);
        }
    }

    /// Ties `other`, which must equal `known`, if it belongs to one of the `restricted` relations.
    fn spread_to_column(
        &mut self,
        known: RelationColumn,
        other: RelationColumn,
        restricted: &[RelationId],
    ) {
        if let Some(value) = self.value_of(known)
            && restricted.contains(&other.relation)
        {
            self.add(other.relation, other.number, value);
        }
    }

    fn spread_to_subquery(&mut self, id: RelationColumn, query: RelationId) {
        if let Some(value) = self.value_of(id) {
            self.add(query, 1, value);
        }
    }

    fn is_never_null(&self, column: RelationColumn) -> bool {
        if self.optional.contains(&column.relation) {
            return false;
        }
        match &self.query.relations[column.relation] {
            Relation::Table(table) => columns::all(*table)
                .iter()
                .any(|one| one.number == column.number && constraints::has_no_nulls(*table, one)),
            Relation::Select(select) => {
                !select.has_grouping_sets
                    && copied_input(select, column.number)
                        .is_some_and(|input| self.is_never_null(input))
            }
            Relation::SetOperation { branches, .. } => branches
                .iter()
                .all(|&relation| self.is_never_null(RelationColumn { relation, ..column })),
            Relation::Computed(_) => false,
        }
    }

    /// Returns the tie that a column passes on to the columns that equal it.
    fn value_of(&self, column: RelationColumn) -> Option<TiedValue> {
        let own = self.columns.get(&column).copied();
        if own == Some(TiedValue::PersonId) {
            return own;
        }
        self.link_through(column).or(own)
    }

    /// Checks whether the column is a unique key of a table row that also has the person's id.
    fn link_through(&self, column: RelationColumn) -> Option<TiedValue> {
        let (table, key) = self.query.origin(column)?;
        if !self.unique_keys[key.relation].contains(&vec![key.number]) {
            return None;
        }
        let mut tied = self.of_relation(key.relation).into_iter();
        let (person, _) = tied.find(|(_, value)| *value == TiedValue::PersonId)?;
        Some(TiedValue::LinkKey {
            table,
            key: key.number,
            person,
        })
    }

    fn is_single(&self, select: &Select, join: &Join, relation: RelationId) -> bool {
        let is_fixed = |term: &Term| self.is_fixed(select, term);
        // `LEFT JOIN teams ON teams.id = users.team_id AND orders.total > 100` finds the team for
        // some of a user's orders, and NULL for the others. So the table of an outer join is single
        // only if all of the join's conditions are the same for all of the person's rows.
        let always_matches = || {
            let is_given = |term: &Term| self.is_fixed_besides(select, term, Some(relation));
            !join.is_full && join.relations.len() == 1 && join.conditions.iter().all(is_given)
        };
        let is_required = !self.optional.contains(&relation);
        let is_outermost = (select.from.optional.iter()).any(|one| std::ptr::eq(one, join));

        matches!(self.query.relations[relation], Relation::Table(_))
            && self.is_found_by_key(join, relation, is_fixed)
            && (is_required || is_outermost && always_matches())
    }

    /// Checks whether each column of one unique key is `is_given`, or equals a term that is.
    pub fn is_found_by_key(
        &self,
        join: &Join,
        relation: RelationId,
        is_given: impl Fn(&Term) -> bool,
    ) -> bool {
        let is_known = |number: &i16| {
            let column = RelationColumn {
                relation,
                number: *number,
            };
            let mut equalities = join.conditions.iter().flat_map(Term::equated);
            is_given(&Term::Column(column))
                || equalities.any(|(own, other)| own.column() == Some(column) && is_given(other))
        };
        (self.unique_keys[relation].iter()).any(|key| key.iter().all(is_known))
    }

    /// Checks whether a term has the same value in all of a person's rows of `select`, before any
    /// grouping. Grouping or sorting by such a term does not affect the person.
    pub fn is_fixed(&self, select: &Select, term: &Term) -> bool {
        self.is_fixed_besides(select, term, None)
    }

    fn is_fixed_besides(&self, select: &Select, term: &Term, ignored: Option<RelationId>) -> bool {
        match term {
            Term::Column(column) => {
                let relation = column.relation;
                !select.own_relations.contains(&relation)
                    || Some(relation) == ignored
                    || self.single.contains(&relation)
                    || self.columns.get(column) == Some(&TiedValue::PersonId)
                        && !self.optional.contains(&relation)
            }
            Term::Equal { .. } | Term::Other(_) => {
                (term.operands().iter()).all(|one| self.is_fixed_besides(select, one, ignored))
            }
            _ => false,
        }
    }

    /// Returns the column at which the person's id is lost in the query `id`, because a LIMIT, a
    /// window or the like compares the rows of different people.
    pub fn mixed_column(&self, id: RelationId) -> Option<RelationColumn> {
        let Relation::Select(select) = &self.query.relations[id] else {
            return None;
        };
        let mut tied = self.of_relation(id);
        tied.retain(|(_, value)| *value == TiedValue::PersonId);
        let mut inputs = (tied.iter()).filter_map(|(number, _)| copied_input(select, *number));
        inputs.find(|input| !self.columns.contains_key(input))
    }

    /// Returns the tied output of a subquery that groups its rows, and that is joined only through
    /// a link, as in `(SELECT order_id, sum(price) FROM items GROUP BY 1)`. PostgreSQL can pass the
    /// person's id into such a subquery, but not the keys of the person's orders.
    pub fn grouped_link(&self, relation: RelationId) -> Option<RelationColumn> {
        let is_grouped = match &self.query.relations[relation] {
            Relation::Select(select) => {
                select.unique_outputs.is_some() || !select.partitions.is_empty()
            }
            Relation::SetOperation { compares_rows, .. } => *compares_rows,
            Relation::Table(_) | Relation::Computed(_) => false,
        };
        let tied = self.of_relation(relation);
        let has_person = tied.iter().any(|(_, value)| *value == TiedValue::PersonId);
        let number = tied.first()?.0;
        (is_grouped && !has_person).then_some(RelationColumn { relation, number })
    }
}

/// Returns the tables of a view that describe people in at least one of their uses. They have a tied
/// column, or share a condition with one, as `pay` does in `pay.id = users.id::text`.
pub fn personal_tables(view: Oid, subject: i16) -> Vec<Oid> {
    let query = reader::read(view);
    let ties = Ties::of(&query, subject, None);
    let mut found: Vec<_> = ties.columns.keys().copied().collect();
    let mut joins = Vec::new();
    for relation in &query.relations {
        if let Relation::Select(select) = relation {
            joins.push(&select.from);
        }
    }

    while let Some(join) = joins.pop() {
        joins.extend(&join.optional);
        for columns in join.conditions.iter().map(columns_in) {
            if columns.iter().any(|one| ties.value_of(*one).is_some()) {
                found.extend(columns);
            }
        }
    }
    let origins = found.into_iter().filter_map(|column| query.origin(column));
    origins.map(|(table, _)| table).collect()
}

fn columns_in(term: &Term) -> Vec<RelationColumn> {
    let inner = term.operands().iter().flat_map(columns_in);
    inner.chain(term.column()).collect()
}

fn first_output(query: RelationId) -> RelationColumn {
    RelationColumn {
        relation: query,
        number: 1,
    }
}

/// Returns the column of the query's own FROM clause that an output copies.
fn copied_input(select: &Select, output: i16) -> Option<RelationColumn> {
    let output = select.outputs.get(usize::try_from(output - 1).ok()?)?;
    let input = output.term.column()?;
    (select.own_relations.contains(&input.relation)).then_some(input)
}

/// Checks that input rows with different values in `id` do not affect each other's output rows.
/// GROUP BY needs no test, because it outputs only columns that are equal within a group.
fn keeps_apart(select: &Select, id: RelationColumn) -> bool {
    // `DISTINCT ON (answers.user_id)` also separates the values of `users.id` that equal it.
    let mut equal_columns = vec![Some(id)];
    for (own, other) in select.from.conditions.iter().flat_map(Term::equated) {
        if own.column() == Some(id) && other.column().is_some() {
            equal_columns.push(other.column());
        }
    }
    let has_id = |keys: &Vec<i16>| {
        keys.iter()
            .any(|key| equal_columns.contains(&copied_input(select, *key)))
    };
    select.limit == RowLimit::Unlimited
        && !select.has_grouping_sets
        && select.partitions.iter().all(has_id)
}

fn unique_keys(relation: &Relation, without_index: Option<Oid>) -> Vec<Vec<i16>> {
    match relation {
        Relation::Table(oid) => {
            // A unique index does not cover the rows of inheriting tables.
            let Some(table) = Table::of(*oid).filter(|table| !table.inherits()) else {
                return Vec::new();
            };
            let numbers = |key: &BTreeSet<String>| {
                (key.iter().map(|name| lookup::column_number(*oid, name))).collect()
            };
            table
                .unique_keys(without_index)
                .iter()
                .filter_map(numbers)
                .collect()
        }
        Relation::Select(select) if select.limit == RowLimit::FirstRow => vec![Vec::new()],
        Relation::Select(select) => select.unique_outputs.iter().cloned().collect(),
        Relation::SetOperation { .. } | Relation::Computed(_) => Vec::new(),
    }
}
