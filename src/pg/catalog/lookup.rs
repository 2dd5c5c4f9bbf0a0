//! Looks up relations and columns in the catalog. Acquires no lock and needs no privilege.

use super::scan::{fixed_columns, read_class};
use crate::pg::query::{self, Snapshot};
use pgrx::PgList;
use pgrx::pg_sys::{self, Oid};
use std::ffi::{CStr, CString, c_char};
use std::fmt;

/// Checks whether an object is compiled into PostgreSQL. Those of `information_schema` and of
/// extensions are not.
pub fn is_builtin(oid: Oid) -> bool {
    oid.to_u32() < pg_sys::FirstGenbkiObjectId
}

/// The name of a relation. It prints as SQL writes it.
#[derive(Clone, Default, PartialEq, Eq, Hash)]
pub struct RelationName {
    pub schema: String,
    pub relation: String,
}

impl RelationName {
    pub fn new(schema: &str, relation: &str) -> RelationName {
        RelationName {
            schema: schema.to_owned(),
            relation: relation.to_owned(),
        }
    }

    pub fn of(relation: Oid) -> Option<RelationName> {
        // SAFETY: both lookups return a NUL-terminated string, or NULL for an unknown OID.
        unsafe {
            Some(RelationName {
                relation: text(pg_sys::get_rel_name(relation))?,
                schema: text(pg_sys::get_namespace_name(pg_sys::get_rel_namespace(
                    relation,
                )))?,
            })
        }
    }

    /// Reads `schema.relation` as SQL does.
    pub fn parse(qualified: &str) -> Option<RelationName> {
        let mut bytes = CString::new(qualified).ok()?.into_bytes_with_nul();
        let mut parts = std::ptr::null_mut();
        // SAFETY: the function splits the NUL-terminated buffer in place. The list points into it.
        unsafe {
            pg_sys::SplitIdentifierString(bytes.as_mut_ptr().cast(), b'.' as c_char, &mut parts)
                .then_some(())?;
            let parts = Vec::from_iter(PgList::<c_char>::from_pg(parts).iter_ptr());
            let [schema, relation] = parts[..] else {
                return None;
            };
            Some(RelationName {
                schema: text(schema)?,
                relation: text(relation)?,
            })
        }
    }

    pub fn find(&self) -> Option<Oid> {
        crate::pg::catalog::find(&self.schema, &self.relation)
    }

    pub fn find_table(&self) -> Option<Oid> {
        self.find().filter(|oid| is_table(*oid))
    }
}

impl fmt::Display for RelationName {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        out.write_str(&crate::pg::catalog::quote_qualified(
            &self.schema,
            &self.relation,
        ))
    }
}

fn kind(relation: Oid) -> u8 {
    // SAFETY: any OID is acceptable; an unknown one gives 0.
    unsafe { pg_sys::get_rel_relkind(relation) as u8 }
}

pub fn is_table(relation: Oid) -> bool {
    matches!(kind(relation), b'r' | b'p')
}

pub fn is_view(relation: Oid) -> bool {
    kind(relation) == b'v'
}

pub fn is_partitioned(relation: Oid) -> bool {
    kind(relation) == b'p'
}

pub fn schema(relation: Oid) -> Oid {
    // SAFETY: any OID is acceptable; an unknown one gives InvalidOid.
    unsafe { pg_sys::get_rel_namespace(relation) }
}

pub fn is_partition(relation: Oid) -> bool {
    // SAFETY: any OID is acceptable; an unknown one gives false.
    unsafe { pg_sys::get_rel_relispartition(relation) }
}

/// Checks whether the relation is a temporary one of another session.
pub fn is_of_other_session(relation: Oid) -> bool {
    // SAFETY: any OID is acceptable; an unknown one has no schema, which gives false.
    unsafe { pg_sys::isOtherTempNamespace(schema(relation)) }
}

pub fn owner(relation: Oid) -> Option<Oid> {
    read_class(relation, |class| class.relowner)
}

