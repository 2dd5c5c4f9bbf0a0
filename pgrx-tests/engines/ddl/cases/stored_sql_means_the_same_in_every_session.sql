-- modules: none
-- Two sessions differ in DateStyle, IntervalStyle and string syntax. Both create and use features
-- whose filter has a date, an interval and a backslash.
\ir ../session.sql
CREATE TABLE rooms (id int PRIMARY KEY, a int NOT NULL DEFAULT 0, b int NOT NULL DEFAULT 0);
CREATE TABLE bookings (id int PRIMARY KEY, room_id int, day date, code text, stay interval, kind varchar(9) CHECK (kind IN ('x', 'y')));
INSERT INTO rooms VALUES (1);
SELECT $$day >= '2026-03-01' AND code ~ E'^\\d+' AND stay > '-1 days -2 hours'$$ AS filter,
       $$INSERT INTO bookings SELECT %s + n, 1, day::date, code, stay::interval, 'x'
         FROM (VALUES (1, '2026-03-10', '7', '-25 hours'), (2, '2026-02-10', '7', '1 hour'), (3, '2026-03-10', 'd', '1 hour')) v (n, day, code, stay)$$ AS rows \gset
SELECT test.commits($$SET DateStyle = 'SQL, DMY'; SET IntervalStyle = sql_standard;
                      SET quote_all_identifiers = on; SET array_nulls = off; SET transform_null_equals = on$$);
-- PostgreSQL 19 has only the standard syntax.
SELECT test.commits('SET standard_conforming_strings = off') WHERE current_setting('server_version_num')::int < 190000;

-- One counter is made in each kind of session, and each kind writes.
SELECT community_core.create_counter('bookings', 'room_id', 'rooms', 'a', filter => :'filter');
SELECT test.commits(format($$
    SELECT community_core.create_counter('bookings', 'room_id', 'rooms', 'b', filter => %L);
    SELECT community_core.create_retention_policy('bookings', 'day', '1 day', 'null', '["kind"]', condition => %1$L);
    SELECT community_core.create_value_rules('bookings');
    SELECT community_core.audit_changes('bookings')$$, :'filter'));
SELECT test.commits(format(:'rows', 0));
SELECT format(:'rows', 10) \gexec
SELECT test.equal(ARRAY[a, b], '{2, 2}', 'values of both counters') FROM rooms;
SELECT test.equal(count(DISTINCT (parent, filter)), 1, 'distinct stored filters') FROM community_core.counters();

SELECT test.fails($$SELECT test.commits('UPDATE bookings SET kind = ''z''')$$, '23514', 'one of: x, y');
SELECT test.commits('ALTER TABLE bookings RENAME code TO label');
SELECT test.commits($$SELECT community_core.apply_retention_batch('bookings', 'null_day', 9, '2027-01-01', gen_random_uuid())$$);
SELECT test.equal(array_agg(id ORDER BY id), '{1, 11}', 'bookings that retention cleared') FROM bookings WHERE kind IS NULL;
SELECT test.commits($$SELECT test.equal(count(*), 0, 'verification faults') FROM community_core.verify_audit();
                      SELECT test.equal(count(*), 0, 'wrong counters') FROM community_core.verify_counters();
                      SELECT test.equal(max(detail), NULL) FROM community_core.status() WHERE level = 'error';
                      SELECT community_core.drop_counter('bookings', 'room_id', 'rooms', 'a')$$);
