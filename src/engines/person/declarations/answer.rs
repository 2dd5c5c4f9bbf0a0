//! Implements `declare_rows`, which turns the one-word answer to a line of `doctor()` into ordinary
//! declarations. It derives `holds`, `exclude` and `condition` from the schema.
//!
//! A link is either declared, or a *default* that is derived from a foreign key.

use super::column_answer;
use crate::attachment::table::Table;
use crate::engines::person::declarations::declare::{declare, earlier_people};
use crate::engines::person::map::case::LinkCase;
use crate::engines::person::map::column_names::{
    is_named_after, is_named_like_an_id, only_acts, refers_plainly_to, refers_to,
};
use crate::engines::person::map::foreign_keys::{ColumnRef, ForeignKeys};
use crate::engines::person::map::link::{ENTRIES_STAY, Link};
use crate::engines::person::map::polymorphic::{TypeColumn, type_condition};
use crate::engines::person::map::{self, defaults};
use crate::engines::person::questions::line::{ALTERNATIVE, OfferKind};
use crate::engines::person::questions::look_alikes::{is_look_alike, is_named_like_a_person};
use crate::engines::person::questions::wording::{holds_of_dismissal, parent_call};
use crate::engines::person::questions::{missing_conditions, open_questions};
use crate::engines::person::spec::{Answer, Entry, Holds, Role};
use crate::error::{self, person as errors};
use crate::pg::catalog::constraints::KeyAction;
use crate::pg::catalog::{self, columns};
use crate::pg::query;
use crate::pg::trees::expression::Expression;
use pgrx::pg_sys::Oid;
use std::cell::LazyCell;

const TABLES_IN_SAME_SCHEMA: &str = "
SELECT c.oid FROM pg_class own JOIN pg_class c USING (relnamespace)
WHERE own.oid = $1 AND c.oid <> $1 AND c.relkind IN ('r', 'p') ORDER BY c.relname";

pub fn declare_rows(table: Oid, column_name: &str, answer: Answer) {
    let answered = AnsweredTable {
        table: Table::existing(table),
        keys: ForeignKeys::read(),
    };
    let target = &answered.table;
    // A line proposes none of several keys, and has a column such as `sender_id or recipient_id`.
    let keys: Vec<_> = column_name.split(ALTERNATIVE).collect();
    let is_column = |name: &&str| target.column(name).is_some();
    if keys.len() > 1 && !is_column(&column_name) && keys.iter().any(is_column) {
        if answer != Answer::No {
            let table = target.name.to_string();
            error::raise(errors::several_keys(&table, column_name));
        }
        for key in keys.into_iter().filter(is_column) {
            declare_rows(table, key, answer);
        }
        return;
    }

    match answered.referencing_key(column_name) {
        Some(_) if answer == Answer::Personal => column_answer::refuse_key(target, column_name),
        None if answer == Answer::Personal => column_answer::declare_personal(target, column_name),
        None if answer == Answer::No && column_answer::can_be_personal(target, column_name) => {
            column_answer::declare_not_personal(target, column_name)
        }
        Some(key) => answered.answer_referencing_key(&key, answer),
        None => {
            let column = catalog::column(&catalog::open(table), column_name);
            answered.answer_column(&ColumnRef::new(table, &column.name), answer)
        }
    }
}

struct AnsweredTable {
    table: Table,
    keys: ForeignKeys,
}

impl AnsweredTable {
    /// Finds the foreign key to the table that `name` describes, such as `public.posts.poll_id`.
    /// The schema may be omitted if both tables are in the same one.
    fn referencing_key(&self, name: &str) -> Option<ColumnRef> {
        if self.table.column(name).is_some() {
            return None;
        }
        let is_named = |column: &ColumnRef| {
            let table = Table::of(column.table)?.name;
            let prefix = name.strip_suffix(&column.name)?.strip_suffix('.')?;
            let is_neighbour = table.schema == self.table.name.schema;
            Some(prefix == table.to_string() || is_neighbour && prefix == table.relation)
        };
        self.keys_from_other_tables()
            .find(|column| is_named(column) == Some(true))
            .cloned()
    }

    fn keys_from_other_tables(&self) -> impl Iterator<Item = &ColumnRef> {
        let table = self.table.oid;
        self.keys
            .iter()
            .filter(move |key| key.parent.table == table && key.child.table != table)
            .filter(|key| self.keys.represents_key(key))
            .map(|key| &key.child)
    }

