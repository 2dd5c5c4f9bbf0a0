-- modules: none
-- slow
-- A script clears the addresses of shared reviews. Their author is marked or deleted while a second session restores them.
\ir ../reverting.sql
\ir ../../support/race.sql
CREATE TABLE members (id int PRIMARY KEY, deleted_at timestamptz);
CREATE TABLE reviews (id int PRIMARY KEY, member_id int REFERENCES members ON DELETE SET NULL, email text);
SELECT audit_tables(), declare_people('members');
SELECT declare_rows('reviews', 'member_id', 'shared');
SELECT set_option('members', 'deleted_if', 'deleted_at IS NOT NULL'), set_option('public_audit.audit_log', 'erase_after', '7 days');
INSERT INTO members SELECT generate_series(1, 20);

CREATE PROCEDURE play() LANGUAGE plpgsql AS $$
DECLARE
    leaving text;
    call text;
    member int := 0;
BEGIN
    FOREACH leaving IN ARRAY ARRAY['UPDATE members SET deleted_at = now() WHERE id = %s', 'DELETE FROM members WHERE id = %s'] LOOP
        FOR kind IN 1 .. 4 LOOP
            member := member + 1;
            INSERT INTO reviews VALUES (member, member, 'ada@example.org');
            CALL mistake('job ' || member, format('UPDATE reviews SET email = NULL WHERE id = %s', member));
            SELECT format('SELECT count(*) FROM (SELECT community_core.%s) r', CASE
                WHEN kind = 1 THEN format($s$restore_row('reviews', %L, %L, before => true)$s$, member, entry)
                WHEN kind = 2 THEN format($s$undo_transaction('reviews', %L)$s$, entry)
                ELSE format($s$revert_changes('reviews', entry => %L)$s$, entry) END)
            INTO call FROM audit_feed('reviews', member::text) LIMIT 1;

            -- In the fourth kind of round, somebody else leaves.
            CALL test.race(format('SELECT FROM reviews WHERE id = %s FOR UPDATE', member), call,
                           format(leaving, CASE WHEN kind = 4 THEN member + 10 ELSE member END));
            -- restore_row also writes the key to the deleted member.
            PERFORM test.equal(error ~ 'has deleted their person|reviews_member_id_fkey', nullif(kind < 4, false), format('%s gives %s', call, error)) FROM test.other;
            PERFORM test.equal(email IS NULL, kind < 4, call) FROM reviews WHERE id = member;
        END LOOP;
    END LOOP;
END $$;
CALL play();
