-- modules: none
-- One answer has no kind, so the filter is NULL for it, and its text is no number.
CREATE TABLE forms (id int PRIMARY KEY, highest int);
CREATE TABLE answers (form_id int REFERENCES forms, kind text, answer text);
CREATE INDEX ON answers (form_id);
INSERT INTO forms VALUES (1);
INSERT INTO answers VALUES (1, 'number', '5'), (1, NULL, 'many');
SELECT community_core.create_rollup('forms', 'highest', $$max(answer::int) FILTER (WHERE kind = 'number')$$, 'answers', validate => false);
CALL community_core.validate_rollups('forms');
SELECT test.equal(highest, 5) FROM forms;
