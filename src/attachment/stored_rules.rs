//! Keeps a copy of each feature's definition in `community_state.rule`, until a detach call such as
//! `drop_rollup()` removes the feature.
//!
//! A feature is defined by its triggers, so a table that is swapped or created again silently loses
//! it. [`super::lost_rules`] detects this by comparing the triggers with these rows, and reports
//! `rule_lost`. The tables of modules have no rows here, because the installer records their
//! triggers.
//!
//! A *rule* is one such row. For a rollup that counts `likes` in `posts.like_count`, its table is
//! `likes`, its *partner* is `posts`, and its name is `like_count`. After `likes` is renamed to
//! `likes_old`, `other_names` contains `likes`, so that a new table `likes` without the rollup is
//! reported. The previous names of partners, columns and a benchmark's sources are kept likewise.
//!
//! In the statements that [`RuleKey::write`] runs, $1 to $4 are the fields of the [`RuleKey`].

use super::argument;
use super::feature::{DerivedData, Engine, FeatureSpec};
use super::module_script;
use super::table::Table;
use crate::pg::catalog::lookup::RelationName;
use crate::pg::query::{self, Record, Snapshot};
use crate::state;
use pgrx::Uuid;
use pgrx::datum::DatumWithOid;
use serde::de::DeserializeOwned;
use std::collections::BTreeMap;

pub const TABLE: &str = "rule";

/// The columns of `community_state.rule` that identify a rule.
#[derive(PartialEq, Eq, Hash)]
pub struct RuleKey {
    pub kind: String,
    pub name: String,
    pub table: String,
    pub partner: String,
}

/// A row of `community_state.rule`.
pub struct StoredRule {
    pub id: Uuid,
    pub key: RuleKey,
    pub other_names: Vec<String>,
    pub other_partners: Vec<String>,
    pub trigger: String,
    pub argument: String,
    pub former_columns: Vec<String>,
    pub former_partner_columns: Vec<String>,
    pub renamed_sources: BTreeMap<String, String>,
}

const ALL: &str = "
SELECT id, kind, name, table_name, partner, other_names, other_partners, trigger_name, argument, former_columns, former_partner_columns,
       renamed_sources::text
FROM community_state.rule ORDER BY table_name, name, partner";

const DEFINITIONS: &str = "
SELECT argument, trigger_name FROM community_state.rule
WHERE kind = $1 AND (table_name = $2 OR other_names || other_partners <> '{}' AND $2 = ANY (other_names))
ORDER BY table_name <> $2";

const UPSERT: &str = "
WITH known AS (
    UPDATE community_state.rule SET trigger_name = $5, argument = $6
    WHERE (kind, name, table_name, partner) = ($1, $2, $3, $4) RETURNING id)
INSERT INTO community_state.rule (kind, name, table_name, partner, trigger_name, argument)
SELECT $1, $2, $3, $4, $5, $6 WHERE NOT EXISTS (TABLE known)";

const REWRITE: &str = "
UPDATE community_state.rule SET name = $5, argument = $6 WHERE (kind, name, table_name, partner) = ($1, $2, $3, $4)";

/// Records that a column of table $5, which is the rule's table or partner, was previously named
/// $6.
const ADD_FORMER_COLUMN: &str = "
UPDATE community_state.rule
SET former_columns = former_columns || ARRAY(SELECT $6 WHERE table_name = $5),
    former_partner_columns = former_partner_columns || ARRAY(SELECT $6 WHERE partner = $5)
WHERE (kind, name, table_name, partner) = ($1, $2, $3, $4)";

/// Records that the table or view $5, which a benchmark reads, was renamed to $6.
const ADD_RENAMED_SOURCE: &str = "
UPDATE community_state.rule
SET renamed_sources = (SELECT jsonb_object_agg(key, CASE value WHEN $5 THEN $6 ELSE value END)
                       FROM jsonb_each_text(renamed_sources - $6 || jsonb_build_object($5, $6)))
WHERE (kind, name, table_name, partner) = ($1, $2, $3, $4)";

/// Removes the previous name $5 of a benchmark's source. A benchmark has one rule for each table
/// with its triggers, and all have the same sources, so the table ($3) is ignored.
const FORGET_SOURCE: &str = "
UPDATE community_state.rule SET renamed_sources = renamed_sources - $5 WHERE (kind, name, partner) = ($1, $2, $4)";

const IS_STORED: &str = "
SELECT true FROM community_state.rule WHERE (kind, name, table_name, partner) = ($1, $2, $3, $4)";

const DELETE: &str = "
DELETE FROM community_state.rule WHERE (kind, name, table_name, partner) = ($1, $2, $3, $4)";

