//! Enforces a daily quota on the rows that a member inserts. The count is stored in `quota_usage`,
//! in the table's schema. Deleting rows does not lower the count. The lock on the member's row in
//! `quota_usage` keeps the count exact among concurrent transactions. Rows that a trigger inserts
//! with the privileges of the table's owner are not counted.

use super::{quota_settings, spec};
use crate::attachment::argument;
use crate::attachment::table::Table;
use crate::error;
use crate::pg::catalog::trigger_cache::{Cacheable, TriggerCache};
use crate::pg::query::{self, Statement};
use crate::pg::role_switch::{RoleSwitch, SAFE_PATH};
use crate::pg::rows::transition_tables;
use crate::pg::{OpenRelation, catalog, claims, owner_rights, writer};
use pgrx::prelude::*;

struct TableQuota {
    tables: [pg_sys::Oid; 2],
    name: String,
    usage: String,
    /// Adds $3 rows to the count of user $1 for quota $2, or starts a new 24-hour period. Writes no
    /// row if the running period's count would exceed $4, or if the user is not in `auth.users`.
    count: Statement,
}

impl Cacheable for TableQuota {
    fn depends_on(&self, table: pg_sys::Oid) -> bool {
        self.tables.contains(&table)
    }
}

backend_state! {
    static CACHE: &'static TriggerCache<TableQuota> = TriggerCache::leak();
}

pub fn count(trigger: &PgTrigger) {
    let identity = catalog::trigger_identity(trigger);
    let owner = catalog::owner(&identity.relation);
    let rows = transition_tables::count_rows(trigger);
    if rows == 0 || owner_rights::is_service(owner) || writer::is_owners_trigger(owner) {
        return;
    }

    let quota =
        CACHE.with(|cache| cache.get(identity.oid, || TableQuota::of(trigger, &identity.relation)));
    let (Some(limit), Some(person)) = (quota_settings::limit(&quota.name), claims::user()) else {
        return;
    };
    if rows > i64::from(limit) {
        error::raise(error::input::above_quota(&quota.name, limit, rows));
    }

    RoleSwitch::unrestricted(owner).with_settings(SAFE_PATH).run(|| {
        let arguments = [
            person.into(),
            quota.name.as_str().into(),
            rows.into(),
            limit.into(),
        ];
        if query::execute(&quota.count, &arguments) > 0 {
            return;
        }

        let reset = format!(
            "SELECT to_char((resets_at + interval '1 minute') AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI \"UTC\"')
             FROM {} WHERE user_id = $1 AND quota = $2",
            quota.usage
        );
        // Nothing was counted: either the quota is used up, or the user is not in `auth.users`. An
        // unknown user has no row here, and is left to the table's policies and foreign keys.
        if let Some(time) = query::value::<String>(&reset, &arguments[..2]) {
            error::raise(error::input::quota_exceeded(&quota.name, limit, &time));
        }
    });
}

impl TableQuota {
    fn of(trigger: &PgTrigger, table: &OpenRelation) -> TableQuota {
        let spec: spec::Quota = argument::of(trigger);
        let missing = || error::input::no_quota_usage(&catalog::qualified_name(table));
        let counts = spec::Quota::usage_table(&Table::existing(table.oid()))
            .unwrap_or_else(|| error::raise(missing()));
        let usage = counts.name.to_string();

        let count = format!(
            "INSERT INTO {usage} AS q (user_id, quota, used, resets_at)
             SELECT u.id, $2, $3, now() + interval '24 hours' FROM auth.users u WHERE u.id = $1
             ON CONFLICT (user_id, quota) DO UPDATE
             SET used = CASE WHEN q.resets_at > now() THEN q.used + $3 ELSE $3 END,
                 resets_at = CASE WHEN q.resets_at > now() THEN q.resets_at ELSE excluded.resets_at END
             WHERE q.resets_at <= now() OR q.used + $3 <= $4"
        );
        let types = [
            pg_sys::UUIDOID,
            pg_sys::TEXTOID,
            pg_sys::INT8OID,
            pg_sys::INT4OID,
        ];

        TableQuota {
            tables: [table.oid(), counts.oid],
            name: spec.quota,
            usage,
            count: Statement::new(count, &types),
        }
    }
}
