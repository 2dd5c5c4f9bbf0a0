-- modules: founders
-- slow
-- founders.communities has 6,000 rows, and is made to look as if an earlier release lacked an index
-- and a constraint. The module is upgraded, and its catch-up steps run.
INSERT INTO founders.communities SELECT FROM generate_series(1, 6000);
DROP INDEX founders.idx_communities_parent;
ALTER TABLE founders.communities DROP CONSTRAINT communities_parent_is_another_check;
DELETE FROM community_state.module_object WHERE name IN ('idx_communities_parent', 'communities_parent_is_another_check');
UPDATE community_state.module SET fingerprint = NULL WHERE schema = 'founders';

SELECT test.equal(string_agg(error, ', '), NULL) FROM community_core.migrate_modules();
SELECT test.equal(to_regclass('founders.idx_communities_parent'), NULL);
SELECT test.equal(convalidated, false) FROM pg_constraint WHERE conname = 'communities_parent_is_another_check';
SELECT test.equal(count(*), 0, 'differences from the module definition') FROM community_core.verify_module();
SELECT test.equal(string_agg(check_name, ' ' ORDER BY check_name), 'catch_up index') FROM community_core.status() WHERE check_name IN ('catch_up', 'index');

-- A step goes on where its last batch ended.
CREATE TABLE founders.batches (position text);
INSERT INTO community_state.catch_up (schema, ordinal, step, statement) VALUES ('founders', 0, 'Counts to three.',
    'INSERT INTO batches VALUES ($1) RETURNING nullif(concat($1, ''i''), ''iii'')');
SELECT community_core.catch_up_batch();
CALL community_core.catch_up();
SELECT test.equal(array_agg(position ORDER BY position), '{i,ii,NULL}') FROM founders.batches;
SELECT test.equal(convalidated, true) FROM pg_constraint WHERE conname = 'communities_parent_is_another_check';

INSERT INTO community_state.catch_up (schema, ordinal, step, statement) VALUES ('founders', 1, 'Empties.', 'DELETE FROM batches');
CALL community_core.maintain();
SELECT test.equal(count(*), 0, 'rows left after maintain() ran the step') FROM founders.batches;
SELECT hint FROM community_core.status() WHERE check_name = 'index' \gexec
SELECT test.equal(count(*), 0, 'warnings after the hint') FROM community_core.status() WHERE check_name IN ('catch_up', 'index');
