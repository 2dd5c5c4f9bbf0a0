-- Functions to invite people, change their role, and remove them.

CREATE TABLE organization_invitations (
    id              uuid        NOT NULL DEFAULT gen_random_uuid(),
    organization_id uuid        NOT NULL,
    email           text        NOT NULL,
    role            text        NOT NULL DEFAULT 'member',
    invited_by      uuid,
    expires_at      timestamptz NOT NULL DEFAULT now() + interval '7 days',
    accepted_at     timestamptz,
    accepted_by     uuid,
    created_at      timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT organization_invitations_pkey PRIMARY KEY (id),
    CONSTRAINT organization_invitations_organization_id_fkey
        FOREIGN KEY (organization_id) REFERENCES organizations (id) ON DELETE CASCADE,
    CONSTRAINT organization_invitations_invited_by_fkey
        FOREIGN KEY (invited_by) REFERENCES auth.users (id) ON DELETE SET NULL,
    CONSTRAINT organization_invitations_accepted_by_fkey
        FOREIGN KEY (accepted_by) REFERENCES auth.users (id) ON DELETE SET NULL,
    CONSTRAINT organization_invitations_email_check CHECK (email ~ '^[^@\s]+@[^@\s]+$'),
    CONSTRAINT organization_invitations_role_check CHECK (role IN ('admin', 'member')),
    CONSTRAINT organization_invitations_accepted_check
        CHECK (accepted_by IS NULL OR accepted_at IS NOT NULL)
);
COMMENT ON TABLE organization_invitations IS
    'Invitations to organizations, by e-mail address. invite_member creates them. Admins of the organization see them, and delete a row to withdraw it.';
COMMENT ON COLUMN organization_invitations.expires_at IS
    'Seven days after the last time the person was invited.';
SELECT community_core.create_value_rules('organization_invitations', '{"email": "email"}',
    quota => 'invitations',
    checks => '{"organization_invitations_email_check": "email must be one e-mail address, such as ada@example.org"}');
CREATE UNIQUE INDEX organization_invitations_open_key
    ON organization_invitations (organization_id, lower(email)) WHERE accepted_at IS NULL;
CREATE INDEX organization_invitations_organization_id_created_at_idx
    ON organization_invitations (organization_id, created_at DESC);
CREATE INDEX organization_invitations_email_idx ON organization_invitations (lower(email));
CREATE INDEX organization_invitations_invited_by_idx ON organization_invitations (invited_by);
CREATE INDEX organization_invitations_accepted_by_idx ON organization_invitations (accepted_by);

CREATE POLICY organization_invitations_select_admins ON organization_invitations
    FOR SELECT TO authenticated USING (organization_id = (SELECT administered_organization_id()));
CREATE POLICY organization_invitations_delete_admins ON organization_invitations
    FOR DELETE TO authenticated
    USING (organization_id = (SELECT administered_organization_id()) AND accepted_at IS NULL);

-- Withdraws the invitations of an admin who is removed or demoted. Otherwise that person could
-- regain the role through an invitation to a second address.
CREATE OR REPLACE FUNCTION withdraw_invitations() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    DELETE FROM @schema@.organization_invitations i
    WHERE i.organization_id = OLD.organization_id AND i.invited_by = OLD.user_id AND i.accepted_at IS NULL
      AND (TG_OP = 'DELETE' OR (NEW.role <> 'admin' AND i.role = 'admin'));
    IF TG_OP = 'DELETE' AND EXISTS (SELECT FROM @schema@.organization_invitations i
                                    WHERE i.organization_id = OLD.organization_id AND i.accepted_at IS NULL) THEN
        -- The present address counts even if it is not confirmed, because the person could confirm it afterwards.
        DELETE FROM @schema@.organization_invitations i
        WHERE i.organization_id = OLD.organization_id AND i.accepted_at IS NULL AND lower(i.email) = ANY (ARRAY(
            SELECT unnest(community_core.email_spellings(own.address))
            FROM (SELECT a.address FROM @schema@.known_addresses(OLD.user_id) a
                  UNION SELECT k.value FROM @schema@.known_identifiers(OLD.user_id) k
                        WHERE k.kind = 'unconfirmed address' AND k.until = 'infinity'
                  UNION SELECT lower(p.email) FROM @schema@.profiles p WHERE p.id = OLD.user_id) AS own (address)));
    END IF;
    RETURN NULL;
