-- modules: none
-- Rollups cast fields.value to an integer, with a filter for numeric rows. A row with the value
-- 'hello' is inserted and deleted while custom plans are forced.
SET search_path = public, community_core;
SET plan_cache_mode = force_custom_plan;
CREATE TABLE forms (id int PRIMARY KEY, figure int DEFAULT 0);
CREATE TABLE fields (form_id int REFERENCES forms, kind text, value text);
CREATE INDEX ON fields (form_id, (value::int)) WHERE kind = 'number';
INSERT INTO forms VALUES (1);
SELECT format($$SELECT create_rollup('forms', 'figure', %L, 'fields', filter => 'kind = ''number''')$$, aggregate),
       $$INSERT INTO fields VALUES (1, 'number', '4')$$, $$INSERT INTO fields VALUES (1, 'text', 'hello')$$,
       $$DELETE FROM fields WHERE kind = 'text'$$, 'SELECT test.equal(figure, 4, ''aggregate of the numeric field'') FROM forms', 'DELETE FROM fields'
FROM unnest(ARRAY['max(value::int)', 'sum(value::int)', 'last(value::int ORDER BY value::int)']) AS aggregate \gexec
