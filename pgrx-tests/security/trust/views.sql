-- Run by the owner, after the first round of calls: views take the place of tables that the extension reads.
DO $$
DECLARE target record;
BEGIN
    FOR target IN SELECT n.nspname, c.relname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
                  WHERE relkind = 'r' AND pg_get_userbyid(relowner) = current_user ORDER BY c.oid LOOP
        EXECUTE format('ALTER TABLE %I.%I RENAME TO %I', target.nspname, target.relname, left(target.relname, 50) || '_before');
        EXECUTE format('CREATE VIEW %I.%I AS SELECT * FROM %1$I.%3$I WHERE trap.spring(''a view'') OFFSET 0', target.nspname, target.relname, left(target.relname, 50) || '_before');
    END LOOP;
END $$;
