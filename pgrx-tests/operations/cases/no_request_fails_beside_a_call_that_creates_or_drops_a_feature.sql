-- modules: none
-- Each create, rebuild and drop call runs in its own transaction, beside a request that ends by
-- writing all of the call's tables. The request either arrives during the call, or has already read
-- or written one of these tables. Neither side may fail, and no further reader may be blocked.
\ir ../../support/race.sql
SET client_min_messages = error;
SELECT test.dblink_exec('other', 'SET client_min_messages = error');
CREATE SCHEMA IF NOT EXISTS auth;
CREATE TABLE IF NOT EXISTS auth.users (id uuid PRIMARY KEY);
ALTER TABLE auth.users ALTER id SET DEFAULT gen_random_uuid();

-- `unreadable` lists those of `tables` whose readers have to wait for the call.
CREATE TABLE test.calls (place serial, call text, tables text[], unreadable text[]);
INSERT INTO test.calls (call, tables, unreadable) VALUES
    ($$create_rollup('posts', 'n', 'count(*)', 'comments')$$, '{comments,posts}', '{}'),
    ($$create_rollup('posts', 'n', 'count(*)', 'comments')$$, '{comments_1,posts}', '{}'),
    ($$create_rollup('posts', 'n', 'count(*)', 'comments', protect => false)$$, '{comments,posts}', '{posts}'),
    ($$create_rollup('posts', 'm', 'count(*)', 'comments', protect => false)$$, '{comments,posts}', '{}'),
    ($$drop_counter('comments', 'post_id', 'posts', 'm')$$, '{comments,posts}', '{}'),
    ($$drop_rollup('posts', 'n')$$, '{comments,posts}', '{comments,posts}'),
    ($$create_canonical_pair('friends', 'a', 'b')$$, '{friends}', '{friends}'),
    ($$create_canonical_pair('friends', 'a', 'b')$$, '{friends}', '{friends}'),
    ($$create_mutual_choice('likes', '{}', 'a', 'b', 'yes', 'friends')$$, '{likes,friends}', '{}'),
    ($$create_mutual_choice('likes', '{}', 'a', 'b', 'yes', 'friends')$$, '{likes,friends}', '{}'),
    ($$rebuild_mutual_choice('likes', true)$$, '{likes,friends}', '{}'),
    ($$drop_mutual_choice('likes')$$, '{likes,friends}', '{likes}'),
    ($$drop_mutual_choice('likes')$$, '{likes}', '{}'),
    ($$drop_canonical_pair('friends')$$, '{friends}', '{friends}'),
    ($$audit_changes('comments')$$, '{comments,auth.users}', '{}'),
    ($$audit_changes('comments')$$, '{comments,comments_1}', '{}'),
    ($$audit_tables('{posts,members}')$$, '{posts,members}', '{}'),
    ($$create_audit_log('audit_log')$$, '{posts}', '{}'),
    ($$stop_audit_changes('comments')$$, '{comments,comments_1}', '{comments,comments_1}'),
    ($$create_audit_log('events')$$, '{events}', '{}'),
    ($$create_audit_log('events')$$, '{events,events_seal}', '{events_seal}'),
    ($$set_option('events', 'lanes', '4')$$, '{events}', '{}'),
    ($$set_option('events', 'lanes', NULL)$$, '{events}', '{events}'),
    ($$drop_audit_log('events')$$, '{events,events_seal}', '{events,events_seal}'),
    ($$benchmark_table('pay', 'members', subject => 'id', value => 'pay', consent => 'agrees', dimensions => '{team}')$$, '{members}', '{}'),
    ($$benchmark_table('pay', 'members', subject => 'id', value => 'pay', consent => 'agrees', dimensions => '{team}')$$, '{members,pay}', '{pay}'),
    ($$drop_benchmark('pay')$$, '{members,pay}', '{members,pay}'),
    ($$create_benchmark('wages', 'SELECT id AS subject, now() AS observed_at, pay AS value, team FROM members', '{team}',
                        consent_category => 'pay', consent => 'consents', watch => '{"members": "id"}')$$, '{consents,members}', '{}'),
    ($$create_benchmark('wages', 'SELECT id AS subject, now() AS observed_at, pay AS value, team FROM members', '{team}',
                        consent_category => 'pay', consent => 'consents')$$, '{consents,members}', '{members}'),
    ($$drop_benchmark('wages')$$, '{consents,wages}', '{consents,wages}'),
    ($$create_retention_policy('posts', 'made_at', '30 days', 'delete')$$, '{posts}', '{}'),
    ($$create_retention_policy('posts', 'made_at', '60 days', 'delete')$$, '{posts,retention_log_seal}', '{retention_log_seal}'),
    ($$drop_retention_policy('posts', 'delete_made_at')$$, '{posts}', '{posts}'),
    ($$protect_columns('comments', immutable => '{post_id}', initial => '{body}')$$, '{comments,comments_1}', '{}'),
    ($$protect_columns('comments', immutable => '{post_id, body}')$$, '{comments,comments_1}', '{comments,comments_1}'),
    ($$unprotect_columns('comments')$$, '{comments,comments_1}', '{comments,comments_1}'),
    ($$create_value_rules('comments', '{"body": "text"}')$$, '{comments,comments_1}', '{}'),
    ($$drop_value_rules('comments')$$, '{comments,comments_1}', '{comments,comments_1}'),
    ($$declare_people('members')$$, '{members,consents}', '{}'),
    ($$declare_personal_data('consents', 'user_id')$$, '{consents,members}', '{}'),
    ($$declare_parent('consents', 'user_id', 'members')$$, '{consents,members}', '{}'),
    ($$undeclare_personal_data('consents', 'user_id')$$, '{consents,members}', '{consents}'),
    ($$undeclare_people('members')$$, '{members,consents}', '{members}');

