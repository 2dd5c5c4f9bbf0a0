-- modules: all
-- slow
-- Tries each column under `functions` on a copy of its table, which has the same defaults and trigger and no other rule.
CREATE TABLE test.guarded AS
SELECT t.tgrelid::regclass AS source, argument, a.attname AS name, a.atttypid::regtype AS type
FROM pg_trigger t, convert_from(rtrim(t.tgargs, '\x00'), 'UTF8') AS argument, jsonb_object_keys(argument::jsonb -> 'functions') AS key, pg_attribute a
WHERE t.tgname = '_protect_columns' AND (a.attrelid, a.attname) = (t.tgrelid, key::name);
SELECT test.holds(count(*) > 25) FROM test.guarded;

DO $$
DECLARE
    one record;
BEGIN
    FOR one IN TABLE test.guarded LOOP
        EXECUTE format('CREATE TABLE test.copy (LIKE %s INCLUDING DEFAULTS); GRANT ALL ON test.copy TO authenticated', one.source);
        EXECUTE (SELECT 'ALTER TABLE test.copy ' || string_agg(format('ALTER %I DROP NOT NULL', attname), ', ')
                 FROM pg_attribute WHERE attrelid = to_regclass('test.copy') AND attnum > 0);
        EXECUTE format('CREATE TRIGGER _protect_columns BEFORE INSERT OR UPDATE ON test.copy FOR EACH ROW
                        EXECUTE FUNCTION community_core.protect_row(%L)', one.argument);
        INSERT INTO test.copy DEFAULT VALUES;
        EXECUTE format('UPDATE test.copy SET %1$I = CASE WHEN %1$I IS NULL THEN %2$L::%3$s END', one.name,
                       CASE WHEN one.type = 'uuid'::regtype THEN test.id(1)::text
                            WHEN one.type = ANY ('{date,timestamptz}'::regtype[]) THEN '2020-01-01'
                            ELSE coalesce((SELECT min(enumlabel::text) FROM pg_enum WHERE enumtypid = one.type), '1') END, one.type);
        PERFORM test.be(1);
        PERFORM test.fails(format('UPDATE test.copy SET %I = DEFAULT', one.name), '42501', one.name || '.* directly Call ');
        PERFORM test.be('none');
        DROP TABLE test.copy;
    END LOOP;
END $$;
