//! Erases the log's copies of the rows that a batch treats, and of those that it deletes by cascade.

use super::policy::Policy;
use super::spec::Retention;
use crate::attachment::options::Known;
use crate::attachment::store;
use crate::attachment::table::Table;
use crate::engines::audit::log_copies::{Recorded, row_key};
use crate::pg::catalog::{self, Required, written};
use pgrx::pg_sys::Oid;
use std::collections::HashSet;

pub const ERASE_LOG: Known = Known {
    name: "erase_log",
    accepts: "on or off",
    default: Some("off"),
    description: "The table's policies also erase the values of the rows that they treat from erasable recordings.",
    applies: store::has::<Retention>,
    parse: |value| match value.trim().to_lowercase().as_str() {
        "on" | "true" | "yes" | "1" => Some("on".to_owned()),
        "off" | "false" | "no" | "0" => Some("off".to_owned()),
        _ => None,
    },
    changed: |_, _| (),
};

/// Finds the cascades that lead to one of the tables $1 and stay with owner $2. Each has SQL that joins child `t` to parent `p`.
const CASCADES: &str = "
WITH RECURSIVE cascade AS (
    SELECT k.* FROM pg_constraint k JOIN pg_class c ON c.oid = k.conrelid
    WHERE k.contype = 'f' AND k.confdeltype = 'c' AND k.conparentid = 0 AND c.relowner = $2
), needed (relation) AS (
    SELECT unnest($1) UNION SELECT k.confrelid FROM cascade k JOIN needed n ON n.relation = k.conrelid
)
SELECT k.confrelid, k.conrelid,
       (SELECT string_agg(format('p.%I OPERATOR(%s.%s) t.%I', p.attname, o.oprnamespace::regnamespace, o.oprname, t.attname), ' AND ')
        FROM unnest(k.confkey, k.conkey, k.conpfeqop) AS c (there, here, equal) JOIN pg_operator o ON o.oid = c.equal
        JOIN pg_attribute p ON (p.attrelid, p.attnum) = (k.confrelid, c.there)
        JOIN pg_attribute t ON (t.attrelid, t.attnum) = (k.conrelid, c.here))
FROM cascade k JOIN needed n ON n.relation = k.conrelid";

struct Cascade {
    parent: Oid,
    child: Oid,
    join: String,
}

/// Rows are named as in a batch, by a text that begins with `tableoid` and `ctid`.
#[derive(Default)]
pub struct Copies {
    table: Oid,
    /// Empty while the option is off.
    recorded: Vec<Oid>,
    cascades: Vec<Cascade>,
}

impl Copies {
    pub fn of(policy: &Policy) -> Copies {
        if ERASE_LOG.value(policy.table).as_deref() != Some("on") {
            return Copies::default();
        }
        let (recorded, mut cascades) = (Recorded::tables(), Vec::new());
        if policy.spec.columns.is_empty() || policy.spec.summary.is_some() {
            let owner = Table::existing(policy.table).owner;
            cascades = catalog::rows(CASCADES, &[recorded.clone().into(), owner.into()], |row| {
                Ok(Cascade {
                    parent: row.required(1)?,
                    child: row.required(2)?,
                    join: row.required(3)?,
                })
            });
        }
        Copies {
            table: policy.table,
            recorded,
            cascades,
        }
    }

    /// Runs `treat`, and erases the entries of the rows that it changed or deleted.
    pub fn erasing<T>(&self, rows: &[String], treat: impl FnOnce() -> T) -> T {
        let mut reached = self.reach(rows);
        reached.retain(|(table, _)| self.recorded.contains(table));
        let reached = reached.into_iter().filter_map(|(table, rows)| {
            let recorded = Recorded::of(table)?;
            Some((keys(&recorded, &rows), recorded, rows))
        });
        let reached = Vec::from_iter(reached);
        let result = treat();
        for (mut treated, recorded, rows) in reached {
            // A trigger may have kept a row as it was.
            let stayed = HashSet::<String>::from_iter(keys(&recorded, &rows));
            treated.retain(|key| !stayed.contains(key));
            recorded.erase(&treated);
        }
        result
    }

    /// Returns the rows and all that their deletion takes along.
    fn reach(&self, rows: &[String]) -> Vec<(Oid, Vec<String>)> {
        let (mut reached, mut seen) = (Vec::new(), HashSet::new());
        let mut open = vec![(self.table, rows.to_vec())];
        while let Some((table, rows)) = open.pop() {
            for cascade in self.cascades.iter().filter(|one| one.parent == table) {
                let [parent, child] = [table, cascade.child].map(|oid| Table::existing(oid).name);
                let sql = format!(
                    "SELECT concat_ws('|', t.tableoid, t.ctid) FROM {child} t, {parent} p, {} AND {}",
                    chosen("p"),
                    cascade.join
                );
                let mut children = written::<String>(&sql, &[rows.clone().into()]);
                children.retain(|row| seen.insert(row.clone()));
                if !children.is_empty() {
                    open.push((cascade.child, children));
                }
            }
            reached.push((table, rows));
        }
        reached
    }
}

/// Returns the keys of those rows that are unchanged.
fn keys(recorded: &Recorded, rows: &[String]) -> Vec<String> {
    let sql = format!(
        "SELECT {} FROM {} t, {}",
        row_key(&recorded.table),
        recorded.table.name,
        chosen("t")
    );
    written(&sql, &[rows.to_vec().into()])
}

/// Returns the end of a FROM list and a WHERE clause, which limit the table `alias` to the rows $1.
pub fn chosen(alias: &str) -> String {
    format!(
        "unnest($1::text[]) AS chosen WHERE {alias}.tableoid = split_part(chosen, '|', 1)::oid
         AND {alias}.ctid = split_part(chosen, '|', 2)::tid"
    )
}
