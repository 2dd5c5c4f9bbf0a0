//! Remembers bracket views in `community_state.rule`, and finds those that a migration has dropped
//! or left on a replaced table or column.
//!
//! A view references tables and columns by number. If a migration renames `users.shares` to
//! `shares_before` and adds a new `shares`, the view ignores all later withdrawals. So its *rule*
//! keeps the previous names of its table and columns. The rule's partner is the view.

use super::existing;
use crate::attachment::names::is_replaced;
use crate::attachment::stored_rules::{self, RuleKey, StoredRule};
use crate::attachment::table::Table;
use crate::pg::catalog::lookup::{self, RelationName};
use crate::pg::catalog::{self, view_columns};
use crate::pg::trees::comparisons::in_view;
use pgrx::pg_sys::Oid;

/// The value of `community_state.rule.kind`.
const KIND: &str = "create_bracket_view";

/// A previous name of something that a bracket view reads.
#[derive(Clone, PartialEq)]
pub enum FormerName {
    /// Qualified and quoted as in SQL.
    Table(String),
    Column(String),
}

pub struct ViewLoss {
    /// The table whose withdrawals the view does not follow.
    pub table: Table,
    /// The name that another table or column has taken. `None` if the view was dropped.
    pub replaced: Option<FormerName>,
}

pub fn key(view: &RelationName, table: &RelationName) -> RuleKey {
    RuleKey {
        kind: KIND.to_owned(),
        name: String::new(),
        table: table.to_string(),
        partner: view.to_string(),
    }
}

fn all() -> Vec<StoredRule> {
    let mut rules = stored_rules::all();
    rules.retain(|rule| rule.key.kind == KIND);
    rules
}

pub fn of_view(view: &RelationName) -> Option<StoredRule> {
    let name = view.to_string();
    all().into_iter().find(|rule| rule.key.partner == name)
}

pub fn forget_view(view: &RelationName) {
    if let Some(rule) = of_view(view) {
        stored_rules::forget_row(&rule);
    }
}

/// Stores the rule of a view that was just created or replaced, without any previous names.
pub fn store(view: &Table, table: &Table) {
    forget_view(&view.name);
    store_if_missing(view, table);
}

/// Ignores the views of roles without the privileges of the table's owner. Anybody can create a
/// view that looks like a bracket view, and could otherwise block the table's migrations.
pub fn store_if_missing(view: &Table, table: &Table) {
    if !view.is_temporary()
        && catalog::has_privileges_of(view.owner, table.owner)
        && of_view(&view.name).is_none()
    {
        key(&view.name, &table.name).store_without_trigger("{}");
    }
}

pub fn store_missing() {
    for view in existing::views(None) {
        if let Some(table) = existing::table_of(view.oid) {
            store_if_missing(&view, &table);
        }
    }
}

/// Returns the tables that have a current or previous name of the rule's table, and whose consents
/// the view does not read. Returns none while no table has such a name.
pub fn losses(rule: &StoredRule) -> Vec<ViewLoss> {
    let names = std::iter::once(&rule.key.table).chain(&rule.other_names);
    // A migration may create a view under a table's previous name for older clients. That is no
    // replacement.
    let mut tables = names
        .filter_map(|name| Table::parse(name))
        .filter(|table| lookup::is_table(table.oid));
    let Some(view) = Table::parse(&rule.key.partner) else {
        let dropped = |table| ViewLoss {
            table,
            replaced: None,
        };
        return tables.next().map(dropped).into_iter().collect();
    };

    let read = view_columns::of(view.oid);
    let mut losses = Vec::new();
    for table in tables {
        let mut replaced = Vec::new();
        if read.iter().any(|column| column.relation == table.oid) {
            for name in &rule.former_columns {
                let is_read = |column| read.iter().any(|one| (one.relation, one.number) == column);
                if is_replaced(table.oid, name, is_read) {
                    replaced.push(FormerName::Column(name.clone()));
                }
            }
        } else if !has_view_named(table.oid, &view.name.relation) {
            replaced.push(FormerName::Table(table.name.to_string()));
        }

        losses.extend(replaced.into_iter().map(|name| ViewLoss {
            table: table.clone(),
            replaced: Some(name),
        }));
    }
    losses
}

/// Checks whether the table has a bracket view of its own with this unqualified name, as when a new
/// tenant has taken the name of a renamed schema.
fn has_view_named(table: Oid, name: &str) -> bool {
    let views = existing::views(Some(&[table]));
    views.iter().any(|view| view.name.relation == name)
}

impl FormerName {
    /// Describes the replaced object for a message, as in `column "shares" of public.users`.
    pub fn title(&self, table: &Table) -> String {
        match self {
            FormerName::Table(name) => format!("table {name}"),
            FormerName::Column(name) => format!("column \"{name}\" of {}", table.name),
        }
    }
}

pub fn describe_losses() -> Vec<(Table, String)> {
    let mut described = Vec::new();
    for rule in all() {
        let view = &rule.key.partner;
        for ViewLoss { table, replaced } in losses(&rule) {
            let problem = match replaced {
                Some(name) => format!(
                    "still reads the former {} and publishes its data, so drop the view or repeat its create call",
                    name.title(&table)
                ),
                None => "is missing, so repeat its create call".to_owned(),
            };
            let sentence = format!("the bracket view {view} {problem}");
            described.push((table, sentence));
        }

        if let Some(table) = Table::parse(&rule.key.table)
            && let Some(problem) = Table::parse(view).and_then(|view| comparison_problem(view.oid))
        {
            let sentence = format!("the bracket view {view} {problem}, so repeat its create call");
            described.push((table, sentence));
        }
    }
    described
}

fn comparison_problem(view: Oid) -> Option<String> {
    if existing::is_emptied(view) {
        let problem = "shows no rows, because its consent had become a case-sensitive comparison";
        return Some(problem.to_owned());
    }
    let refusal = in_view(view)?.refusal();
    let reason = refusal.message();
    Some(format!(
        "may include people who have refused, because {reason}"
    ))
}

pub fn forget_losses(target: &Table) -> i64 {
    let mut forgotten = 0;
    for rule in all() {
        let mut of_target = losses(&rule);
        of_target.retain(|loss| loss.table.oid == target.oid);
        for loss in &of_target {
            match &loss.replaced {
                Some(FormerName::Column(name)) => stored_rules::forget_column(&rule, name),
                Some(FormerName::Table(name)) if *name != rule.key.table => {
                    stored_rules::forget_name(&rule, name);
                }
                Some(FormerName::Table(_)) | None => stored_rules::forget_row(&rule),
            }
        }
        forgotten += i64::from(!of_target.is_empty());
    }
    forgotten
}