/// Runs when a rollup is created for column $2 of parent $4. Deletes the rules of that column's
/// earlier rollups whose child tables no longer exist.
const DELETE_PREDECESSORS: &str = "
DELETE FROM community_state.rule WHERE (kind, name, partner) = ($1, $2, $4) AND NOT EXISTS (
    SELECT FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE (n.nspname, c.relname) = ((parse_ident(table_name))[1]::name, (parse_ident(table_name))[2]::name))";

/// Runs when the feature is created or removed on table $3 with partner $4. Removes both from the
/// previous names of the same feature's rules on other tables. Otherwise the rule of `likes_old`
/// would report a new `likes` from which the owner has deliberately removed the rollup.
const RELEASE_TABLE_NAMES: &str = "
UPDATE community_state.rule SET other_names = array_remove(other_names, $3), other_partners = array_remove(other_partners, $4)
WHERE (kind, name) = ($1, $2) AND other_names || other_partners <> '{}' AND (table_name, partner) <> ($3, $4)
  AND $3 = ANY (other_names || table_name) AND $4 = ANY (other_partners || partner)";

/// Runs when a call such as `protect_columns()` has configured the columns in the JSON array $5,
/// and removes them from the rule's `former_columns`. If the rule is named after a column, such as
/// a new `user_id`, they are also removed from the rule of the column that had this name before.
const RELEASE_COLUMN_NAMES: &str = "
UPDATE community_state.rule SET former_columns = ARRAY(SELECT unnest(former_columns) EXCEPT SELECT jsonb_array_elements_text($5::jsonb))
WHERE (kind, table_name, partner) = ($1, $3, $4) AND former_columns <> '{}' AND $2 = ANY (former_columns || name)";

impl RuleKey {
    pub fn of(engine: &Engine, table: &Table, part: &dyn FeatureSpec) -> RuleKey {
        let partner = part.partner_table(table).map(|name| name.to_string());
        RuleKey {
            kind: kind_of(engine).to_owned(),
            name: part.rule_name(),
            table: table.name.to_string(),
            partner: partner.unwrap_or_default(),
        }
    }

    fn write(&self, statement: &str, more: &[&str]) {
        let key = [self.kind.as_str(), &self.name, &self.table, &self.partner];
        let texts = key.iter().chain(more);
        write(
            statement,
            &texts.map(|text| (*text).into()).collect::<Vec<_>>(),
        );
    }

    pub fn is_stored(&self) -> bool {
        let key = [&self.kind, &self.name, &self.table, &self.partner];
        let arguments = key.map(|text| text.as_str().into());
        let read = || Snapshot::Latest.run(|| query::is_true(IS_STORED, &arguments));
        state::as_owner_of(TABLE, read) == Some(true)
    }

    /// Inserts or updates the rule of a feature that has no trigger. `argument` is a JSON object.
    pub fn store_without_trigger(&self, argument: &str) {
        self.write(UPSERT, &["", argument]);
    }

    /// Deletes the rule after its feature was removed. Does nothing during a module's script.
    pub fn forget(&self) {
        if !module_script::is_running() {
            self.write(DELETE, &[]);
            self.write(RELEASE_TABLE_NAMES, &[]);
        }
    }

    pub fn record_former_column(&self, table: &RelationName, column: &str) {
        self.write(ADD_FORMER_COLUMN, &[&table.to_string(), column]);
    }

    pub fn record_renamed_source(&self, former: &RelationName, now: &RelationName) {
        self.write(ADD_RENAMED_SOURCE, &[&former.to_string(), &now.to_string()]);
    }

    /// Stops reporting a table or view that has taken `former`, the previous name of a benchmark's
    /// source.
    pub fn forget_source(&self, former: &RelationName) {
        self.write(FORGET_SOURCE, &[&former.to_string()]);
    }

    /// Stores the rule's name and trigger argument after a migration has changed them. `table_name`
    /// and `partner` are updated separately, by [`follow_rename`].
    pub fn rewrite(&self, part: &dyn FeatureSpec) {
        self.write(REWRITE, &[&part.rule_name(), &part.text()]);
    }
}

/// Returns the value of the column `kind`. `Engine::name` would be ambiguous, because several
/// engines are called "value rules", whereas no two share a trigger function.
pub fn kind_of(engine: &Engine) -> &'static str {
    engine.functions[0]
}

/// Checks whether rules are stored for this table. They are not for temporary tables, for modules,
/// or while `community_state.rule` is missing.
pub fn covers(table: &Table) -> bool {
    !module_script::is_running()
        && !table.is_temporary()
        && state::has_table(TABLE)
        && state::module_tables::installed_module(&table.name).is_none()
}

