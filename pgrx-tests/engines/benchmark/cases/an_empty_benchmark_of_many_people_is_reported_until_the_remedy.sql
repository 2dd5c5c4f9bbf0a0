-- modules: none
-- slow
-- Sixty people consent, but an outlier, equal values or a cooldown keeps their benchmark empty.
\ir ../clock.sql
\ir ../salaries.sql
CREATE VIEW is_reported AS SELECT count(*) = 1 FROM warnings WHERE detail ~ 'publishes nothing, although';

BEGIN;
UPDATE users SET salary = 1e9 WHERE id = 1;
SELECT publish(consent => 'id < 50');
SELECT test.equal((TABLE is_reported), false, '49 people');
SELECT publish(consent => 'id <= 50');
UPDATE users SET salary = 41000 WHERE id = 1;
CALL refresh('31 days', 'pay');
SELECT test.equal((TABLE is_reported), true, '50 people, after the correction');
SELECT hint, substring(hint, 'SELECT \* FROM .*?\)') FROM warnings \gexec
SELECT community_core.drop_benchmark('pay'), publish();
SELECT test.equal(count(*), 0, 'warnings after the remedy') FROM warnings;
ROLLBACK;

BEGIN;
SELECT publish('salary > 0');
SELECT test.equal((TABLE is_reported), true, 'equal values');
SELECT community_core.set_option('pay', 'unanimous', 'show');
SELECT test.equal(count(*), 0, 'warnings after the remedy') FROM warnings;
ROLLBACK;

SELECT publish();
UPDATE users SET shares = false;
SELECT test.equal((TABLE is_reported), false, 'pending withdrawals');
UPDATE users SET shares = true;
CALL refresh('1 day', 'pay');
SELECT test.equal((TABLE is_reported), false, 'a cooldown'), test.equal(count(*), 0, 'groups') FROM pay;
