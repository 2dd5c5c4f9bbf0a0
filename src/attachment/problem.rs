//! Collects the reasons why a feature cannot work on a table, and has the checks that several
//! features share. Each `expect_…` method adds a problem if its condition does not hold.
//!
//! The checks run in a create call such as `create_rollup()`, at the commit of a migration, and in
//! `status()`. A problem's [`ProblemLevel`] decides whether the first two fail.

use super::call::CallKind;
use super::cause::{Cause, TriggerName};
use super::table::{Table, TableColumn};
use super::trigger;
use crate::error::{self, ErrorReport, attachment as errors};
use crate::pg::catalog::base_type;
use crate::pg::catalog::trigger_path::TriggerPath;
use crate::pg::catalog::unpinned::{self, TableWrite};
use crate::pg::catalog::{lookup, operators, quote_ident};
use crate::pg::query::{self, Record, Snapshot};
use crate::pg::trees::comparisons::FragileComparison;
use pgrx::pg_sys::{DATEOID, Oid, TIMESTAMPOID, TIMESTAMPTZOID};
use std::collections::BTreeSet;

pub enum ProblemLevel {
    /// The create call raises this error, and a migration that causes the problem is rejected,
    /// unless only a search with [`ProblemCollector::wants_warnings`] finds it.
    Refuses(Box<ErrorReport>),
    /// A migration that causes the problem is rejected. The create call only warns, because an
    /// earlier release accepted it.
    RefusesMigration,
    /// Something is missing or disabled, such as a trigger or CHECK. Bulk loads and restores cause
    /// that temporarily, so it can reject a migration only if that replaces a referenced table,
    /// such as a rollup's parent. The create call ignores it.
    MissingOrDisabled,
    /// The create call warns, and migrations succeed.
    Warns,
}

pub struct Problem {
    pub level: ProblemLevel,
    pub cause: Cause,
}

impl Problem {
    pub fn refuses_migration(&self) -> bool {
        matches!(
            self.level,
            ProblemLevel::Refuses(_) | ProblemLevel::RefusesMigration
        )
    }
}

/// The problems of one feature whose triggers are on `table`. The methods lock no application
/// table.
pub struct ProblemCollector<'a> {
    pub table: &'a Table,
    /// An index that DROP INDEX CONCURRENTLY is about to drop. It does not count as a unique key.
    pub without_index: Option<Oid>,
    /// If false, slow searches for problems that reject no migration are skipped, such as the one
    /// for a missing CHECK. `status()` may still report those problems as errors.
    pub wants_warnings: bool,
    /// True in a create call, which also warns of risks that `status()` omits, such as an
    /// application's trigger that only might depend on the search path.
    pub is_creating: bool,
    /// Outside a create call, this is [`CallKind::New`], so that nothing is tolerated.
    pub call: CallKind,
    pub problems: Vec<Problem>,
}

/// Returns whether role $2 may insert into table $1, and the role's name if it cannot use the
/// table's schema.
const MAY_INSERT: &str = "
SELECT has_any_column_privilege($2, oid, 'INSERT')
       AND (NOT relrowsecurity OR pg_has_role($2, relowner, 'USAGE') OR (SELECT rolbypassrls FROM pg_roles r WHERE r.oid = $2)
            OR EXISTS (SELECT FROM pg_policy WHERE polrelid = $1 AND polcmd IN ('a', '*'))),
       CASE WHEN NOT has_schema_privilege($2, relnamespace, 'USAGE') THEN $2::regrole::text END
FROM pg_class WHERE oid = $1";

/// Returns a row if type $1 can be assigned to a column of type $2. Any type can be assigned to a
/// string. Two array types always pass, because `pg_cast` does not list their casts.
const HAS_ASSIGNMENT_CAST: &str = "
SELECT true FROM pg_type s, pg_type t WHERE (s.oid, t.oid) = ($1, $2)
 AND (s.oid = t.oid OR t.typcategory = 'S' OR (s.typcategory, t.typcategory) = ('A', 'A')
      OR EXISTS (SELECT FROM pg_cast WHERE (castsource, casttarget) = ($1, $2) AND castcontext <> 'e'))";

