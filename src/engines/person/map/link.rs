//! An entry of the map together with its table, and with the people to whom it leads.

use super::case::{Declaration, ErasureScope, KeyRules, LinkCase};
use super::column_names::{is_named_like_an_id, only_acts};
use super::foreign_keys::{ColumnRef, ForeignKeys, Parent};
use crate::attachment::secrets;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::logged_table::{DatedColumn, LoggedTable, NOW};
use crate::engines::person::spec::{Entry, Holds, Id, Role};
use crate::pg::catalog::constraints::KeyAction;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::catalog::quote_literal;
use pgrx::pg_sys::Oid;
use std::collections::BTreeMap;

/// The reason why a default keeps its rows from the export.
#[derive(Clone, Copy, PartialEq)]
pub enum Withheld {
    Acting,
    Several,
    OtherOwner,
    Indirect,
    Secret,
}

impl Withheld {
    pub fn reason(self) -> &'static str {
        match self {
            Withheld::Acting => "the name says that the person only acted on the row",
            Withheld::Several => "the person is one of several parties",
            Withheld::OtherOwner => "the table has another owner",
            Withheld::Indirect => "the rows refer to the person only through another table",
            Withheld::Secret => "the table seems to hold secrets",
        }
    }
}

/// The further facts of a link that has left the map. A dropped table, or parent, has an invalid OID.
#[derive(Clone)]
pub struct Ended {
    pub at: i64,
    pub takes: ErasureScope,
    pub parent: Option<RelationName>,
    pub logs: Vec<LoggedTable>,
}

#[derive(Clone)]
pub struct Link {
    pub table: Table,
    pub entry: Entry,
    /// The key column of the entry.
    pub column: ColumnRef,
    /// The effect of the key column's foreign key, if it has one.
    pub action: Option<KeyAction>,
    /// The foreign key of a `parent` entry.
    pub parent: Option<Parent>,
    /// The declared tables of people to which the entry leads.
    pub people: Vec<Oid>,
    /// `export_person` reads the entry.
    pub is_of_accounts: bool,
    pub case: LinkCase,
    pub withheld: Option<Withheld>,
    /// Only a default knows this.
    pub is_nullable: bool,
    pub ended: Option<Ended>,
    /// The columns of the table's present and former links to other parents. `former::merge` lists them.
    pub keys_to_others: Vec<DatedColumn>,
}

impl Link {
    pub fn new(table: Table, entry: Entry, keys: &ForeignKeys) -> Link {
        let column = ColumnRef::new(table.oid, &entry.key());
        let declared = || {
            let parent = Table::parse(entry.parent.as_ref()?)?;
            let [key] = <[String; 1]>::try_from(parent.primary_key()).ok()?;
            Some(Parent {
                table: parent.oid,
                own: vec![entry.key()],
                referenced: vec![key],
            })
        };
        let case = match entry.holds {
            Holds::Nobody if table.primary_key().first() == Some(&column.name) => {
                LinkCase::NobodysTable
            }
            Holds::Nobody | Holds::Owned => LinkCase::Declared(Declaration::Kept),
            _ => LinkCase::Declared(declaration(&entry)),
        };
        Link {
            action: keys.action(&column),
            parent: if entry.holds == Holds::Parent {
                declared().or_else(|| keys.parent(&column))
            } else {
                None
            },
            is_of_accounts: !matches!(entry.holds, Holds::Nobody | Holds::Owned),
            case,
            table,
            entry,
            column,
            people: Vec::new(),
            withheld: None,
            ended: None,
            keys_to_others: Vec::new(),
            is_nullable: false,
        }
    }

    /// Returns a default that exports the rows without their secrets, and has no people yet.
    pub fn of_default(table: Table, key: &str, holds: Holds, keys: &ForeignKeys) -> Link {
        let secrets = secrets::suspects(table.oid, &[]).into_iter();
        let mut columns: BTreeMap<_, _> =
            secrets.map(|name| (name, vec![Role::Excluded])).collect();
        columns.insert(key.to_owned(), vec![Role::Key]);
        let entry = Entry {
            columns,
            holds,
            exported: true,
            ..Entry::default()
        };
        Link {
            is_of_accounts: false,
            case: LinkCase::Unmapped,
            is_nullable: table.column(key).is_some_and(|key| !key.not_null),
            ..Link::new(table, entry, keys)
        }
    }

    /// Returns the link that leads from the rows of an `owned` entry to the rows that they refer to.
    pub fn to_owned_rows(&self, keys: &ForeignKeys) -> Option<Link> {
        if self.entry.holds != Holds::Owned {
            return None;
        }
        let key = keys.parent(&self.column)?;
        let mut link = Link::of_default(
            Table::of(key.table)?,
            &key.referenced[0],
            Holds::Parent,
            &ForeignKeys::default(),
        );
        link.entry.exported = self.entry.exported;
        link.entry.stays = self.entry.stays;
        Some(Link {
            parent: Some(Parent {
                table: self.table.oid,
                own: key.referenced,
                referenced: key.own,
            }),
            case: LinkCase::OwnedRow(declaration(&self.entry)),
            is_of_accounts: true,
            ..link
        })
    }

