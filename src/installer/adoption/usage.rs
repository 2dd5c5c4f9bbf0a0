//! Finds out from a module's definition how it writes, copies and exposes one of its tables.
//!
//! A table's *openings* are the module's policies and grants through which the app roles `anon` and
//! `authenticated` reach it. For `community_posts`, they include its SELECT policy and EXECUTE on
//! `feed()`. An *adopted* table is one that the application had before the module was installed. It
//! is *open* if it gets its openings, and *closed* if they are withheld to protect the
//! application's own columns.

use super::moved_columns::MOVED_COLUMNS;
use crate::attachment::trigger_text::TriggerText;
use crate::installer::compare::describe::{FactKey, SchemaDescription};
use crate::installer::compare::facts::{FunctionHead, Grant, admits_app_role};
use crate::installer::compare::kind::ObjectKind;
use crate::installer::compare::sql_names::{called_in, mentions, names_in};
use crate::installer::definition;
use crate::pg::catalog::quote_ident;
use crate::pg::catalog::unpinned::{self, PathWarning, TableWrite};
use pgrx::pg_sys::Oid;
use std::collections::BTreeSet;

const RECORDING: &str = "audit_record";

/// The extension's trigger functions whose features insert into a second table, such as an audit
/// log. The trigger's argument contains that table's name.
const INSERTING: [&str; 3] = [RECORDING, "maintain_mutual_choice", "retention_policy"];

/// The modules' trigger functions that copy a row's values, including the application's own
/// columns, each with the log table that receives the copies.
const COPYING: [(&str, &str); 3] = [
    ("log_admin_change", "admin_audit_log"),
    ("record_profile_change", "profile_events"),
    ("record_staff_action", "audit_logs"),
];

/// The functions that show a table's rows, each with that table. They assume the module's policies,
/// and most bypass the application's own through SECURITY DEFINER. So they are withheld while the
/// table is closed.
const READING: [(&str, &str); 8] = [
    ("colleagues", "profiles"),
    ("download_resource", "community_resources"),
    ("feed", "community_posts"),
    ("search_forum", "community_post_replies"),
    ("search_forum", "community_posts"),
    ("search_posts", "community_posts"),
    ("search_resources", "community_resources"),
    ("unread_posts", "community_posts"),
];

/// The tables and functions that show a profile's values to other members with the owner's
/// privileges, or from a copy. Each entry has a module, its table of profiles, and these objects.
const SHOWING_PROFILES: [(&str, &str, &[&str]); 2] = [
    (
        "founders",
        "community_profiles",
        &[
            "author",
            "directory_entries",
            "member",
            "recipient",
            "requester",
            "sender",
        ],
    ),
    ("forum", "profiles", &["author", "with_name"]),
];

/// Functions that write a table which the application may use for authorization, as `join_space`
/// writes `space_members`. App roles do not get EXECUTE on them while the table is closed.
struct Writers {
    module: &'static str,
    table: &'static str,
    /// The functions are withheld only if the table had this column before its adoption.
    if_it_had: Option<&'static str>,
    functions: &'static [&'static str],
    /// True if releases before 0.9.0 granted the functions although the table was closed.
    were_granted: bool,
}

/// The writing functions that are withheld from a closed table. This deliberately omits most
/// functions that write a table. Otherwise a column `phone` in `profiles` would disable most of
/// spaces, and members could lose `block_member` or `delete_user`.
const WRITING: [Writers; 5] = [
    Writers {
        module: "forum",
        table: "profiles",
        if_it_had: Some("current_goal_id"),
        functions: &["complete_goal", "pause_goal", "resume_goal", "start_goal"],
        were_granted: true,
    },
    Writers {
        module: "spaces",
        table: "space_members",
        if_it_had: None,
        functions: &[
            "invite_member",
            "join_space",
            "set_member_role",
            "set_member_status",
        ],
        were_granted: true,
    },
    Writers {
        module: "tenancy",
        table: "organization_members",
        if_it_had: None,
        functions: &[
            "accept_invitation",
            "create_organization",
            "hand_over_organization",
            "set_member_role",
        ],
        were_granted: true,
    },
    Writers {
        module: "tenancy",
        table: "organizations",
        if_it_had: None,
        functions: &["close_organization", "create_organization"],
        were_granted: false,
    },
    Writers {
        module: "tenancy",
        table: "profiles",
        if_it_had: None,
        functions: &[
            "accept_invitation",
            "close_organization",
            "create_organization",
            "hand_over_organization",
            "remove_member",
            "set_member_role",
            "switch_organization",
        ],
        were_granted: false,
    },
];

#[derive(Clone, Copy)]
pub struct TableUsage<'a> {
    pub schema: &'a str,
    pub table: &'a str,
    pub definition: &'a SchemaDescription,
    /// The schema's adopted tables, as they were before the adoption.
    pub before: &'a SchemaDescription,
}

impl<'a> TableUsage<'a> {
    /// Returns the table's columns that the module defines, excluding those of the application.
    pub fn columns(self) -> Vec<String> {
        self.table_facts(ObjectKind::Column)
            .map(|(key, _)| key.name.clone())
            .collect()
    }

