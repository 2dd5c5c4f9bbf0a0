-- modules: none
-- slow
-- Of 200 users, first a tenth and then more are marked or deleted.
\ir ../removal.sql
SELECT set_option('users', 'deleted_if', 'deleted_at IS NOT NULL'), set_option('public_audit.audit_log', 'erase_after', '7 days');
CREATE VIEW test.warning AS SELECT level, value, hint FROM status() WHERE check_name = 'erasure_waiting';
UPDATE users SET deleted_at = now();
SELECT test.equal(level, 'ok', 'all of three people') FROM test.warning;
UPDATE users SET deleted_at = NULL;

INSERT INTO users SELECT n, 'user ' || n FROM generate_series(101, 297) AS n;
UPDATE users SET deleted_at = now() WHERE id BETWEEN 101 AND 110;
DELETE FROM users WHERE id BETWEEN 111 AND 120;
SELECT test.equal(level, 'ok', 'exactly a tenth') FROM test.warning;
UPDATE users SET deleted_at = now() WHERE id = 121;
SELECT hint FROM test.warning \gexec
SELECT test.equal(string_agg(level || ' ' || value, ''), 'warn 21') FROM test.warning;
UPDATE users SET deleted_at = NULL WHERE id = 121;
SELECT test.equal(level, 'ok', 'after the mark was removed') FROM test.warning;

-- A reload in two transactions. The hint cancels only the erasures of those who were deleted and are back.
DELETE FROM users WHERE id > 200;
INSERT INTO users SELECT n, 'user ' || n FROM generate_series(201, 297) AS n;
SELECT substring(hint FROM '(DELETE FROM .*);') FROM test.warning WHERE level = 'warn' \gexec
SELECT test.equal(string_agg(level || ' ' || value, ''), 'ok 20') FROM test.warning;

-- A deliberate purge needs no action.
DELETE FROM users WHERE id BETWEEN 130 AND 160;
SELECT test.equal(level, 'warn') FROM test.warning;
SELECT test.let_days_pass(8);
SELECT test.equal(count(*), 0, 'findings after the deadline') FROM test.warning;
SELECT test.holds(test.logged('name') ~ 'user 297' AND test.logged('name') !~ 'user 130');
