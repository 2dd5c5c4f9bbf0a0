-- LinkUps: small groups that one person calls together, with their invites and participants.

CREATE TABLE linkups (
    id                        uuid         NOT NULL DEFAULT gen_random_uuid(),
    initiator_user_id         uuid         NOT NULL,
    region_id                 uuid         NOT NULL,
    state                     linkup_state NOT NULL DEFAULT 'draft',
    brief                     jsonb        NOT NULL,
    acceptance_window_ends_at timestamptz,
    event_time                timestamptz,
    venue                     jsonb,
    min_size                  int          NOT NULL DEFAULT 2,
    max_size                  int          NOT NULL DEFAULT 6,
    lock_version              int          NOT NULL DEFAULT 0,
    locked_at                 timestamptz,
    canceled_reason           text,
    correlation_id            uuid,
    linkup_create_key         text         NOT NULL,
    created_at                timestamptz  NOT NULL DEFAULT now(),
    updated_at                timestamptz  NOT NULL DEFAULT now(),
    CONSTRAINT linkups_pkey PRIMARY KEY (id),
    CONSTRAINT linkups_create_key_uniq UNIQUE (linkup_create_key),
    CONSTRAINT linkups_initiator_user_id_fkey
        FOREIGN KEY (initiator_user_id) REFERENCES users (id) ON DELETE RESTRICT,
    CONSTRAINT linkups_region_id_fkey
        FOREIGN KEY (region_id) REFERENCES regions (id) ON DELETE RESTRICT,
    CONSTRAINT linkups_size_check CHECK (2 <= min_size AND min_size <= max_size),
    CONSTRAINT linkups_locked_at_check
        CHECK ((state IN ('locked', 'completed')) <= (locked_at IS NOT NULL)),
    CONSTRAINT linkups_window_check
        CHECK ((state = 'broadcasting') <= (acceptance_window_ends_at IS NOT NULL))
);
COMMENT ON TABLE linkups IS
    'Meetings of small groups. Their state is changed only by functions, such as broadcast, lock_linkup and cancel.';
COMMENT ON COLUMN linkups.lock_version IS
    'A version for optimistic locking, which never falls. lock_linkup raises it, and the service may. Callers pass the value that they have read to lock_linkup.';
COMMENT ON COLUMN linkups.brief IS 'The plan of the LinkUp; see valid_brief.';
SELECT community_core.create_value_rules('linkups',
    '{"brief": "json", "venue": "json", "canceled_reason": "text 10000", "linkup_create_key": "text 1000",
      "event_time": "finite", "acceptance_window_ends_at": "finite"}',
    quota => 'listings',
    checks => '{"linkups_size_check": "min_size must be from 2 to max_size"}');
CREATE INDEX linkups_region_state_idx ON linkups (region_id, state);
CREATE INDEX linkups_initiator_idx ON linkups (initiator_user_id);
CREATE INDEX linkups_window_idx ON linkups (acceptance_window_ends_at);
CREATE INDEX linkups_state_window_idx ON linkups (state, acceptance_window_ends_at);
SELECT community_core.protect_columns('linkups', maintained => '{locked_at, updated_at}');

-- A lower version raises no error, so that a client can save a row that it read before the lock.
CREATE OR REPLACE FUNCTION keep_lock_version() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    NEW.lock_version := GREATEST(NEW.lock_version, OLD.lock_version, 0);
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION keep_lock_version() IS 'Trigger: lock_version may rise, and never falls.';
CREATE OR REPLACE TRIGGER linkups_keep_lock_version
    BEFORE INSERT OR UPDATE OF lock_version ON linkups
    FOR EACH ROW EXECUTE FUNCTION keep_lock_version();

