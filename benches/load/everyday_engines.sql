-- Loads the audited tables of everyday.sh. Schema ours uses audit_changes(), and plain a PL/pgSQL row trigger.
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
\set schema plain
\ir everyday_tables.sql
\set schema ours
\ir everyday_tables.sql
RESET search_path;
SELECT community_core.audit_changes('ours.accounts', erasable => false);
CREATE TABLE plain.audit_log (LIKE ours.audit_log INCLUDING ALL);
DROP INDEX plain.audit_log_hashtext_id_idx, plain.audit_log_table_name_id_idx;
CREATE FUNCTION plain.note() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$ BEGIN
    INSERT INTO plain.audit_log (transaction_id, table_schema, table_name, operation, record_id, old_record_id, actor_id, role, context, old_data, new_data)
    VALUES (pg_current_xact_id(), TG_TABLE_SCHEMA, TG_TABLE_NAME, TG_OP, coalesce(NEW.id, OLD.id), nullif(OLD.id, NEW.id),
            current_setting('request.jwt.claims')::jsonb ->> 'sub', coalesce(nullif(current_setting('role'), 'none'), session_user),
            nullif(current_setting('community_core.audit_context', true), ''), to_jsonb(OLD), to_jsonb(NEW));
    RETURN NULL; END $$;
CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON plain.accounts FOR EACH ROW EXECUTE FUNCTION plain.note();
SELECT format('UPDATE %s.accounts SET cents = cents + 1', s) FROM unnest('{plain,ours}'::text[]) s, generate_series(1, 3) \gexec
VACUUM ANALYZE;
