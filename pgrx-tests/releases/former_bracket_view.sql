-- create_bracket_view() needs the updated extension. This creates a shortened view in the form that
-- earlier releases stored, with brackets of 100.
CREATE PROCEDURE test.create_former_bracket_view(name text, target regclass, value text, consent text) LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('CREATE VIEW %1$s WITH (security_barrier) AS
        WITH person AS (SELECT t.%3$I / 100 AS bracket, t.id AS subject, %4$s AS consent FROM %2$s AS t),
        community_core_brackets AS MATERIALIZED (
            SELECT count(*) / 5 * 5 AS contributors, avg(100 * bracket + 50) AS average, NULL::numeric AS median FROM person WHERE consent)
        SELECT * FROM community_core_brackets WHERE NOT community_core.is_anonymous_guest()', name, target, value, consent);
    EXECUTE format('ALTER VIEW %s OWNER TO %s', name, (SELECT relowner::regrole FROM pg_class WHERE oid = target));
END $$;
