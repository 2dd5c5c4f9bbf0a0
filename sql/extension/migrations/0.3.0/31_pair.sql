-- The trigger of a canonical pair loses its WHEN clause, which made PostgreSQL refuse another type for the columns.
DO $$
DECLARE
    pair record;
BEGIN
    FOR pair IN
        SELECT t.tgrelid::regclass AS target, t.tgname, t.tgenabled, convert_from(rtrim(t.tgargs, '\x00'::bytea), 'UTF8') AS argument
        FROM pg_trigger t JOIN pg_class c ON c.oid = t.tgrelid
        WHERE t.tgfoid = 'community_core.canonicalize_pair()'::regprocedure AND t.tgqual IS NOT NULL AND t.tgparentid = 0
          AND pg_get_userbyid(c.relowner) = current_user AND has_function_privilege(t.tgfoid, 'EXECUTE')
    LOOP
        EXECUTE format('CREATE OR REPLACE TRIGGER %I BEFORE INSERT OR UPDATE ON %s FOR EACH ROW
                        EXECUTE FUNCTION community_core.canonicalize_pair(%L)', pair.tgname, pair.target, pair.argument);
        IF pair.tgenabled <> 'O' THEN
            EXECUTE format('ALTER TABLE %s %s TRIGGER %I', pair.target,
                           CASE pair.tgenabled WHEN 'D' THEN 'DISABLE' WHEN 'A' THEN 'ENABLE ALWAYS' ELSE 'ENABLE REPLICA' END, pair.tgname);
        END IF;
    END LOOP;
END
$$;