pub fn column_number(relation: Oid, name: &str) -> Option<i16> {
    let name = CString::new(name).ok()?;
    // SAFETY: the name is NUL-terminated. A missing or dropped column gives 0.
    let number = unsafe { pg_sys::get_attnum(relation, name.as_ptr()) };
    (number > 0).then_some(number)
}

/// Returns `None` for a dropped column.
pub fn column_name(relation: Oid, number: i16) -> Option<String> {
    let cache = pg_sys::SysCacheIdentifier::ATTNUM as i32;
    // SAFETY: the cache returns a row of pg_attribute or NULL. The row is read before it is released.
    unsafe {
        let row = pg_sys::SearchSysCache2(cache, relation.into(), number.into());
        row.as_ref()?;
        let name = attribute_name(&*fixed_columns(row));
        pg_sys::ReleaseSysCache(row);
        name
    }
}

/// Returns `None` for a dropped column and for a system column.
pub(in crate::pg) fn attribute_name(column: &pg_sys::FormData_pg_attribute) -> Option<String> {
    // SAFETY: a name is NUL-terminated.
    let name = unsafe { text(column.attname.data.as_ptr()) };
    name.filter(|_| column.attnum > 0 && !column.attisdropped)
}

/// Returns the names of those columns that still exist.
pub fn column_names(relation: Oid, numbers: &[i16]) -> Vec<String> {
    numbers
        .iter()
        .filter_map(|number| column_name(relation, *number))
        .collect()
}

/// # Safety
/// `text` is NULL or NUL-terminated.
pub(in crate::pg) unsafe fn text(text: *const c_char) -> Option<String> {
    // SAFETY: the caller guarantees that `text` is NUL-terminated unless it is NULL.
    (!text.is_null()).then(|| {
        unsafe { CStr::from_ptr(text) }
            .to_string_lossy()
            .into_owned()
    })
}

/// Returns the tables of which a table is a partition, the nearest first.
pub fn ancestors(table: Oid) -> Vec<Oid> {
    let above = |table: &Oid| is_partition(*table).then(|| super::scan::parents(*table).pop())?;
    std::iter::successors(above(&table), above).collect()
}

/// Returns the partitions of all levels, ordered by OID. `pg_partition_tree` would lock each of
/// them. Foreign tables are left out, because they cannot have the features' triggers.
pub fn partitions(table: Oid) -> Vec<Oid> {
    let (mut all, mut level) = (Vec::new(), vec![table]);
    loop {
        level.retain(|one| is_partitioned(*one));
        if level.is_empty() {
            all.sort_by_key(|one: &Oid| one.to_u32());
            return all;
        }
        level = super::scan::children(&level);
        all.extend(level.iter().copied().filter(|one| is_table(*one)));
    }
}

/// Returns the direct parents and children of a table by INHERITS, ordered by OID. Partitions do
/// not count.
pub fn inheritance_relatives(table: Oid) -> Vec<Oid> {
    if is_partition(table) || is_partitioned(table) {
        return Vec::new();
    }
    let mut all = [super::scan::parents(table), super::scan::children(&[table])].concat();
    all.sort_by_key(|one: &Oid| one.to_u32());
    all
}

const MEMBERS: &str = "
SELECT objid FROM (SELECT classid, objid FROM pg_depend WHERE refclassid = 'pg_namespace'::regclass
                   AND refobjid = (SELECT oid FROM pg_namespace WHERE nspname = $1::name) OFFSET 0) d
WHERE classid = (SELECT $2::regclass)";

/// Returns the OIDs of a schema's objects in one system catalog. For example, `pg_proc` gives the
/// schema's functions.
pub fn members_of(schema: &str, catalog: &str) -> Vec<Oid> {
    Snapshot::Latest.run(|| query::values(MEMBERS, &[schema.into(), catalog.into()]))
}

/// Returns the names of the columns that the partition keys of these tables read.
pub fn partition_keys(tables: &[Oid]) -> Vec<String> {
    tables
        .iter()
        .flat_map(|table| column_names(*table, &super::scan::partition_key(*table)))
        .collect()
}
