//! Reads the columns of a relation from the latest catalog, without a query and without a lock on
//! the relation.

use super::scan::{CatalogIndex, fixed_columns};
use pgrx::pg_sys::{self, Oid};

/// `pg_attribute_relid_attnum_index`.
const BY_NUMBER: CatalogIndex = CatalogIndex {
    catalog: 1249,
    index: 2659,
    column: 1,
};

#[derive(Clone)]
pub struct Column {
    pub name: String,
    pub number: i16,
    pub type_oid: Oid,
    pub type_mod: i32,
    pub collation: Oid,
    /// The column refuses a new NULL. Old rows can still have one: ask
    /// [`super::constraints::has_no_nulls`].
    pub not_null: bool,
    /// The column has a default or a generation expression.
    pub has_default: bool,
    pub generated: Option<Generated>,
    pub identity: Option<IdentityKind>,
}

#[derive(Clone, Copy, PartialEq)]
pub enum IdentityKind {
    Always,
    ByDefault,
}

#[derive(Clone, Copy, PartialEq)]
pub enum Generated {
    Stored,
    /// The value is computed when it is read, so triggers see NULL.
    Virtual,
}

impl Column {
    pub(super) fn of(attribute: &pg_sys::FormData_pg_attribute) -> Column {
        Column {
            name: attribute.name().to_owned(),
            number: attribute.attnum,
            type_oid: attribute.atttypid,
            type_mod: attribute.atttypmod,
            collation: attribute.attcollation,
            not_null: attribute.attnotnull,
            has_default: attribute.atthasdef,
            generated: match attribute.attgenerated as u8 {
                0 => None,
                b'v' => Some(Generated::Virtual),
                _ => Some(Generated::Stored),
            },
            identity: match attribute.attidentity as u8 {
                0 => None,
                b'a' => Some(IdentityKind::Always),
                _ => Some(IdentityKind::ByDefault),
            },
        }
    }

    pub fn is_virtual(&self) -> bool {
        self.generated == Some(Generated::Virtual)
    }

    /// Checks whether an INSERT that omits the column fills it from a default, a generation
    /// expression, its domain's default or an identity.
    pub fn fills_itself(&self) -> bool {
        // SAFETY: a lookup in the type cache that raises an ordinary ERROR for an unknown type.
        self.has_default
            || self.identity.is_some()
            || unsafe { !pg_sys::get_typdefault(self.type_oid).is_null() }
    }
}

/// Returns the columns in the order of their numbers, without dropped and system columns.
pub fn all(relation: Oid) -> Vec<Column> {
    let mut all = Vec::new();
    BY_NUMBER.scan(&[relation], |row, _| {
        // SAFETY: a row of pg_attribute begins with the fields of this struct, which are never
        // NULL.
        let attribute = unsafe { &*fixed_columns::<pg_sys::FormData_pg_attribute>(row) };
        if attribute.attnum > 0 && !attribute.attisdropped {
            all.push(Column::of(attribute));
        }
    });
    all
}

pub fn named(relation: Oid, name: &str) -> Option<Column> {
    all(relation).into_iter().find(|column| column.name == name)
}

/// Returns the numbers of the columns that the table's indexes store, possibly more than once. An
/// index expression gives 0.
pub fn indexed(table: Oid) -> Vec<i16> {
    let mut numbers = Vec::new();
    // SAFETY: a row of pg_index begins with the fields of this struct. The last of them holds
    // `indnatts` numbers.
    super::indexes::BY_TABLE.scan(&[table], |row, _| unsafe {
        let index = fixed_columns::<pg_sys::FormData_pg_index>(row);
        let first = (&raw const (*index).indkey.values).cast::<i16>();
        numbers.extend(std::slice::from_raw_parts(
            first,
            (*index).indnatts as usize,
        ));
    });
    numbers
}
