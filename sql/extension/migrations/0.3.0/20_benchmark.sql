-- Gives the tables of benchmarks what joint renewal needs, and copies each definition to its column defaults. All blocks
-- stay. The next refresh reviews them.
DO $$
DECLARE
    schema name;
    prefix text;
    defaults text;
BEGIN
    FOR schema, prefix IN
        SELECT n.nspname, left(c.relname, -length('withdrawn'))
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE c.relkind = 'r' AND c.relname ~ '_withdrawn$' AND pg_get_userbyid(c.relowner) = current_user
          AND ARRAY(SELECT attname FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 ORDER BY attnum) = '{subject,kept}'
          AND EXISTS (SELECT FROM pg_class WHERE relnamespace = n.oid AND relname = left(c.relname, -length('withdrawn')) || 'benchmark')
        ORDER BY 1, 2
    LOOP
        EXECUTE format($query$
            SELECT format('ALTER dimensions SET DEFAULT %%L, ALTER category SET DEFAULT %%L, ALTER k SET DEFAULT %%L,
                           ALTER step SET DEFAULT %%L, ALTER band SET DEFAULT %%L, ALTER is_watched SET DEFAULT %%L',
                          dimensions, category, k, step, band, is_watched)
            FROM %I.%I$query$, schema, prefix || 'benchmark') INTO defaults;
        IF defaults IS NOT NULL THEN
            EXECUTE format('ALTER TABLE %I.%I %s', schema, prefix || 'benchmark', defaults);
        END IF;
        EXECUTE format('CREATE INDEX ON %I.%I (dimensions) WHERE bucket <> released', schema, prefix || 'people');
        EXECUTE format('CREATE INDEX ON %I.%I (label, released_at)', schema, prefix || 'blocks');
        EXECUTE format('ALTER TABLE %I.%I ADD reviewed_at timestamptz, ADD renewed_at timestamptz, ADD renewed integer[]', schema, prefix || 'groups');
        EXECUTE format('ALTER TABLE %I.%I ADD seen timestamptz', schema, prefix || 'withdrawn');
        -- The next refresh reads all people, and so finds the anonymous accounts among them.
        EXECUTE format('INSERT INTO %I.%I VALUES (NULL)', schema, prefix || 'queue');
    END LOOP;
END
$$;
