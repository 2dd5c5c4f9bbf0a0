//! The one list of the tables of `community_state`, from which they are created, checked after a
//! restore, and copied when a tenant moves to another server.
//!
//! A tenant is a set of schemas, such as `shop` and `shop_audit`. `scripts/move-tenant` gets the
//! SQL that copies its rows from `state_tables()`. The test
//! `every_state_table_is_listed_and_a_tenant_takes_its_rows` fails if a table is missing here.

use crate::error::required;
use crate::pg::arguments::Texts;
use crate::pg::catalog::{self, literal_list, quote_literal};
use pgrx::prelude::*;

pub struct StateTable {
    pub name: &'static str,
    /// The columns of the primary key.
    pub key: &'static str,
    /// `None` for the tables of `registry.sql` and `progress.sql`, which are created separately.
    pub definition: Option<&'static str>,
    tenant_rows: TenantRows,
}

/// Which rows of a table belong to a tenant.
enum TenantRows {
    /// None, because the table describes the server.
    None,
    /// Those whose column `schema` is the tenant's. The module's repair needs them, so they are
    /// copied with the definitions. All others are copied while the tenant is paused.
    OfModule,
    /// Those for which this SQL expression gives the qualified name of one of the tenant's tables.
    ByName(&'static str),
    /// Those whose `regclass` column `log` is one of the tenant's audit logs.
    ByLog,
    /// Those whose `regclass` column `people` is one of the tenant's tables. A deleted account of
    /// `auth.users` concerns every tenant, so its row is copied too, and the new server may have a
    /// row for it already. `columns` is the select list of the copy. `on_conflict` merges them.
    ByPeople {
        columns: &'static str,
        on_conflict: &'static str,
    },
}

/// Omits the keys of other tenants' tables from an account's erasure, because those tables may not
/// exist on the new server. `tables` and `keys` are parallel arrays.
const ERASURE_COLUMNS: &str = "
people, id, row_stays,
ARRAY(SELECT relation FROM unnest(tables) WITH ORDINALITY AS t (relation, place)
      WHERE relation = people OR relation IN <relations> ORDER BY place),
(SELECT coalesce(jsonb_agg(keys -> (place::int - 1) ORDER BY place), '[]') FROM unnest(tables) WITH ORDINALITY AS t (relation, place)
 WHERE relation = people OR relation IN <relations>),
erased_at, searched_at";

/// Makes the next search begin at the earlier of the two times. While a legal hold defers an
/// erasure, its `searched_at` is `-infinity`.
const MERGE_ERASURE: &str = "
DO UPDATE SET tables = present.tables || excluded.tables, keys = present.keys || excluded.keys,
    erased_at = greatest(present.erased_at, excluded.erased_at),
    searched_at = least(coalesce(present.searched_at, present.erased_at), coalesce(excluded.searched_at, excluded.erased_at))";

/// A table comes after those that its foreign keys reference.
pub const ALL: &[StateTable] = &[
    StateTable {
        name: "module",
        key: "schema",
        definition: None,
        tenant_rows: TenantRows::OfModule,
    },
    StateTable {
        name: "module_object",
        key: "schema, origin, ordinal",
        definition: None,
        tenant_rows: TenantRows::OfModule,
    },
    StateTable {
        name: "catch_up",
        key: "schema, ordinal",
        definition: Some(include_str!("catch_up.sql")),
        tenant_rows: TenantRows::OfModule,
    },
    StateTable {
        name: "module_run",
        key: "schema, kind, started_at",
        definition: Some(include_str!("module_run.sql")),
        tenant_rows: TenantRows::OfModule,
    },
    StateTable {
        name: "erasure",
        key: "people, id",
        definition: Some(include_str!("erasure.sql")),
        tenant_rows: TenantRows::ByPeople {
            columns: ERASURE_COLUMNS,
            on_conflict: MERGE_ERASURE,
        },
    },
    StateTable {
        name: "waiting_erasure",
        key: "people, id, deleted_at",
        definition: Some(include_str!("waiting_erasure.sql")),
        tenant_rows: TenantRows::ByPeople {
            columns: "*",
            on_conflict: "DO NOTHING",
        },
    },
    StateTable {
        name: "late_write",
        key: "people",
        definition: Some(include_str!("late_write.sql")),
        tenant_rows: TenantRows::ByPeople {
            columns: "*",
            on_conflict: "DO NOTHING",
        },
    },
    StateTable {
        name: "postponed_erasure",
        key: "log, subject",
        definition: Some(include_str!("postponed_erasure.sql")),
        tenant_rows: TenantRows::ByLog,
    },
    StateTable {
        name: "leftover_entry",
        key: "log, entry",
        definition: Some(include_str!("leftover_entry.sql")),
        tenant_rows: TenantRows::ByLog,
    },
    StateTable {
        name: "undo_call",
        key: "log, transaction_id, began_at",
        definition: Some(include_str!("undo_call.sql")),
        tenant_rows: TenantRows::ByLog,
    },
    StateTable {
        name: "former_link",
        key: "id",
        definition: Some(include_str!("former_link.sql")),
        tenant_rows: TenantRows::ByName("link -> 'table' ->> -1"),
    },
    StateTable {
        name: "daily_check",
        key: "name, object",
        definition: Some(include_str!("daily_check.sql")),
        tenant_rows: TenantRows::ByName("object"),
    },
    StateTable {
        name: "rule",
        key: "id",
        definition: Some(include_str!("rule.sql")),
        tenant_rows: TenantRows::ByName("table_name"),
    },
    StateTable {
        name: "setting",
        key: "name, origin",
        definition: Some(include_str!("setting.sql")),
        tenant_rows: TenantRows::None,
    },
    StateTable {
        name: "maintenance",
        key: "task",
        definition: None,
        tenant_rows: TenantRows::None,
    },
    StateTable {
        name: "maintenance_progress",
        key: "task",
        definition: None,
        tenant_rows: TenantRows::None,
    },
];

const RELATIONS: &str = "
(SELECT c.oid FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE n.nspname = ANY (<schemas>))";

impl StateTable {
    /// Returns the condition for the rows that belong to the tenant alone.
    fn condition(&self) -> Option<String> {
        Some(match self.tenant_rows {
            TenantRows::None => return None,
            TenantRows::OfModule => "schema = ANY (<schemas>)".to_owned(),
            TenantRows::ByName(name) => format!("(parse_ident({name}))[1] = ANY (<schemas>)"),
            TenantRows::ByLog => "log IN <relations>".to_owned(),
            TenantRows::ByPeople { .. } => "people IN <relations>".to_owned(),
        })
    }

