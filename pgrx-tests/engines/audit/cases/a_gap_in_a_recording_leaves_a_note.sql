-- modules: none
-- slow
SET search_path = public, community_core;
CREATE TABLE prices (id int PRIMARY KEY, amount numeric, label varchar(10), secret text) PARTITION BY RANGE (id);
CREATE TABLE low PARTITION OF prices FOR VALUES FROM (0) TO (10);
SELECT audit_changes('prices', exclude => '{secret}');
ALTER TABLE prices DISABLE TRIGGER USER;
ALTER TABLE prices ENABLE TRIGGER USER;
SELECT test.equal(count(*), 0, 'a log without seals gets no note') FROM audit_log_seal;
INSERT INTO prices VALUES (1, 2.5);
CREATE FUNCTION notes_of(statement text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    known bigint := (SELECT count(*) FROM audit_log_seal WHERE chain = '~notes');
BEGIN
    EXECUTE statement;
    RETURN (SELECT string_agg(coalesce(erasure ->> 'cause', erasure ->> 'note'), ' ' ORDER BY sequence)
            FROM audit_log_seal WHERE chain = '~notes' AND sequence > known);
END $$;
SELECT test.equal(notes_of(statement), notes, statement) FROM (VALUES
    ('ALTER TABLE prices ALTER label TYPE text', NULL),
    ('ALTER TABLE prices DROP secret', NULL),
    ($$SELECT audit_changes('prices')$$, NULL),
    ('ALTER TABLE prices ALTER amount TYPE numeric USING amount * 100', 'values_rewritten'),
    ('ALTER TABLE prices ALTER amount TYPE bigint', 'values_rewritten'),
    ('ALTER TABLE prices DROP label', 'columns_changed'),
    ('ALTER TABLE low DISABLE TRIGGER audit_record_update', 'triggers_off'),
    ('ALTER TABLE low ENABLE TRIGGER ALL', 'triggers_on'),
    ('DROP TRIGGER audit_record_delete ON public.prices', 'triggers_off'),
    ($$SELECT audit_changes('prices')$$, 'triggers_on'),
    ('CREATE TABLE high (LIKE prices); INSERT INTO high VALUES (10)', NULL),
    ('ALTER TABLE prices ATTACH PARTITION high DEFAULT', 'partition_attached'),
    ('DROP TABLE high', 'partition_left')) AS steps (statement, notes);
SELECT test.equal(audit_row_at('prices', '1', now()), '{"id": 1, "amount": 250}', 'from the current row');

ALTER TABLE audit_log_seal ADD CONSTRAINT is_full CHECK (false) NOT VALID;
\set said `psql -XAtc "ALTER TABLE prices ADD note text" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING: .*no note of it could be sealed.*ALTER TABLE', :'said');
ALTER TABLE audit_log_seal DROP CONSTRAINT is_full;

SELECT test.equal(notes_of('DROP TABLE prices'), 'table_dropped');
SELECT test.equal(min(detail), NULL) FROM verify_audit();
\set said `$TESTS/engines/audit/review "SELECT community_core.export_audit('audit_log')"`
SELECT test.holds(:'said' ~ 'gap: in table public.prices, the values of column amount were converted.*status 0', :'said');