CREATE TABLE linkup_invites (
    id                   uuid         NOT NULL DEFAULT gen_random_uuid(),
    linkup_id            uuid         NOT NULL,
    invited_user_id      uuid         NOT NULL,
    state                invite_state NOT NULL DEFAULT 'pending',
    offered_options      jsonb,
    selected_option      text,
    sent_at              timestamptz,
    responded_at         timestamptz,
    expires_at           timestamptz,
    closed_at            timestamptz,
    waitlisted_at        timestamptz,
    offered_at           timestamptz,
    response_message_sid text,
    idempotency_key      text         NOT NULL,
    explainability       jsonb        NOT NULL DEFAULT '{}',
    created_at           timestamptz  NOT NULL DEFAULT now(),
    updated_at           timestamptz  NOT NULL DEFAULT now(),
    CONSTRAINT linkup_invites_pkey PRIMARY KEY (id),
    CONSTRAINT linkup_invites_once UNIQUE (linkup_id, invited_user_id),
    CONSTRAINT linkup_invites_idem_uniq UNIQUE (idempotency_key),
    CONSTRAINT linkup_invites_linkup_id_fkey
        FOREIGN KEY (linkup_id) REFERENCES linkups (id) ON DELETE CASCADE,
    CONSTRAINT linkup_invites_invited_user_id_fkey
        FOREIGN KEY (invited_user_id) REFERENCES users (id) ON DELETE CASCADE,
    CONSTRAINT linkup_invites_explainability_check CHECK (jsonb_typeof(explainability) = 'object')
);
COMMENT ON TABLE linkup_invites IS 'Invites, once per person and LinkUp, and the answers.';
COMMENT ON COLUMN linkup_invites.waitlisted_at IS
    'The time at which a person accepted a full LinkUp. The invite stays pending until a place becomes free.';
COMMENT ON COLUMN linkup_invites.offered_at IS
    'The time at which a person on the waitlist was offered a place that became free after the lock.';
COMMENT ON COLUMN linkup_invites.explainability IS
    'Write it here; a trigger moves it to linkup_invite_explanations, since the invited person reads this row.';
SELECT community_core.create_value_rules('linkup_invites',
    '{"offered_options": "json", "selected_option": "text 1000", "response_message_sid": "text 1000",
      "idempotency_key": "text 1000", "explainability": "json", "expires_at": "finite"}',
      quota => 'invitations');
CREATE INDEX linkup_invites_user_state_idx ON linkup_invites (invited_user_id, state);
CREATE INDEX linkup_invites_linkup_idx ON linkup_invites (linkup_id);
CREATE INDEX invites_linkup_state_idx ON linkup_invites (linkup_id, state);
CREATE INDEX linkup_invites_pending_expires_idx ON linkup_invites (expires_at)
    WHERE state = 'pending';
CREATE INDEX linkup_invites_waitlist_idx ON linkup_invites (linkup_id, waitlisted_at)
    WHERE state = 'pending' AND waitlisted_at IS NOT NULL AND offered_at IS NULL;
SELECT community_core.protect_columns('linkup_invites', maintained => '{updated_at}',
    immutable => '{linkup_id, invited_user_id}');

CREATE TABLE linkup_invite_explanations (
    invite_id      uuid  NOT NULL,
    explainability jsonb NOT NULL,
    CONSTRAINT linkup_invite_explanations_pkey PRIMARY KEY (invite_id),
    CONSTRAINT linkup_invite_explanations_invite_id_fkey
        FOREIGN KEY (invite_id) REFERENCES linkup_invites (id) ON DELETE CASCADE
);
COMMENT ON TABLE linkup_invite_explanations IS
    'Reasons for an invite: scores, and the filters passed and failed. For the service alone, since a failed filter may reveal a block.';

CREATE OR REPLACE FUNCTION move_explainability() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    INSERT INTO @schema@.linkup_invite_explanations AS e (invite_id, explainability)
    VALUES (NEW.id, NEW.explainability)
    ON CONFLICT (invite_id) DO UPDATE SET explainability = e.explainability || excluded.explainability;
    UPDATE @schema@.linkup_invites i SET explainability = '{}' WHERE i.id = NEW.id;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION move_explainability() IS
    'Trigger: moves the column explainability to linkup_invite_explanations, key by key. An empty object changes nothing.';
CREATE OR REPLACE TRIGGER linkup_invites_move_explainability
    AFTER INSERT OR UPDATE OF explainability ON linkup_invites
    FOR EACH ROW WHEN (NEW.explainability <> '{}') EXECUTE FUNCTION move_explainability();
-- Fires the trigger for the existing rows of an adopted table, which moves their values to
-- linkup_invite_explanations.
UPDATE linkup_invites SET explainability = explainability WHERE explainability <> '{}';

