-- Gives the tables of benchmarks the columns for the margin of error. No row is written, and all
-- blocks stay. The next refresh reads the whole source, and fills the columns.
DO $$
DECLARE
    schema name;
    prefix text;
BEGIN
    FOR schema, prefix IN
        SELECT n.nspname, left(c.relname, -length('benchmark'))
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE c.relkind = 'r' AND c.relname ~ '_benchmark$' AND pg_get_userbyid(c.relowner) = current_user
          AND ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = c.oid) @> '{one,salt,deal_in,ambiguous_people}'
          AND NOT EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND attname = 'exclusions')
        ORDER BY 1, 2
    LOOP
        EXECUTE format('ALTER TABLE %I.%I ADD exclusions jsonb', schema, prefix || 'benchmark');
        EXECUTE format('ALTER TABLE IF EXISTS %I.%I ADD IF NOT EXISTS drifts float8[], ADD IF NOT EXISTS drift_counts bigint[]',
                       schema, prefix || 'groups');
    END LOOP;
END
$$;
