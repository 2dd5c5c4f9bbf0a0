-- modules: none
-- slow
-- Assembles views from random parts, and writes to all their tables from two sessions. The view itself is the model.
\ir ../../../support/race.sql
\ir ../shop.sql
\ir ../view_parts.sql
SELECT test.dblink_exec('other', 'SET ROLE shop_owner; SET client_min_messages = error');
SET client_min_messages = error;

-- @ stands for an id from 1 to 40, and # for one from 1 to 7.
CREATE TABLE writes (target regclass, statement text);
INSERT INTO writes SELECT target::regclass, unnest(statements) FROM (VALUES
    ('users', ARRAY['UPDATE users SET shares = NOT shares WHERE id = @', 'UPDATE users SET salary = nullif(40000 + 300 * @, 40300) WHERE id = @',
                    'UPDATE users SET team_id = nullif(# % 3, 0), manager_id = @ WHERE id = @', 'DELETE FROM users WHERE id = @',
                    'UPDATE users SET settings_id = NULL WHERE id = @', 'UPDATE users SET shares = id % 7 <> #']),
    ('settings', ARRAY['UPDATE settings SET shares = NOT shares WHERE id = @', 'DELETE FROM settings WHERE id = @', 'UPDATE settings SET shares = id % 7 = # OR NOT shares']),
    ('profiles', ARRAY['UPDATE profiles SET town = ''town '' || # % 2 WHERE id = @', 'DELETE FROM profiles WHERE id = @', 'UPDATE profiles SET user_id = NULL WHERE id = @']),
    ('consents', ARRAY['UPDATE consents SET is_revoked = NOT is_revoked WHERE profile_id = @', 'DELETE FROM consents WHERE profile_id = @',
                       'INSERT INTO consents VALUES (@)', 'UPDATE consents SET profile_id = @ WHERE profile_id = @']),
    ('answers', ARRAY['INSERT INTO answers (user_id, granted) VALUES (@, # > 5), (5000000000, true)', 'DELETE FROM answers WHERE user_id = @',
                      'UPDATE answers SET user_id = @ WHERE user_id = @', 'UPDATE answers SET granted = id % 7 = # OR NOT granted']),
    ('bans', ARRAY['INSERT INTO bans VALUES (@, @)', 'INSERT INTO bans VALUES (NULL, @)', 'UPDATE bans SET user_id = @', 'DELETE FROM bans']),
    ('orders', ARRAY['DELETE FROM orders WHERE user_id = @', 'DELETE FROM orders WHERE id = @', 'UPDATE orders SET user_id = @ WHERE user_id = @',
                     'UPDATE orders SET total = total + # WHERE id <= @']),
    ('items', ARRAY['DELETE FROM items WHERE order_id % 40 = @', 'INSERT INTO items VALUES (@, #, 90)', 'UPDATE items SET order_id = @ WHERE order_id % 40 = @',
                    'UPDATE items SET amount = amount + #']),
    ('teams', ARRAY['UPDATE teams SET takes_part = NOT takes_part WHERE id = # % 2 + 1', 'UPDATE teams SET name = name || ''s'' WHERE id = #', 'DELETE FROM teams WHERE id = #']),
    ('products', ARRAY['UPDATE products SET is_listed = NOT is_listed WHERE id = #', 'UPDATE products SET price = price + @', 'DELETE FROM products WHERE id = #'])
) AS listed (target, statements);

CREATE FUNCTION random_write() RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    chosen text := (SELECT statement FROM writes WHERE pg_get_viewdef('per_person') ~ ('\m' || target || '\M') ORDER BY random() LIMIT 1);
BEGIN
    WHILE chosen ~ '[@#]' LOOP
        chosen := regexp_replace(regexp_replace(chosen, '@', (1 + floor(random() * 40))::text), '#', (1 + floor(random() * 7))::text);
    END LOOP;
    -- The other session's row locks would block this one for ever, so such a write is skipped.
    RETURN format($write$DO $do$ BEGIN SET LOCAL lock_timeout = 1; %s; SET LOCAL lock_timeout = 0;
                         EXCEPTION WHEN lock_not_available OR serialization_failure OR foreign_key_violation THEN END $do$ $write$, chosen);
