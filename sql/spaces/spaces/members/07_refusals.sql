-- Checks that raise an error with the rule's name, before a policy refuses without a reason. An
-- object that the caller cannot see is reported as missing.

CREATE OR REPLACE FUNCTION require_signed_in() RETURNS uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF auth.uid() IS NULL THEN
        RAISE EXCEPTION 'nobody is signed in' USING ERRCODE = 'insufficient_privilege',
            HINT = 'Sign in: request.jwt.claims names the person in sub.';
    ELSIF @schema@.is_site_banned() THEN
        RAISE EXCEPTION 'person % is banned from this site', auth.uid() USING ERRCODE = 'insufficient_privilege',
            HINT = 'A ban ends when it expires or an appeal reverses it.';
    END IF;
    PERFORM @private@.require_account();
    RETURN auth.uid();
END;
$$;
COMMENT ON FUNCTION require_signed_in() IS
    'Returns the caller''s id; for other functions. Stable. Errors: 42501 nobody is signed in, or the caller is an anonymous sign-in, soft-deleted or banned from the site. Example: SELECT require_signed_in()';

CREATE OR REPLACE FUNCTION require_moderator(space_id uuid, deed text) RETURNS void
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF space_id IS NULL OR NOT @schema@.may_moderate(space_id) THEN
        RAISE EXCEPTION 'only a moderator of space % may %', space_id, deed
            USING ERRCODE = 'insufficient_privilege', HINT = 'Ask an owner or a moderator of the space.';
    END IF;
END;
$$;
COMMENT ON FUNCTION require_moderator(uuid, text) IS
    'Raises 42501 unless the caller moderates the space; for other functions. deed: the refused action, for the message. Stable. Errors: 42501. Example: SELECT require_moderator(''0199a7c2-0000-7000-8000-000000000001'', ''close a question'')';

CREATE OR REPLACE FUNCTION require_not_banned(space_id uuid) RETURNS void
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    ban timestamptz;
BEGIN
    PERFORM @private@.require_account();
    SELECT max(coalesce(s.expires_at, 'infinity')) INTO ban FROM @schema@.active_sanctions s
    WHERE s.profile_id = auth.uid()
      AND (s.type = 'site_ban' OR (s.type = 'space_ban' AND s.space_id = require_not_banned.space_id));
    IF ban IS NOT NULL THEN
        RAISE EXCEPTION 'you are banned from writing here%', CASE WHEN ban < 'infinity' THEN ' until ' || ban ELSE '' END
            USING ERRCODE = 'insufficient_privilege', HINT = 'Read the reason in sanctions; appeal_sanction asks for another decision.';
    END IF;
END;
$$;
COMMENT ON FUNCTION require_not_banned(uuid) IS
    'Refuses (42501) a caller who is banned from the space or the site, and says until when. Also refuses a soft-deleted account and an anonymous sign-in. space_id: NULL checks the whole site only. Stable. For triggers of the module. Example: SELECT require_not_banned(NULL)';
GRANT EXECUTE ON FUNCTION require_not_banned(uuid) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION require_writer(space_id uuid, writer_id uuid) RETURNS void
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    person     CONSTANT uuid := auth.uid();
    membership text;
BEGIN
    IF community_core.is_service() OR (writer_id = person AND @schema@.may_write_in(space_id)) THEN
        RETURN;
    END IF;
    PERFORM @schema@.require_not_banned(require_writer.space_id);
    SELECT CASE WHEN m.banned_until <= now() THEN 'active' ELSE m.status END INTO membership
    FROM @schema@.space_members m WHERE m.space_id = require_writer.space_id AND m.profile_id = person;
    IF require_writer.space_id IS NULL OR NOT @schema@.may_see_space(require_writer.space_id) THEN
        RAISE EXCEPTION 'there is no space % that you can see', coalesce(require_writer.space_id::text, 'NULL')
            USING ERRCODE = 'insufficient_privilege', HINT = 'Look for its id in spaces.';
    ELSIF membership IS DISTINCT FROM 'active' THEN
        RAISE EXCEPTION 'only members write in space %', require_writer.space_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Call join_space first.';
    END IF;
    RAISE EXCEPTION 'you write as yourself, not as %', coalesce(writer_id::text, 'NULL')
        USING ERRCODE = 'insufficient_privilege', HINT = 'Leave the column of the author out.';
END;
$$;
COMMENT ON FUNCTION require_writer(uuid, uuid) IS
    'Refuses a caller who may not write in a space, and says why: a ban, no membership, or a name other than the caller''s own. writer_id: as whom. Stable. For triggers of the module. Errors: 42501. Example: SELECT require_writer(''0199a7c2-0000-7000-8000-000000000001'', auth.uid())';
