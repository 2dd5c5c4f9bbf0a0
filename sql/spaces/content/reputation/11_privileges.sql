-- Privileges in a space, and the reputation that each requires.

CREATE TABLE privilege_thresholds (
    id              uuid        NOT NULL DEFAULT gen_random_uuid(),
    space_id        uuid        NOT NULL,
    action          text        NOT NULL,
    required_points integer     NOT NULL,
    created_at      timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT privilege_thresholds_pkey PRIMARY KEY (id),
    CONSTRAINT privilege_thresholds_space_id_action_key UNIQUE (space_id, action),
    CONSTRAINT privilege_thresholds_space_id_fkey
        FOREIGN KEY (space_id) REFERENCES spaces (id) ON DELETE CASCADE,
    CONSTRAINT privilege_thresholds_action_check
        CHECK (action IN ('vote_down', 'create_tag', 'edit', 'suggest_synonym', 'close')),
    CONSTRAINT privilege_thresholds_required_points_check CHECK (required_points >= 0)
);
COMMENT ON TABLE privilege_thresholds IS
    'The reputation that a member needs for each action in a space. An action without a row is reserved for owners and moderators.';
COMMENT ON COLUMN privilege_thresholds.action IS
    'One of vote_down, create_tag, edit (other people''s posts), suggest_synonym (for a tag) and close (which includes reopening a question).';
COMMENT ON COLUMN privilege_thresholds.required_points IS
    'The reputation after decay that the action requires, in whole points.';
SELECT community_core.create_value_rules('privilege_thresholds');

CREATE POLICY privilege_thresholds_select_visible ON privilege_thresholds
    FOR SELECT TO anon, authenticated
    USING (community_core.memoized('may_see_space(uuid)', space_id));
CREATE POLICY privilege_thresholds_insert_owner ON privilege_thresholds
    FOR INSERT TO authenticated WITH CHECK (space_id = ANY (ARRAY(SELECT owned_space_ids()))
                OR refuse_outsider(tableoid, 'space', space_id));
CREATE POLICY privilege_thresholds_update_owner ON privilege_thresholds
    FOR UPDATE TO authenticated
    USING (space_id = ANY (ARRAY(SELECT owned_space_ids())))
    WITH CHECK (space_id = ANY (ARRAY(SELECT owned_space_ids())));
CREATE POLICY privilege_thresholds_delete_owner ON privilege_thresholds
    FOR DELETE TO authenticated USING (space_id = ANY (ARRAY(SELECT owned_space_ids())));
SELECT community_core.protect_columns('privilege_thresholds', immutable => '{space_id,action}',
    server => '{created_at}');

CREATE OR REPLACE FUNCTION set_usual_thresholds() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO @schema@.privilege_thresholds (space_id, action, required_points)
    VALUES (NEW.id, 'vote_down', 125), (NEW.id, 'create_tag', 300), (NEW.id, 'edit', 2000),
           (NEW.id, 'suggest_synonym', 2500), (NEW.id, 'close', 3000);
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION set_usual_thresholds() IS
    'Trigger: a new space begins with the thresholds usual on question sites.';
CREATE OR REPLACE TRIGGER spaces_set_usual_thresholds
    AFTER INSERT ON spaces FOR EACH ROW EXECUTE FUNCTION set_usual_thresholds();

CREATE OR REPLACE FUNCTION has_privilege(profile_id uuid, space_id uuid, action text)
RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    IF has_privilege.action NOT IN ('vote_down', 'create_tag', 'edit', 'suggest_synonym', 'close')
       -- The application may have extended the list of actions.
       AND NOT EXISTS (SELECT FROM @schema@.privilege_thresholds t WHERE t.action = has_privilege.action) THEN
        RAISE EXCEPTION 'there is no privilege %', has_privilege.action USING ERRCODE = 'invalid_parameter_value',
            HINT = 'Give vote_down, create_tag, edit, suggest_synonym or close.';
    END IF;
    RETURN EXISTS (
        SELECT FROM @schema@.space_members m
        WHERE m.space_id = has_privilege.space_id AND m.profile_id = has_privilege.profile_id
          -- The answer depends on sanctions, and on members of private spaces.
          AND (m.profile_id = @private@.caller_id() OR @schema@.may_moderate(m.space_id))
          AND (m.status = 'active' OR m.banned_until <= now())
          AND NOT @private@.is_barred(m.profile_id, m.space_id)
          AND (m.role IN ('owner', 'moderator')
               OR EXISTS (SELECT FROM @schema@.privilege_thresholds t
                          WHERE t.space_id = m.space_id AND t.action = has_privilege.action
                            AND t.required_points <= round(@schema@.reputation(m.profile_id, m.space_id)))));
