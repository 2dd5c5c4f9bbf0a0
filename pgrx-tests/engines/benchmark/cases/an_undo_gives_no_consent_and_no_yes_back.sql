-- modules: none
-- slow
-- People withdraw from a benchmark through an audited consent table and through a flag behind a
-- view, and one deletes a like. An undo is tried for each of these, and for harmless edits.
\ir ../staff.sql
CREATE TABLE likes (id serial PRIMARY KEY, who integer NOT NULL, whom integer NOT NULL, yes boolean DEFAULT true, note text, UNIQUE (who, whom));
CREATE TABLE matches (a integer, b integer, PRIMARY KEY (a, b), CHECK (a < b));
SELECT community_core.create_mutual_choice('likes', '{}', 'who', 'whom', 'yes', 'matches');
SELECT community_core.audit_changes(name) FROM unnest('{staff, consents, likes}'::regclass[]) AS name;
CREATE FUNCTION refusal(target regclass, key text) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
    PERFORM community_core.undo_transaction(target, (SELECT entry FROM community_core.audit_history(target, key) ORDER BY changed_at DESC LIMIT 1));
    RETURN 'none';
EXCEPTION WHEN OTHERS THEN
    RETURN SQLERRM;
END $$;

CALL define('consents', condition => 'id IN (SELECT user_id FROM consents WHERE revoked_at IS NULL)');
UPDATE consents SET enabled = false WHERE id = 1;
UPDATE consents SET revoked_at = now() WHERE id = 2;
DELETE FROM consents WHERE id = 3;
INSERT INTO consents VALUES (4, false);
SELECT test.holds(said ~ '1 consent|consent.* to benchmark public.figures', said) FROM unnest('{1, 2, 3, 6}'::text[]) AS key, refusal('consents', key) AS said;

CALL define('flags');
UPDATE staff SET bio = 'rude', shares = false WHERE id = 1;
UPDATE staff SET bio = 'rude' WHERE id = 2;
SELECT test.holds(refusal('staff', '1') ~ '1 consent'), test.equal(refusal('staff', '2'), 'none');

INSERT INTO likes (who, whom) VALUES (1, 2), (1, 3);
DELETE FROM likes WHERE id = 1;
UPDATE likes SET note = 'rude' WHERE id = 2;
SELECT test.holds(refusal('likes', '1') ~ '1 consent'), test.equal(refusal('likes', '2'), 'none');
SELECT test.fails(format($$SELECT community_core.undo_transaction('likes', %L)$$, entry), '55000', '1 consent'),
       test.fails(format($$SELECT community_core.restore_row('likes', '1', %L)$$, entry), '55000',
                  'application must write the consent.*overrides of restore_row')
FROM community_core.audit_feed('likes', operation => 'DELETE');
