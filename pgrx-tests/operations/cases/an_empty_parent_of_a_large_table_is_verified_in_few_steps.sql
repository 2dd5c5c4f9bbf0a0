-- modules: none
-- Nobody has written an answer yet, but the table of votes is large enough for slices. A trigger
-- counts the steps in which maintain() verifies the rollup.
CREATE TABLE answers (id int PRIMARY KEY, score int NOT NULL DEFAULT 0);
CREATE TABLE votes (answer_id int REFERENCES answers);
CREATE INDEX ON votes (answer_id);
INSERT INTO votes SELECT NULL FROM generate_series(1, 12000);
SELECT community_core.create_rollup('answers', 'score', 'count(*)', 'votes');

CREATE SEQUENCE steps;
CREATE FUNCTION count_step() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$
BEGIN
    PERFORM nextval('public.steps');
    RETURN NULL;
END $$;
CREATE TRIGGER count_step AFTER UPDATE OF place ON community_state.maintenance_progress
    FOR EACH ROW WHEN (NEW.place IS DISTINCT FROM OLD.place) EXECUTE FUNCTION count_step();

CALL community_core.maintain('20 seconds');
SELECT test.holds(is_called AND last_value <= 5, format('the first pass takes %s steps', last_value)) FROM steps;
SELECT test.equal(string_agg(level, ' '), 'ok') FROM community_core.status() WHERE check_name = 'verification';
