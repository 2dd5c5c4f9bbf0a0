//! Updates a module's rollups in an upgrade. Calling `create_counter()` would recount whole tables
//! under the upgrade's locks, so this writes the triggers itself and leaves the recount to
//! `catch_up()`. The JSON argument of these triggers lists all rollups of their table.

use super::catch_up;
use super::scope::ChangeScope;
use crate::attachment::trigger_text::TriggerText;
use crate::engines::rollup::spec::{CHILD, PARENT};
use crate::installer::compare::describe::SchemaDescription;
use crate::installer::compare::kind::ObjectKind;
use crate::installer::compare::rollup_list;
use crate::installer::registry::{ObjectOrigin, objects, run};
use crate::installer::topics::placeholders::in_schema;
use crate::pg::catalog::quote_ident;
use std::collections::BTreeSet;

/// Replaces the rollup triggers that differ from `expected`, keeping the rollups that the
/// application has added to them. Queues a recount of each table with a new or changed rollup
/// column.
pub fn replace_triggers(
    schema: &str,
    expected: &SchemaDescription,
    found: &SchemaDescription,
    scope: &ChangeScope,
) {
    let recorded = std::cell::LazyCell::new(|| objects(schema, ObjectOrigin::Module));
    let mut parents = BTreeSet::new();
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
        let ours = rollup_list::counters(Some(wanted));
        parents.extend(
            ours.into_iter()
                .filter(|one| !known.contains(one))
                .map(|new| new.parent),
        );

        let name = quote_ident(&key.name);
        in_schema(schema, || {
            run(
                &format!("CREATE OR REPLACE TRIGGER {name}{definition}"),
                &[],
            )
        });
    }

    for parent in parents {
        catch_up::queue_recount(schema, &parent);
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