END
$$;
COMMENT ON FUNCTION withdraw_invitations() IS
    'Trigger function of organization_members: deletes the open invitations that give more rights than their sender still has, and those to any address of a removed member.';
CREATE OR REPLACE TRIGGER organization_members_withdraw_invitations
    AFTER UPDATE OF role OR DELETE ON organization_members FOR EACH ROW
    EXECUTE FUNCTION withdraw_invitations();

-- Two admins who demote each other at the same time must not both succeed. So each action of an
-- admin locks the organization's row first, and then checks again that the caller is an admin.
-- Under REPEATABLE READ it fails with 40001 if the admins have changed.
CREATE OR REPLACE FUNCTION lock_administered_organization(organization_id uuid DEFAULT NULL,
                                                          member_id uuid DEFAULT NULL)
RETURNS uuid
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    serves       CONSTANT boolean := @schema@.acts_as_server();
    administered uuid := organization_id;
    joined       uuid[];
BEGIN
    IF NOT serves THEN
        IF administered IS NULL THEN
            administered := @private@.default_organization_id();
        END IF;
        SELECT m.organization_id INTO administered FROM @schema@.organization_members m
        WHERE m.user_id = (SELECT @private@.caller_id()) AND m.role = 'admin' AND m.organization_id = administered;
    ELSIF administered IS NULL THEN
        joined := ARRAY(SELECT m.organization_id FROM @schema@.organization_members m WHERE m.user_id = member_id);
        IF cardinality(joined) <> 1 THEN
            RAISE EXCEPTION 'the organization is unknown%',
                coalesce(': person "' || member_id || '" belongs to ' || cardinality(joined) || ' organizations', '')
                USING ERRCODE = 'invalid_parameter_value', HINT = 'Pass organization_id.';
        END IF;
        administered := joined[1];
    END IF;
    PERFORM FROM @schema@.organizations o WHERE o.id = administered FOR NO KEY UPDATE;
    IF serves AND NOT FOUND THEN
        RAISE EXCEPTION 'there is no organization "%"', administered
            USING ERRCODE = 'foreign_key_violation', HINT = 'Read the id from organizations.';
    ELSIF NOT serves AND NOT EXISTS (SELECT FROM @schema@.organization_members m
                                     WHERE m.user_id = auth.uid() AND m.organization_id = administered AND m.role = 'admin') THEN
        RAISE EXCEPTION 'only an admin of an organization can do this'
            USING ERRCODE = 'insufficient_privilege', HINT = 'Ask an admin of your organization.';
    END IF;
    RETURN administered;
END
$$;
COMMENT ON FUNCTION lock_administered_organization(uuid, uuid) IS
    'Locks an organization for one of its admins or the server, and returns it. organization_id: by default the admin''s only one, for the server the only one of member_id. Errors: 42501 not an admin, 22023 the caller must name it, 23503 there is none. For other functions.';

-- Anybody can become an admin by creating an organization, and a member's role is copied to
-- profiles, where a role such as superadmin may apply to the whole site. Call this after the write,
-- so that a role that does not exist gets the error of the CHECK constraint.
CREATE OR REPLACE FUNCTION @private@.require_assignable_role(role text) RETURNS void
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF role NOT IN ('admin', 'member', 'viewer') AND NOT @schema@.acts_as_server() THEN
        RAISE EXCEPTION 'only the server can assign the role "%"', role
            USING ERRCODE = 'check_violation', HINT = 'Make this call as service_role.';
    END IF;