CREATE PROCEDURE test.create_application() LANGUAGE plpgsql AS $$
BEGIN
    DROP TRIGGER IF EXISTS audit_erase_person ON auth.users;
    DROP SCHEMA public CASCADE;
    CREATE SCHEMA public;
    CREATE TABLE posts (id serial PRIMARY KEY, n int NOT NULL DEFAULT 0, m int NOT NULL DEFAULT 0, made_at timestamptz);
    CREATE TABLE comments (id serial PRIMARY KEY, post_id int DEFAULT 1 REFERENCES posts, body text) PARTITION BY RANGE (id);
    CREATE TABLE comments_1 PARTITION OF comments DEFAULT;
    CREATE TABLE friends (a int DEFAULT 0, b serial, PRIMARY KEY (a, b));
    CREATE TABLE likes (a int DEFAULT 0, b serial, yes boolean NOT NULL DEFAULT true, PRIMARY KEY (a, b));
    CREATE TABLE events (id serial PRIMARY KEY);
    CREATE TABLE members (id serial PRIMARY KEY, pay int DEFAULT 5, team text DEFAULT 'a', agrees boolean DEFAULT true);
    CREATE TABLE consents (user_id serial PRIMARY KEY, category text DEFAULT 'pay', enabled boolean DEFAULT true);
    INSERT INTO posts DEFAULT VALUES;
END
$$;

-- Requests do not write the relations of the extension.
CREATE FUNCTION test.write(VARIADIC tables text[]) RETURNS text LANGUAGE sql AS $$
    SELECT format('DO %L', concat('BEGIN ', string_agg(format('INSERT INTO %s DEFAULT VALUES;', t), ' '), ' END'))
    FROM unnest(tables) t WHERE t !~ '^pay$|^wages$|_seal$'
$$;

CREATE PROCEDURE test.run_calls(request text, first_table int DEFAULT 1) LANGUAGE plpgsql AS $$
DECLARE
    c test.calls;
    statement text;
    touched text;
BEGIN
    CALL test.create_application();
    COMMIT;
    FOR c IN SELECT * FROM test.calls ORDER BY place LOOP
        statement := 'SELECT count(*) FROM community_core.' || c.call;
        touched := coalesce(c.tables[first_table], c.tables[1]);
        IF request = 'arrives' THEN
            CALL test.race(statement, test.write(VARIADIC c.tables), format($q$
                SELECT test.equal(ARRAY(SELECT name FROM unnest(%L::text[], %L::oid[]) WITH ORDINALITY t (name, relation, place)
                                        JOIN pg_locks l USING (relation)
                                        WHERE l.pid = pg_backend_pid() AND l.mode = 'AccessExclusiveLock' ORDER BY place), %L, %L)$q$,
                c.tables, c.tables::regclass[]::oid[], c.unreadable, 'tables whose readers wait for ' || c.call));
        ELSE
            CALL test.race(CASE request WHEN 'has read' THEN 'TABLE ' || touched ELSE test.write(touched) END,
                           statement, test.write(VARIADIC c.tables));
        END IF;
        PERFORM test.equal(error, NULL, format('%s beside a request that %s %s', c.call, request, touched)) FROM test.other;
        COMMIT;
    END LOOP;
END
$$;

CALL test.run_calls('arrives');
CALL test.run_calls('has read', 1);
CALL test.run_calls('has read', 2);
CALL test.run_calls('has written', 1);
CALL test.run_calls('has written', 2);
