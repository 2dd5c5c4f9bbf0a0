-- modules: none
-- slow
-- The audited table visits has two retention policies, which run before erase_log is turned on. Its
-- deletions cascade to clicks, which then gets a longer retention period.
SET search_path = public, community_core;
CREATE TABLE visits (id int PRIMARY KEY, address text, is_pinned boolean DEFAULT false, made_at timestamptz);
CREATE TABLE clicks (visit_id int REFERENCES visits ON DELETE CASCADE, made_at timestamptz);
SELECT audit_changes('visits', erasable => false);
INSERT INTO visits VALUES (1, 'sealed for good', false, now() - interval '100 days');
SELECT audit_changes('visits', erasable => true), create_retention_policy('visits', 'made_at', '7 days', 'null', '["address"]');
\set said `psql -qXAt -c "SELECT community_core.create_retention_policy('visits', 'made_at', '90 days', 'delete', condition => 'NOT is_pinned')" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING.*public.clicks by cascade', :'said');
INSERT INTO visits VALUES (2, 'emptied', false, now() - interval '10 days'), (3, 'deleted', false, now() - interval '100 days'),
                          (4, 'young', false, now()), (5, 'pinned', true, now() - interval '100 days');
DELETE FROM visits WHERE id IN (4, 5);
CALL apply_retention();
SELECT set_option('visits', 'erase_log', 'on');
CREATE VIEW warned AS SELECT * FROM status() WHERE check_name IN ('retention_copies', 'retention_cascade');
SELECT test.equal(count(*), 1, 'warnings about copies in the log') FROM warned;
SELECT hint FROM warned \gexec
SELECT hint FROM warned \gexec
SELECT test.equal(count(*), 0, 'warnings after the hint') FROM warned;
SELECT test.equal(string_agg(DISTINCT new_data ->> 'address', ', '), 'sealed for good, young') FROM audit_log;

SELECT create_retention_policy('clicks', 'made_at', '1 year', 'delete');
SELECT test.equal(string_agg(object, ' '), 'public.clicks') FROM warned;
SELECT create_retention_policy('clicks', 'made_at', '90 days', 'delete');
SELECT test.equal(count(*), 0, 'warnings with equal periods') FROM warned;