CREATE TABLE linkup_participants (
    id         uuid        NOT NULL DEFAULT gen_random_uuid(),
    linkup_id  uuid        NOT NULL,
    user_id    uuid        NOT NULL,
    role       text        NOT NULL,
    status     text        NOT NULL DEFAULT 'confirmed',
    joined_at  timestamptz NOT NULL DEFAULT now(),
    left_at    timestamptz,
    created_at timestamptz NOT NULL DEFAULT now(),
    updated_at timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT linkup_participants_pkey PRIMARY KEY (id),
    CONSTRAINT linkup_participants_once UNIQUE (linkup_id, user_id),
    CONSTRAINT linkup_participants_linkup_id_fkey
        FOREIGN KEY (linkup_id) REFERENCES linkups (id) ON DELETE CASCADE,
    CONSTRAINT linkup_participants_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE CASCADE,
    CONSTRAINT linkup_participants_role_check CHECK (role IN ('initiator', 'participant')),
    CONSTRAINT linkup_participants_status_check
        CHECK (status IN ('confirmed', 'canceled', 'no_show', 'attended'))
);
COMMENT ON TABLE linkup_participants IS
    'The participants of each LinkUp. The first rows are created when lock_linkup confirms the group.';
CREATE INDEX linkup_participants_linkup_idx ON linkup_participants (linkup_id);
CREATE INDEX linkup_participants_user_idx ON linkup_participants (user_id);
CREATE INDEX participants_linkup_status_idx ON linkup_participants (linkup_id, status);
SELECT community_core.protect_columns('linkup_participants', maintained => '{updated_at}',
    immutable => '{linkup_id, user_id, role}');

CREATE TABLE linkup_reminders (
    id              uuid        NOT NULL DEFAULT gen_random_uuid(),
    linkup_id       uuid        NOT NULL,
    user_id         uuid,
    reminder_type   text        NOT NULL,
    scheduled_for   timestamptz NOT NULL,
    sent_at         timestamptz,
    status          text        NOT NULL DEFAULT 'pending',
    idempotency_key text        NOT NULL,
    created_at      timestamptz NOT NULL DEFAULT now(),
    updated_at      timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT linkup_reminders_pkey PRIMARY KEY (id),
    CONSTRAINT linkup_reminders_idem_uniq UNIQUE (idempotency_key),
    CONSTRAINT linkup_reminders_linkup_id_fkey
        FOREIGN KEY (linkup_id) REFERENCES linkups (id) ON DELETE CASCADE,
    CONSTRAINT linkup_reminders_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE CASCADE,
    CONSTRAINT linkup_reminders_status_check CHECK (status IN ('pending', 'sent', 'failed'))
);
COMMENT ON TABLE linkup_reminders IS
    'Reminders and notices for the service to send. The database adds those whose type is in notice_types(). Pending reminders of other types are rescheduled when the LinkUp''s event_time changes.';
COMMENT ON COLUMN linkup_reminders.user_id IS 'Recipient; NULL for the whole group.';
CREATE INDEX linkup_reminders_sched_idx ON linkup_reminders (scheduled_for);
CREATE INDEX linkup_reminders_linkup_id_idx ON linkup_reminders (linkup_id);
CREATE INDEX linkup_reminders_user_id_idx ON linkup_reminders (user_id);

-- Definer functions: policies that read each other's tables would recurse.
CREATE OR REPLACE FUNCTION my_shared_linkup_ids() RETURNS SETOF uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    me CONSTANT uuid := @schema@.current_user_id();
BEGIN
    RETURN QUERY SELECT p.linkup_id FROM @schema@.linkup_participants p
    WHERE p.user_id = me AND (p.status <> 'canceled' OR p.left_at = (
        -- The time of the cancellation. An adopted LinkUp has no event, but its initiator's place ended at that time.
        SELECT coalesce(
            (SELECT max(e.created_at) FROM @schema@.domain_events e
             WHERE e.entity_type = 'linkups' AND e.entity_id = l.id AND e.to_state = 'canceled'),
            (SELECT host.left_at FROM @schema@.linkup_participants host WHERE host.linkup_id = l.id AND host.user_id = l.initiator_user_id))
        FROM @schema@.linkups l WHERE l.id = p.linkup_id AND l.state = 'canceled'));
END;
$$;
COMMENT ON FUNCTION my_shared_linkup_ids() IS
    'Returns the LinkUps that the signed-in user is a participant of, or was until their cancellation. Stable. For policies.';
CREATE OR REPLACE FUNCTION my_linkup_ids() RETURNS SETOF uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    WITH me (id) AS MATERIALIZED (SELECT @schema@.current_user_id())
    SELECT l.id FROM @schema@.linkups l JOIN me ON l.initiator_user_id = me.id
    UNION SELECT @schema@.my_shared_linkup_ids()
    UNION SELECT i.linkup_id FROM @schema@.linkup_invites i JOIN me ON i.invited_user_id = me.id
          WHERE i.sent_at IS NOT NULL AND i.state IN ('pending', 'accepted');
