-- Keeps a member from taking over the id of another person's deleted post, reply or review. Its
-- reports outlive it, and would form one case with the reports of the new row.

-- This is an AFTER trigger, so that an upsert of an existing row passes.
CREATE OR REPLACE FUNCTION @private@.refuse_reused_id() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- Nearly every row ends here, so this query is as simple as possible.
    PERFORM FROM @schema@.reports r WHERE r.target_id = NEW.id;
    IF NOT FOUND THEN
        RETURN NULL;
    END IF;
    -- The author may reuse the id, because a refusal would reveal the report.
    IF NOT community_core.is_service() AND EXISTS (
        SELECT FROM @schema@.reports r
        WHERE r.target_id = NEW.id AND r.target_type = TG_ARGV[0] AND r.reported_id IS DISTINCT FROM auth.uid()) THEN
        RAISE EXCEPTION 'id % belonged to a deleted row of %, and other rows still refer to it', NEW.id, TG_TABLE_NAME
            USING ERRCODE = 'unique_violation', SCHEMA = TG_TABLE_SCHEMA, TABLE = TG_TABLE_NAME, COLUMN = 'id',
                  HINT = 'Omit the id, so that the database generates a new one.';
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.refuse_reused_id() IS
    'Internal. Trigger whose argument is a target_type: refuses (23505) a member''s new row whose id is in a report about another person.';
CREATE OR REPLACE TRIGGER _refuse_reused_id
    AFTER INSERT ON community_posts FOR EACH ROW EXECUTE FUNCTION @private@.refuse_reused_id('post');
CREATE OR REPLACE TRIGGER _refuse_reused_id
    AFTER INSERT ON community_post_replies FOR EACH ROW EXECUTE FUNCTION @private@.refuse_reused_id('reply');
CREATE OR REPLACE TRIGGER _refuse_reused_id
    AFTER INSERT ON resource_ratings FOR EACH ROW EXECUTE FUNCTION @private@.refuse_reused_id('review');