/// Inserts or updates the rule for `part`. The caller must have checked [`covers`].
pub fn upsert(engine: &Engine, table: &Table, part: &dyn FeatureSpec) {
    if let Some(trigger) = part.triggers().first() {
        let key = RuleKey::of(engine, table, part);
        key.write(UPSERT, &[&trigger.name, &part.text()]);
        key.write(RELEASE_TABLE_NAMES, &[]);
        if let [DerivedData::Column(..)] = part.derived_data(table)[..] {
            key.write(DELETE_PREDECESSORS, &[]);
        }
        let marked = part.marked_columns();
        if !marked.is_empty() {
            key.write(RELEASE_COLUMN_NAMES, &[&argument::write(&marked)]);
        }
    }
}

/// Deletes the rule for `part`, even if the table no longer has its triggers.
pub fn forget<K: FeatureSpec>(table: &Table, part: &K) {
    RuleKey::of(K::engine(), table, part).forget();
}

pub fn forget_row(rule: &StoredRule) {
    write(
        "DELETE FROM community_state.rule WHERE id = $1",
        &[rule.id.into()],
    );
}

/// Removes a previous name of the rule's table or partner, so that a table of that name is no
/// longer reported.
pub fn forget_name(rule: &StoredRule, name: &str) {
    write(
        "UPDATE community_state.rule SET other_names = array_remove(other_names, $2), other_partners = array_remove(other_partners, $2)
         WHERE id = $1",
        &[rule.id.into(), name.into()],
    );
}

/// Removes a previous column name from the rule, so that a column of that name is no longer
/// reported.
pub fn forget_column(rule: &StoredRule, column: &str) {
    write(
        "UPDATE community_state.rule
         SET former_columns = array_remove(former_columns, $2), former_partner_columns = array_remove(former_partner_columns, $2)
         WHERE id = $1",
        &[rule.id.into(), column.into()],
    );
}

/// Deletes all rules with this partner, including those of dropped tables.
pub fn forget_partner(partner: &RelationName) {
    write(
        "DELETE FROM community_state.rule WHERE partner = $1",
        &[partner.to_string().into()],
    );
}

/// Records a table's rename in each rule that has `former` as a current or previous name of its
/// table or partner. Those rules have both names afterwards.
pub fn follow_rename(former: &RelationName, now: &RelationName) {
    for (present, others) in [("table_name", "other_names"), ("partner", "other_partners")] {
        let statement = format!(
            "UPDATE community_state.rule SET {present} = CASE {present} WHEN $1 THEN $2 ELSE {present} END,
                 {others} = ARRAY(SELECT unnest({others} || ARRAY[$1, $2]) EXCEPT SELECT CASE {present} WHEN $1 THEN $2 ELSE {present} END)
             WHERE $1 = ANY ({others} || {present})"
        );
        write(
            &statement,
            &[former.to_string().into(), now.to_string().into()],
        );
    }
}

pub fn all() -> Vec<StoredRule> {
    let read = || {
        query::rows(ALL, &[], |row| StoredRule {
            id: row.required(1),
            key: RuleKey {
                kind: row.required(2),
                name: row.required(3),
                table: row.required(4),
                partner: row.required(5),
            },
            other_names: row.required(6),
            other_partners: row.required(7),
            trigger: row.required(8),
            argument: row.required(9),
            former_columns: row.required(10),
            former_partner_columns: row.required(11),
            renamed_sources: serde_json::from_str(&row.required::<String>(12)).unwrap_or_default(),
        })
    };
    state::as_owner_of(TABLE, || Snapshot::Latest.run(read)).unwrap_or_default()
}

/// Returns the stored trigger arguments of feature `K`: first those of the rules whose table has
/// this name, and then those whose table had it before a rename.
pub fn definitions<K: FeatureSpec + DeserializeOwned>(table: &RelationName) -> Vec<K> {
    let arguments = [kind_of(K::engine()).into(), table.to_string().into()];
    let parse = |row: &Record| {
        let mut spec: K = serde_json::from_str(&row.required::<String>(1)).ok()?;
        spec.read_trigger_name(&row.required::<String>(2));
        Some(spec)
    };
    let read = || Snapshot::Latest.run(|| query::rows(DEFINITIONS, &arguments, parse));
    let all = state::as_owner_of(TABLE, read).unwrap_or_default();
    all.into_iter().flatten().collect()
}

/// Writes with the latest snapshot, even under REPEATABLE READ, because the rows must agree with
/// the catalog, which DDL always sees in its latest state.
fn write(statement: &str, arguments: &[DatumWithOid]) {
    state::as_owner_of(TABLE, || query::execute_on_latest(statement, arguments));
}
