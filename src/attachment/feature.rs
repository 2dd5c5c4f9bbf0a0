//! The description that each engine gives of itself. The type of a trigger's argument implements [`FeatureSpec`]
//! and [`FeatureHooks`].

use super::argument;
use super::names::{NameResolver, UsedObjects};
use super::options::OptionDefinition;
use super::problem::ProblemCollector;
use super::table::Table;
use super::trigger::TriggerDefinition;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::trees::ddl_command::DdlCommand;
use pgrx::pg_sys::Oid;
use serde::Serialize;
use serde::de::DeserializeOwned;
use std::any::Any;

/// Identifies a relation of an engine that no trigger names yet: the end of its name, and columns that it has in every release.
pub struct RelationPattern(pub &'static str, pub &'static [&'static str]);

impl RelationPattern {
    pub fn fits(&self, name: &str, columns: &[String]) -> bool {
        let RelationPattern(suffix, needed) = self;
        name.ends_with(suffix)
            && needed
                .iter()
                .all(|one| columns.iter().any(|column| column == one))
    }
}

/// The facts that hold for all attachments of one kind.
pub struct Engine {
    /// The name in `attachments()` and `options()`, which programs rely on.
    pub name: &'static str,
    /// The name in messages.
    pub noun: &'static str,
    /// The trigger functions that take this kind of argument.
    pub functions: &'static [&'static str],
    /// A table can have several attachments, which their labels tell apart.
    pub allows_several_per_table: bool,
    /// Partitions need copies of the statement triggers, which they do not inherit.
    pub is_copied_to_partitions: bool,
    /// The triggers act as the owner of their own table, so each partition needs the owner of the partitioned table.
    pub acts_as_owner: bool,
    /// The argument can name a table that has no trigger of the extension.
    pub uses_tables_without_triggers: bool,
    /// Attaching a partition makes the engine write the tables that it is on.
    pub writes_at_attach: bool,
    /// The harm of the detach call, if it has any.
    pub cost_of_detaching: Option<&'static str>,
    pub options: &'static [OptionDefinition],
    /// Returns the options of a relation whose values lie in the engine's own rows. These override the stored ones.
    pub options_in_data: fn(Oid) -> Vec<(&'static str, Option<String>)>,
    /// The tables and views that the create call makes.
    pub creates: &'static [RelationPattern],
    pub read: fn(&str) -> serde_json::Result<Box<dyn FeatureSpec>>,
}

impl Engine {
    pub const fn of<K: FeatureSpec + DeserializeOwned>(
        name: &'static str,
        functions: &'static [&'static str],
    ) -> Engine {
        Engine {
            name,
            noun: name,
            functions,
            allows_several_per_table: false,
            is_copied_to_partitions: false,
            acts_as_owner: false,
            uses_tables_without_triggers: false,
            writes_at_attach: false,
            cost_of_detaching: None,
            options: &[],
            options_in_data: |_| Vec::new(),
            creates: &[],
            read: |text| Ok(Box::new(serde_json::from_str::<K>(text)?)),
        }
    }
}

/// In each method, `table` is the table with the attachment's triggers.
pub trait FeatureSpec: FeatureHooks {
    fn engine() -> &'static Engine
    where
        Self: Sized;

    /// Returns the triggers that the table needs. A missing or disabled one is a problem.
    fn triggers(&self) -> Vec<TriggerDefinition>;

    /// Passes each name of a table or column, and each expression, to `names`, which replaces it by the present one.
    fn resolve_names(&mut self, names: &mut NameResolver);

    /// Finds the problems of a part whose names all resolve. Returns `None` if another session drops an object meanwhile.
    fn find_problems(&self, check: &mut ProblemCollector) -> Option<()>;

    /// Returns the call of the extension that removes a part and leaves the rows.
    fn detach_call(&self, table: &Table) -> String;
}

/// The methods that few engines need. Each has a default, so a new engine begins with an empty `impl`.
pub trait FeatureHooks: TriggerArgument {
    /// Returns the name that tells a part from others of its engine, or the table that it writes.
    fn label(&self, _table: &Table) -> Option<String> {
        None
    }

    /// Returns the column or policy that tells a part from others with the same table and partner.
    fn rule_name(&self) -> String {
        String::new()
    }

    /// Returns the columns to which a part gives a property, and those dropped ones for which the engine has its own check.
    fn marked_columns(&self) -> Vec<&String> {
        Vec::new()
    }

    /// Returns the second table of a part, which can be swapped like the first.
    fn partner_table(&self, _table: &Table) -> Option<RelationName> {
        None
    }

    fn set_partner_table(&mut self, _partner: &RelationName) {}

    /// Returns the call of the extension that creates a part, if the argument holds all that it needs.
    fn create_call(&self, _table: &Table) -> Option<String> {
        None
    }

    /// Advises an owner who is to create a lost part on `table`. It may have stayed on a `former` table.
    fn advise_on_loss(&self, _table: &Table, _former: Option<&Table>) -> LostRuleAdvice {
        LostRuleAdvice::default()
    }

    /// Takes what the argument leaves to the name of its trigger.
    fn read_trigger_name(&mut self, _trigger: &str) {}

    /// Splits the attachment into the parts that one detach call each removes.
    fn detachable_parts(&self) -> Vec<Box<dyn FeatureSpec>> {
        vec![self.boxed()]
    }

    /// Keeps the parts for which `is_kept` is true. At least one is.
    fn keep_parts(&mut self, _is_kept: &[bool]) {}

    /// Turns the argument into that of a partition's triggers.
    fn adapt_to_partition(&mut self, _table: &Table, _partition: &RelationName) {}

    /// Checks whether the argument is that of a partition's triggers.
    fn is_of_partition(&self) -> bool {
        false
    }

    /// Returns the tables beside the table that move with it and take its owner.
    fn side_tables(&self) -> &[String] {
        &[]
    }

    /// Returns further relations that take the table's owner.
    fn owned_relations(&self, _table: &Table) -> Vec<Oid> {
        Vec::new()
    }

    /// Returns the columns and rows that the engine computes. An undo leaves them to it.
    fn derived_data(&self, _table: &Table) -> Vec<DerivedData> {
        Vec::new()
    }

    /// Returns the consents that hold now, of the people whom some rows of the table name. An undo asks before and after
    /// its writes, and refuses if it has added one. The engine reads as the table's owner.
    fn consents(&self, _table: &Table, _rows: ColumnTexts) -> Vec<Consent> {
        Vec::new()
    }

    /// Checks whether deleting a row of the table erases a person. An undo deletes no such row.
    fn has_people(&self) -> bool {
        false
    }

    /// Checks whether the person whom a column names must not learn of the row. No hint offers an export by that column.
    fn hides_rows_from(&self, _column: &str) -> bool {
        false
    }

    /// Returns a view through which the engine reads. A view keeps its column when another one takes the name.
    fn source_view(&self, _table: &Table) -> Option<Oid> {
        None
    }

    /// Runs after CREATE OR REPLACE VIEW of a view that the attachment uses, and may refuse it.
    fn check_replaced_view(&self, _table: &Table, _view: Oid) {}

    /// Runs before a statement changes the table.
    fn before_ddl(&self, _table: &Table) {}

    /// Runs right after [`FeatureHooks::before_ddl`], for an engine that needs the statement's targets.
    fn before_command(&self, _table: &Table, _command: &DdlCommand) {}

    /// Runs after a statement changed the table or a side table, when all attachments have their present names.
    fn after_ddl(&self, _table: &Table) {}

    /// Accepts the columns that look like secrets now, as the create call does.
    fn accept_secrets(&mut self, _table: &Table) {}

    /// Runs before a statement drops, disables or enables these triggers of the table, which can be a partition.
    fn before_trigger_switch(&self, _table: &Table, _triggers: &[&str], _is_on: bool) {}

    /// Runs after each statement that can affect the attachment. Returns a change that only this engine can recognize.
    fn follow_ddl(&self, _step: &DdlChange) -> UnseenChange {
        UnseenChange::Nothing
    }

    /// Runs after a statement attached or detached these partitions with their rows. Returns whether it has corrected the
    /// figures; otherwise the change counts as [`UnseenChange::Values`].
    fn follow_partition_rows(&self, _table: &Table, _added: &[Oid], _removed: &[Oid]) -> bool {
        false
    }

    /// Decides about a part that lost a table by CASCADE.
    fn on_cascade(&self, _table: &Table) -> CascadeAction {
        CascadeAction::Detach
    }

    /// Removes what a part has made beside its triggers, after CASCADE or after the table was dropped.
    fn clean_up(&self, _table: &Table) {}

    /// Corrects the figures after an unseen change. `done` lists the relations that are correct already.
    fn apply_unseen_change(
        &self,
        _table: &Table,
        _unseen: UnseenChange,
        _done: &mut Vec<RelationName>,
    ) {
    }

    /// Runs before the commit if the names stand for other columns than `former`. Only then are the new ones sure to be
    /// filled. Returns the reason why the rows do not allow the change.
    fn accept_replaced_columns(
        &self,
        _table: &Table,
        _former: &[(Oid, i16)],
    ) -> Result<(), String> {
        Ok(())
    }
}

/// The additions to the warning of a lost rule.
#[derive(Default)]
pub struct LostRuleAdvice {
    pub caution: Option<String>,
    /// A statement that goes before the create call.
    pub preparation: Option<String>,
    /// The migration is half done, so the hint offers no create call.
    pub is_too_early: bool,
}

/// Returns the texts of a column's values in some rows, given its name. `None` stands for all rows of the table.
pub type ColumnTexts<'a> = &'a dyn Fn(&str) -> Option<Vec<String>>;

/// One person's consent to a benchmark, or one yes in a mutual choice.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct Consent {
    /// Completes "a person would …", such as `consent to benchmark public.pay`.
    pub action: String,
    /// The person's id, or the key of the choice. The caller of an undo may have no right to read it.
    pub key: String,
}

