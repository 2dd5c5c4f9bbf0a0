//! Keeps the tables, views and functions of modules and features as private after a restore as they
//! were in the dumped database.
//!
//! If the target database has `ALTER DEFAULT PRIVILEGES GRANT ALL ON TABLES TO anon`, a restored
//! `audit_logs_seal` gets that grant, and the dump has no REVOKE for it. An event trigger therefore
//! revokes default privileges in the statement that creates the object. The dump's GRANTs come
//! later in every kind of restore.
//!
//! Triggers and the rows of `community_state` may be restored in another session or never, so
//! objects are recognized by their names and columns. A module's schema is recognized by a *marker
//! function* that only this module has, such as the forum's `keep_goal_metrics`.

use super::recognition;
use super::releases::v0_14_0;
use crate::engines;
use crate::pg::catalog::{self};
use crate::pg::owner_rights::as_owner;
use crate::pg::query::{self, Snapshot};
use crate::pg::trees::ddl_command::DdlEvent;
use crate::pg::writer;
use pgrx::pg_sys::Oid;
use pgrx::prelude::*;
use std::cell::RefCell;

const HAS_DEFAULTS: &str = "SELECT true FROM pg_default_acl LIMIT 1";

/// The value of `pg_default_acl.defaclobjtype` for a schema.
const SCHEMA: &str = "n";

/// A table, view, identity sequence or function that the restore has created (`created.sql`).
struct RestoredObject {
    kind: String,
    oid: Oid,
    namespace: Oid,
    schema: String,
    name: String,
    columns: Vec<String>,
}

backend_state! {
    /// The objects that this session has restored and that still have their default privileges.
    /// They are checked again if a marker function is later restored in their module's schema.
    static UNRECOGNIZED: RefCell<Vec<RestoredObject>> = const { RefCell::new(Vec::new()) };
}

#[pg_extern(
    sql = "CREATE FUNCTION after_create() RETURNS event_trigger LANGUAGE c AS 'MODULE_PATHNAME', '@FUNCTION_NAME@';"
)]
fn after_create(call: pg_sys::FunctionCallInfo) {
    let _snapshot = Snapshot::PerQuery.enter();
    let user = catalog::current_user();
    let Some(event) = DdlEvent::of(&call).filter(|_| writer::is_restore(user)) else {
        return;
    };
    if event.creates_view() {
        as_owner(
            user,
            engines::benchmark::setup::views::secure_restored_source,
        );
        as_owner(user, v0_14_0::empty_restored_view);
    }
    if !Snapshot::Latest.run(|| query::is_true(HAS_DEFAULTS, &[])) {
        return;
    }

    as_owner(user, || {
        for object in created() {
            if recognition::is_marker_function(&object.name) {
                let is_near = |other: &mut RestoredObject| other.schema.starts_with(&object.schema);
                let earlier = UNRECOGNIZED
                    .with_borrow_mut(|all| all.extract_if(.., is_near).collect::<Vec<_>>());
                earlier.into_iter().for_each(revoke_if_ours);
            }
            revoke_if_ours(object);
        }
    });
}

fn created() -> Vec<RestoredObject> {
    Snapshot::Latest.run(|| {
        query::rows(include_str!("created.sql"), &[], |row| RestoredObject {
            kind: row.required(1),
            oid: row.required(2),
            namespace: row.required(3),
            schema: row.required(4),
            name: row.required(5),
            columns: row.required(6),
        })
    })
}

fn revoke_if_ours(object: RestoredObject) {
    let RestoredObject { schema, name, .. } = &object;
    if recognition::is_private_schema(schema) {
        // A dump creates its schemas before the extension, so no event trigger has seen this
        // schema. Revoke its default privileges now.
        revoke_default_privileges(SCHEMA, object.namespace);
    } else if !engines::looks_like_feature_relation(name, &object.columns)
        && !recognition::defines(schema, name)
    {
        return UNRECOGNIZED.with_borrow_mut(|all| all.push(object));
    }
    revoke_default_privileges(&object.kind, object.oid);
}

fn revoke_default_privileges(kind: &str, oid: Oid) {
    let arguments = [kind.into(), oid.into()];
    for statement in Snapshot::Latest
        .run(|| query::values::<String>(include_str!("revoke_defaults.sql"), &arguments))
    {
        query::execute_ddl(&statement);
    }
}
