-- modules: none
-- slow
-- Only answers of the kind 'number' are numbers. For an answer without a kind, the filter is NULL.
-- PostgreSQL evaluates the cheapest condition first, so two of the filters are costlier than the cast.
CREATE FUNCTION try(aggregate text, filter text, index text, expected int[]) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    label text := concat_ws(', ', aggregate, filter, index);
BEGIN
    CREATE TABLE forms (id int PRIMARY KEY, result int);
    IF aggregate LIKE 'avg%' THEN
        ALTER TABLE forms ALTER result TYPE numeric(10, 0);
    END IF;
    CREATE TABLE answers (id serial, form_id int REFERENCES forms, kind text, answer text);
    EXECUTE format('CREATE INDEX ON answers ' || index, filter);
    INSERT INTO forms VALUES (1), (2);
    INSERT INTO answers (form_id, kind, answer) VALUES (1, 'number', '5'), (1, 'text', 'few'), (1, NULL, 'many');
    PERFORM community_core.create_rollup('forms', 'result', format('%s FILTER (WHERE %s)', aggregate, filter), 'answers');

    INSERT INTO answers (form_id, kind, answer) VALUES (1, NULL, 'some');
    INSERT INTO answers (form_id, kind, answer) VALUES (1, 'number', '7');
    INSERT INTO answers (form_id, kind, answer) VALUES (1, 'number', '3'), (1, 'number', NULL), (2, NULL, 'none'), (2, 'text', 'no');
    PERFORM test.equal(result::int, expected[1], label) FROM forms WHERE id = 1;

    UPDATE answers SET kind = NULL, answer = 'seven' WHERE answer = '7';
    DELETE FROM answers WHERE answer = 'some';
    DELETE FROM answers WHERE answer IN ('3', 'none');
    PERFORM test.equal(result::int, expected[2], label) FROM forms WHERE id = 1;
    PERFORM test.equal(sum(wrong), 0, label) FROM community_core.counter_drift();

    PERFORM community_core.drop_rollup('forms', 'result');
    DROP TABLE answers, forms;
END $$;

SET client_min_messages = error;
SELECT format('SELECT try(%L, %L, %L, %L)', aggregate, filter, index, expected)
FROM (VALUES ('max(answer::int)', '{7,5}'), ('min(answer::int)', '{3,5}'), ('count(DISTINCT answer::int)', '{3,1}'),
             ('count(answer::int)', '{3,1}'), ('sum(answer::int)', '{15,5}'), ('avg(answer::int)', '{5,5}'),
             ('last(answer::int ORDER BY answer::int NULLS FIRST)', '{7,5}')) AS rollup (aggregate, expected),
     unnest(ARRAY[$$kind = 'number'$$, $$lower(btrim(upper(kind))) IN ('number', 'integer', 'count')$$,
                  $$kind = 'number' OR kind = 'integer' OR kind = 'count' OR kind = 'score'$$]) AS filter,
     unnest(ARRAY['(id)', '(form_id)', '(form_id, (answer::int)) WHERE %s',
                  $$(form_id, (answer::int)) WHERE kind = 'number'$$,
                  '(form_id); CREATE INDEX ON answers (form_id, (answer::int)) WHERE %s']) AS index \gexec
