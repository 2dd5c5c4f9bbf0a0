-- modules: founders
-- Person 1 asks four accounts without a profile for a connection. One has refused all contact, and one has only joined the benchmarks.
INSERT INTO auth.users (id, raw_user_meta_data) SELECT test.id(n), jsonb_build_object('full_name', 'Person ' || n) FROM generate_series(1, 5) AS n;
INSERT INTO founders.consent_preferences (user_id, category, enabled)
VALUES (test.id(2), 'directory', false), (test.id(2), 'messaging', false), (test.id(3), 'benchmarks', true), (test.id(4), 'messaging', true);
SELECT test.be(1);
SELECT founders.request_connection(test.id(n)) FROM generate_series(2, 5) AS n;
SELECT test.equal(string_agg(n.display_name, ', '), 'Person 4') FROM founders.founder_connections c, founders.recipient(c) AS n;
