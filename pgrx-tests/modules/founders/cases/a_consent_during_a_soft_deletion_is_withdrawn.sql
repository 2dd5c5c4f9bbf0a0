-- modules: founders
-- One session soft-deletes an account while another inserts or enables a consent for it, in both
-- orders and finally under REPEATABLE READ.
\ir ../../../support/consequences/table.sql
\ir ../../../support/race.sql
CREATE FUNCTION test.closing(n integer) RETURNS text RETURN format('UPDATE auth.users SET deleted_at = now() WHERE id = test.id(%s)', n);
CREATE FUNCTION test.consenting(n integer) RETURNS text
RETURN format($$INSERT INTO founders.consent_preferences (user_id, category, enabled) VALUES (test.id(%s), 'directory', true)$$, n);
INSERT INTO founders.consent_preferences (user_id, category) VALUES (test.id(3), 'benchmarks'), (test.id(4), 'benchmarks');

CALL test.race(test.closing(1), test.consenting(1));
CALL test.race(test.consenting(2), test.closing(2));
CALL test.race(test.closing(3), 'UPDATE founders.consent_preferences SET enabled = true WHERE user_id = test.id(3)');
SELECT test.equal(error, NULL) FROM test.other;
CALL test.race('UPDATE founders.consent_preferences SET enabled = true WHERE user_id = test.id(4)', test.closing(4));
SELECT test.equal(array_agg(enabled ORDER BY user_id), '{f,f,f,f}') FROM founders.consent_preferences;

SELECT test.dblink_exec('other', $$SET default_transaction_isolation = 'repeatable read'$$);
CALL test.race(test.closing(5), test.consenting(5));
SELECT test.holds(error ~ 'could not serialize') FROM test.other;
