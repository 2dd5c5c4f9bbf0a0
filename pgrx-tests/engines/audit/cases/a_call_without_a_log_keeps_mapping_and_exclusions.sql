-- modules: none
-- Table p is audited into a custom log with two excluded columns. audit_changes is called again,
-- first without the log while one excluded column is dropped and added back, and then with the log.
SET search_path = public, community_core;
CREATE TABLE p (id int PRIMARY KEY, password text, pin text);
CREATE TABLE log (id serial PRIMARY KEY, operation text, image jsonb);
SELECT create_audit_log('log'), audit_changes('p', 'log', '{"image": "new"}', '{password,pin}');
ALTER TABLE p DROP pin;
SELECT audit_changes('p');
ALTER TABLE p ADD pin text;
SELECT audit_changes('p');
INSERT INTO p VALUES (1, 'x', 'x');
SELECT test.equal((SELECT image FROM log), '{"id": 1}');
SELECT set_option('log', 'accepted', 'public.p.pin');
SELECT audit_changes('p', 'log', '{"image": "new"}');
INSERT INTO p VALUES (2, 'x', 'x');
SELECT test.equal(image, '{"id": 2, "pin": "x"}', 'only the secret stays excluded') FROM log WHERE image ->> 'id' = '2';
