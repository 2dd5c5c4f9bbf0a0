//! Finds out what each table of a view can do to a person: end the consent, remove the person's
//! row, or only change the value or a group.
//!
//! In `users LEFT JOIN teams ON teams.id = team_id`, a team affects only the outputs that read it.
//! With JOIN and `WHERE teams.is_active`, it can remove people. The search starts at the view's
//! outputs, and passes each [`Effect`] on to the inputs until nothing changes. Where it cannot
//! tell, it assumes the stronger effect.

use super::ties::Ties;
use crate::pg::catalog::constraints;
use crate::pg::trees::view_query::{
    Join, Relation, RelationColumn, RelationId, RowLimit, Select, Term, ViewQuery, WHOLE_ROW,
};
use pgrx::pg_sys::Oid;
use std::collections::BTreeMap;

#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum Effect {
    #[default]
    Nothing,
    /// On the value or a dimension.
    Value,
    /// On whether the view has a row for the person.
    Presence,
    Consent,
}

impl Effect {
    pub fn can_withdraw(self) -> bool {
        self >= Effect::Presence
    }

    /// Returns the stronger effect, except that `Presence` is not raised to `Consent`. Under
    /// `WHERE teams.is_active`, a team can remove a person's row, and the consent column with it.
    /// If the view is refused for that, the error should report a condition on `teams`, and not a
    /// consent.
    fn at_least(self, other: Effect) -> Effect {
        if self.can_withdraw() {
            self
        } else {
            self.max(other)
        }
    }
}

/// A property of a relation that can change.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Aspect {
    /// Which rows it has.
    Rows,
    /// How often it has the same row, or in which order.
    Duplicates,
    /// The results of its aggregates and window functions.
    Aggregates,
    /// The results of those that notice a duplicated input row, such as `count`.
    Counts,
    Column(i16),
}

pub struct Effects<'a> {
    ties: &'a Ties<'a>,
    found: BTreeMap<(RelationId, Aspect), Effect>,
    /// A function that has an effect, and whose result can change without a trigger firing.
    pub opaque_function: Option<Oid>,
    has_changed: bool,
}

impl<'a> Effects<'a> {
    /// `outputs` has the numbers of the view's columns that the benchmark reads.
    pub fn of(ties: &'a Ties<'a>, outputs: &[(i16, Effect)]) -> Effects<'a> {
        let mut effects = Effects {
            ties,
            found: BTreeMap::new(),
            opaque_function: None,
            has_changed: false,
        };
        effects.add(ViewQuery::ROOT, Aspect::Rows, Effect::Presence);
        for (number, effect) in outputs {
            effects.add(ViewQuery::ROOT, Aspect::Column(*number), *effect);
        }

