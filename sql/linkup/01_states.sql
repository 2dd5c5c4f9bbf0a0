-- States of users, profiles, LinkUps and others, their allowed transitions, and the log of every
-- transition.

CREATE TYPE user_state AS ENUM ('unverified', 'verified', 'interviewing', 'active', 'suspended',
                                'deleted');
CREATE TYPE profile_state AS ENUM ('empty', 'partial', 'complete_mvp', 'complete_full', 'stale');
CREATE TYPE conversation_mode AS ENUM ('idle', 'interviewing', 'linkup_forming',
                                       'awaiting_invite_reply', 'safety_hold');
CREATE TYPE linkup_state AS ENUM ('draft', 'broadcasting', 'locked', 'completed', 'expired',
                                  'canceled');
CREATE TYPE invite_state AS ENUM ('pending', 'accepted', 'declined', 'expired', 'closed');
CREATE TYPE subscription_state AS ENUM ('none', 'trialing', 'active', 'past_due', 'canceled',
                                        'unpaid');
CREATE TYPE safety_hold_state AS ENUM ('none', 'soft_hold', 'hard_hold');
CREATE TYPE region_state AS ENUM ('open', 'waitlisted', 'closed');
COMMENT ON TYPE user_state IS
    'The states of a user, from registration to deletion. state_transitions() lists the allowed changes.';
COMMENT ON TYPE profile_state IS 'The progress of the interview; see state_transitions().';
COMMENT ON TYPE conversation_mode IS 'The question that the next inbound message answers.';
COMMENT ON TYPE linkup_state IS
    'The states of a LinkUp. state_transitions() lists the allowed changes.';
COMMENT ON TYPE invite_state IS
    'The states of an invite. state_transitions() lists the allowed changes.';
COMMENT ON TYPE subscription_state IS 'The status of a subscription at Stripe, or none.';
COMMENT ON TYPE safety_hold_state IS
    'The level of a safety hold. A user on hold is not invited and cannot initiate a LinkUp.';
COMMENT ON TYPE region_state IS 'open: people can join; otherwise they can only be waitlisted.';

CREATE OR REPLACE FUNCTION state_transitions()
RETURNS TABLE (entity text, from_state text, to_state text)
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    VALUES
    -- NULL: where a life begins.
    ('users', NULL, 'unverified'),
    ('users', NULL, 'verified'),                  -- imported by the service
    ('users', NULL, 'interviewing'),
    ('users', NULL, 'active'),
    ('users', NULL, 'suspended'),
    ('users', 'unverified',   'verified'),
    ('users', 'verified',     'unverified'),      -- consent withdrawn before the interview
    ('users', 'verified',     'interviewing'),
    ('users', 'interviewing', 'active'),
    ('users', 'active',       'interviewing'),
    ('users', 'verified',     'suspended'),
    ('users', 'interviewing', 'suspended'),
    ('users', 'active',       'suspended'),
    ('users', 'suspended',    'verified'),
    ('users', 'suspended',    'active'),
    ('users', 'unverified',   'deleted'),
    ('users', 'verified',     'deleted'),
    ('users', 'interviewing', 'deleted'),
    ('users', 'active',       'deleted'),
    ('users', 'suspended',    'deleted'),
    ('profiles', NULL, 'empty'),
    ('profiles', NULL, 'partial'),                -- imported by the service
    ('profiles', NULL, 'complete_mvp'),
    ('profiles', NULL, 'complete_full'),
    ('profiles', NULL, 'stale'),
    ('profiles', 'empty',         'partial'),
    ('profiles', 'empty',         'complete_mvp'),
    ('profiles', 'complete_mvp',  'partial'),     -- interviewed again
    ('profiles', 'complete_full', 'partial'),
    ('profiles', 'complete_full', 'complete_mvp'),
    ('profiles', 'partial',       'complete_mvp'),
    ('profiles', 'complete_mvp',  'complete_full'),
    ('profiles', 'complete_mvp',  'stale'),
    ('profiles', 'complete_full', 'stale'),
    ('profiles', 'stale',         'partial'),
    ('profiles', 'stale',         'complete_mvp'),
    ('profiles', 'stale',         'complete_full'),
    ('profiles', 'partial',       'empty'),       -- erased with its user
    ('profiles', 'complete_mvp',  'empty'),
    ('profiles', 'complete_full', 'empty'),
    ('profiles', 'stale',         'empty'),
    ('linkups', NULL, 'draft'),
    ('linkups', 'draft',        'broadcasting'),
    ('linkups', 'draft',        'expired'),
    ('linkups', 'draft',        'canceled'),
    ('linkups', 'broadcasting', 'locked'),
    ('linkups', 'broadcasting', 'expired'),
    ('linkups', 'broadcasting', 'canceled'),
    ('linkups', 'locked',       'completed'),
    ('linkups', 'locked',       'canceled'),
    ('linkup_invites', NULL, 'pending'),
    ('linkup_invites', NULL, 'closed'),           -- a filter failed: recorded, never sent
    ('linkup_invites', 'pending',  'accepted'),
    ('linkup_invites', 'pending',  'declined'),
    ('linkup_invites', 'pending',  'expired'),
    ('linkup_invites', 'pending',  'closed'),
    ('linkup_invites', 'closed',   'pending'),    -- invited again
    ('linkup_invites', 'expired',  'pending'),
    ('linkup_invites', 'accepted', 'declined'),   -- a changed mind before the lock
    ('linkup_invites', 'accepted', 'closed');