    /// Returns the policies and grants that app roles get only while the table is open.
    pub fn openings(self) -> Vec<&'a FactKey> {
        let mut openings = self.openings_with(self.writers());
        openings.extend(self.secret_policies());
        openings.extend(self.profile_readers());
        openings
    }

    /// Returns the app roles' policies and grants on the objects of [`SHOWING_PROFILES`], if the
    /// application has hidden rows or columns of its profiles. A column of its own, such as `phone`,
    /// does not count, because these objects do not show it.
    pub fn profile_readers(self) -> Vec<&'a FactKey> {
        let entry = SHOWING_PROFILES
            .into_iter()
            .find(|(module, table, _)| *table == self.table && self.is_of_module(module));
        let Some((module, _, names)) = entry else {
            return Vec::new();
        };

        // The forum shows only these two columns, and usually adds them itself.
        let had_shown_column =
            module != "forum" || self.had_column("display_name") || self.had_column("avatar_url");
        if !had_shown_column || !self.had_row_security() && !self.had_column_grant() {
            return Vec::new();
        }

        let facts = self.definition.facts.iter();
        let readers = facts.filter(|(key, text)| match key.kind {
            ObjectKind::Policy => names.contains(&key.relation.as_str()) && admits_app_role(text),
            ObjectKind::Grant | ObjectKind::FunctionGrant => {
                names.contains(&key.bare_name()) && Grant::decode(&key.name).is_for_app_role()
            }
            _ => false,
        });
        readers.map(|(key, _)| key).collect()
    }

    /// Checks whether the application had enabled row-level security before the adoption. A module's
    /// own table is adopted too if it was restored without `community_state`, but it has the module's
    /// policy for `service_role`.
    pub fn had_row_security(self) -> bool {
        let had = |kind, name: &str| {
            let key = FactKey::of(kind, self.table, name);
            self.before.get(&key).is_some()
        };
        let module_policy = format!("{}_all_service_role", self.table);
        had(ObjectKind::RowSecurity, "") && !had(ObjectKind::Policy, &module_policy)
    }

    /// Checks whether an app role had a grant on a single column before the adoption.
    pub fn had_column_grant(self) -> bool {
        self.before.of_kind(ObjectKind::Grant).any(|(key, _)| {
            let grant = Grant::decode(&key.name);
            key.relation == self.table && grant.column.is_some() && grant.is_for_app_role()
        })
    }

    /// Returns the table to which the module moves this table's secrets, such as `event_access` for
    /// `events`.
    fn secret_store(self) -> Option<&'static str> {
        let moved = MOVED_COLUMNS
            .iter()
            .find(|moved| moved.table == self.table)?;
        Some(moved.store)
    }

    /// Returns the app roles' policies on the table with this table's secrets.
    pub fn secret_policies(self) -> Vec<&'a FactKey> {
        let store = self.secret_store();
        self.definition
            .of_kind(ObjectKind::Policy)
            .filter(|(key, text)| Some(key.relation.as_str()) == store && admits_app_role(text))
            .map(|(key, _)| key)
            .collect()
    }

    /// Checks whether the table had the column before its adoption.
    pub fn had_column(self, name: &str) -> bool {
        let column = FactKey::of(ObjectKind::Column, self.table, name);
        self.before.get(&column).is_some()
    }

    /// Returns the openings without the policies on moved secrets, and without the functions that
    /// releases before 0.9.0 always granted, such as `join_space`. Neither exposes a column of the
    /// application.
    pub fn basic_openings(self) -> Vec<&'a FactKey> {
        self.openings_with(self.writers().filter(|writers| !writers.were_granted))
    }

    fn writers(self) -> Option<&'static Writers> {
        WRITING.iter().find(|writers| {
            writers.table == self.table
                && self.is_of_module(writers.module)
                && writers.if_it_had.is_none_or(|name| self.had_column(name))
        })
    }

    /// Returns the openings: the app roles' policies and grants on the table, their policies on the
    /// logs that copy its rows, and EXECUTE on the SECURITY DEFINER functions that return its row
    /// type and on the functions that [`READING`] or `writers` lists.
    fn openings_with(self, writers: Option<&Writers>) -> Vec<&'a FactKey> {
        let logs = self.logs();
        let functions = self
            .definition
            .of_kind(ObjectKind::Function)
            .filter(|(key, text)| {
                let head = FunctionHead::decode(text);
                let used = (key.bare_name(), self.table);
                head.is_definer && head.returns(self.table)
                    || READING.contains(&used)
                    || writers.is_some_and(|writers| writers.functions.contains(&key.bare_name()))
            });
        let functions: Vec<_> = functions.map(|(key, _)| &key.name).collect();

        let is_for_app_role = |key: &FactKey| Grant::decode(&key.name).is_for_app_role();
        let openings = self
            .definition
            .facts
            .iter()
            .filter(|(key, text)| match key.kind {
                ObjectKind::Policy => {
                    (key.relation == self.table || logs.contains(&key.relation))
                        && admits_app_role(text)
                }
                ObjectKind::Grant => key.relation == self.table && is_for_app_role(key),
                ObjectKind::FunctionGrant => {
                    functions.contains(&&key.relation) && is_for_app_role(key)
                }
                _ => false,
            });
        openings.map(|(key, _)| key).collect()
    }

    pub fn is_of_module(self, module: &str) -> bool {
        let marker_function = definition::find(module).marker_function;
        let mut functions = self.definition.of_kind(ObjectKind::Function);
        functions.any(|(key, _)| key.bare_name() == marker_function)
    }

    /// Returns the log tables into which the module's triggers copy this table's rows.
    pub fn logs(self) -> BTreeSet<String> {
        let log = |(_, text): &(FactKey, String)| match TriggerText::parse(text) {
            Some(call) => {
                let recording: serde_json::Value = call.argument(&[RECORDING])?;
                recording["log"].as_str().map(str::to_owned)
            }
            None => {
                let is_called =
                    |(function, _): &(&str, &str)| called_in(text).any(|name| name == *function);
                COPYING
                    .into_iter()
                    .find(is_called)
                    .map(|(_, log)| log.to_owned())
            }
        };
        self.table_facts(ObjectKind::Trigger)
            .filter_map(log)
            .collect()
    }

    /// Returns the views and the app roles' functions that use this table with the caller's
    /// privileges, and the other tables whose policies query it. While it is closed, they depend on
    /// the application's own grants.
    pub fn dependents(self) -> BTreeSet<&'a str> {
        let grants = self.definition.of_kind(ObjectKind::FunctionGrant);
        let grants = grants.filter(|(key, _)| Grant::decode(&key.name).is_for_app_role());
        let openings = self.openings();
        let grants = grants.filter(|(key, _)| !openings.contains(&key));
        let callable: BTreeSet<_> = grants.map(|(key, _)| &key.relation).collect();

        let mut others: Vec<_> = self
            .definition
            .facts
            .iter()
            .filter(|(key, text)| match key.kind {
                ObjectKind::Policy => key.relation != self.table,
                ObjectKind::View => mentions(text, "security_invoker"),
                ObjectKind::Function => {
                    callable.contains(&key.name) && !FunctionHead::decode(text).is_definer
                }
                _ => false,
            })
            .collect();

        let is_used =
            |text: &str| text.contains(self.table) && names_in(text).any(|name| name == self.table);
        let mut found: Vec<_> = others.extract_if(.., |(_, text)| is_used(text)).collect();
        let mut names = BTreeSet::new();
        while let Some((key, _)) = found.pop() {
            if key.kind == ObjectKind::Function {
                found.extend(others.extract_if(.., |(_, text)| {
                    called_in(text).any(|name| name == key.bare_name())
                }));
            }
            if !key.is_private {
                names.insert(key.bare_name());
            }
        }
        names
    }

    /// Checks whether a function of the module, or a feature such as auditing, inserts into the
    /// table.
    pub fn is_inserted(self) -> bool {
        let fills = |call: TriggerText| {
            INSERTING.contains(&call.function) && mentions(call.literal, self.table)
        };
        let mut triggers = self.definition.of_kind(ObjectKind::Trigger);
        self.is_target_of("INSERT INTO")
            || triggers.any(|(key, text)| {
                key.relation != self.table && TriggerText::parse(text).is_some_and(fills)
            })
    }

    /// Returns warnings about the application's triggers that the module's functions fire by
    /// writing the table. A trigger function without its own search path may fail under the
    /// module's path. `search` selects the triggers to report.
    pub fn unpinned_triggers(
        self,
        table: Oid,
        search: unpinned::TriggerSearch,
    ) -> BTreeSet<PathWarning> {
        let columns = self.columns();
        let is_inserted = self.is_target_of("INSERT INTO");
        let writes = [
            is_inserted.then_some(TableWrite::Insert),
            // An INSERT may have ON CONFLICT DO UPDATE, so it can fire UPDATE triggers too.
            (is_inserted || self.is_target_of("UPDATE")).then_some(TableWrite::Update(&columns)),
            self.is_target_of("DELETE FROM")
                .then_some(TableWrite::Delete),
        ];
        writes
            .into_iter()
            .flatten()
            .flat_map(|write| search(table, write))
            .collect()
    }

    /// Checks whether a function of the module contains `<command> <schema>.<table>`, such as
    /// `INSERT INTO forum.profiles`. The modules' functions always qualify their tables.
    fn is_target_of(self, command: &str) -> bool {
        let start = format!("{command} {}.", quote_ident(self.schema));
        let functions = self.definition.of_kind(ObjectKind::Function);
        let mut targets = functions.flat_map(|(_, text)| text.split(&start).skip(1));
        targets.any(|rest| names_in(rest).next() == Some(self.table))
    }

    fn table_facts(self, kind: ObjectKind) -> impl Iterator<Item = &'a (FactKey, String)> {
        self.definition
            .of_kind(kind)
            .filter(move |(key, _)| key.relation == self.table)
    }
}