        while std::mem::take(&mut effects.has_changed) {
            pgrx::check_for_interrupts();
            for (id, relation) in ties.query.relations.iter().enumerate() {
                effects.pass_on(id, relation);
            }
        }
        effects
    }

    /// Returns the strongest effect that a change of the relation can have.
    pub fn of_relation(&self, id: RelationId) -> Effect {
        let all = (id, Aspect::Rows)..=(id, Aspect::Column(i16::MAX));
        let effects = self.found.range(all).map(|(_, effect)| *effect);
        effects.max().unwrap_or_default()
    }

    fn get(&self, id: RelationId, aspect: Aspect) -> Effect {
        self.found.get(&(id, aspect)).copied().unwrap_or_default()
    }

    fn of_column(&self, id: RelationId, number: i16) -> Effect {
        let of_row = self.get(id, Aspect::Column(WHOLE_ROW));
        of_row.max(self.get(id, Aspect::Column(number)))
    }

    fn add(&mut self, id: RelationId, aspect: Aspect, effect: Effect) {
        if effect > self.get(id, aspect) {
            self.found.insert((id, aspect), effect);
            self.has_changed = true;
        }
    }

    fn add_to_all_aspects(&mut self, id: RelationId, effect: Effect) {
        for aspect in [Aspect::Rows, Aspect::Duplicates, Aspect::Column(WHOLE_ROW)] {
            self.add(id, aspect, effect);
        }
    }

    fn pass_on(&mut self, id: RelationId, relation: &Relation) {
        match relation {
            Relation::Table(_) => (),
            Relation::Select(select) => self.pass_on_in_select(id, select),
            Relation::Computed(term) => self.add_to_term(term, self.of_relation(id)),
            Relation::SetOperation {
                branches,
                compares_rows,
            } => {
                let all = (id, Aspect::Rows)..=(id, Aspect::Column(i16::MAX));
                let own: Vec<_> = self
                    .found
                    .range(all)
                    .map(|(key, effect)| (key.1, *effect))
                    .collect();
                for branch in branches {
                    for (aspect, effect) in &own {
                        self.add(*branch, *aspect, *effect);
                    }
                    if *compares_rows {
                        self.add_to_all_aspects(*branch, self.of_relation(id));
                    }
                }
            }
        }
    }

    fn pass_on_in_select(&mut self, id: RelationId, select: &Select) {
        let aggregates = self.get(id, Aspect::Aggregates);
        let mut duplicates = self.get(id, Aspect::Duplicates);
        let rows = if select.always_has_row {
            aggregates
        } else {
            self.get(id, Aspect::Rows).at_least(self.of_relation(id))
        };
        if select.limit == RowLimit::Other {
            duplicates = duplicates.max(rows);
        }

        // The keys of GROUP BY and of windows decide which rows an aggregate sees. With LIMIT or
        // DISTINCT ON, the keys also choose the row that supplies the outputs.
        let mut keys = aggregates.max(duplicates);
        let chooses_rows = select.limit != RowLimit::Unlimited || select.has_distinct_on;
        for (number, output) in (1..).zip(&select.outputs) {
            let effect = self.of_column(id, number);
            self.add_to_term(&output.term, effect);
            if chooses_rows && !self.ties.is_fixed(select, &output.term) {
                keys = keys.max(effect);
            }
        }
        for output in &select.outputs {
            if output.is_key && !self.ties.is_fixed(select, &output.term) {
                self.add_to_term(&output.term, keys);
            }
            if select.expands_rows {
                self.add_to_term(&output.term, rows);
            }
        }
        self.add_to_term(&select.other_clauses, rows);

        // Grouping removes duplicated input rows, unless an aggregate counts them.
        let mut counts = self.get(id, Aspect::Counts);
        if select.unique_outputs.is_none() {
            counts = counts.max(duplicates);
        }
        self.pass_on_in_join(&select.from, rows, counts);
    }

    fn pass_on_in_join(&mut self, join: &Join, rows: Effect, duplicates: Effect) {
        let mut conditions: Vec<&Term> = join.conditions.iter().collect();
        for relation in &join.relations {
            if self.take_foreign_key(*relation, &mut conditions) {
                self.add(*relation, Aspect::Rows, rows.min(Effect::Value));
            } else {
                self.add(*relation, Aspect::Rows, rows);
                self.add(*relation, Aspect::Duplicates, duplicates);
            }
        }
        for condition in conditions {
            self.add_to_term(condition, rows);
        }

        for optional in &join.optional {
            let relations = optional.all_relations().into_iter();
            let mut matches = relations
                .map(|one| self.of_relation(one))
                .max()
                .unwrap_or_default();
            if optional.is_full {
                matches = matches.max(rows);
            }
            if self.finds_one_row(optional) {
                self.pass_on_in_join(optional, matches, Effect::Nothing);
            } else {
                self.pass_on_in_join(optional, matches.max(duplicates), duplicates);
            }
        }
    }

    /// Checks whether an outer join looks its relation up by a unique key, and so duplicates no
    /// row.
    fn finds_one_row(&self, join: &Join) -> bool {
        fn is_independent(term: &Term, relation: RelationId) -> bool {
            match term {
                Term::Column(column) => column.relation != relation,
                Term::Other(operands) => operands.iter().all(|one| is_independent(one, relation)),
                _ => false,
            }
        }
        match join.all_relations()[..] {
            [only] if !join.is_full => {
                (self.ties).is_found_by_key(join, only, |term| is_independent(term, only))
            }
            _ => false,
        }
    }

    /// Checks whether `conditions` join a table along a foreign key that references it, as in
    /// `teams.id = users.team_id`. Such a team cannot vanish without a write to `users`. So each of
    /// these equalities is replaced by its referencing column, which keeps its effect.
    fn take_foreign_key(&self, relation: RelationId, conditions: &mut Vec<&Term>) -> bool {
        let query = self.ties.query;
        let Relation::Table(referenced) = query.relations[relation] else {
            return false;
        };

        let mut equalities = Vec::new();
        for (index, condition) in conditions.iter().enumerate() {
            for (own, other) in condition.equated() {
                if let Some(own) = own.column().filter(|own| own.relation == relation)
                    && let Some(origin) = other.column().and_then(|other| query.origin(other))
                    && origin.1.relation != relation
                {
                    equalities.push((own.number, origin, (index, other)));
                }
            }
        }

        for (_, (table, first), _) in &equalities {
            for key in constraints::foreign_keys(*table) {
                if key.referenced != referenced || !key.is_enforced || key.is_temporal {
                    continue;
                }
                let find = |(&number, target): (&i16, &i16)| {
                    let wanted = RelationColumn { number, ..*first };
                    let mut all = equalities.iter();
                    let found = all.find(|(own, origin, _)| own == target && origin.1 == wanted);
                    found.map(|(.., replacement)| *replacement)
                };
                let pairs = key.columns.iter().zip(&key.referenced_columns);
                if let Some(replacements) = pairs.map(find).collect::<Option<Vec<_>>>() {
                    for (index, column) in replacements {
                        conditions[index] = column;
                    }
                    return true;
                }
            }
        }
        false
    }

    fn add_to_term(&mut self, term: &Term, effect: Effect) {
        if effect == Effect::Nothing {
            return;
        }
        match term {
            Term::Column(column) => {
                self.add(column.relation, Aspect::Column(column.number), effect)
            }
            Term::In { id, query } => {
                self.add(id.relation, Aspect::Column(id.number), effect);
                self.add(*query, Aspect::Rows, effect);
                self.add(*query, Aspect::Column(1), effect);
            }
            Term::Exists(query) => self.add(*query, Aspect::Rows, effect),
            Term::Subquery(query) => self.add_to_all_aspects(*query, effect),
            Term::Aggregate {
                query,
                notices_duplicates,
                ..
            } => {
                self.add(*query, Aspect::Aggregates, effect);
                if *notices_duplicates {
                    self.add(*query, Aspect::Counts, effect);
                }
            }
            Term::Opaque(function) => self.opaque_function = Some(*function),
            Term::Equal { .. } | Term::Other(_) => (),
        }
        for operand in term.operands() {
            self.add_to_term(operand, effect);
        }
    }
}
