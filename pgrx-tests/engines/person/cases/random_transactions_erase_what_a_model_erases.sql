-- modules: none
-- slow
-- Transactions write, erase and roll back at random. Each write has its own context. The model, which rolls back with
-- them, expects a call to erase its key's earlier entries, and that row's later ones until the commit.
SET search_path = public, community_core;
SET client_min_messages = error;
CREATE TABLE users (id int PRIMARY KEY, name text);
CREATE TABLE letters (LIKE users INCLUDING ALL);
SELECT audit_tables();
SELECT declare_people('users');
INSERT INTO users VALUES (0), (1), (2);
CREATE TABLE test.writes (step int, target text, id int, is_erased boolean);
CREATE TABLE test.calls (target text, id int);

CREATE PROCEDURE test.act(step int, chosen text, key int) LANGUAGE plpgsql AS $$
BEGIN
    PERFORM set_config('community_core.audit_context', step::text, true);
    IF random() < 0.25 THEN
        EXECUTE format('SELECT %s($1::regclass, $2)', CASE chosen WHEN 'users' THEN 'erase_person' ELSE 'erase_audit_record' END)
        USING chosen, key::text;
        UPDATE test.writes SET is_erased = true WHERE (target, id) = (chosen, key);
        INSERT INTO test.calls VALUES (chosen, key);
        RETURN;
    ELSIF chosen = 'letters' AND key NOT IN (SELECT id FROM letters) THEN
        INSERT INTO letters VALUES (key, step);
        DELETE FROM test.calls WHERE (target, id) = (chosen, key);
    ELSIF chosen = 'letters' AND random() < 0.5 THEN
        DELETE FROM letters WHERE id = key;
    ELSE
        EXECUTE format('UPDATE %I SET name = $1 WHERE id = $2', chosen) USING step, key;
    END IF;
    INSERT INTO test.writes VALUES (step, chosen, key, (chosen, key) IN (TABLE test.calls));
END
$$;

SELECT setseed(0.27);
DO $$
BEGIN
    FOR step IN 1..test.short_or_long(120, 1200) LOOP
        BEGIN
            CALL test.act(step, CASE WHEN random() < 0.3 THEN 'users' ELSE 'letters' END, floor(random() * 2)::int);
            IF random() < 0.15 THEN RAISE EXCEPTION 'roll back'; END IF;
        EXCEPTION WHEN raise_exception THEN
        END;
        CONTINUE WHEN step % 8 > 0;

        DELETE FROM test.calls;
        IF random() < 0.15 THEN ROLLBACK; ELSE COMMIT; END IF;
        PERFORM test.equal(
            ARRAY(SELECT context::int FROM public_audit.audit_log WHERE context <> '' AND coalesce(old_data, new_data) IS NOT NULL ORDER BY 1),
            ARRAY(SELECT w.step FROM test.writes w WHERE NOT is_erased ORDER BY 1), 'the steps whose entries have values');
    END LOOP;
END
$$;
SELECT test.equal(min(detail), NULL) FROM verify_audit();