GRANT EXECUTE ON FUNCTION require_writer(uuid, uuid) TO authenticated, service_role;

-- Policies call this to raise a descriptive error. The error is the same for a missing space, so it
-- does not reveal whether a private space exists.
CREATE OR REPLACE FUNCTION refuse_outsider(table_id oid, thing text, id uuid) RETURNS boolean
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
    SELECT community_core.refuse(table_id, format('you do not run %s %s', thing, coalesce(id::text, 'NULL')),
                                 'The owners and moderators of the space write this.');
$$;
COMMENT ON FUNCTION refuse_outsider(oid, text, uuid) IS
    'Refuses (42501) a new row by a caller without the role in its space. thing: space, workshop or event; id: which. Volatile. For policies.';
GRANT EXECUTE ON FUNCTION refuse_outsider(oid, text, uuid) TO authenticated, service_role;
CREATE OR REPLACE FUNCTION refuse_banned(table_id oid) RETURNS boolean
LANGUAGE sql SET search_path = pg_catalog, pg_temp AS $$
    SELECT community_core.refuse(table_id, 'you are banned from this site', 'Read the reason in sanctions.');
$$;
COMMENT ON FUNCTION refuse_banned(oid) IS
    'Refuses (42501) a new row by a caller who is banned from the site. Volatile. For policies.';
GRANT EXECUTE ON FUNCTION refuse_banned(oid) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION require_owner(space_id uuid, deed text) RETURNS void
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF space_id IS NULL OR space_id <> ALL (ARRAY(SELECT @schema@.owned_space_ids())) THEN
        RAISE EXCEPTION 'only an owner of space % may %', space_id, deed
            USING ERRCODE = 'insufficient_privilege', HINT = 'Ask an owner of the space.';
    END IF;
END;
$$;
COMMENT ON FUNCTION require_owner(uuid, text) IS
    'Raises 42501 unless the caller owns the space; for other functions. deed: the refused action, for the message. Stable. Errors: 42501. Example: SELECT require_owner(''0199a7c2-0000-7000-8000-000000000001'', ''appoint a moderator'')';


-- Blocks between people: a person writes their own, and policies and triggers follow them.
CREATE TABLE blocks (
    blocker_id uuid        NOT NULL DEFAULT auth.uid(),
    blocked_id uuid        NOT NULL,
    created_at timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT blocks_pkey PRIMARY KEY (blocker_id, blocked_id),
    CONSTRAINT blocks_blocker_id_fkey
        FOREIGN KEY (blocker_id) REFERENCES profiles (id) ON DELETE CASCADE,
    CONSTRAINT blocks_blocked_id_fkey
        FOREIGN KEY (blocked_id) REFERENCES profiles (id) ON DELETE CASCADE,
    CONSTRAINT blocks_self_check CHECK (blocker_id <> blocked_id)
);
COMMENT ON TABLE blocks IS
    'Blocks of one person by another. The blocked person cannot message, invite or mention the blocker, nor answer, comment or vote on the blocker''s writing, and the blocker does not see the blocked person''s. Read and written by the blocker.';
CREATE INDEX blocks_blocked_id_idx ON blocks (blocked_id);
CREATE OR REPLACE TRIGGER _provide_profile
    BEFORE INSERT ON blocks FOR EACH ROW EXECUTE FUNCTION provide_profile_of_row('blocker_id');
SELECT community_core.protect_columns('blocks', immutable => '{blocker_id,blocked_id}',
    server => '{created_at}');


CREATE POLICY blocks_select_own ON blocks
    FOR SELECT TO authenticated USING (blocker_id = (SELECT auth.uid()));
CREATE POLICY blocks_insert_own ON blocks
    FOR INSERT TO authenticated
    WITH CHECK (blocker_id = (SELECT auth.uid())
                OR community_core.refuse_other_person(tableoid, 'blocker_id'));
-- No column can be changed. This policy exists so that an upsert of an existing row succeeds.
CREATE POLICY blocks_update_own ON blocks
    FOR UPDATE TO authenticated USING (blocker_id = (SELECT auth.uid()))
    WITH CHECK (blocker_id = (SELECT auth.uid()));
CREATE POLICY blocks_delete_own ON blocks
    FOR DELETE TO authenticated USING (blocker_id = (SELECT auth.uid()));

CREATE OR REPLACE FUNCTION has_blocked(blocker uuid, person uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM FROM @schema@.blocks b WHERE b.blocker_id = blocker AND b.blocked_id = person;
    RETURN FOUND;
END;
$$;
COMMENT ON FUNCTION has_blocked(uuid, uuid) IS
    'Checks whether one person has blocked another. NULL gives false. Stable. For triggers and functions of the module.';
