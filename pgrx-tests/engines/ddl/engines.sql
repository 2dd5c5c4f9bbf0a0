-- The rows of the matrix. Each engine uses table app.item and its column who; some also use app.other and its column part.
-- After a migration, rows 11 to 22 are written. The probe then checks the engine's promise, and the create call runs again.
CREATE TABLE test.engine (name text, can_partition boolean, other text, attach text, probe text);
INSERT INTO test.engine VALUES
('counter', true, '(id int PRIMARY KEY, part int NOT NULL DEFAULT 0); INSERT INTO app.other SELECT generate_series(1, 40)',
 $$SELECT community_core.create_sum('app.item', 'who', 'amount', 'app.other', 'part', filter => 'state = ''live'' AND app.is_valid(whom)')$$,
 $$INSERT INTO app.other (id) VALUES (41); UPDATE app.item SET who = 41 WHERE id = 11;
   SELECT test.holds(bool_and(part = (SELECT coalesce(sum(amount), 0) FROM app.item WHERE who = o.id AND state = 'live'))) FROM app.other o$$),
('rollup', true, '(id int PRIMARY KEY, part int); INSERT INTO app.other SELECT generate_series(1, 40)',
 $$SELECT community_core.create_rollup('app.other', 'part', 'last(amount + 1 ORDER BY whom)', 'app.item', '{who}', '{id}',
       filter => 'state = ''live'' AND app.is_valid(whom)', at_commit => true)$$,
 $$UPDATE app.other SET part = -1;
   SELECT test.holds(bool_and(part IS NOT DISTINCT FROM (SELECT max(amount + 1) FROM app.item WHERE who = o.id AND state = 'live'))) FROM app.other o$$),
('log', false, NULL,
 $$SELECT community_core.create_audit_log('app.item')$$,
 $$SELECT test.equal(count(*), 0) FROM community_core.verify_audit('app.item');
   SELECT test.holds(max(entries) >= 14) FROM community_core.audit_logs() WHERE log::regclass = 'app.item'::regclass$$),
('recording', true, '(id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, part int, image jsonb)',
 $$SELECT community_core.forget_rules('app.item'), community_core.create_audit_log('app.other');
   SELECT community_core.audit_changes('app.item', 'app.other', '{"part": "row.who", "image": "new"}', exclude => '{note}')$$,
 $$SELECT test.equal(count(*), 12) FROM app.other WHERE part BETWEEN 11 AND 22 AND image::text NOT LIKE '%secret%';
   SELECT test.equal(count(*), 0) FROM community_core.verify_audit('app.other')$$),
('pair', true, NULL,
 $$ALTER TABLE app.item ADD UNIQUE (id, who, whom);
   SELECT community_core.create_canonical_pair('app.item', 'who', 'whom')$$,
 $$SELECT test.equal(count(*), 12) FROM app.item WHERE who < whom AND id > 10$$),
('choice', false, '(year int, part int, high int, UNIQUE (year, part, high), CHECK (part < high))',
 $$ALTER TABLE app.item ADD UNIQUE (year, who, whom);
   SELECT community_core.create_mutual_choice('app.item', '{year}', 'who', 'whom', 'yes', 'app.other')$$,
 $$INSERT INTO app.item (id, who, whom) VALUES (30, 30, 1); SELECT test.equal(count(*), 7) FROM app.other$$),
('protection', true, NULL,
 $$SELECT community_core.protect_columns('app.item', maintained => '{amount, note}', immutable => '{who}')$$,
 $$GRANT ALL ON app.item TO anon; SET ROLE anon; UPDATE app.item SET amount = -1; SELECT test.holds(min(amount) > 0) FROM app.item$$),
('rules', true, NULL,
 $$SELECT community_core.create_value_rules('app.item', '{"note": "name 6"}')$$,
 $$SELECT test.fails('UPDATE app.item SET note = ''too long'' WHERE id = 11', '23514', 'at most 6')$$),
('map', true, NULL,
 $$SELECT community_core.declare_personal_data('app.item', 'person', exclude => '{note}', condition => 'state = ''live'' AND app.is_valid(whom)')$$,
 $$SELECT test.equal(count(*), 1) FROM community_core.personal_data() WHERE table_name::regclass = 'app.item'::regclass$$),