END;
$$;
COMMENT ON FUNCTION state_transitions() IS
$$Returns every change of state that users, profiles, LinkUps and invites may make.

A `from_state` of NULL marks a state in which a new row may begin.
Errors: None.
Example:
-- As a guest:
SELECT to_state FROM state_transitions() WHERE entity = 'linkups' AND from_state = 'broadcasting';$$;
GRANT EXECUTE ON FUNCTION state_transitions() TO anon, authenticated, service_role;

CREATE TABLE domain_events (
    id              uuid        NOT NULL DEFAULT gen_random_uuid(),
    entity_type     text        NOT NULL,
    entity_id       uuid        NOT NULL,
    event_type      text        NOT NULL,
    from_state      text,
    to_state        text,
    idempotency_key text,
    correlation_id  uuid,
    payload         jsonb       NOT NULL DEFAULT '{}',
    created_at      timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT domain_events_pkey PRIMARY KEY (id),
    CONSTRAINT domain_events_idem_uniq UNIQUE (idempotency_key)
);
COMMENT ON TABLE domain_events IS
    'One row for each change of state of a user, a profile, a LinkUp, an invite or a subscription. Written by the database.';
COMMENT ON COLUMN domain_events.idempotency_key IS
    'A unique key. The database uses the form entity:id:transaction:number. An application that inserts its own events chooses their keys.';
CREATE INDEX domain_events_entity_idx ON domain_events (entity_type, entity_id);
CREATE INDEX domain_events_created_idx ON domain_events (created_at);
SELECT community_core.protect_columns('domain_events', maintained => '{created_at}');

CREATE OR REPLACE FUNCTION request_correlation_id() RETURNS uuid
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    given text;
BEGIN
    given := nullif(pg_catalog.current_setting('request.headers', true), '')::jsonb ->> 'x-correlation-id';
    RETURN given::uuid;
EXCEPTION WHEN data_exception THEN
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION request_correlation_id() IS
$$Returns the request's header `x-correlation-id`, or NULL if it is missing or is not a uuid.

PostgREST passes the headers in the setting `request.headers`.
Errors: None.
Example:
-- As Ada:
SET LOCAL request.headers = '{"x-correlation-id": "0199a7c2-0000-7000-8000-000000000001"}';
SELECT request_correlation_id();$$;
GRANT EXECUTE ON FUNCTION request_correlation_id() TO authenticated, service_role;

