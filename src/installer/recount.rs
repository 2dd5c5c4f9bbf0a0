//! Changes counters in an upgrade. Their create calls would recount under the upgrade's locks, so this writes the triggers
//! itself, and leaves the recount to `catch_up`.

use super::describe::Description;
use super::kind::ObjectKind;
use super::placeholders::in_schema;
use super::registry::{Origin, objects, run};
use super::scope::Scope;
use super::wording::engine_call;
use super::{catch_up, counter_list};
use crate::pg::catalog::quote_ident;
use serde_json::Value;
use std::collections::BTreeSet;

/// Gives the counters' triggers their present definition. The application's own counters stay in their lists.
pub fn replace_triggers(schema: &str, expected: &Description, found: &Description, scope: &Scope) {
    let recorded = std::cell::LazyCell::new(|| objects(schema, Origin::Module));
    let mut parents = BTreeSet::new();
    for difference in scope.differences(expected, found) {
        let (key, wanted) = (&difference.key, difference.expected.unwrap_or_default());
        if key.kind != ObjectKind::Trigger || !counter_list::is_counter(&wanted) {
            continue;
        }
        let list_in = |description: &Description| list(description, &key.relation, &wanted);
        let (former, ours, mut theirs) = (
            list_in(&recorded),
            counter_list::listed(&wanted),
            list_in(found),
        );
        theirs.retain(|one| !former.contains(one) && !ours.contains(one));
        let new = ours.iter().filter(|one| !former.contains(one));
        parents.extend(new.filter_map(|counter| Some(counter["parent"].as_str()?.to_owned())));
        let (name, definition) = (
            quote_ident(&key.name),
            counter_list::extended(&wanted, theirs),
        );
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

/// Returns the list of the table's triggers that call the same function as `wanted`. They all have the same.
fn list(description: &Description, table: &str, wanted: &str) -> Vec<Value> {
    let function = |trigger| engine_call(trigger).map(|(function, _)| function);
    let mut triggers = description.of_kind(ObjectKind::Trigger);
    let twin = triggers
        .find(|(key, trigger)| key.relation == table && function(trigger) == function(wanted));
    twin.map(|(_, trigger)| counter_list::listed(trigger))
        .unwrap_or_default()
}
