-- release: 0.10.0
-- A forum references its last order, and has rules. Parcels have a nullable key too, but are declared.
SET search_path = shop, community_core;
CREATE TABLE forums (id int PRIMARY KEY, last_order_id bigint REFERENCES orders);
CREATE TABLE rules (id int PRIMARY KEY, forum_id int NOT NULL REFERENCES forums ON DELETE CASCADE);
CREATE TABLE parcels (id int PRIMARY KEY, order_id bigint REFERENCES orders);
CREATE TABLE labels (id int PRIMARY KEY, order_id bigint REFERENCES orders ON DELETE CASCADE);
SELECT declare_personal_data('parcels', 'order_id', holds => 'parent', exported => false);

\set said `psql -qXAt -c "ALTER EXTENSION community_core UPDATE" 2>&1`
SELECT test.equal(string_agg(found[1], ' '), 'shop.forums shop.rules') FROM regexp_matches(:'said', 'WARNING[^\n]* of (\S+) no longer erases', 'g') AS found;
SELECT test.holds(:'said' ~ 'doctor\(\) before the next deletion.*unknown leftovers' AND :'said' !~ 'declare_', :'said');
SELECT test.equal(string_agg(table_name, ' '), 'shop.labels shop.parcels') FROM personal_data() WHERE table_name ~ '^shop.(forums|rules|parcels|labels)';
SELECT test.holds(bool_or(hint ~ $$'shop.forums', 'last_order_id'.*'shop.rules', 'forum_id'$$)) FROM status() WHERE check_name = 'personal_data';

\set said `psql -qXAt -c "SELECT FROM community_core.migrate_modules()" 2>&1`
SELECT test.holds(:'said' !~ 'no longer erases', :'said');