/// Data that an engine computes from other data.
#[derive(PartialEq)]
pub enum DerivedData {
    /// A table, and the name of one of its columns.
    Column(Oid, String),
    /// The engine inserts rows into an application's `table` when `source` changes.
    Rows { table: Oid, source: Oid },
    /// Only the engine writes this table.
    SideTable(Oid),
}

/// The change to an engine's rows that its triggers did not see.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum UnseenChange {
    Nothing,
    Types,
    Values,
}

/// The fate of an attachment that lost a table by CASCADE.
#[derive(Clone, Copy, PartialEq)]
pub enum CascadeAction {
    /// The part is removed.
    Detach,
    /// Its triggers are disabled, and it stays a problem until its create or detach call.
    Suspend,
    /// It stays as it is. The text says what it does from now on.
    Keep(&'static str),
}

/// One statement of a migration, as an attachment sees it afterwards.
pub struct DdlChange<'a> {
    pub command: &'a DdlCommand,
    /// The relations that the statement changed.
    pub relations: &'a [Oid],
    pub table: &'a Table,
    pub uses: &'a UsedObjects,
    pub former_table: &'a Table,
    /// The argument before the statement.
    pub former: &'a dyn Any,
    /// An earlier statement of the transaction has left a name of the attachment free.
    pub has_vacant_names: bool,
}

/// The operations that every [`FeatureSpec`] has through serde and `Clone`.
pub trait TriggerArgument: Any {
    fn text(&self) -> String;
    fn boxed(&self) -> Box<dyn FeatureSpec>;
}

impl<K: FeatureSpec + Clone + Serialize> TriggerArgument for K {
    fn text(&self) -> String {
        argument::write(self)
    }

    fn boxed(&self) -> Box<dyn FeatureSpec> {
        Box::new(self.clone())
    }
}

impl Clone for Box<dyn FeatureSpec> {
    fn clone(&self) -> Box<dyn FeatureSpec> {
        self.boxed()
    }
}
