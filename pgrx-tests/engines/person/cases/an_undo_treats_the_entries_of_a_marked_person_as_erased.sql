-- modules: none
-- slow
-- One mistake changes everybody's rows. Ada is then marked as deleted, and that is reverted too.
\ir ../removal.sql
SELECT set_option('users', 'deleted_if', 'deleted_at IS NOT NULL');
INSERT INTO comments VALUES (3, 1, NULL, 'third');
BEGIN;
SELECT test.request('mistake');
UPDATE users SET name = upper(name) WHERE id < 9;
DELETE FROM diaries;
UPDATE comments SET ip = NULL, body = 'oops';
COMMIT;
SELECT test.request('leave') \; UPDATE users SET deleted_at = now(), name = NULL WHERE id = 1;

-- Comment 3 has no personal value, so the deadline would keep its entries.
SELECT test.equal(string_agg(format('%s %s', substr(table_name, 8), key), ', ' ORDER BY table_name), 'comments 1, diaries 1, users 1')
FROM revert_changes('users', context => 'mistake', confirm => '{partial}') WHERE outcome = 'erasure waiting';
SELECT test.equal(string_agg(concat_ws(' ', body, host(ip)), ', ' ORDER BY id), 'oops, second 192.0.2.2, third') FROM comments;
SELECT test.equal(array_agg(id), '{2}') FROM diaries;
SELECT test.fails(format($$SELECT restore_row('diaries', '1', entry => %L)$$, entry), '55000', 'erasure is waiting')
FROM audit_feed('diaries') WHERE key = '1' AND operation = 'INSERT';

-- A preview cancels nothing. Reverting the mark restores her, and makes her entries usable again.
SELECT FROM revert_changes('users', context => 'leave', dry_run => true);
SELECT test.equal(ids, '1') FROM test.waits;
SELECT FROM revert_changes('users', context => 'leave');
SELECT test.equal(ids, NULL) FROM test.waits;
SELECT FROM revert_changes('users', context => 'mistake', confirm => '{partial}');
SELECT test.equal(array_agg(id ORDER BY id), '{1,2}') FROM diaries;

-- A marked person who is deleted and restored is still marked, and still waits.
SELECT test.request('mark') \; UPDATE users SET deleted_at = now() WHERE id IN (1, 2);
SELECT test.request('purge') \; DELETE FROM users WHERE id = 2;
SELECT FROM revert_changes('users', context => 'purge');
SELECT test.equal(ids, '1, 2') FROM test.waits;
SELECT restore_row('users', '1', entry => entry) FROM audit_feed('users') WHERE key = '1' AND operation = 'INSERT';
SELECT test.let_days_pass(7);
SELECT test.equal(test.logged('name'), 'ADA, ada, ghost');
