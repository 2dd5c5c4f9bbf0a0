-- Keeps a member from taking over a deleted object by its id. Log entries, payments, pledges,
-- reports and sanctions have no foreign key to what they refer to, and outlive it. Whoever inserted
-- a space with a deleted space's id would read its log, and receive its pledges.

-- This is an AFTER trigger, so that an upsert of an existing row passes. Its name begins with an
-- underscore, so that it fires before the triggers that log or report the new row itself.
CREATE OR REPLACE FUNCTION @private@.refuse_reused_id() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
DECLARE
    kinds text[];
BEGIN
    -- The service and the owner restore deleted rows.
    IF community_core.is_service() THEN
        RETURN NULL;
    END IF;

    kinds := TG_ARGV;
    IF kinds[0] <> 'space' THEN
        PERFORM FROM @schema@.audit_logs l WHERE l.entity_id = NEW.id AND l.entity_type = ANY (kinds)
        UNION ALL SELECT FROM @schema@.sanctions s WHERE s.target_id = NEW.id AND s.target_type = kinds[0]
        UNION ALL SELECT FROM @schema@.reports r WHERE r.target_id = NEW.id AND r.target_type = kinds[0];
    ELSE
        -- The deletion of a space is itself an entry, so its reports need no lookup.
        PERFORM FROM @schema@.audit_logs l WHERE l.space_id = NEW.id
        UNION ALL SELECT FROM @schema@.feature_flag_audit f WHERE f.space_id = NEW.id LIMIT 1;
    END IF;
    -- Payments come with a later part of the module.
    IF NOT FOUND AND kinds[0] IN ('space', 'post', 'event', 'workshop')
       AND to_regclass($name$@schema@.bounty_transactions$name$) IS NOT NULL THEN
        PERFORM FROM @schema@.donations d WHERE d.target_type = kinds[0] AND d.target_id = NEW.id
        UNION ALL SELECT FROM @schema@.pledges p WHERE p.target_type = kinds[0] AND p.target_id = NEW.id
        UNION ALL SELECT FROM @schema@.bounties b WHERE b.target_type IN (kinds[0], kinds[1]) AND b.target_id = NEW.id;
    END IF;
    IF FOUND THEN
        RAISE EXCEPTION 'id % belonged to a deleted row of %, and other rows still refer to it', NEW.id, TG_TABLE_NAME
            USING ERRCODE = 'unique_violation', SCHEMA = TG_TABLE_SCHEMA, TABLE = TG_TABLE_NAME, COLUMN = 'id',
                  HINT = 'Omit the id, so that the database generates a new one.';
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.refuse_reused_id() IS
    'Internal. Trigger: refuses (23505) a member''s new row whose id other rows still refer to. Arguments: the table''s target_type, then its other names in bounties and in the log.';

CREATE OR REPLACE TRIGGER _refuse_reused_id
    AFTER INSERT ON spaces FOR EACH ROW EXECUTE FUNCTION @private@.refuse_reused_id('space');