    fn stage(&self) -> Option<&'static str> {
        match self.tenant_rows {
            TenantRows::None => None,
            TenantRows::OfModule => Some("with the definitions"),
            TenantRows::ByName(_) | TenantRows::ByLog | TenantRows::ByPeople { .. } => {
                Some("in the pause")
            }
        }
    }

    /// Returns a query for the old server, whose result is an INSERT for the new one. The rows
    /// travel as text, in which a `regclass` is a name.
    fn export(&self) -> Option<String> {
        let table = format!("community_state.{}", self.name);
        let mut condition = self.condition()?;
        let mut select_list = "*";
        let mut insert =
            format!("INSERT INTO {table} AS present SELECT * FROM unnest(%L::{table}[])");
        if let TenantRows::ByPeople {
            columns,
            on_conflict,
        } = self.tenant_rows
        {
            // This runs on the new server, which may have no accounts.
            if catalog::find("auth", "users").is_some() {
                condition += " OR people = to_regclass('auth.users')";
            }
            select_list = columns;
            insert += &format!(" ON CONFLICT ({}) {on_conflict}", self.key);
        }

        let insert = quote_literal(&(insert + ";"));
        let rows = format!("SELECT {select_list} FROM {table} WHERE {condition}");
        Some(format!(
            "SELECT format({insert}, array_agg(copied)) FROM ({rows}) AS copied HAVING count(*) > 0"
        ))
    }

    fn removal(&self) -> Option<String> {
        let condition = self.condition()?;
        Some(format!(
            "DELETE FROM community_state.{} WHERE {condition}",
            self.name
        ))
    }
}

#[pg_extern(stable, parallel_safe)]
#[allow(clippy::type_complexity)]
fn state_tables(
    schemas: Option<Texts>,
) -> TableIterator<
    'static,
    (
        name!(table_name, String),
        name!(copied, Option<&'static str>),
        name!(export, Option<String>),
        name!(removal, Option<String>),
    ),
> {
    let Texts(schemas) = required(schemas, "schemas");

    let schemas = format!("ARRAY[{}]::text[]", literal_list(schemas));
    let fill = |sql: String| {
        sql.replace("<relations>", RELATIONS)
            .replace("<schemas>", &schemas)
    };

    let rows = ALL.iter().map(|table| {
        (
            format!("community_state.{}", table.name),
            table.stage(),
            table.export().map(fill),
            table.removal().map(fill),
        )
    });
    TableIterator::new(rows.collect::<Vec<_>>())
}
