//! Claims about the keys, indexes and columns of the modules.

#[pgrx::pg_schema]
pub mod tests {
    use super::super::offenders;
    use pgrx::prelude::*;

    // 18 publishes no generated column unless told to, and refuses to update or delete what is then not whole.
    #[pg_test]
    fn a_row_that_is_identified_by_all_its_columns_has_none_that_is_generated() {
        offenders(
            "SELECT format('%s.%I', c.oid::regclass, a.attname) FROM pg_class c JOIN module m ON m.oid = c.relnamespace
             JOIN pg_attribute a ON a.attrelid = c.oid AND a.attgenerated <> ''
             WHERE c.relreplident = 'f'",
            &[],
        );
    }

    // 0001; an index that holds the rows in which the column is set serves the foreign key, and so does
    // a unique one of some of its columns.
    #[pg_test]
    pub fn every_foreign_key_of_every_module_has_an_index() {
        offenders(
            "SELECT k.conrelid::regclass || ': ' || k.conname FROM pg_constraint k JOIN module m ON m.oid = k.connamespace
             WHERE k.contype = 'f' AND NOT EXISTS (
                 SELECT FROM pg_index i WHERE i.indrelid = k.conrelid AND i.indisvalid
                   AND ((i.indkey::int2[])[0:cardinality(k.conkey) - 1] @> k.conkey OR i.indisunique AND i.indkey::int2[] <@ k.conkey)
                   AND coalesce(pg_get_expr(i.indpred, i.indrelid) ~ '^\\([a-z_]+ IS NOT NULL\\)$', true))",
            // A coupon is of one event, so coupon_id alone, which has an index, finds the tickets.
            &["spaces.event_tickets: event_tickets_coupon_id_fkey"],
        );
    }

    // 0004
    #[pg_test]
    fn every_table_has_a_primary_key() {
        offenders(
            "SELECT c.relname::text FROM pg_class c JOIN module m ON m.oid = c.relnamespace
             WHERE c.relkind IN ('r', 'p')
               AND NOT EXISTS (SELECT FROM pg_constraint k WHERE k.conrelid = c.oid AND k.contype = 'p')
               -- A benchmark's queue is appended to without waiting for anybody: duplicates are welcome.
               AND NOT (c.relname ~ '_(queue|withdrawn)$' AND to_regclass(format('%I.%I', m.schema,
                        regexp_replace(c.relname, '_(queue|withdrawn)$', '_people'))) IS NOT NULL)",
            &[],
        );
    }

    // 0009
    #[pg_test]
    fn no_two_indexes_are_the_same() {
        offenders(
            "SELECT string_agg(i.indexrelid::regclass::text, ', ' ORDER BY i.indexrelid)
             FROM pg_index i JOIN pg_class c ON c.oid = i.indrelid JOIN module m ON m.oid = c.relnamespace
             GROUP BY i.indrelid, i.indkey::text, i.indclass::text, i.indoption::text, i.indcollation::text,
                      pg_get_expr(i.indpred, i.indrelid), pg_get_expr(i.indexprs, i.indrelid)
             HAVING count(*) > 1",
            // Applications may refer to either name.
            &["linkup.profiles_user_uniq, linkup.profiles_user_idx"],
        );
    }

    // 0014
    #[pg_test]
    fn the_extensions_members_are_in_its_own_schema() {
        offenders(
            "SELECT pg_describe_object(d.classid, d.objid, 0) FROM pg_depend d
             LEFT JOIN pg_proc p ON d.classid = 'pg_proc'::regclass AND p.oid = d.objid
             LEFT JOIN pg_type t ON d.classid = 'pg_type'::regclass AND t.oid = d.objid
             LEFT JOIN pg_class c ON d.classid = 'pg_class'::regclass AND c.oid = d.objid
             WHERE d.refclassid = 'pg_extension'::regclass AND d.deptype = 'e'
               AND d.refobjid = (SELECT oid FROM pg_extension WHERE extname = 'community_core')
               AND coalesce(p.pronamespace, t.typnamespace, c.relnamespace) <> 'community_core'::regnamespace
               -- The tests themselves are members where they are installed.
               AND coalesce(p.pronamespace, 0) <> coalesce(to_regnamespace('tests'), 0)",
            &[],
        );
    }

    // 0018
    #[pg_test]
    fn no_column_has_a_type_that_pg_upgrade_refuses() {
        offenders(
            "SELECT a.attrelid::regclass || '.' || a.attname FROM pg_attribute a JOIN pg_class c ON c.oid = a.attrelid
             JOIN module m ON m.oid = c.relnamespace
             WHERE c.relkind IN ('r', 'p') AND a.attnum > 0 AND NOT a.attisdropped
               AND a.atttypid = ANY (ARRAY['regproc', 'regprocedure', 'regoper', 'regoperator', 'regconfig',
                                           'regdictionary', 'regcollation', 'regnamespace']::regtype[])",
            &[],
        );
    }

    // 0021
    #[pg_test]
    fn foreign_keys_to_the_users_refer_to_their_primary_key() {
        offenders(
            "SELECT k.conrelid::regclass || ': ' || k.conname FROM pg_constraint k JOIN module m ON m.oid = k.connamespace
             WHERE k.contype = 'f' AND k.confrelid = 'auth.users'::regclass
               AND k.conindid <> (SELECT conindid FROM pg_constraint WHERE conrelid = 'auth.users'::regclass AND contype = 'p')",
            &[],
        );
    }
}
