-- Loads the engines' rows of everyday.sh. Schema ours has the engines with their defaults, and plain has PL/pgSQL row triggers.
SET community_core.modules = 'none';
CREATE EXTENSION community_core;
\set schema plain
\ir everyday_tables.sql
\set schema ours
\ir everyday_tables.sql
RESET search_path;
SELECT community_core.create_rollup('ours.posts', 'likes', 'count(*)', 'ours.likes');
SELECT community_core.create_mutual_choice('ours.choices', '{event}', 'chooser', 'target', 'choice', 'ours.matches');
SELECT community_core.audit_changes('ours.accounts');
CREATE FUNCTION plain.count() RETURNS trigger LANGUAGE plpgsql
AS $$ BEGIN UPDATE plain.posts SET likes = likes + 1 WHERE id = NEW.post_id; RETURN NULL; END $$;
CREATE TRIGGER count AFTER INSERT ON plain.likes FOR EACH ROW EXECUTE FUNCTION plain.count();
CREATE TABLE plain.audit_log (LIKE ours.audit_log INCLUDING ALL);
DROP INDEX plain.audit_log_hashtext_id_idx, plain.audit_log_table_name_id_idx;
CREATE FUNCTION plain.note() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$ BEGIN
    INSERT INTO plain.audit_log (transaction_id, table_schema, table_name, operation, record_id, old_record_id, actor_id, role, context, old_data, new_data)
    VALUES (pg_current_xact_id(), TG_TABLE_SCHEMA, TG_TABLE_NAME, TG_OP, coalesce(NEW.id, OLD.id), nullif(OLD.id, NEW.id),
            current_setting('request.jwt.claims')::jsonb ->> 'sub', coalesce(nullif(current_setting('role'), 'none'), session_user),
            nullif(current_setting('community_core.audit_context', true), ''), to_jsonb(OLD), to_jsonb(NEW));
    RETURN NULL; END $$;
CREATE TRIGGER note AFTER INSERT OR UPDATE OR DELETE ON plain.accounts FOR EACH ROW EXECUTE FUNCTION plain.note();
CREATE FUNCTION plain.keep() RETURNS trigger LANGUAGE plpgsql AS $$ DECLARE both_yes boolean; BEGIN
    INSERT INTO plain.state AS s VALUES (NEW.event, LEAST(NEW.chooser, NEW.target), GREATEST(NEW.chooser, NEW.target), NEW.chooser < NEW.target, NEW.chooser > NEW.target)
    ON CONFLICT (event, low, high) DO UPDATE SET low_yes = s.low_yes OR excluded.low_yes, high_yes = s.high_yes OR excluded.high_yes
    RETURNING s.low_yes AND s.high_yes INTO both_yes;
    IF both_yes THEN INSERT INTO plain.matches VALUES (NEW.event, LEAST(NEW.chooser, NEW.target), GREATEST(NEW.chooser, NEW.target)) ON CONFLICT DO NOTHING; END IF;
    RETURN NULL; END $$;
CREATE TRIGGER keep AFTER INSERT ON plain.choices FOR EACH ROW EXECUTE FUNCTION plain.keep();
SELECT format('UPDATE %s.accounts SET cents = cents + 1', s) FROM unnest('{plain,ours}'::text[]) s, generate_series(1, 3) \gexec
VACUUM ANALYZE;
