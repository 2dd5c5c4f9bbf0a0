//! Reads primary and foreign keys from the latest catalog, and takes no lock on their tables. A connection's first write
//! needs them, and planning one query of the catalog would take longer than that write.

use crate::pg::catalog;
use crate::pg::catalog::scan::CatalogIndex;
use pgrx::pg_sys::{self, Oid};
use pgrx::{FromDatum, PgRelation};

/// `pg_constraint`, its index that begins with the table, and that column.
const CONSTRAINTS: (u32, u32, &str) = (2606, 2665, "conrelid");
/// The same for `pg_trigger`.
const TRIGGERS: (u32, u32, &str) = (2620, 2701, "tgrelid");

pub struct ForeignKey {
    pub columns: Vec<i16>,
    pub referenced: Oid,
    pub referenced_columns: Vec<i16>,
    /// The unique index on the referenced columns.
    pub index: Oid,
    /// The operators that compare each referenced column with its referencing one.
    pub operators: Vec<Oid>,
    /// All rows satisfy the key at the end of each statement.
    pub always_holds: bool,
    /// One of its actions updates the referencing row.
    pub updates: bool,
}

/// Returns the columns of the primary key, unless it is deferrable.
pub fn primary_key(table: Oid) -> Vec<i16> {
    // SAFETY: these columns of pg_constraint have the types "char", boolean and smallint[].
    let mut keys = rows(CONSTRAINTS, table, |row| unsafe {
        let is_it = row.get::<i8>("contype")? as u8 == b'p' && !row.get::<bool>("condeferrable")?;
        is_it.then(|| row.get::<Vec<i16>>("conkey"))?
    });
    keys.pop().unwrap_or_default()
}

/// Returns the foreign keys of a table, without the copies for the partitions of a referenced table.
pub fn foreign_keys(table: Oid) -> Vec<ForeignKey> {
    // SAFETY: each column of pg_constraint is read as its type.
    let all = rows(CONSTRAINTS, table, |row| unsafe {
        let letter = |name| row.get::<i8>(name).map(|letter| letter as u8);
        letter("contype").filter(|kind| *kind == b'f')?;
        let key = ForeignKey {
            columns: row.get("conkey")?,
            referenced: row.get("confrelid")?,
            referenced_columns: row.get("confkey")?,
            index: row.get("conindid")?,
            operators: row.get("conpfeqop")?,
            always_holds: row.get::<bool>("convalidated")? && !row.get::<bool>("condeferrable")?,
            updates: b"cnd".contains(&letter("confupdtype")?)
                || b"nd".contains(&letter("confdeltype")?),
        };
        Some((row.get::<Oid>("oid")?, row.get::<Oid>("conparentid"), key))
    });
    let own = Vec::from_iter(all.iter().map(|(oid, ..)| Some(*oid)));
    let originals = all.into_iter().filter(|(_, above, _)| !own.contains(above));
    originals.map(|(.., key)| key).collect()
}

/// Returns the tables at the other end of the foreign keys from and to a table, possibly more than once.
pub fn linked_tables(table: Oid) -> Vec<Oid> {
    // SAFETY: this column of pg_trigger has the type oid.
    let mut all = rows(TRIGGERS, table, |row| unsafe {
        row.get::<Oid>("tgconstrrelid")
    });
    all.retain(|other| *other != pg_sys::InvalidOid);
    all
}

struct CatalogRow<'a>(&'a PgRelation, pg_sys::HeapTuple);

impl CatalogRow<'_> {
    /// Finds a column by its name, because its number differs between versions of PostgreSQL.
    ///
    /// # Safety
    /// The column has the type that `T` reads.
    unsafe fn get<T: FromDatum>(&self, name: &str) -> Option<T> {
        let (number, mut is_null) = (catalog::column(self.0, name).number, false);
        // SAFETY: the tuple is a row of the open catalog.
        unsafe {
            let value = pg_sys::heap_getattr(self.1, number.into(), self.0.rd_att, &mut is_null);
            T::from_datum(value, is_null)
        }
    }
}

fn rows<T>(
    (source, index, column): (u32, u32, &str),
    table: Oid,
    read: impl Fn(CatalogRow) -> Option<T>,
) -> Vec<T> {
    let (relation, mut all) = (catalog::open(source.into()), Vec::new());
    let index = CatalogIndex {
        catalog: source,
        index,
        column: catalog::column(&relation, column).number,
    };
    index.scan(&[table], |row, _| {
        all.extend(read(CatalogRow(&relation, row)))
    });
    all
}