impl ProblemCollector<'_> {
    pub fn refuse(&mut self, error: ErrorReport) {
        self.add_message(
            error.message().to_owned(),
            ProblemLevel::Refuses(Box::new(error)),
        );
    }

    /// Like [`ProblemCollector::refuse`], but a create call that only repairs a stored feature
    /// warns. `status()` reports the error's hint too, because the feature's own call cannot help.
    pub fn refuse_unless_repair(&mut self, error: ErrorReport) {
        self.refuse_unless(
            error,
            matches!(self.call, CallKind::Module | CallKind::Repeated),
        );
    }

    fn refuse_unless(&mut self, error: ErrorReport, is_tolerated: bool) {
        let cause = Cause::NeedsRedesign {
            sentence: error.message().to_owned(),
            advice: error.hint().unwrap_or_default().to_owned(),
        };
        if is_tolerated {
            self.add(cause, ProblemLevel::Warns);
        } else {
            self.add(cause, ProblemLevel::Refuses(Box::new(error)));
        }
    }

    pub fn refuse_comparison(&mut self, comparison: FragileComparison) {
        let refusal = comparison.refusal();
        let hint = refusal.hint().unwrap_or_default();
        let hint = format!("Repeat the create call with another expression. {hint}");
        self.refuse_unless(refusal.set_hint(hint), false);
    }

    pub fn add_message(&mut self, text: String, level: ProblemLevel) {
        self.add(Cause::Other(text), level);
    }

    pub fn add(&mut self, cause: Cause, level: ProblemLevel) {
        self.problems.push(Problem { level, cause });
    }

    pub fn is_unique<'c>(&self, table: &Table, key: impl IntoIterator<Item = &'c String>) -> bool {
        let key: BTreeSet<_> = key.into_iter().cloned().collect();
        table.unique_keys(self.without_index).contains(&key)
    }

    /// Expects that `other` has the enabled trigger `name`, as an audited table needs
    /// `audit_append` on its log.
    pub fn expect_trigger(&mut self, other: &Table, name: &str) {
        let triggers = trigger::on(&[other.oid]);
        let found = triggers.iter().find(|trigger| trigger.name == name);
        self.expect_enabled(other, name, found.map(|trigger| trigger.is_enabled));
    }

    pub(super) fn expect_enabled(
        &mut self,
        table: &Table,
        trigger: &str,
        is_enabled: Option<bool>,
    ) {
        let cause = match is_enabled {
            Some(true) => return,
            Some(false) => Cause::DisabledTrigger,
            None => Cause::MissingTrigger,
        };
        let trigger = TriggerName {
            table: table.name.clone(),
            name: trigger.to_owned(),
        };
        self.add(cause(trigger), ProblemLevel::MissingOrDisabled);
    }

    /// Expects that the table is no partition or inheritance child. A statement on its parent would
    /// write its rows without firing its statement triggers.
    pub fn expect_no_parent_table(&mut self) {
        if self.table.has_parent_table() {
            let name = &self.table.name;
            let text = format!(
                "{name} is part of another table, whose statements do not fire its triggers"
            );
            self.add_message(text, ProblemLevel::RefusesMigration);
        }
    }

    pub fn expect_same_owner(&mut self, other: &Table) {
        if other.owner != self.table.owner {
            let names = [self.table, other].map(|table| table.name.to_string());
            self.refuse(errors::owners_differ(&names[0], &names[1]));
        }
    }

    /// Expects that the owner of the feature's table may insert into `other`.
    pub fn expect_insert_privilege(&mut self, other: &Table) {
        let arguments = [other.oid.into(), self.table.owner.into()];
        let read = |row: &Record| (row.get::<bool>(1), row.get::<String>(2));
        let found = Snapshot::Latest.run(|| query::rows(MAY_INSERT, &arguments, read));

        let [table, written] = [self.table, other].map(|table| table.name.to_string());
        match &found[..] {
            [(Some(false), _)] => self.refuse(errors::may_not_write(&table, &written)),
            [(_, Some(owner))] => {
                let schema = quote_ident(&other.name.schema);
                self.refuse(errors::may_not_use_schema(&table, &written, &schema, owner));
            }
            _ => (),
        }
    }

    /// Expects that `columns` exist in `table` and are not generated, and that an INSERT needs no
    /// others.
    pub fn expect_insertable(&mut self, table: &Table, columns: &[&str]) {
        let name = table.name.to_string();
        for column in columns {
            match table.column(column) {
                Some(column) => self.expect_assignable(&column),
                None => self.refuse(error::undefined_column(&name, column)),
            }
        }
        self.expect_no_other_required_columns(table, columns);
    }

    /// Expects that an INSERT into `table` may omit every column that is not in `columns`.
    pub fn expect_no_other_required_columns(&mut self, table: &Table, columns: &[&str]) {
        let mut required = table.required_columns();
        required.retain(|name| !columns.contains(&name.as_str()));
        for column in required.iter().filter_map(|name| table.column(name)) {
            let is_time = [DATEOID, TIMESTAMPOID, TIMESTAMPTZOID].contains(&column.base_type);
            let default = if is_time { "now()" } else { "<value>" };
            let quoted = quote_ident(&column.name);
            let refusal = errors::required_column(&column.name, &column.table, &quoted, default);
            self.refuse_unless(refusal, !self.call.is_first());
        }
    }

    /// Expects that the column is not generated, because the feature must write it.
    pub fn expect_assignable(&mut self, column: &TableColumn) {
        if column.is_generated {
            self.refuse(errors::generated(&column.name, &column.table));
        }
    }

    /// Expects that no column for which `is_read` is true is a virtual generated column, whose
    /// value triggers cannot see.
    pub fn expect_stored_columns(&mut self, is_read: impl Fn(&str, i16) -> bool) {
        for name in self.table.virtual_columns() {
            let number = lookup::column_number(self.table.oid, &name);
            if number.is_some_and(|number| is_read(&name, number)) {
                self.refuse(errors::virtual_column(&name, &self.table.name.to_string()));
            }
        }
    }

    /// Warns of the application's functions that may fail when the feature's write calls them,
    /// because they depend on a schema that is not in the search path that `derive` returns.
    pub fn writes_under(&mut self, derive: impl FnOnce() -> TriggerPath) {
        if self.wants_warnings {
            let path = derive();
            let found = if self.is_creating {
                path.warnings()
            } else {
                unpinned::unresolved_names(&path.functions, &path.schemas)
            };
            for trigger in found {
                self.add(Cause::Unpinned(trigger), ProblemLevel::Warns);
            }
        }
    }

    /// Warns of the application's functions that `write` on `table` calls, if they have no
    /// `SET search_path` and may need a schema outside the path that [`TriggerPath::derive`]
    /// chooses for them. Deferred triggers are skipped.
    pub fn warn_of_unpinned_triggers(&mut self, table: &Table, write: TableWrite) {
        let owner = self.table.owner;
        self.writes_under(|| TriggerPath::derive(owner, &[(table.oid, write)]));
    }

    /// Warns of the application's triggers on an audit log that may fail because its entries are
    /// written with `search_path = pg_catalog, pg_temp`.
    pub fn writes_log(&mut self, table: &Table, write: TableWrite) {
        if self.wants_warnings {
            let found = if self.is_creating {
                unpinned::find_all(table.oid, write)
            } else {
                unpinned::find(table.oid, write)
            };
            for trigger in found {
                self.add(Cause::Unpinned(trigger), ProblemLevel::Warns);
            }
        }
    }
}

/// Checks whether an INSERT can put a value of this type into the column. Any two array types pass.
pub fn accepts_type(column: &TableColumn, type_oid: Oid) -> bool {
    let types = [base_type(type_oid).into(), column.base_type.into()];
    Snapshot::Latest.run(|| query::is_true(HAS_ASSIGNMENT_CAST, &types))
}

/// Checks whether the types of the two columns have an equality operator that a B-tree index can
/// use.
pub fn are_comparable(a: &TableColumn, b: &TableColumn) -> bool {
    operators::equal(a.base_type, b.base_type).is_some()
}