    fn answer_referencing_key(&self, key: &ColumnRef, answer: Answer) {
        let table = self.table.oid;
        if defaults::key_of(table).is_some() {
            error::raise(errors::people_as_owned_rows(&self.table.name.to_string()));
        }
        let referencing = Table::existing(map::open_own(key.table).oid());
        let links = map::links_without(key);

        if answer == Answer::No {
            if map::declared(key.table, &key.name).is_some_and(|old| old.holds == Holds::Owned) {
                declare(key.table, dismissal(&referencing, &key.name));
            }
            // The table is not nobody's if another answer has given its rows to a person.
            let is_owners =
                |link: &Link| link.table.oid == table && !link.is_default() && link.entry.exported;
            if let Some(first) = self.table.primary_key().first()
                && !links.iter().any(is_owners)
            {
                declare(table, unexported(first, Holds::Nobody));
            }
            return;
        }

        self.remove_nobody(|_| true);
        let entry = Entry {
            exported: true,
            answer: Some(answer),
            ..unexported(&key.name, Holds::Owned)
        };
        declare(key.table, entry);

        // The line has also offered `stories.poll_id` beside `posts.poll_id`. Now that polls are
        // exported, stories must not be taken for their children.
        for other in self.keys_from_other_tables().filter(|other| *other != key) {
            let own = || links.iter().filter(|link| link.table.oid == other.table);
            if let Some(link) = own().find(|link| link.parent.is_some() && !link.is_acting())
                && own().all(|link| link.column != *other)
                && link.table.is_owned_by_caller()
            {
                map::open_own(other.table);
                declare(other.table, dismissal(&link.table, &other.name));
            }
        }
        self.store_open_defaults(|_| true);
    }

    fn answer_column(&self, column: &ColumnRef, answer: Answer) {
        // Building the map is slow in a large schema, and a key to a parent needs it only for `no`.
        let default = LazyCell::new(|| {
            let mut links = map::links_without(column).into_iter();
            links.find(|link| link.column == *column && is_followed_default(link))
        });

        let mut entry = match answer {
            Answer::No | Answer::Personal => self.not_exporting(column, default.as_ref()),
            Answer::Own | Answer::Shared => {
                self.remove_nobody(|old| old.answer.is_some());
                self.exporting(column, answer)
            }
        };
        // Keep what `declare_personal_data` has covered, or has named in `dated_by`.
        let mut old = map::declared(column.table, &column.name).unwrap_or_default();
        let is_kept = |role: &Role| matches!(role, Role::Covered | Role::Date);
        old.columns.retain(|_, roles| roles.iter().any(is_kept));
        entry.columns.extend(old.columns);

        let has_own_line = defaults::holds_ids(column, &self.keys) && default.is_none();
        declare(column.table, entry);
        if !has_own_line {
            self.store_open_defaults(|_| true);
        } else if !only_acts(&column.name) {
            // Leave the table's other line to its own answer. But after `no` for a key to
            // `auth.users`, the table's keys to parents would raise a new one.
            self.store_open_defaults(|open| !open.contains(&OfferKind::Party));
        }
    }

    /// Removes `holds => 'nobody'` from the table's primary key, if `is_replaced` agrees.
    fn remove_nobody(&self, is_replaced: impl Fn(&Entry) -> bool) {
        let table = self.table.oid;
        if let Some(first) = self.table.primary_key().first()
            && let Some(old) = map::declared(table, first)
            && old.holds == Holds::Nobody
            && is_replaced(&old)
        {
            map::lock_for_removal(table, first);
            map::remove(table, first);
        }
    }

    fn holds(&self, column: &ColumnRef) -> Holds {
        if self.keys.action(column).is_none() || defaults::holds_ids(column, &self.keys) {
            Holds::Person
        } else {
            Holds::Parent
        }
    }

    fn exporting(&self, column: &ColumnRef, answer: Answer) -> Entry {
        let holds = self.holds(column);
        let mut link = Link::of_default(self.table.clone(), &column.name, holds, &self.keys);
        link.entry.answer = Some(answer);

        let is_plain_id = link.action.is_none();
        if is_plain_id {
            link.entry.people = earlier_people(column.table, &link.entry);
            let declared = defaults::declared();
            defaults::assign_people(std::slice::from_mut(&mut link), &declared, &self.keys);
        }

        // The rows of a polymorphic key belong to any exported row, unless they have their own person.
        let old = map::declared(column.table, &column.name);
        link.entry.follows_types = match &old {
            Some(old) if matches!(old.holds, Holds::Person | Holds::Parent) => old.follows_types,
            _ => is_plain_id && self.is_polymorphic_child(column),
        };
        if link.entry.follows_types && !is_named_like_a_person(column) {
            link.entry.holds = Holds::Parent;
            return link.entry;
        }

        // An earlier declaration may say what the schema does not show, such as the parent of a
        // column without a foreign key.
        if let Some(old) = old
            && (old.parent.is_some() || old.condition.is_some() || old.holds == Holds::Address)
        {
            return Entry {
                condition: (old.condition.clone()).or_else(|| self.condition_for_parent(&old)),
                holds: old.holds,
                parent: old.parent,
                ..link.entry
            };
        }

        if is_plain_id {
            self.refuse_key_to_other_table(&link);
            link.entry.condition =
                self.stored(type_condition(&self.table, &column.name, &link.people));
        }
        link.entry
    }