END
$$;
COMMENT ON FUNCTION @private@.require_assignable_role(text) IS
    'Internal. Raises 23514 if a person assigns a role other than admin, member or viewer. Stable.';

CREATE OR REPLACE FUNCTION set_member_role(member_id uuid, role text,
                                           organization_id uuid DEFAULT NULL) RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    administered uuid := @schema@.lock_administered_organization(organization_id, member_id);
    former_role  text;
BEGIN
    SELECT m.role INTO former_role FROM @schema@.organization_members m
    WHERE m.user_id = member_id AND m.organization_id = administered FOR NO KEY UPDATE;
    UPDATE @schema@.organization_members m SET role = set_member_role.role
    WHERE m.user_id = member_id AND m.organization_id = administered;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'your organization has no member "%"', member_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Find members in organization_members.';
    ELSIF set_member_role.role IS DISTINCT FROM former_role THEN
        PERFORM @private@.require_assignable_role(set_member_role.role);
    END IF;
    PERFORM @private@.require_active_admin(administered);
EXCEPTION WHEN integrity_constraint_violation THEN @raise_without_row@;
END
$$;
COMMENT ON FUNCTION set_member_role(uuid, text, uuid) IS
$$Sets a member's role in an organization.
Arguments:
- member_id: The member, by the id of the account.
- role: `admin`, `member`, or another role that an adopted table allows. Of these other roles, a person can pass only `viewer` and the member's present role.
- organization_id: The organization. A person who belongs to several must pass it. The service must pass it if the member does.
Errors:
- 22023: `organization_id` is needed.
- 23514: The role is not valid, only the service can assign it, or the organization would lose its last active admin.
- 42501: The caller is neither an admin nor the service, or the organization has no such member.
Example:
-- As Ada:
SELECT set_member_role(:'ben', 'admin', :'acme');
SELECT full_name, role FROM colleagues();$$;

CREATE OR REPLACE FUNCTION remove_member(member_id uuid, organization_id uuid DEFAULT NULL)
RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    organization uuid;
    former_role  text;
BEGIN
    IF member_id = @private@.caller_id() THEN
        organization := coalesce(organization_id, @private@.default_organization_id());
        PERFORM FROM @schema@.organizations o WHERE o.id = organization FOR NO KEY UPDATE;
    ELSE
        organization := @schema@.lock_administered_organization(organization_id, member_id);
    END IF;
    DELETE FROM @schema@.organization_members m
    WHERE m.user_id = member_id AND m.organization_id = organization RETURNING m.role INTO former_role;
    IF NOT FOUND THEN
        RAISE EXCEPTION 'your organization has no member "%"', member_id
            USING ERRCODE = 'insufficient_privilege', HINT = 'Find members in organization_members.';
    ELSIF former_role = 'admin' THEN
        PERFORM @private@.require_active_admin(organization);
    END IF;
END
$$;
COMMENT ON FUNCTION remove_member(uuid, uuid) IS
$$Removes a member from an organization.

A member leaves by passing the member's own id. The organization's open invitations to the member's present and former addresses end.
Arguments:
- member_id: The member, by the id of the account.
- organization_id: The organization. A person who belongs to several must pass it. The service must pass it if the member does.
Errors:
- 22023: `organization_id` is needed.
- 23514: The member is the last active admin of an organization with other members.
- 42501: The organization has no such member, or the caller is not an admin, the service or that member.
Example:
-- As Ada:
SELECT remove_member(:'ben', :'acme');
SELECT full_name FROM colleagues();$$;

CREATE OR REPLACE FUNCTION invite_member(email text, role text DEFAULT 'member',
                                         organization_id uuid DEFAULT NULL) RETURNS uuid
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
<<own>>
DECLARE
    administered uuid := @schema@.lock_administered_organization(organization_id);
    address text := coalesce(community_core.clean_value('email', invite_member.email), invite_member.email);
    invitation uuid;