END;
$$;
COMMENT ON FUNCTION my_linkup_ids() IS
    'Returns the LinkUps that the signed-in user initiated, takes part in, or holds an open or accepted invite to. Stable. For policies.';
CREATE OR REPLACE FUNCTION my_fellows() RETURNS TABLE (user_id uuid, first_name text)
LANGUAGE plpgsql STABLE ROWS 10 SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY
    SELECT u.id, u.first_name
    FROM @schema@.users u
    WHERE u.id = ANY (ARRAY(SELECT p.user_id FROM @schema@.linkup_participants p
                            WHERE p.linkup_id = ANY (ARRAY(SELECT @schema@.my_shared_linkup_ids()))))
      AND u.deleted_at IS NULL;
END;
$$;
COMMENT ON FUNCTION my_fellows() IS
    'Returns the participants of the signed-in user''s LinkUps, the user included and deleted users left out. Stable. For policies and my_group.';
GRANT EXECUTE ON FUNCTION my_linkup_ids(), my_shared_linkup_ids(), my_fellows()
    TO authenticated, service_role;

CREATE POLICY linkups_select_member ON linkups
    FOR SELECT TO authenticated USING (id = ANY (ARRAY(SELECT @schema@.my_linkup_ids())));
CREATE POLICY linkup_participants_select_member ON linkup_participants
    FOR SELECT TO authenticated
    USING (linkup_id = ANY (ARRAY(SELECT @schema@.my_shared_linkup_ids()))
           AND user_id = ANY (ARRAY(SELECT f.user_id FROM @schema@.my_fellows() f)));
-- The invited person sees an invite only after it was sent.
CREATE POLICY linkup_invites_select_invited ON linkup_invites
    FOR SELECT TO authenticated
    USING (invited_user_id = (SELECT @schema@.current_user_id()) AND sent_at IS NOT NULL);

CREATE OR REPLACE TRIGGER linkups_check_brief BEFORE INSERT OR UPDATE OF brief ON linkups
    FOR EACH ROW EXECUTE FUNCTION check_document('brief');
CREATE OR REPLACE TRIGGER linkups_by_function BEFORE UPDATE OF state ON linkups
    FOR EACH ROW WHEN (OLD.state <> NEW.state)
    EXECUTE FUNCTION keep_to_functions('the state',
                                       'broadcast, lock_linkup, cancel, complete or expire_due');
CREATE OR REPLACE TRIGGER linkups_keep_initial_state AFTER INSERT ON linkups
    FOR EACH ROW EXECUTE FUNCTION keep_state();
CREATE OR REPLACE TRIGGER linkups_keep_state BEFORE UPDATE OF state ON linkups
    FOR EACH ROW EXECUTE FUNCTION keep_state();
CREATE OR REPLACE TRIGGER linkups_record_creation AFTER INSERT ON linkups
    FOR EACH ROW EXECUTE FUNCTION record_move();
CREATE OR REPLACE TRIGGER linkups_record_move AFTER UPDATE OF state ON linkups
    FOR EACH ROW WHEN (OLD.state <> NEW.state) EXECUTE FUNCTION record_move();

CREATE OR REPLACE TRIGGER linkup_invites_by_function BEFORE UPDATE OF state ON linkup_invites
    FOR EACH ROW WHEN (OLD.state <> NEW.state)
    EXECUTE FUNCTION keep_to_functions('the state', 'accept_invite or decline_invite');
CREATE OR REPLACE TRIGGER linkup_invites_keep_initial_state AFTER INSERT ON linkup_invites
    FOR EACH ROW EXECUTE FUNCTION keep_state();
CREATE OR REPLACE TRIGGER linkup_invites_keep_state BEFORE UPDATE OF state ON linkup_invites
    FOR EACH ROW EXECUTE FUNCTION keep_state();
CREATE OR REPLACE TRIGGER linkup_invites_record_creation AFTER INSERT ON linkup_invites
    FOR EACH ROW EXECUTE FUNCTION record_move();
CREATE OR REPLACE TRIGGER linkup_invites_record_move AFTER UPDATE OF state ON linkup_invites
    FOR EACH ROW WHEN (OLD.state <> NEW.state) EXECUTE FUNCTION record_move();