    /// Returns the call that declares the column. An entry replaces the whole default, so the call repeats its secrets.
    pub fn call(&self, exported: bool) -> String {
        let secrets = self.entry.columns_with(Role::Excluded);
        let names: Vec<_> = secrets.iter().map(|name| quote_literal(name)).collect();
        match exported {
            false => self.call_with(", exported => false"),
            true if names.is_empty() => self.call_with(""),
            true => self.call_with(&format!(", exclude => ARRAY[{}]", names.join(", "))),
        }
    }

    /// Returns the call after which the column neither exports nor erases a row.
    pub fn call_that_keeps(&self) -> String {
        self.call_with(", exported => false, stays => true, erasure => 'The entries stay.'")
    }

    fn call_with(&self, arguments: &str) -> String {
        let mut call = format!(
            "declare_personal_data({}, {}",
            self.table.literal(),
            quote_literal(&self.column.name)
        );
        if self.entry.holds != Holds::Person {
            call += &format!(", holds => '{}'", self.entry.holds.name());
        }
        if let Some(condition) = &self.entry.condition {
            call += &format!(", condition => {}", quote_literal(condition));
        }
        call + arguments + ")"
    }

    pub fn erasure_scope(&self) -> ErasureScope {
        if let Some(ended) = &self.ended {
            return ended.takes;
        }
        self.case.erasure_scope(KeyRules {
            on_delete: self.action,
            is_nullable: self.is_nullable,
        })
    }

    /// Checks that the owner has declared nothing for the column.
    pub fn is_default(&self) -> bool {
        !matches!(
            self.case,
            LinkCase::Declared(_) | LinkCase::OwnedRow(_) | LinkCase::NobodysTable
        )
    }

    pub fn is_owned(&self) -> bool {
        matches!(self.case, LinkCase::OwnedRow(_))
    }

    pub fn ignores_table(&self) -> bool {
        self.case == LinkCase::NobodysTable
    }

    pub fn can_outlive(&self) -> bool {
        self.action
            .is_some_and(|action| action != KeyAction::Cascade)
    }

    /// Checks whether the column names a person who only acted on the row, by default or as declared.
    pub fn is_acting(&self) -> bool {
        let may_act =
            !self.is_default() && !self.entry.exported && self.action != Some(KeyAction::Cascade);
        self.case.is_actor() || may_act && only_acts(&self.column.name)
    }

    /// Checks whether a declared column may hold values, such as an age, that would be taken for people's ids.
    pub fn may_hold_values(&self) -> bool {
        let is_uuid = || {
            self.table
                .column(&self.column.name)
                .is_some_and(|column| Id::of(column.base_type) == Some(Id::Uuid))
        };
        !self.is_default()
            && self.entry.holds == Holds::Person
            && (self.entry.exported || !self.entry.stays)
            && self.action.is_none()
            && !(self.people.contains(&self.table.oid)
                && self.table.primary_key() == [self.column.name.as_str()])
            && !is_named_like_an_id(&self.column.name)
            && !is_uuid()
    }

    /// Returns the time after which entries no longer count for the link.
    pub fn until(&self) -> i64 {
        self.ended.as_ref().map_or(NOW, |ended| ended.at)
    }

    /// Returns the key column, and the other columns of its foreign key.
    pub fn columns(&self) -> Vec<DatedColumn> {
        let names = self
            .parent
            .as_ref()
            .map_or(vec![self.column.name.clone()], |parent| parent.own.clone());
        names
            .into_iter()
            .map(|name| DatedColumn {
                name,
                at: self.until(),
            })
            .collect()
    }

    /// Checks whether the children of the link's rows go with the person too.
    pub fn includes_children(&self) -> bool {
        let stays_own = self.entry.stays && !only_acts(&self.column.name);
        self.erasure_scope() != ErasureScope::Nothing || stays_own || self.parent.is_some()
    }

    /// Checks whether the entry belongs to a declared table of people, or to the accounts if `people` is `None`.
    pub fn leads_to(&self, people: Option<Oid>) -> bool {
        people.map_or(self.is_of_accounts, |people| self.people.contains(&people))
    }

    pub fn is_child_of(&self, table: &Table) -> bool {
        match &self.ended {
            Some(ended) => ended.parent.as_ref() == Some(&table.name),
            None => self
                .parent
                .as_ref()
                .is_some_and(|parent| parent.table == table.oid),
        }
    }

    /// Checks whether the children of the link's rows go with the person by default.
    pub fn erases_children(&self) -> bool {
        (self.is_dependent() || self.action.is_none())
            && self.erasure_scope() != ErasureScope::Nothing
    }

    /// Checks whether the foreign key keeps a row from outliving the row that it refers to.
    pub fn is_dependent(&self) -> bool {
        self.action.is_some_and(|action| action != KeyAction::Reset)
    }
}

fn declaration(entry: &Entry) -> Declaration {
    match (entry.stays, entry.exported) {
        (true, _) => Declaration::Kept,
        (false, true) => Declaration::Exported,
        (false, false) => Declaration::Unexported,
    }
}