BEGIN
    IF EXISTS (SELECT FROM @schema@.organization_members m JOIN auth.users u ON u.id = m.user_id
               WHERE m.organization_id = own.administered AND lower(own.address) = ANY (community_core.email_spellings(lower(u.email)))) THEN
        RAISE EXCEPTION '% is a member of your organization already', address
            USING ERRCODE = 'check_violation',
                  HINT = 'Change the role with set_member_role.';
    END IF;
    INSERT INTO @schema@.organization_invitations AS i (organization_id, email, role, invited_by)
    VALUES (administered, address, invite_member.role, auth.uid())
    ON CONFLICT (organization_id, lower(email)) WHERE accepted_at IS NULL
    DO UPDATE SET role = excluded.role, invited_by = excluded.invited_by,
                  expires_at = excluded.expires_at
    RETURNING i.id INTO invitation;
    PERFORM @private@.require_assignable_role(invite_member.role);
    RETURN invitation;
END
$$;
COMMENT ON FUNCTION invite_member(text, text, uuid) IS
$$Invites a person to an organization for seven days, and returns the id of the invitation.

Your application sends the id to the person. A second call renews the open invitation.
Arguments:
- email: The person's e-mail address.
- role: `admin`, `member`, or another role that an adopted table allows. Of these other roles, a person can pass only `viewer`.
- organization_id: The organization. A person who belongs to several must pass it, and so must the service.
Errors:
- 22023: `organization_id` is needed.
- 23514: The person is already a member, the address or the role is not valid, or only the service can assign the role.
- 42501: The caller is neither an admin nor the service.
Example:
-- As Ada:
SELECT invite_member('dana@example.org', organization_id => :'acme') IS NOT NULL AS invited;$$;

CREATE OR REPLACE FUNCTION hand_over_organization(member_id uuid, organization_id uuid DEFAULT NULL)
RETURNS void
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    administered CONSTANT uuid := @schema@.lock_administered_organization(organization_id, member_id);
    replaced     CONSTANT uuid[] := ARRAY(
        SELECT m.user_id FROM @schema@.organization_members m
        WHERE m.organization_id = administered AND m.role = 'admin' AND m.user_id <> member_id
          AND (m.user_id = auth.uid() OR @schema@.acts_as_server()));
    active_count CONSTANT bigint := (SELECT count(*) FROM unnest(replaced) AS admin_id WHERE NOT @private@.is_closed_account(admin_id));
BEGIN
    IF active_count > 1 THEN
        RAISE EXCEPTION 'organization "%" has % admins whose place the member could take', administered, active_count
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Call set_member_role for each person.';
    END IF;
    PERFORM @schema@.set_member_role(member_id, 'admin', administered);
    PERFORM @schema@.set_member_role(admin_id, 'member', administered) FROM unnest(replaced) AS admin_id;
END
$$;
COMMENT ON FUNCTION hand_over_organization(uuid, uuid) IS
$$Makes a member an admin, and the caller an ordinary member.

If the service calls, the member replaces the only active admin and all soft-deleted ones.
Arguments:
- member_id: The member, by the id of the account.
- organization_id: The organization. A person who belongs to several must pass it. The service must pass it if the member does.
Errors:
- 22023: `organization_id` is needed, or the organization has several admins to replace.
- 23514: The member's account is soft-deleted, and no active admin would remain.
- 42501: The caller is neither an admin nor the service, or the organization has no such member.
Example:
-- As Ada:
SELECT hand_over_organization(:'ben', :'acme');
SELECT full_name, role FROM colleagues();$$;

GRANT EXECUTE ON FUNCTION set_member_role(uuid, text, uuid), remove_member(uuid, uuid),
    invite_member(text, text, uuid), hand_over_organization(uuid, uuid)
    TO authenticated, service_role;
