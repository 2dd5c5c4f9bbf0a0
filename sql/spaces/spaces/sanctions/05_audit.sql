-- The audit log of what staff and moderators do. Only triggers write it, and it is kept for ever.

CREATE TABLE audit_logs (
    id          uuid        NOT NULL DEFAULT uuid_v7(),
    space_id    uuid,
    actor_id    uuid,
    actor_role  text        NOT NULL,
    entity_type text        NOT NULL,
    entity_id   uuid,
    action      text        NOT NULL,
    metadata    jsonb,
    created_at  timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT audit_logs_pkey PRIMARY KEY (id),
    CONSTRAINT audit_logs_action_check CHECK (@private@.is_visible_text(action, 60))
);
COMMENT ON TABLE audit_logs IS
    'Every action of the staff of a space or of the site, written by the database alone. Each space has a hash chain, and the site has one. Kept for ever. It has no foreign keys, so that entries outlive the rows that they describe.';
COMMENT ON COLUMN audit_logs.space_id IS
    'The space that it concerns, also once it is deleted; NULL: the whole site.';
COMMENT ON COLUMN audit_logs.actor_id IS
    'The person who acted; NULL if nobody was signed in, and after the person is erased.';
COMMENT ON COLUMN audit_logs.actor_role IS
    'The actor''s role: staff, owner, moderator or member, or authenticated for any other signed-in person. If nobody was signed in, it is the database role.';
COMMENT ON COLUMN audit_logs.action IS
    'insert, update, delete or truncate, by triggers; another word, such as read or export, by log_staff_action.';
COMMENT ON COLUMN audit_logs.entity_id IS
    'The id of the changed row, or of the person, post or tag that it belongs to; NULL after that person is erased.';
COMMENT ON COLUMN audit_logs.metadata IS
    'The change, as {"old": …, "new": …}. An update has the changed columns, and an insert or delete has the whole row. Times are in UTC. An entry answer_text also has answer_id and edited_author_id. NULL once the person in entity_id, or the author of an edited answer, is erased.';
CREATE INDEX audit_logs_space_id_idx ON audit_logs (space_id, created_at);
CREATE INDEX audit_logs_actor_id_idx ON audit_logs (actor_id, created_at);
CREATE INDEX audit_logs_entity_id_idx ON audit_logs (entity_id, created_at);

CREATE POLICY audit_logs_select_moderators ON audit_logs
    FOR SELECT TO authenticated
    USING ((space_id = ANY (ARRAY(SELECT moderated_space_ids())) OR (SELECT is_staff()))
           -- A webhook's address often contains a token.
           AND (entity_type NOT IN ('webhook', 'webhook_delivery')
                OR space_id = ANY (ARRAY(SELECT owned_space_ids())) OR (SELECT is_staff()))
           AND (entity_id = ANY (ARRAY(SELECT @private@.cases_against_caller()))) IS NOT TRUE
           -- cases_against_caller cannot find a deleted report or shadow ban, so the entry's own
           -- values are checked too.
           AND (metadata @> ANY (ARRAY(
                   SELECT jsonb_build_object(side, about)
                   FROM unnest('{old,new}'::text[]) AS side,
                        (VALUES (jsonb_build_object('type', 'shadow_ban', 'profile_id',
                                                    (SELECT auth.uid()))),
                                (jsonb_build_object('reported_id',
                                    (SELECT auth.uid())))) AS hidden (about)))) IS NOT TRUE);

-- The service role may insert into any table of a module. Entries here come from triggers and
-- log_staff_action alone.
CREATE OR REPLACE FUNCTION refuse_direct_entry() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT pg_has_role(current_user, (SELECT c.relowner FROM pg_class c WHERE c.oid = TG_RELID), 'USAGE') THEN
        RAISE EXCEPTION 'only the database writes %.%', TG_TABLE_SCHEMA, TG_TABLE_NAME
            USING ERRCODE = 'insufficient_privilege',
                  HINT = 'Triggers write it. Perform the action itself, or call log_staff_action if it changes no row.';
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION refuse_direct_entry() IS
    'Trigger: refuses (42501) an entry of audit_logs that a client writes.';
CREATE OR REPLACE TRIGGER audit_logs_refuse_direct_entry
    BEFORE INSERT ON audit_logs FOR EACH STATEMENT EXECUTE FUNCTION refuse_direct_entry();

-- In an adopted table, NOT NULL would stop an erasure.
ALTER TABLE audit_logs ALTER actor_id DROP NOT NULL, ALTER entity_id DROP NOT NULL,
    ALTER metadata DROP NOT NULL;
SELECT community_core.create_audit_log('@schema@.audit_logs', chain_by => '{space_id}',
                                       erasable => '{actor_id,entity_id,metadata}');

CREATE OR REPLACE FUNCTION actor_role(space_id uuid) RETURNS text
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN CASE WHEN auth.uid() IS NULL
                THEN coalesce(nullif(pg_catalog.current_setting('role'), 'none'), session_user)
                WHEN @schema@.is_staff() THEN 'staff'
                ELSE coalesce((SELECT m.role FROM @schema@.space_members m
                               WHERE m.space_id = actor_role.space_id AND m.profile_id = auth.uid()),
                              'authenticated') END;