CREATE OR REPLACE FUNCTION keep_state() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    before CONSTANT text := CASE TG_OP WHEN 'UPDATE' THEN OLD.state::text END;
    after  CONSTANT text := NEW.state::text;
BEGIN
    IF before = after THEN
        RETURN NEW;
    END IF;
    IF NOT EXISTS (SELECT FROM @schema@.state_transitions() t
                   WHERE t.entity = TG_TABLE_NAME AND t.to_state = after
                     AND t.from_state IS NOT DISTINCT FROM before) THEN
        RAISE EXCEPTION '% % cannot go from % to %', TG_TABLE_NAME, NEW.id, coalesce(before, 'nothing'), after
            USING ERRCODE = 'check_violation',
                  HINT = pg_catalog.format('From here it can go to: %s.', coalesce((
                      SELECT pg_catalog.string_agg(t.to_state, ', ') FROM @schema@.state_transitions() t
                      WHERE t.entity = TG_TABLE_NAME AND t.from_state IS NOT DISTINCT FROM before), 'nowhere'));
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION keep_state() IS
    'Trigger: a state moves only as state_transitions() says (23514). The initial state is checked AFTER INSERT, which an upsert of an existing row does not fire.';

-- Lets a trigger distinguish the module's SECURITY DEFINER functions, which run as the table's
-- owner, from a client's direct write.
CREATE OR REPLACE FUNCTION acts_as_owner(relation oid) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN (
        SELECT pg_catalog.pg_has_role(current_user, c.relowner, 'USAGE') FROM pg_catalog.pg_class c WHERE c.oid = relation);
END;
$$;
COMMENT ON FUNCTION acts_as_owner(oid) IS
    'Returns whether the current role has the privileges of a table''s owner, as the functions of this module have. Stable. For triggers.';
GRANT EXECUTE ON FUNCTION acts_as_owner(oid) TO authenticated, service_role;

CREATE OR REPLACE FUNCTION keep_to_functions() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT @schema@.acts_as_owner(TG_RELID) THEN
        RAISE EXCEPTION '% of % cannot be changed directly', TG_ARGV[0], TG_TABLE_NAME
            USING ERRCODE = 'insufficient_privilege', HINT = pg_catalog.format('Call %s.', TG_ARGV[1]);
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION keep_to_functions() IS
    'Trigger with arguments (what, functions): refuses a direct change by an app role and names the functions that make it (42501).';

CREATE OR REPLACE FUNCTION record_move() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    row_now CONSTANT jsonb := pg_catalog.to_jsonb(NEW);
    -- TG_TABLE_NAME has another collation than the index.
    entity  CONSTANT text := TG_TABLE_NAME;
BEGIN
    -- The row is locked, so the moves of one entity are counted one after the other.
    INSERT INTO @schema@.domain_events
        (entity_type, entity_id, event_type, from_state, to_state, idempotency_key, correlation_id)
    SELECT entity, NEW.id, CASE TG_OP WHEN 'INSERT' THEN 'created' ELSE 'state_changed' END,
           CASE TG_OP WHEN 'UPDATE' THEN OLD.state::text END, NEW.state::text,
           pg_catalog.format('%s:%s:%s:%s', entity, NEW.id, pg_catalog.pg_current_xact_id(),
               (SELECT pg_catalog.count(*) FROM @schema@.domain_events e
                WHERE e.entity_type = entity AND e.entity_id = NEW.id)),
           coalesce((row_now ->> 'correlation_id')::uuid, @schema@.request_correlation_id());
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION record_move() IS
    'Trigger: writes each move of a state, the first one too, to domain_events.';

CREATE OR REPLACE FUNCTION is_service() RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN community_core.is_service();
END;
$$;
COMMENT ON FUNCTION is_service() IS
$$Checks whether the session acts as `service_role` or as the schema's owner.

A SECURITY DEFINER function does not change the result.
Errors: None.
Example:
-- As Ada:
SELECT is_service();$$;
GRANT EXECUTE ON FUNCTION is_service() TO authenticated, service_role;
