-- modules: none
-- Transactions shift and swap the deferrable primary keys of three tracks. Each is undone, once
-- with whole rows in the log and once with changed columns only.
SET search_path = public, community_core;
CREATE TABLE tracks (place int PRIMARY KEY DEFERRABLE, title text);
SELECT audit_changes('tracks');
INSERT INTO tracks VALUES (1, 'a'), (2, 'b'), (3, 'c');
CREATE PROCEDURE undo_each() LANGUAGE plpgsql AS $$
DECLARE
    statements text;
BEGIN
    FOREACH statements IN ARRAY ARRAY[
        'UPDATE tracks SET place = place + 1',
        'UPDATE tracks SET place = 4 - place',
        'UPDATE tracks SET place = place % 3 + 1; UPDATE tracks SET title = upper(title); UPDATE tracks SET place = place + 1',
        'SET CONSTRAINTS ALL DEFERRED; UPDATE tracks SET place = 2 WHERE place = 1; DELETE FROM tracks WHERE title = ''b''']
    LOOP
        EXECUTE statements;
        COMMIT;
        PERFORM undo_transaction('tracks', max(id)::text) FROM audit_log;
        COMMIT;
        PERFORM test.equal(string_agg(place || title, ' ' ORDER BY place), '1a 2b 3c', statements) FROM tracks;
    END LOOP;
END $$;
CALL undo_each();
SELECT set_option('tracks', 'record', 'changes');
CALL undo_each();