END;
$$;
COMMENT ON FUNCTION actor_role(uuid) IS
    'Returns the role in which the caller acts in a space: staff, owner, moderator, member, authenticated, or the database role where nobody is signed in. space_id: NULL for the site. Stable. For record_staff_action.';

CREATE OR REPLACE FUNCTION @private@.describe_change(before jsonb, after jsonb, kept_back text[])
RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN (
        SELECT jsonb_object_agg(sides.side, sides.columns)
        FROM (SELECT s.side, jsonb_object_agg(c.key, CASE WHEN c.key <> ALL (kept_back) THEN c.value END)
              FROM (VALUES ('old', before, after), ('new', after, before)) AS s (side, own, other), jsonb_each(s.own) AS c
              WHERE s.other IS NULL OR (c.value IS DISTINCT FROM s.other -> c.key AND c.key <> 'updated_at')
              GROUP BY s.side) AS sides (side, columns));
END;
$$;
COMMENT ON FUNCTION @private@.describe_change(jsonb, jsonb, text[]) IS
    'Internal. Returns the metadata of a log entry, or NULL if nothing changed. kept_back: columns whose change is recorded, but not their values. Immutable.';

CREATE OR REPLACE FUNCTION record_staff_action() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp SET timezone = 'UTC' AS $$
DECLARE
    kept_back text[] := TG_ARGV[1:];
    before    jsonb := CASE WHEN TG_OP IN ('UPDATE', 'DELETE') THEN pg_catalog.to_jsonb(OLD) END;
    after     jsonb := CASE WHEN TG_OP IN ('INSERT', 'UPDATE') THEN pg_catalog.to_jsonb(NEW) END;
    entity    CONSTANT jsonb := coalesce(after, before);
    space     CONSTANT uuid := CASE TG_ARGV[0] WHEN 'space' THEN entity ->> 'id' ELSE entity ->> 'space_id' END;
    role      text;
    moved     text[];
    change    jsonb;
BEGIN
    -- Rows that are deleted with their space have no entries. The entry of the space covers them.
    IF TG_OP = 'DELETE' AND TG_ARGV[0] <> 'space' AND space IS NOT NULL
       AND NOT EXISTS (SELECT FROM @schema@.spaces s WHERE s.id = space) THEN
        RETURN NULL;
    END IF;
    -- Members who give up their own role acted in that role.
    role := CASE WHEN TG_ARGV[0] = 'member' AND before ->> 'profile_id' = auth.uid()::text AND NOT @schema@.is_staff()
                 THEN before ->> 'role' ELSE @schema@.actor_role(space) END;
    IF TG_OP = 'UPDATE' THEN
        -- A trigger has moved these values to where they are kept.
        moved := ARRAY(SELECT key FROM pg_catalog.unnest(kept_back) AS key WHERE after -> key = 'null');
        before := before - moved;
        after := after - moved;
        -- The old texts name the person whom erase_person is removing. A client's own UPDATE has depth 1.
        IF pg_trigger_depth() > 1 AND TG_ARGV[0] IN ('space', 'space_rule', 'post_template', 'workshop', 'event')
           AND current_setting('request.jwt.claims', true) = '{"erasure": true}' THEN
            kept_back := ARRAY(SELECT jsonb_object_keys(before));
        END IF;
    END IF;
    change := @private@.describe_change(before, after, kept_back);
    IF change IS NULL AND TG_OP = 'UPDATE' THEN
        RETURN NULL;
    END IF;
    INSERT INTO @schema@.audit_logs (space_id, actor_id, actor_role, entity_type, entity_id, action, metadata)
    VALUES (space, auth.uid(), role, TG_ARGV[0],
            coalesce(entity ->> 'id', entity ->> 'profile_id', entity ->> 'post_id', entity ->> 'tag_id')::uuid,
            pg_catalog.lower(TG_OP), coalesce(change, '{}'));
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION record_staff_action() IS
    'Trigger AFTER INSERT OR UPDATE OR DELETE FOR EACH ROW, or AFTER TRUNCATE: records the change in audit_logs, in the chain of the row''s space_id, or of the site if it has none. Arguments: the entity_type, then columns whose values are recorded as null. Example: CREATE TRIGGER … EXECUTE FUNCTION record_staff_action(''webhook'', ''secret'')';

CREATE OR REPLACE FUNCTION log_staff_action(
    action text, entity_type text, entity_id uuid DEFAULT NULL, space_id uuid DEFAULT NULL,
    details jsonb DEFAULT '{}')