    fn is_polymorphic_child(&self, column: &ColumnRef) -> bool {
        let is_party =
            |link: &Link| link.table.oid == column.table && link.is_direct() && !link.is_acting();
        TypeColumn::of(&self.table, &column.name).is_some()
            && !defaults::declared().is_empty()
            && !map::links_without(column).iter().any(is_party)
    }

    /// Returns the condition for a polymorphic key whose table of people `declare_parent` has named.
    fn condition_for_parent(&self, old: &Entry) -> Option<String> {
        let link = Link::new(self.table.clone(), old.clone(), &self.keys);
        defaults::key_of(link.parent.as_ref()?.table)?;
        self.stored(missing_conditions::needed_by(&link))
    }

    /// Returns a condition on the table in the form that a declaration stores.
    fn stored(&self, condition: Option<String>) -> Option<String> {
        let relation = catalog::open(self.table.oid);
        Some(Expression::of_condition("condition", &condition?, &relation).sql)
    }

    /// Refuses an `order_id` without a foreign key. It would count as a person's id, and give user
    /// 7 the items of order 7. The column is accepted once it is declared as a person's id.
    fn refuse_key_to_other_table(&self, link: &Link) {
        let column = &link.column;
        if map::declared(column.table, &column.name).is_some_and(|old| old.holds == Holds::Person) {
            return;
        }

        // `user_id` seems to reference a table `users`, but not one such as `directory_users`.
        let tables = query::values::<Oid>(TABLES_IN_SAME_SCHEMA, &[column.table.into()]);
        let namesake = tables.into_iter().filter_map(Table::of).find(|other| {
            let name = &other.name.relation;
            (is_named_after(&column.name, &self.table.name.relation, name)
                || refers_plainly_to(&column.name, name) && !refers_to(&column.name, "users"))
                && defaults::key_of(other.oid).is_none()
        });
        if let Some(parent) = namesake
            && !is_look_alike(column)
        {
            error::raise(errors::key_to_other_table(
                &self.table.name.to_string(),
                &column.name,
                &parent.name.to_string(),
                &parent_call(&self.table, &column.name, &parent),
                &link.call(true),
            ));
        }
    }

    /// Returns the declaration that exports nothing, and erases at most the entries of deleted rows.
    fn not_exporting(&self, column: &ColumnRef, default: Option<&Link>) -> Entry {
        let keeping = |holds| Entry {
            stays: true,
            erasure: Some(ENTRIES_STAY.to_owned()),
            ..unexported(&column.name, holds)
        };
        match default {
            Some(link)
                if link.is_acting()
                    && link.is_nullable
                    && link.action != Some(KeyAction::Reset) =>
            {
                keeping(link.entry.holds)
            }
            Some(link) => unexported(&column.name, link.entry.holds),
            // `holds => 'nobody'` would also keep `verify_erasure` from searching the column.
            None if defaults::holds_ids(column, &self.keys) => keeping(Holds::Person),
            None => dismissal(&self.table, &column.name),
        }
    }

    /// Answers `no` for the keys for which the table still has a line, so that only a key of
    /// a later migration raises a question. `is_settled` gets the kinds of these keys.
    fn store_open_defaults(&self, is_settled: impl Fn(&[OfferKind]) -> bool) {
        let table = self.table.oid;
        let is_undeclared = |column: &ColumnRef| map::declared(table, &column.name).is_none();
        let may_be_open = |name: String| {
            let column = ColumnRef::new(table, &name);
            let is_key = self.keys.action(&column).is_some()
                || is_named_like_an_id(&name) && self.table.primary_key() != [name.as_str()];
            is_key && is_undeclared(&column)
        };

        // Repeat, because storing a key such as `login_id` can open the keys to parents.
        while columns::all(table)
            .into_iter()
            .any(|one| may_be_open(one.name))
        {
            let offers = open_questions::offers();
            let (columns, kinds): (Vec<_>, Vec<_>) = offers
                .iter()
                .filter(|offer| matches!(offer.kind, OfferKind::Party | OfferKind::Child(_)))
                .filter(|offer| offer.table.oid == table && is_undeclared(&offer.column))
                .map(|offer| (&offer.column, offer.kind))
                .unzip();
            if columns.is_empty() || !is_settled(&kinds) {
                return;
            }

            let links = map::links();
            for column in columns {
                let default = links
                    .iter()
                    .find(|link| link.column == *column && is_followed_default(link));
                let entry = Entry {
                    unanswered: true,
                    ..self.not_exporting(column, default)
                };
                declare(table, entry);
            }
        }
    }
}

/// Returns false for a default in a table of another owner, which no export or erasure follows.
fn is_followed_default(link: &Link) -> bool {
    link.is_default() && link.case != LinkCase::OtherOwner
}

fn unexported(column: &str, holds: Holds) -> Entry {
    Entry {
        columns: [(column.to_owned(), vec![Role::Key])].into(),
        holds,
        answer: Some(Answer::No),
        ..Entry::default()
    }
}

/// Returns the declaration that a column leads to no person.
fn dismissal(table: &Table, column: &str) -> Entry {
    unexported(column, holds_of_dismissal(table, column))
}