END;
$$;
COMMENT ON FUNCTION has_privilege(uuid, uuid, text) IS
$$Checks whether a person has a privilege in a space.

The person must be an active member who is neither banned nor soft-deleted. Owners and moderators have every privilege, and others need the reputation in
`privilege_thresholds`. The result is false for another person unless the caller moderates the space.
Arguments:
- profile_id: The person, by the id of the account.
- space_id: The space.
- action: The privilege: `vote_down`, `create_tag`, `edit`, `suggest_synonym` or `close`.
Errors:
- 22023: The privilege does not exist.
Example:
-- As Ben:
SELECT has_privilege(:'ben', :'space', 'close');$$;
GRANT EXECUTE ON FUNCTION has_privilege(uuid, uuid, text) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION @private@.is_privileged(space_id uuid, action text) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN @schema@.has_privilege(auth.uid(), space_id, action) OR @schema@.may_moderate(space_id);
END;
$$;
COMMENT ON FUNCTION @private@.is_privileged(uuid, text) IS
    'Checks whether the caller has the privilege in the space, or is staff of the site. Stable. For policies.';
GRANT EXECUTE ON FUNCTION @private@.is_privileged(uuid, text) TO authenticated;

CREATE OR REPLACE FUNCTION privileged_space_ids(action text) RETURNS SETOF uuid
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT w FROM @schema@.writable_space_ids() AS w
    WHERE @schema@.has_privilege(auth.uid(), w, privileged_space_ids.action)
    UNION
    SELECT @schema@.moderated_space_ids();
$$;
COMMENT ON FUNCTION privileged_space_ids(text) IS
$$Returns the ids of the spaces in which the caller has a privilege, as `has_privilege` decides.

Staff get all spaces.
Arguments:
- action: The privilege: `vote_down`, `create_tag`, `edit`, `suggest_synonym` or `close`.
Errors:
- 22023: The privilege does not exist.
Example:
-- As Ada:
SELECT name FROM spaces WHERE id IN (SELECT privileged_space_ids('edit'));$$;
GRANT EXECUTE ON FUNCTION privileged_space_ids(text) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION require_privilege(space_id uuid, action text) RETURNS void
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    required integer;
BEGIN
    IF @private@.is_privileged(require_privilege.space_id, require_privilege.action)
       OR community_core.is_service() THEN
        RETURN;
    END IF;
    PERFORM @schema@.require_writer(require_privilege.space_id, auth.uid());
    SELECT t.required_points INTO required FROM @schema@.privilege_thresholds t
    WHERE t.space_id = require_privilege.space_id AND t.action = require_privilege.action;
    RAISE EXCEPTION 'the privilege % takes % points of reputation in space %; you have %', require_privilege.action,
                    coalesce(required::text, 'more than any number of'), require_privilege.space_id,
                    round(@schema@.reputation(auth.uid(), require_privilege.space_id))
        USING ERRCODE = 'insufficient_privilege', HINT = 'Ask a moderator of the space to do it.';
END;
$$;
COMMENT ON FUNCTION require_privilege(uuid, text) IS
    'Refuses a caller without the privilege in the space, and names the points that it takes. action: as in privilege_thresholds. Stable. For triggers of the module. Errors: 22023 no such action, 42501. Example: SELECT require_privilege(''0199a7c2-0000-7000-8000-000000000001'', ''create_tag'')';
GRANT EXECUTE ON FUNCTION require_privilege(uuid, text) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION require_privilege_for_row() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.require_privilege(NEW.space_id, TG_ARGV[0]);
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION require_privilege_for_row() IS
    'Trigger: refuses (42501) a new row by a caller without the privilege in its space. Argument: the privilege.';
