-- Gives the tables of benchmarks the columns for depths and failed deals. No row is written, and all blocks stay. The next
-- refresh reads the whole source and is a monthly deal.
DO $$
DECLARE
    schema name;
    prefix text;
BEGIN
    FOR schema, prefix IN
        SELECT n.nspname, left(c.relname, -length('benchmark'))
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE c.relkind = 'r' AND c.relname ~ '_benchmark$' AND pg_get_userbyid(c.relowner) = current_user
          AND ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum)
              = '{one,dimensions,category,k,band,step,is_watched,salt,refreshed_at}'
        ORDER BY 1, 2
    LOOP
        EXECUTE format('ALTER TABLE %I.%I ADD deal_in interval, ADD ambiguous_people bigint NOT NULL DEFAULT 0', schema, prefix || 'benchmark');
        EXECUTE format('ALTER TABLE %I.%I ADD tried float8, ADD is_ambiguous boolean', schema, prefix || 'people');
        EXECUTE format('ALTER TABLE %I.%I ADD depth integer, ADD has_failed_deal boolean', schema, prefix || 'groups');
    END LOOP;
END
$$;