RETURNS uuid
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    entry uuid;
BEGIN
    IF NOT @schema@.is_staff()
       AND NOT coalesce(@schema@.may_moderate(log_staff_action.space_id), false) THEN
        RAISE EXCEPTION 'only staff writes the log' USING ERRCODE = 'insufficient_privilege',
            HINT = 'Moderators log what they do in their own space; give its space_id.';
    ELSIF octet_length(entity_type) > 200 OR pg_column_size(details) > 100000 OR octet_length(details::text) > 100000
          OR details @? 'strict $.**{33}' THEN
        RAISE EXCEPTION 'entity_type must have at most 200 bytes, and details at most 100000 bytes and 32 levels'
            USING ERRCODE = 'check_violation', HINT = 'Log the id of a large object, not its content.';
    -- An erasure trusts this key: see erase_from_edits.
    ELSIF details -> 'edited_author_id' IS NOT NULL THEN
        RAISE EXCEPTION 'the key edited_author_id of details is reserved for the entries that triggers write'
            USING ERRCODE = 'check_violation', HINT = 'Give the key another name.';
    END IF;
    INSERT INTO @schema@.audit_logs AS l (space_id, actor_id, actor_role, entity_type, entity_id, action, metadata)
    VALUES (log_staff_action.space_id, auth.uid(), @schema@.actor_role(log_staff_action.space_id),
            log_staff_action.entity_type, log_staff_action.entity_id, log_staff_action.action, log_staff_action.details)
    RETURNING l.id INTO entry;
    RETURN entry;
END;
$$;
COMMENT ON FUNCTION log_staff_action(text, text, uuid, uuid, jsonb) IS
$$Logs an action that changes no row, such as reading a message or exporting data, and returns the id of the entry.
Arguments:
- action: The action, in at most 60 characters.
- entity_type, entity_id: The kind and the id of the action's object.
- space_id: The space. NULL means the whole site.
- details: The reason and other details, as JSON. They can be erased only through `entity_id`, so pass one if they are personal.
Errors:
- 23514: The action is blank, or the action, `entity_type` or `details` is too large, or `details` has the reserved key `edited_author_id`.
- 42501: The caller is neither staff nor a moderator of the space.
Example:
-- As Ada:
SELECT log_staff_action('export', 'member', :'ben', :'space', '{"reason": "request 7"}') IS NOT NULL AS logged;$$;
GRANT EXECUTE ON FUNCTION log_staff_action(text, text, uuid, uuid, jsonb)
    TO authenticated, service_role;

CREATE OR REPLACE TRIGGER spaces_record_staff_action
    AFTER INSERT OR UPDATE OR DELETE ON spaces FOR EACH ROW
    EXECUTE FUNCTION record_staff_action('space');
CREATE OR REPLACE TRIGGER spaces_record_truncate
    AFTER TRUNCATE ON spaces FOR EACH STATEMENT EXECUTE FUNCTION record_staff_action('space');

-- Ordinary members who join or leave by themselves are not recorded.
CREATE OR REPLACE TRIGGER space_members_record_joining
    AFTER INSERT ON space_members FOR EACH ROW
    WHEN (NEW.profile_id IS DISTINCT FROM auth.uid() OR NEW.role <> 'member')
    EXECUTE FUNCTION record_staff_action('member');
CREATE OR REPLACE TRIGGER space_members_record_change
    AFTER UPDATE OF role, status, suspended_role ON space_members FOR EACH ROW
    WHEN (NEW.profile_id IS DISTINCT FROM auth.uid() OR NEW.role <> 'member'
          OR OLD.role <> 'member')
    EXECUTE FUNCTION record_staff_action('member');
CREATE OR REPLACE TRIGGER space_members_record_leaving
    AFTER DELETE ON space_members FOR EACH ROW
    WHEN (OLD.profile_id IS DISTINCT FROM auth.uid() OR OLD.role <> 'member')
    EXECUTE FUNCTION record_staff_action('member');
CREATE OR REPLACE TRIGGER space_members_record_truncate
    AFTER TRUNCATE ON space_members FOR EACH STATEMENT
    EXECUTE FUNCTION record_staff_action('member');

CREATE OR REPLACE TRIGGER sanctions_record_staff_action
    AFTER INSERT OR DELETE OR UPDATE OF status, reason, expires_at, ended_by ON sanctions
    FOR EACH ROW
    EXECUTE FUNCTION record_staff_action('sanction', 'appeal');
CREATE OR REPLACE TRIGGER sanctions_record_truncate
    AFTER TRUNCATE ON sanctions FOR EACH STATEMENT EXECUTE FUNCTION record_staff_action('sanction');

-- The erasure also covers entries that the transaction writes later. A deferred trigger would block
-- ALTER TABLE.
CREATE OR REPLACE FUNCTION record_erasure() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM community_core.erase_audit_subject(OLD.id);
    INSERT INTO @schema@.audit_logs (actor_id, actor_role, entity_type, action)
    VALUES (nullif(auth.uid(), OLD.id), @schema@.actor_role(NULL), 'person', 'delete');
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION record_erasure() IS
    'Trigger: erases a deleted person''s identity from the audit logs, whose chains still verify, and records the erasure without a name.';
CREATE OR REPLACE TRIGGER profiles_record_deletion
    AFTER DELETE ON profiles FOR EACH ROW EXECUTE FUNCTION record_erasure();
