//! Updates a module's rollups in an upgrade or repair. Calling `create_rollup()` would recount
//! whole tables under the upgrade's locks, so this writes the triggers itself and leaves the recount
//! to `catch_up()`. The JSON argument of these triggers lists all rollups of their table.

use super::catch_up;
use super::scope::ChangeScope;
use crate::attachment::trigger_text::TriggerText;
use crate::engines::rollup::spec::{CHILD, PARENT, Rollup};
use crate::installer::compare::describe::{FactKey, SchemaDescription};
use crate::installer::compare::kind::ObjectKind;
use crate::installer::compare::rollup_list;
use crate::installer::placeholders::in_schema;
use crate::installer::registry::{ObjectOrigin, objects, run};
use crate::pg::catalog::quote_ident;
use std::collections::{BTreeMap, BTreeSet};

/// Replaces the rollup triggers that differ from the module's, keeping the rollups that the
/// application has added to them. Queues a recount of each changed rollup, and of each new column.
///
/// An existing column that becomes a rollup is not recounted. It may hold values that no child row
/// explains, such as the `last_purchase_date` of a customer who was imported without sales.
///
/// `before` describes the schema before the module's statements ran, and `found` afterwards.
pub fn replace_triggers(
    schema: &str,
    expected: &SchemaDescription,
    before: &SchemaDescription,
    found: &SchemaDescription,
    scope: &ChangeScope,
) {
    let recorded = std::cell::LazyCell::new(|| objects(schema, ObjectOrigin::Module));
    let mut recounts = BTreeMap::<String, BTreeSet<String>>::new();
    for difference in scope.differences(expected, found) {
        let key = &difference.key;
        let wanted = difference.expected.unwrap_or_default();
        let Some(wanted) = TriggerText::parse(&wanted).filter(|call| {
            key.kind == ObjectKind::Trigger && [CHILD, PARENT].contains(&call.function)
        }) else {
            continue;
        };

        let [former, current] =
            [&*recorded, found].map(|all| trigger_calling(all, &key.relation, wanted.function));
        let Some(definition) = rollup_list::merged(wanted, former, current) else {
            continue;
        };

        let known = rollup_list::counters(former);
        for new in rollup_list::counters(Some(wanted)) {
            let table = new.parent.rsplit('.').next().unwrap_or_default();
            let column = FactKey::of(ObjectKind::Column, table, &new.column);
            // The option `protect` does not affect the value.
            let has_other_value = |old: &Rollup| {
                let protect = new.protect;
                Rollup {
                    protect,
                    ..old.clone()
                } != new
            };
            let is_changed = known
                .iter()
                .any(|old| old.has_column_of(&new) && has_other_value(old));
            if is_changed || before.get(&column).is_none() {
                recounts.entry(new.parent).or_default().insert(new.column);
            }
        }

        let name = quote_ident(&key.name);
        in_schema(schema, || {
            run(
                &format!("CREATE OR REPLACE TRIGGER {name}{definition}"),
                &[],
            )
        });
    }

    for (parent, columns) in recounts {
        catch_up::queue_recount(schema, &parent, columns);
    }
}

/// Returns one of the table's triggers that call the function. They all have the same argument.
fn trigger_calling<'a>(
    description: &'a SchemaDescription,
    table: &str,
    function: &str,
) -> Option<TriggerText<'a>> {
    let own = description
        .of_kind(ObjectKind::Trigger)
        .filter(|(key, _)| key.relation == table);
    own.filter_map(|(_, text)| TriggerText::parse(text))
        .find(|call| call.function == function)
}
