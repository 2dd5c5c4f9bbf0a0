-- modules: none
-- slow
-- A migration under REPEATABLE READ makes a benchmark read a consent that another session withdraws after its snapshot.
\ir ../../../support/race.sql
\ir ../shop.sql
CREATE PROCEDURE conflicts(migration text, withdrawal text) LANGUAGE plpgsql AS $$
BEGIN
    COMMIT;
    SET TRANSACTION ISOLATION LEVEL REPEATABLE READ;
    PERFORM test.dblink_exec('other', withdrawal);
    PERFORM test.fails(migration, '40001', 'benchmark public.figures have changed since the snapshot');
    COMMIT;
    SET TRANSACTION ISOLATION LEVEL REPEATABLE READ;
    EXECUTE migration;
    COMMIT;
END $$;

CALL conflicts($$SELECT community_core.benchmark_table('figures', 'users', 'id', 'salary', 'shares')$$, 'UPDATE users SET shares = false WHERE id <= 5');
SELECT test.equal(published(), 35, 'after a first call');
SELECT community_core.drop_benchmark('figures'), community_core.forget_rules('users');

CREATE VIEW latest WITH (security_invoker) AS SELECT user_id, 'benchmarks' AS category, granted AS enabled FROM answers;
CALL conflicts($$SELECT community_core.create_benchmark('figures', 'SELECT id AS subject, salary AS value, now() AS observed_at FROM users',
                     consent => 'latest', watch => '{"users": "id", "answers": "user_id"}'), community_core.refresh_benchmark('figures')$$,
               'DELETE FROM users WHERE id <= 5');
SELECT test.equal(published(), 35, 'after create_benchmark');

SELECT define('SELECT id, salary AS amount, EXISTS (SELECT FROM answers WHERE user_id = users.id) AS agrees, 1 AS place FROM users');
SELECT publish();
CALL let_a_month_pass();
CALL conflicts($$SELECT define('SELECT id, salary AS amount, EXISTS (SELECT FROM answers WHERE user_id = users.id AND granted) AS agrees, 1 AS place FROM users')$$,
               'UPDATE answers SET granted = false WHERE user_id = 7');
SELECT test.equal(published(), 30, 'after a replaced view');
CALL conflicts($$SELECT define('SELECT id, salary AS amount, NOT EXISTS (SELECT FROM bans WHERE user_id = users.id) AS agrees, 1 AS place FROM users'), publish()$$,
               'INSERT INTO bans VALUES (8)');
SELECT test.equal(count(*), 0, 'rows of the banned user') FROM figures_people WHERE subject = 8;

-- The triggers have seen this withdrawal, so an unchanged call succeeds.
CALL let_a_month_pass();
SELECT published() AS before \gset
BEGIN ISOLATION LEVEL REPEATABLE READ;
SELECT test.dblink_exec('other', 'INSERT INTO bans SELECT min(subject) FROM figures_people WHERE block IS NOT NULL');
SELECT publish();
COMMIT;
SELECT test.holds(published() < :before);
