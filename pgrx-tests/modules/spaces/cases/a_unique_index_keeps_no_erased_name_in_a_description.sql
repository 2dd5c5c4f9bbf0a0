-- modules: spaces
-- Jo and Bo each name a space after themselves, and the application requires unique names.
SET search_path = spaces;
CREATE UNIQUE INDEX ON spaces (name);
INSERT INTO auth.users (id, raw_user_meta_data) VALUES (test.id(1), '{"full_name": "Jo Doe"}'), (test.id(2), '{"full_name": "Bo Roe"}');
SELECT test.be(1), create_space('one', 'The garden of Jo Doe');
SELECT test.be(2), create_space('two', 'The garden of Bo Roe');
SELECT test.be('none');
DELETE FROM auth.users;
SELECT test.equal(count(*), 2, 'redacted names') FROM spaces WHERE name ~ '^The garden of …( [0-9a-f]{8})?$';
