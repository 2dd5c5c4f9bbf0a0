-- Keeps an organization from taking over the id of another organization's deleted row. The log
-- finds a row's entries by record_id, so the two rows would share one history and one erasure.

-- This is an AFTER trigger, so that an upsert of an existing row passes.
CREATE OR REPLACE FUNCTION @private@.refuse_reused_id() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF community_core.is_service() THEN
        RETURN NULL;
    END IF;
    PERFORM FROM @schema@.audit_logs l
    WHERE l.record_id = NEW.id AND l.organization_id <> NEW.organization_id AND l.table_name = TG_TABLE_NAME::text;
    IF FOUND THEN
        RAISE EXCEPTION 'id % belonged to a deleted row of %, and other rows still refer to it', NEW.id, TG_TABLE_NAME
            USING ERRCODE = 'unique_violation', SCHEMA = TG_TABLE_SCHEMA, TABLE = TG_TABLE_NAME, COLUMN = 'id',
                  HINT = 'Omit the id, so that the database generates a new one.';
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.refuse_reused_id() IS
    'Internal. Trigger: refuses (23505) a member''s new row whose id is in the log of another organization.';
CREATE OR REPLACE TRIGGER _refuse_reused_id
    AFTER INSERT ON customers FOR EACH ROW EXECUTE FUNCTION @private@.refuse_reused_id();
CREATE OR REPLACE TRIGGER _refuse_reused_id
    AFTER INSERT ON revenue FOR EACH ROW EXECUTE FUNCTION @private@.refuse_reused_id();
CREATE OR REPLACE TRIGGER _refuse_reused_id
    AFTER INSERT ON activities FOR EACH ROW EXECUTE FUNCTION @private@.refuse_reused_id();