END $$;

CREATE FUNCTION random_part(wanted text) RETURNS parts LANGUAGE sql AS $$
    SELECT p FROM parts p WHERE kind = wanted AND (refusal IS NULL OR random() < 0.1) ORDER BY random() LIMIT 1
$$;

CREATE TABLE progress AS SELECT 0 AS views, 0 AS withdrawals;
CREATE PROCEDURE check_published(is_daily boolean, claim text) LANGUAGE plpgsql AS $$
DECLARE
    shown bigint := published();
    members bigint[] := ARRAY(SELECT unnest(members) FROM figures_blocks b
                              WHERE NOT EXISTS (SELECT FROM figures_withdrawn WHERE subject IS NULL OR subject = ANY (b.members)));
BEGIN
    PERFORM test.holds(shown <= cardinality(members), 'readers see no hidden block, ' || claim),
            test.equal(ARRAY(SELECT unnest(members) EXCEPT SELECT id FROM per_person WHERE agrees AND (is_daily OR amount IS NOT NULL)),
                       '{}', 'published without consent or value, ' || claim);
    UPDATE progress SET withdrawals = withdrawals + 1 WHERE cardinality(members) < (SELECT sum(cardinality(b.members)) FROM figures_blocks b);
END $$;

CREATE PROCEDURE try_views(wanted integer, steps integer) LANGUAGE plpgsql AS $$
DECLARE
    chosen parts[];
    is_daily boolean;
    query text;
    first text;
    second text;
BEGIN
    WHILE (SELECT views FROM progress) < wanted LOOP
        chosen := ARRAY[random_part('agrees'), random_part('amount'), random_part('place'), random_part('filter')];
        query := assemble(chosen[1], chosen[2], chosen[3], chosen[4]);
        is_daily := (SELECT bool_or(p.is_daily) FROM unnest(chosen) p);
        PERFORM define(query);
        IF EXISTS (SELECT FROM unnest(chosen) WHERE refusal IS NOT NULL) THEN
            PERFORM test.fails('SELECT publish()', '22023');
            CONTINUE;
        END IF;
        CALL fill_shop();
        PERFORM publish();
        UPDATE progress SET views = views + 1;
        COMMIT;

        FOR step IN 1..steps LOOP
            first := random_write();
            second := random_write();
            PERFORM test.dblink_exec('other', format('BEGIN ISOLATION LEVEL %s; %s', CASE WHEN random() < 0.5 THEN 'READ COMMITTED' ELSE 'REPEATABLE READ' END, first));
            EXECUTE second;
            IF random() < 0.3 THEN
                CALL check_published(is_daily, format('within %s on %s', second, query));
            END IF;
            COMMIT;
            IF random() < 0.3 THEN
                PERFORM community_core.refresh_benchmark('figures');
                COMMIT;
            END IF;
            PERFORM test.dblink_exec('other', 'COMMIT');
            CALL check_published(is_daily, format('after %s and %s on %s', first, second, query));

            IF step % 3 = 0 THEN
                PERFORM test.holds(community_core.refresh_benchmark('figures', full => is_daily), 'the refresh succeeds');
                PERFORM test.equal(ARRAY(SELECT (subject, round(value::numeric, 6), dimensions[1])::text FROM figures_people ORDER BY subject),
                                   ARRAY(SELECT (id, round(amount, 6), place)::text FROM per_person WHERE agrees AND amount IS NOT NULL ORDER BY id),
                                   'the people after a refresh of ' || query);
                CALL let_a_month_pass();
            END IF;
            COMMIT;
        END LOOP;
        PERFORM community_core.drop_benchmark('figures');
    END LOOP;
END $$;

SELECT setseed(0.155);
CALL try_views(test.short_or_long(5, 150), 9);
SELECT test.holds(withdrawals >= views, format('%s steps hid a block', withdrawals)) FROM progress;
