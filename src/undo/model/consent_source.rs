//! Connects a table that an undo writes with a feature that reads consents or choices from it.

use super::packed_row::PackedRow;
use super::target::{UndoTarget, with_generating_columns};
use crate::attachment::feature::ConsentRule;
use crate::attachment::store::Attachment;
use crate::engines;
use std::rc::Rc;

pub struct ConsentSource {
    /// The table's index in `UndoPlan::targets`.
    pub target: usize,
    pub rule: Rc<ConsentRule>,
}

/// Returns the rules of all features that read consents from `target`, from one of its partitions,
/// or from a table of which it is a partition.
pub fn rules_of(target: &UndoTarget, attachments: &[Attachment]) -> Vec<Rc<ConsentRule>> {
    let of_triggers = attachments
        .iter()
        .filter(|one| target.relatives.contains(&one.table.oid))
        .filter_map(|one| one.spec.consent_rule(&one.table));
    let of_views = engines::all()
        .into_iter()
        .flat_map(|engine| (engine.consent_rules_of_views)(&target.relatives));
    of_triggers
        .chain(of_views)
        .map(|rule| Rc::new(with_all_inputs(rule)))
        .collect()
}

/// Adds the columns from which the rule's inputs are generated. If `is_shown` is generated as
/// `shares AND NOT suspended`, a suspended person's withdrawal changes only `shares`.
pub fn with_all_inputs(mut rule: ConsentRule) -> ConsentRule {
    rule.inputs = with_generating_columns(rule.table, &rule.inputs);
    rule
}

impl ConsentSource {
    /// Returns the values that the match of a choice would have. Only the database knows
    /// which of the two ids is the smaller, so the result has both orders.
    pub fn match_keys(&self, choice: &PackedRow) -> Vec<PackedRow> {
        let values: Option<Vec<_>> = self.rule.key.iter().map(|name| choice.get(name)).collect();
        let (Some((_, columns)), Some(values)) = (&self.rule.matches, values) else {
            return Vec::new();
        };
        let mut swapped = values.clone();
        swapped.swap(values.len() - 2, values.len() - 1);
        [values, swapped]
            .map(|one| columns.iter().zip(one).collect())
            .into()
    }
}
