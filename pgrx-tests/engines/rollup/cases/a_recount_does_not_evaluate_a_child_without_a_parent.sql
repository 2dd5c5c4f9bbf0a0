-- modules: none
-- Two answers belong to no question, and their texts are no numbers.
SET search_path = public, community_core;
SET client_min_messages = error;
CREATE TABLE questions (id int PRIMARY KEY, total bigint NOT NULL DEFAULT 0, best int, high int NOT NULL DEFAULT 0);
CREATE TABLE answers (question_id int, value text);
INSERT INTO questions VALUES (1);
INSERT INTO answers VALUES (1, '4'), (1, '5'), (NULL, 'Thank you'), (9, 'Deleted');
SELECT create_rollup('questions', name, aggregate, 'answers', '{question_id}')
FROM (VALUES ('total', 'sum(value::int)'), ('best', 'max(value::int)'), ('high', 'count(*) FILTER (WHERE value::int > 4)')) AS rollups (name, aggregate);

SET session_replication_role = replica;
UPDATE questions SET total = 0, best = 0, high = 0;
RESET session_replication_role;
SELECT test.equal(count(*), 3, 'wrong values') FROM verify_counters('questions');
SELECT recount_counters('questions');
SELECT test.equal(questions::text, '(1,9,5,1)') FROM questions;
