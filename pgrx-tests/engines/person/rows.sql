-- Reads every row of the modules, and checks what is left of Ada of life.sql.
CREATE FUNCTION all_rows() RETURNS TABLE (table_name text, data jsonb) LANGUAGE plpgsql AS $$
BEGIN
    FOR table_name IN
        SELECT format('%I.%I', schemaname, tablename) FROM pg_tables WHERE schemaname ~ '^(auth|founders|forum|tenancy|linkup|spaces)'
    LOOP
        RETURN QUERY EXECUTE format('SELECT $1, to_jsonb(t) FROM %s t', table_name) USING table_name;
    END LOOP;
END
$$;
CREATE FUNCTION columns_with(pattern text) RETURNS SETOF text LANGUAGE sql AS $$
    SELECT DISTINCT table_name || '.' || key FROM all_rows(), jsonb_each_text(data) WHERE value ~* pattern ORDER BY 1
$$;
\set markers 'ownmark|quillfeath|wrenfield|ada[qw]@|415555700'

CREATE FUNCTION assert_erased(markers text) RETURNS void LANGUAGE sql AS $$
    SELECT test.equal(ARRAY(SELECT columns_with(markers)), '{spaces.audit_logs.metadata}');
    SELECT test.equal(ARRAY(SELECT columns_with('appeal is by')), '{spaces.sanctions.appeal}');
    SELECT test.equal(ARRAY(
        SELECT columns_with(markers || '|' || test.id(1))
        EXCEPT SELECT table_name || '.' || unnest(column_name || covers) FROM community_core.personal_data() WHERE stays), '{}');
    SELECT test.equal(count(*), 0) FROM community_core.verify_audit();
    SELECT test.equal(count(*), 0) FROM community_core.verify_counters();
$$;
