-- modules: none
-- slow
-- Consents are derived by a rollup, by a trigger and by a generated column. People withdraw, and that is undone.
\ir ../reverting.sql
\ir ../../support/race.sql
CREATE TABLE users (id int PRIMARY KEY, salary int, rent int DEFAULT 1100, age int DEFAULT 20 + 40 * random(), name text, rolled boolean, copied boolean DEFAULT true,
    shares boolean DEFAULT true, suspended boolean DEFAULT false, shown boolean GENERATED ALWAYS AS (shares AND NOT suspended) STORED);
CREATE TABLE answers (id serial PRIMARY KEY, user_id int REFERENCES users, granted boolean);
CREATE TABLE refusals (user_id int PRIMARY KEY);
INSERT INTO users (id, salary) SELECT n, 1000 + 37 * n FROM generate_series(1, 20) n;
INSERT INTO answers (user_id, granted) SELECT id, true FROM users;
CREATE FUNCTION copy_refusal() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
    PERFORM pg_advisory_xact_lock_shared(1);
    UPDATE public.users SET copied = TG_OP = 'DELETE' WHERE id = coalesce(NEW.user_id, OLD.user_id);
    RETURN NULL;
END $$;
CREATE TRIGGER copy_refusal AFTER INSERT OR DELETE ON refusals FOR EACH ROW EXECUTE FUNCTION copy_refusal();
SELECT create_rollup('users', 'rolled', 'last(granted ORDER BY id)', 'answers', at_commit => true);
SELECT audit_tables(exclude => '{users.copied}');
SELECT benchmark_table('by_rollup', 'users', 'id', 'salary', 'rolled');
SELECT create_bracket_view('by_trigger', 'users', 'id', 'rent', 'copied', '{1000, 1200, 1400, 1600, 1800}');

CALL mistake('3', 'INSERT INTO answers (user_id, granted) VALUES (3, false)');
SELECT test.fails(statement, '55000', 'consent to benchmark') FROM unnest(ARRAY[undo(), revert('answers', '{1 consent}')]) statement;
SELECT test.fails(format($$SELECT restore_row('answers', '21', %L, '{"granted": true}')$$, max(entry)), '55000', 'consent to benchmark')
FROM audit_history('answers', '21');
CALL mistake('4', 'INSERT INTO refusals VALUES (4)');
SELECT test.fails(statement, '55000', 'consent to bracket view') FROM unnest(ARRAY[undo(), revert('refusals')]) statement;

-- While an undo waits in the trigger, another person consents and commits.
CALL mistake('job', 'DELETE FROM refusals');
UPDATE users SET copied = false WHERE id = 5;
CALL test.race('SELECT pg_advisory_xact_lock(1)', format('SELECT count(*) FROM (%s) r', undo()), 'UPDATE users SET copied = true WHERE id = 5');
SELECT test.equal(error, NULL) FROM test.other;
SELECT test.equal(count(*), 1, 'restored refusals') FROM refusals;

-- User 1 withdraws later while suspended, which does not change the generated column. User 2 is only suspended.
SELECT benchmark_table('by_column', 'users', 'id', 'age', 'shown');
CALL mistake('job', $$UPDATE users SET shares = false, name = 'x' WHERE id <= 3$$);
CALL later('job', 'UPDATE users SET suspended = true WHERE id <= 2');
CALL later('1', 'UPDATE users SET shares = true WHERE id = 1');
CALL later('1', 'UPDATE users SET shares = false WHERE id = 1');
SELECT test.equal(offer, '{1 consent, partial}') FROM refusal(undo());
SELECT test.fails(revert('users', '{partial}'), '55000', '1 consent');
SELECT test.equal(lines(revert('users', '{partial, 1 consent}')),
    'users 1 {name} partly reverted; users 1 {shares} consent by 1; users 2 {name,shares} reverted; users 3 {name,shares} reverted');
SELECT test.equal(array_agg(shares ORDER BY id), '{f, t, t}') FROM users WHERE id <= 3;
