-- modules: none
-- A trigger cannot see the value of a generated column, so a rule on it would check nothing.
CREATE TABLE guests (email text, folded text GENERATED ALWAYS AS (lower(email)) STORED);
SELECT test.fails($$SELECT community_core.create_value_rules('guests', '{"folded": "email"}')$$, '428C9', 'from which it is computed');
SELECT community_core.create_value_rules('guests', '{"email": "email"}');
SELECT test.fails($$INSERT INTO guests VALUES ('nobody')$$, '23514');
