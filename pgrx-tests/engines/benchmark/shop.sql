-- Forty users of a shop, whose data is spread over ten tables. The session acts as their owner, who is no superuser.
-- The keys of different tables overlap, so that mistaking one for a user's id affects another person.
SELECT 'CREATE ROLE shop_owner' WHERE to_regrole('shop_owner') IS NULL \gexec
ALTER DATABASE :"DBNAME" OWNER TO shop_owner;
SET ROLE shop_owner;
CREATE TABLE teams (id integer PRIMARY KEY, name text NOT NULL, takes_part boolean NOT NULL DEFAULT true);
CREATE TABLE settings (id integer PRIMARY KEY, shares boolean DEFAULT true);
CREATE TABLE users (id integer PRIMARY KEY, team_id integer REFERENCES teams ON DELETE SET NULL, salary integer,
    settings_id integer UNIQUE REFERENCES settings ON DELETE SET NULL, shares boolean DEFAULT true, manager_id integer);
CREATE TABLE profiles (id integer PRIMARY KEY, user_id integer UNIQUE REFERENCES users ON DELETE CASCADE, town text);
CREATE TABLE consents (profile_id integer NOT NULL REFERENCES profiles ON DELETE CASCADE, is_revoked boolean DEFAULT false);
CREATE TABLE answers (id serial PRIMARY KEY, user_id bigint NOT NULL, granted boolean DEFAULT true);
CREATE TABLE bans (user_id integer, moderator_id integer REFERENCES users ON DELETE SET NULL);
CREATE TABLE orders (id integer PRIMARY KEY, user_id integer REFERENCES users ON DELETE CASCADE, total integer);
CREATE TABLE products (id integer PRIMARY KEY, price integer, is_listed boolean DEFAULT true);
CREATE TABLE items (order_id integer REFERENCES orders ON DELETE CASCADE, product_id integer REFERENCES products ON DELETE CASCADE, amount integer);
CREATE INDEX ON consents (profile_id);
CREATE INDEX ON answers (user_id);
CREATE INDEX ON bans (user_id);
CREATE INDEX ON bans (moderator_id);
CREATE INDEX ON orders (user_id);
CREATE INDEX ON items (order_id);

CREATE PROCEDURE fill_shop() LANGUAGE sql AS $$
    DELETE FROM bans; DELETE FROM answers; DELETE FROM items; DELETE FROM orders; DELETE FROM profiles; DELETE FROM users;
    DELETE FROM settings; DELETE FROM teams; DELETE FROM products;
    INSERT INTO teams VALUES (1, 'red'), (2, 'blue');
    INSERT INTO products SELECT n, 50 + 3 * n FROM generate_series(1, 7) AS n;
    INSERT INTO settings SELECT generate_series(1, 40);
    INSERT INTO users SELECT n, 1 + n % 2, 40000 + 1000 * n, 1 + (n + 10) % 40, true, 1 + n % 3 FROM generate_series(1, 40) AS n;
    INSERT INTO profiles SELECT 41 - n, n, 'town ' || n % 2 FROM generate_series(1, 40) AS n;
    INSERT INTO consents SELECT id FROM profiles;
    INSERT INTO answers (user_id) SELECT id FROM users;
    INSERT INTO orders SELECT n, 1 + (n + 20) % 40, 100 + 2 * n FROM generate_series(1, 80) AS n;
    INSERT INTO items SELECT id, 1 + id % 7, 100 + 2 * id FROM orders;
$$;
CALL fill_shop();

-- The query must return the columns id, amount, agrees and place.
CREATE FUNCTION define(query text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE 'CREATE OR REPLACE VIEW per_person WITH (security_invoker) AS ' || query;
END $$;
CREATE FUNCTION publish(dry_run boolean DEFAULT false) RETURNS jsonb LANGUAGE sql AS $$
    SELECT jsonb_object_agg(state, people)
    FROM community_core.benchmark_table('figures', to_regclass('per_person'), 'id', 'amount', 'agrees', '{place}', dry_run => dry_run)
$$;
CREATE FUNCTION published() RETURNS bigint LANGUAGE sql AS $$
    SELECT coalesce(max(contributors), 0) FROM community_core.benchmark('figures')
$$;
-- Lists the triggers' columns, such as "items.order_id via public.orders".
CREATE FUNCTION ties() RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(tie, ', ' ORDER BY tie COLLATE "C")
    FROM pg_trigger, jsonb_array_elements(convert_from(rtrim(tgargs, '\x00'), 'UTF8')::jsonb -> 'ties') AS stored,
         concat(tgrelid::regclass, '.', stored ->> 'column', ' via ' || (stored #>> '{link,table}')) AS tie
    WHERE tgname = 'benchmark_figures_update' AND tgparentid = 0
$$;
-- Ends all cooldowns, and publishes whoever can be published.
CREATE PROCEDURE let_a_month_pass() LANGUAGE plpgsql AS $$
BEGIN
    PERFORM community_core.refresh_benchmark('figures');
    UPDATE figures_people SET rests_until = '-infinity', tried = NULL;
    DELETE FROM figures_memory;
    PERFORM community_core.refresh_benchmark('figures');
END $$;
CREATE VIEW warnings AS
SELECT * FROM community_core.status() WHERE check_name ~ '^benchmark|attachment|rule_lost|^index' AND check_name <> 'benchmark_accuracy' AND level <> 'ok';
