-- Connections and blocks between two people. Each pair has one row, in either direction.

CREATE TABLE founder_connections (
    id           uuid        NOT NULL DEFAULT gen_random_uuid(),
    requester_id uuid        NOT NULL DEFAULT auth.uid(),
    recipient_id uuid        NOT NULL,
    status       text        NOT NULL DEFAULT 'pending',
    source       text        NOT NULL DEFAULT 'directory',
    blocked_by   uuid[]      NOT NULL DEFAULT '{}',
    declined_at  timestamptz,
    created_at   timestamptz NOT NULL DEFAULT now(),
    updated_at   timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT founder_connections_pkey PRIMARY KEY (id),
    CONSTRAINT founder_connections_requester_id_recipient_id_key
        UNIQUE (requester_id, recipient_id),
    CONSTRAINT founder_connections_requester_id_fkey
        FOREIGN KEY (requester_id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT founder_connections_recipient_id_fkey
        FOREIGN KEY (recipient_id) REFERENCES auth.users (id) ON DELETE CASCADE,
    CONSTRAINT founder_connections_pair_check CHECK (requester_id <> recipient_id),
    CONSTRAINT founder_connections_status_check
        CHECK (status IN ('pending', 'accepted', 'blocked', 'declined')),
    CONSTRAINT founder_connections_source_check
        CHECK (source IN ('directory', 'cohort', 'fred_suggestion', 'community')),
    CONSTRAINT founder_connections_blocked_by_check
        CHECK ((status = 'blocked') = (cardinality(blocked_by) > 0)
               AND blocked_by <@ ARRAY[requester_id, recipient_id]),
    CONSTRAINT founder_connections_declined_at_check
        CHECK (declined_at IS NULL OR status IN ('declined', 'blocked'))
);
COMMENT ON TABLE founder_connections IS
    'Connections and blocks between founders, with one row for each pair. To cancel a request or a connection, delete its row.';
COMMENT ON COLUMN founder_connections.requester_id IS 'The person who asked, or who blocked first.';
COMMENT ON COLUMN founder_connections.status IS
    'pending, then accepted or declined by the recipient; blocked by either, at any time.';
COMMENT ON COLUMN founder_connections.blocked_by IS
    'The people of the pair who block the other: none, one or both. Only they can remove their block.';
COMMENT ON COLUMN founder_connections.declined_at IS
    'The time at which the recipient declined. It is retained if one of the two then blocks the other.';
SELECT community_core.create_value_rules('founder_connections', quota => 'invitations',
    checks => '{"founder_connections_pair_check": "recipient_id must be another person than the requester"}');
CREATE INDEX founder_connections_recipient_id_idx ON founder_connections (recipient_id);
CREATE INDEX founder_connections_blocked_requester_idx ON founder_connections (requester_id)
    WHERE status = 'blocked';
CREATE INDEX founder_connections_blocked_recipient_idx ON founder_connections (recipient_id)
    WHERE status = 'blocked';
-- One row per pair, in either direction.
CREATE UNIQUE INDEX founder_connections_pair_key
    ON founder_connections (LEAST(requester_id, recipient_id),
                            GREATEST(requester_id, recipient_id));

CREATE POLICY founder_connections_select_party ON founder_connections
    FOR SELECT TO authenticated
    USING (requester_id = (SELECT @private@.caller_id()) OR recipient_id = (SELECT @private@.caller_id()));
CREATE POLICY founder_connections_insert_requester ON founder_connections
    FOR INSERT TO authenticated
    WITH CHECK (requester_id = (SELECT @private@.caller_id())
                OR community_core.refuse_other_person(tableoid, 'requester_id'));
CREATE POLICY founder_connections_update_party ON founder_connections
    FOR UPDATE TO authenticated
    USING (requester_id = (SELECT @private@.caller_id()) OR recipient_id = (SELECT @private@.caller_id()))
    WITH CHECK (requester_id = (SELECT @private@.caller_id()) OR recipient_id = (SELECT @private@.caller_id()));
-- Only the person who blocked can remove the block. A person whose request was declined cannot
-- delete the row and ask again.
CREATE POLICY founder_connections_delete_party ON founder_connections
    FOR DELETE TO authenticated
    USING ((requester_id = (SELECT @private@.caller_id()) OR recipient_id = (SELECT @private@.caller_id()))
           AND blocked_by <@ ARRAY[(SELECT @private@.caller_id())]
           AND ((status <> 'declined' AND declined_at IS NULL)
                OR recipient_id = (SELECT @private@.caller_id())));
SELECT community_core.protect_columns('founder_connections', maintained => '{updated_at}',
    immutable => '{requester_id, recipient_id, source}',
    server => '{blocked_by, declined_at, created_at}', initial => '{status}');
CREATE OR REPLACE TRIGGER founder_connections_create_profile
    AFTER INSERT ON founder_connections FOR EACH ROW
    EXECUTE FUNCTION create_profile('requester_id');
CREATE OR REPLACE FUNCTION requester(founder_connections) RETURNS SETOF member_names
LANGUAGE plpgsql STABLE ROWS 1 SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY
    SELECT n.* FROM @schema@.member_names n WHERE n.user_id = $1.requester_id
      AND (EXISTS (SELECT FROM @schema@.founder_connections t WHERE t.id = $1.id AND t.* *= $1)
           OR @private@.is_known_to_caller($1.requester_id));
END;
$$;
COMMENT ON FUNCTION requester(founder_connections) IS
$$Returns the name and picture of the member who asked for a connection.
Arguments:
- $1: A row of `founder_connections`.
Errors: None.
Example:
-- As Ada:
SELECT c.status, n.display_name FROM founder_connections c, requester(c) n;$$;
GRANT EXECUTE ON FUNCTION requester(founder_connections) TO authenticated, service_role;
CREATE OR REPLACE FUNCTION recipient(founder_connections) RETURNS SETOF member_names
LANGUAGE plpgsql STABLE ROWS 1 SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY
    SELECT n.* FROM @private@.recipient_name($1.recipient_id,
        EXISTS (SELECT FROM @schema@.founder_connections t WHERE t.id = $1.id AND t.* *= $1)) n;
END;
$$;
COMMENT ON FUNCTION recipient(founder_connections) IS
$$Returns the name and picture of the member who was asked for a connection.
Arguments:
- $1: A row of `founder_connections`.
Errors: None.
Example:
-- As Ben:
SELECT c.status, n.display_name FROM founder_connections c, recipient(c) n;$$;
GRANT EXECUTE ON FUNCTION recipient(founder_connections) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION keep_connection_lifecycle() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    member CONSTANT uuid := auth.uid();
    before CONSTANT text := CASE WHEN TG_OP = 'UPDATE' THEN OLD.status ELSE 'none' END;
    actor  CONSTANT text := CASE member WHEN NEW.requester_id THEN 'requester'
                                        WHEN NEW.recipient_id THEN 'recipient' END;
    allowed boolean;
BEGIN
    IF TG_OP = 'INSERT' AND NOT @schema@.may_act_as(NEW.requester_id) THEN
        -- A policy of the application may admit an anonymous sign-in or a closed account, which would skip the checks below.
        IF community_core.is_anonymous_guest() OR auth.uid() IS DISTINCT FROM @private@.caller_id() THEN
            RAISE EXCEPTION 'nobody is signed in' USING ERRCODE = 'insufficient_privilege', HINT = 'Sign in first.';
        END IF;
        RETURN NEW;  -- Row security refuses it.
    END IF;
    -- The service imports a connection in any status.
    IF (before <> NEW.status OR NEW.status = 'blocked') AND NOT (TG_OP = 'INSERT' AND member IS NULL) THEN
        -- The allowed moves from one status to another, and the person who may make each. Without a signed-in
        -- person, the service acts for both sides.
        SELECT bool_or(member IS NULL OR move.by IS NOT DISTINCT FROM actor) INTO allowed
        FROM (VALUES
            ('none',     'pending',  'requester'),
            ('none',     'blocked',  'requester'),
            ('pending',  'accepted', 'recipient'),
            ('pending',  'declined', 'recipient'),
            ('pending',  'blocked',  'requester'),
            ('pending',  'blocked',  'recipient'),
            ('accepted', 'blocked',  'requester'),
            ('accepted', 'blocked',  'recipient'),
            ('declined', 'blocked',  'requester'),
            ('declined', 'blocked',  'recipient'),
            ('blocked',  'blocked',  'requester'),
            ('blocked',  'blocked',  'recipient'),
            ('blocked',  'declined', 'requester'),
            ('blocked',  'declined', 'recipient')
        ) AS move (from_status, to_status, by)
        WHERE move.from_status = before AND move.to_status = NEW.status
          -- The end of a block leaves a request declined only where it had been.
          AND (before <> 'blocked' OR NEW.status = 'blocked'
               OR (OLD.declined_at IS NOT NULL AND NEW.blocked_by = '{}'));
        IF allowed IS NULL THEN
            RAISE EXCEPTION 'a connection cannot go from % to %', before, NEW.status
                USING ERRCODE = 'check_violation',
                      HINT = 'It begins pending; it is then accepted, declined or blocked. To cancel a request or to end a connection, delete it.';
        ELSIF NOT allowed THEN
            RAISE EXCEPTION '% cannot take the connection between % and % from % to %',
                coalesce('its ' || actor, 'a stranger'), NEW.requester_id, NEW.recipient_id, before, NEW.status
                USING ERRCODE = 'insufficient_privilege',
                      HINT = 'The requester asks, the recipient accepts or declines, either blocks.';
        END IF;
    END IF;
    IF 'declined' IN (before, NEW.status) THEN
        NEW.declined_at := coalesce(OLD.declined_at, NEW.declined_at, pg_catalog.now());
    END IF;
    IF NEW.status = 'blocked' THEN
        IF member IS NOT NULL AND (TG_OP = 'INSERT' OR NEW.blocked_by = OLD.blocked_by)
           AND member <> ALL (NEW.blocked_by) THEN
            NEW.blocked_by := NEW.blocked_by || member;
        ELSIF TG_OP = 'INSERT' AND NEW.blocked_by = '{}' THEN
            -- The import names no blocker, and the blocked person must not be able to lift the block alone.
            NEW.blocked_by := ARRAY[NEW.requester_id, NEW.recipient_id];
        END IF;
    END IF;
    IF NEW.source = 'fred_suggestion'
       AND (TG_OP = 'INSERT' OR OLD.source <> NEW.source
            OR (NEW.status = 'accepted' AND OLD.status <> 'accepted'))
       AND NOT (@schema@.has_consent(NEW.requester_id, 'investor_intros')
                AND @schema@.has_consent(NEW.recipient_id, 'investor_intros')) THEN
        RAISE EXCEPTION 'no suggested connection between % and %: not both consent to introductions',
            NEW.requester_id, NEW.recipient_id
            USING ERRCODE = 'insufficient_privilege',
                  HINT = 'Both need consent of category investor_intros.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION keep_connection_lifecycle() IS
    'Trigger: refuses changes of status outside the lifecycle (23514), changes by the wrong person (42501), and suggested connections without the consent of both (42501).';
CREATE OR REPLACE TRIGGER founder_connections_keep_lifecycle
    BEFORE INSERT OR UPDATE ON founder_connections
    FOR EACH ROW EXECUTE FUNCTION keep_connection_lifecycle();

CREATE OR REPLACE FUNCTION request_connection(member_id uuid, source text DEFAULT 'directory')
RETURNS founder_connections
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    member     CONSTANT uuid := @private@.caller_id();
    connection @schema@.founder_connections;
BEGIN
    IF member IS NULL THEN
        RAISE EXCEPTION 'nobody is signed in' USING ERRCODE = 'insufficient_privilege',
            HINT = 'Ask for a connection as the person who wants it.';
    END IF;
    FOR attempt IN 1..5 LOOP
        BEGIN
            -- One statement: two people who ask each other at the same moment meet in one row.
            INSERT INTO @schema@.founder_connections AS c (requester_id, recipient_id, source)
            VALUES (member, request_connection.member_id, request_connection.source)
            ON CONFLICT (LEAST(requester_id, recipient_id), GREATEST(requester_id, recipient_id)) DO UPDATE
            SET status = CASE WHEN c.status = 'pending' AND c.recipient_id = excluded.requester_id
                              THEN 'accepted' ELSE c.status END
            WHERE c.status <> 'blocked'
            RETURNING c.* INTO connection;
            EXIT;
        EXCEPTION WHEN unique_violation THEN
            -- ON CONFLICT checks only the index that it names. A concurrent copy of the request can violate the other
            -- unique index first. The row then exists, and the next iteration finds it. A trigger of the application can fail
            -- in the same way each time.
            IF attempt = 5 THEN
                RAISE;
            END IF;
        END;
    END LOOP;
    IF connection.id IS NULL THEN
        RAISE EXCEPTION 'no connection with %: one of you has blocked the other', request_connection.member_id
            USING ERRCODE = 'insufficient_privilege',
                  HINT = 'The person who blocked can call unblock_member.';
    ELSIF connection.status = 'declined' THEN
        RAISE EXCEPTION 'no connection with %: an earlier request was declined', request_connection.member_id
            USING ERRCODE = 'check_violation',
                  HINT = 'The person who declined can delete the row. Then a new request is possible.';
    END IF;
    RETURN connection;
END;
$$;
COMMENT ON FUNCTION request_connection(uuid, text) IS
$$Asks a member for a connection, and returns its row.

If that member has asked the caller, the call accepts the request. A second call changes nothing.
Arguments:
- member_id: The member, by the id of the account.
- source: The place where the caller found the member: `directory`, `cohort`, `fred_suggestion` or `community`.
Errors:
- 23503: The member does not exist.
- 23514: The member is the caller, or an earlier request was declined.
- 42501: The caller is not signed in, one of the two blocks the other, or `source` is `fred_suggestion` and one of them does not consent to introductions.
Example:
-- As Ada:
SELECT status FROM request_connection(:'ben');$$;
GRANT EXECUTE ON FUNCTION request_connection(uuid, text) TO authenticated, service_role;
