-- Writes a table as an ORM does: inserts a row by all its columns, saves it as it was read, and upserts it by each unique
-- key. Times have lost their microseconds by then, as in JavaScript. Returns the statements that fail.
CREATE OR REPLACE FUNCTION pg_temp.write_whole_rows(target regclass, given jsonb) RETURNS text[] LANGUAGE plpgsql AS $$
DECLARE
    columns  CONSTANT text[] := ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = target AND attnum > 0
                                      AND NOT attisdropped AND attgenerated = '' ORDER BY attnum);
    own_key  CONSTANT text[] := ARRAY(SELECT attname::text FROM pg_index i JOIN pg_attribute a ON a.attrelid = target AND a.attnum = ANY (i.indkey)
                                      WHERE i.indrelid = target AND i.indisprimary);
    key      text[];
    sent     text[];
    stored   jsonb;
    answer   jsonb;
    step     text := 'INSERT';
    failures text[] := '{}';
BEGIN
    BEGIN
        EXECUTE format('INSERT INTO %s AS r (%s) VALUES (%s) RETURNING to_jsonb(r)', target,
            (SELECT string_agg(quote_ident(c), ', ') FROM unnest(columns) c),
            (SELECT string_agg(CASE WHEN given ? c THEN quote_nullable(given ->> c) ELSE 'DEFAULT' END, ', ') FROM unnest(columns) c))
            INTO stored;
    EXCEPTION WHEN OTHERS THEN
        RETURN ARRAY[format('%s %s: %s %s', step, target, SQLSTATE, SQLERRM)];
    END;
    IF NOT has_table_privilege(target, 'UPDATE') THEN
        RETURN failures;
    END IF;
    SELECT jsonb_object_agg(k, CASE WHEN a.atttypid = 'timestamptz'::regtype AND v <> 'null'
                                    THEN to_jsonb(date_trunc('milliseconds', (v #>> '{}')::timestamptz)) ELSE v END)
    INTO stored FROM jsonb_each(stored) AS e (k, v) JOIN pg_attribute a ON a.attrelid = target AND a.attname = e.k;
    FOR key IN SELECT NULL UNION ALL
               SELECT ARRAY(SELECT a.attname::text FROM pg_attribute a WHERE a.attrelid = target AND a.attnum = ANY (i.indkey))
               FROM pg_index i WHERE i.indrelid = target AND i.indisunique AND i.indpred IS NULL AND i.indexprs IS NULL LOOP
        -- A client that names another key does not know a generated primary key.
        sent := ARRAY(SELECT c FROM unnest(columns) c WHERE key IS NULL OR key @> own_key OR c <> ALL (own_key) OR (c <> 'id' AND given ? c));
        BEGIN
            IF key IS NULL THEN
                step := 'UPDATE';
                EXECUTE format('UPDATE %s AS r SET (%s) = (SELECT %2$s FROM jsonb_populate_record(NULL::%1$s, $1)) WHERE %3$s RETURNING to_jsonb(r)',
                    target, (SELECT string_agg(quote_ident(c), ', ') FROM unnest(sent) c),
                    (SELECT string_agg(format('r.%I::text = $1 ->> %1$L', c), ' AND ') FROM unnest(own_key) c))
                    INTO answer USING stored;
            ELSE
                step := format('upsert by %s of', key);
                EXECUTE format('INSERT INTO %s AS r (%s) SELECT %2$s FROM jsonb_populate_record(NULL::%1$s, $1)
                                ON CONFLICT (%3$s) DO UPDATE SET %4$s RETURNING to_jsonb(r)',
                    target, (SELECT string_agg(quote_ident(c), ', ') FROM unnest(sent) c),
                    (SELECT string_agg(quote_ident(c), ', ') FROM unnest(key) c),
                    (SELECT string_agg(format('%I = excluded.%1$I', c), ', ') FROM unnest(sent) c))
                    INTO answer USING stored;
            END IF;
            IF answer IS NULL THEN
                failures := failures || format('%s %s: no row', step, target);
            END IF;
        EXCEPTION WHEN OTHERS THEN
            failures := failures || format('%s %s: %s %s', step, target, SQLSTATE, SQLERRM);
        END;
    END LOOP;
    RETURN failures;
END $$;