('people', true, NULL,
 $$SELECT count(*) FROM community_core.declare_people('app.item')$$,
 $$SELECT test.equal(count(*), 1) FROM community_core.export_person_of('app.item', '12'); DELETE FROM app.item WHERE id = 12$$),
('retention', true, '(person int PRIMARY KEY, part int)',
 $$SELECT community_core.create_retention_policy('app.item', 'made', '1 day', 'summarize', '{"person": "who", "part": "count(*)"}',
       'app.other', condition => 'state = ''live'' AND app.is_valid(whom)', name => 'sums');
   SELECT community_core.create_retention_policy('app.item', 'made', '1 day', 'anonymize', '{"note": "''gone''"}', name => 'notes')$$,
 $$SELECT test.holds(treated >= 12 AND failure IS NULL, failure)
   FROM unnest('{notes, sums}'::text[]) policy, community_core.apply_retention_batch('app.item', policy, 99, now(), gen_random_uuid());
   SELECT test.equal(sum(part), 12) FROM app.other WHERE person BETWEEN 11 AND 22$$),
('benchmark', true, '(user_id int PRIMARY KEY, category text, enabled boolean);
                     INSERT INTO app.other SELECT generate_series(11, 22), ''benchmarks'', true',
 $$SELECT community_core.forget_rules('app.item');
   SELECT community_core.create_benchmark('app.pay', 'SELECT who AS subject, amount AS value, made AS observed_at, state FROM app.item',
       '{state}', consent => 'app.other', watch => '{"app.item": "who"}', minimum => 0, maximum => 100);
   SELECT community_core.refresh_benchmark('app.pay')$$,
 $$SELECT community_core.refresh_benchmark('app.pay'); SELECT test.equal(count(*), 1) FROM app.pay WHERE state = 'live';
   UPDATE app.other SET enabled = false; SELECT test.equal(count(*), 0) FROM app.pay$$);

CREATE FUNCTION test.prepare(engine test.engine, is_partitioned boolean) RETURNS void LANGUAGE sql AS $f$
    SELECT test.commits('DROP SCHEMA IF EXISTS app, far, renamed CASCADE');
    SELECT test.commits(format($$
        CREATE SCHEMA app; CREATE SCHEMA far; GRANT ALL ON SCHEMA app, far TO PUBLIC;
        CREATE TYPE app.status AS ENUM ('live', 'closed');
        CREATE DOMAIN app.number AS int; CREATE DOMAIN app.moment AS timestamp; CREATE DOMAIN app.flag AS boolean;
        CREATE FUNCTION app.is_valid(numeric) RETURNS boolean IMMUTABLE RETURN $1 > 0;
        CREATE TABLE app.item (
            id int PRIMARY KEY, who int NOT NULL, whom int NOT NULL, year int NOT NULL DEFAULT 1, yes boolean DEFAULT true,
            amount int DEFAULT 5, state app.status DEFAULT 'live', note varchar(20) DEFAULT 'secret',
            made timestamp DEFAULT '2020-01-01', person uuid, spare int) %s;
        INSERT INTO app.item (id, who, whom) VALUES (1, 1, 30), (2, 2, 30); %s; %s$$,
        CASE WHEN is_partitioned THEN 'PARTITION BY RANGE (id); CREATE TABLE app.early PARTITION OF app.item FOR VALUES FROM (0) TO (10)' END,
        'CREATE TABLE app.other ' || engine.other, engine.attach));
$f$;

CREATE FUNCTION test.probe(engine test.engine, renames text[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    step text;
BEGIN
    FOREACH step IN ARRAY ARRAY[
        'INSERT INTO app.item (id, who, whom, amount) SELECT n, n, 33 - n, 3 * n FROM generate_series(11, 22) n',
        engine.probe,
        -- The create call has names inside strings, where a quoted name would not do.
        CASE WHEN array_to_string(renames, '') LIKE '%"%' THEN 'SELECT' ELSE engine.attach END,
        'SELECT test.equal(max(problem), NULL), test.holds(count(*) > 0) FROM community_core.attachments()']
    LOOP
        FOR i IN 1 .. cardinality(renames) BY 2 LOOP
            step := regexp_replace(step, '\m' || renames[i] || '\M', renames[i + 1], 'g');
        END LOOP;
        PERFORM test.commits(step);
    END LOOP;
END
$$;
