-- modules: none
-- slow
CREATE TABLE trips (id int PRIMARY KEY, place text, made_at timestamptz);
CREATE TABLE stops (trip_id int REFERENCES trips ON DELETE CASCADE, number int, place text, PRIMARY KEY (trip_id, number));
CREATE TABLE bills (trip_id int REFERENCES trips);
CREATE TABLE visits (id int PRIMARY KEY, place text, address text, made_at timestamptz);
SELECT community_core.audit_changes('trips', erasable => true), community_core.audit_changes('stops', erasable => false),
       community_core.audit_changes('visits', exclude => '{address}', erasable => true),
       community_core.create_retention_policy('trips', 'made_at', '30 days', 'delete'),
       community_core.create_retention_policy('visits', 'made_at', '30 days', 'null', '["address"]');
SELECT community_core.set_option('trips', 'erase_log', 'off');
CREATE VIEW named AS SELECT string_agg(detail, '; ') AS copies FROM community_core.status() WHERE check_name = 'retention_copies';
CREATE VIEW logged AS SELECT string_agg(DISTINCT new_data ->> 'place', ' ') AS places FROM audit_log;
SELECT test.equal(copies, 'copies of expired values stay in the log of public.stops, public.trips') FROM named;
INSERT INTO trips VALUES (9, 'before', '2020-01-01');
CALL community_core.apply_retention();
SELECT test.equal(places, 'before', 'the option is off') FROM logged;

SELECT community_core.set_option('trips', 'erase_log', 'on');
SELECT test.equal(copies, 'copies of expired values stay in the log of public.stops') FROM named;
SELECT community_core.audit_changes('stops', erasable => true), community_core.set_option('visits', 'erase_log', 'true'),
       community_core.create_retention_policy('visits', 'made_at', '60 days', 'null', '["place"]', name => 'places');
SELECT test.equal(copies, 'expired values of at least 1 rows stay in the log of public.trips') FROM named;
SELECT hint FROM community_core.status() WHERE check_name = 'retention_copies' \gexec
SELECT test.equal(copies, NULL) FROM named;
INSERT INTO trips VALUES (1, 'old', '2020-01-01'), (2, 'young', now()), (3, 'billed', '2020-01-01');
INSERT INTO bills VALUES (3);
INSERT INTO stops VALUES (1, 1, 'old-stop'), (2, 1, 'young-stop');
INSERT INTO visits VALUES (2, 'old-visit', NULL, '2020-01-01'), (1, 'young-visit', NULL, now());
SET client_min_messages = error;
CALL community_core.apply_retention();
SELECT test.equal(places, 'billed young young-stop young-visit') FROM logged;
SELECT test.equal(copies, NULL) FROM named;
SELECT test.equal(count(*), 0) FROM community_core.verify_audit();
SELECT test.fails($$SELECT community_core.set_option('trips', 'erase_log', 'maybe')$$, '22023', 'on or off');
