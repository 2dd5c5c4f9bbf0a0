//! An audit log's option `accepted`, which lists the exceptions to its protections. For example,
//! `analyst, public.users.token` accepts that the role `analyst` reads all entries, and that the
//! column `token` is logged although it looks like a secret.

use super::name_list;
use crate::attachment::options::OptionDefinition;
use crate::attachment::table::Table;
use crate::engines::audit::log::Log;
use crate::engines::audit::log::setup::auditor;
use pgrx::pg_sys::Oid;

const NAME: &str = "accepted";
const ACCEPTS: &str =
    "existing roles, and columns as schema.table.column, separated by commas and quoted as in SQL";

pub const OPTION: OptionDefinition = OptionDefinition {
    name: NAME,
    accepts: ACCEPTS,
    default: None,
    description: "The columns that an audit log may contain although they look like secrets or unerasable personal data, and the roles that may read it without row-level security.",
    applies: |table| Log::look_up(table).is_ok(),
    parse: name_list::normalize,
    changed: require_objects,
};

fn require_objects(log: Oid, former: Option<&str>) {
    name_list::require_objects(log, &OPTION, former, |item| match item {
        [role] => role == "public" || auditor::role(role).is_some(),
        parts => name_list::is_existing_column(parts),
    });
}

pub fn roles(log: Oid) -> Vec<String> {
    name_list::items(log, NAME)
        .into_iter()
        .filter(|item| item.len() == 1)
        .flatten()
        .collect()
}

/// Returns the accepted columns of `table`, under their current names.
pub fn columns(log: Oid, table: &Table) -> Vec<String> {
    let all = name_list::columns(log, NAME).into_iter();
    let own = all.filter(|(listed, _)| *listed == table.oid);
    own.map(|(_, column)| column).collect()
}

/// Returns the SQL for a hint that adds a role or column to the option.
pub fn call(log: Oid, item: &str) -> String {
    name_list::call_to_add(log, NAME, item)
}

/// Like [`call`], for a log that does not exist yet.
pub fn call_by_name(log: &str, item: &str) -> String {
    name_list::call_to_add_by_name(log, NAME, item)
}
