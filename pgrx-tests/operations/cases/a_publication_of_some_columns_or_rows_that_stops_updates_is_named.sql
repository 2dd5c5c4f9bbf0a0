-- modules: none
SET client_min_messages = error;
CREATE TABLE keyed (id integer PRIMARY KEY, a integer, b integer);
CREATE TABLE whole (LIKE keyed INCLUDING ALL);
ALTER TABLE whole REPLICA IDENTITY FULL;
CREATE PUBLICATION good FOR TABLE keyed (id, a) WHERE (id > 0), whole WHERE (a > 0);
CREATE PUBLICATION inserts FOR TABLE keyed (a) WITH (publish = 'insert');
UPDATE keyed SET a = 1;
UPDATE whole SET a = 1;
CREATE PUBLICATION without_key FOR TABLE keyed (a);
CREATE PUBLICATION some_of_whole FOR TABLE whole (id, a);
CREATE PUBLICATION filtered FOR TABLE keyed WHERE (a > 0);
SELECT test.fails('UPDATE whole SET a = 1', '42P10');
SELECT test.equal(string_agg(object, ' ' ORDER BY object), 'filtered some_of_whole without_key') FROM community_core.status() WHERE check_name = 'publication';
