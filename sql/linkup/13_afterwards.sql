-- After a meeting: attendance, feedback, and the exchange of contacts when both people want it.

CREATE TABLE linkup_outcomes (
    id                  uuid        NOT NULL DEFAULT gen_random_uuid(),
    linkup_id           uuid        NOT NULL,
    user_id             uuid        NOT NULL DEFAULT current_user_id(),
    attendance_response text,
    do_again            boolean,
    feedback            text,
    created_at          timestamptz NOT NULL DEFAULT now(),
    updated_at          timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT linkup_outcomes_pkey PRIMARY KEY (id),
    CONSTRAINT linkup_outcomes_once UNIQUE (linkup_id, user_id),
    CONSTRAINT linkup_outcomes_linkup_id_fkey
        FOREIGN KEY (linkup_id) REFERENCES linkups (id) ON DELETE CASCADE,
    CONSTRAINT linkup_outcomes_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE CASCADE,
    CONSTRAINT linkup_outcomes_attendance_response_check
        CHECK (attendance_response IN ('attended', 'no_show', 'unsure'))
);
COMMENT ON TABLE linkup_outcomes IS
    'Feedback of each participant after the meeting. Nobody else of the group sees it.';
SELECT community_core.create_value_rules('linkup_outcomes', '{"feedback": "text 10000"}');
CREATE INDEX linkup_outcomes_linkup_idx ON linkup_outcomes (linkup_id);
CREATE INDEX linkup_outcomes_user_id_idx ON linkup_outcomes (user_id);
CREATE POLICY linkup_outcomes_select_own ON linkup_outcomes
    FOR SELECT TO authenticated USING (user_id = (SELECT @schema@.current_user_id()));
CREATE POLICY linkup_outcomes_insert_own ON linkup_outcomes
    FOR INSERT TO authenticated WITH CHECK (user_id = (SELECT @schema@.current_user_id()));
CREATE POLICY linkup_outcomes_update_own ON linkup_outcomes
    FOR UPDATE TO authenticated
    USING (user_id = (SELECT @schema@.current_user_id()))
    WITH CHECK (user_id = (SELECT @schema@.current_user_id()));
SELECT community_core.protect_columns('linkup_outcomes', maintained => '{updated_at}',
    immutable => '{linkup_id, user_id}', server => '{created_at}');

CREATE OR REPLACE FUNCTION admit_outcome() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- Removing the feedback needs no admission: erase_user does it after the account and the place are gone.
    IF TG_OP = 'UPDATE' AND NEW.feedback IS NULL
       AND pg_catalog.to_jsonb(NEW) - 'feedback' - 'updated_at' = pg_catalog.to_jsonb(OLD) - 'feedback' - 'updated_at' THEN
        RETURN NEW;
    END IF;
    -- Row security judges after this trigger, whose answer would tell a stranger who was there.
    PERFORM @schema@.require_self(NEW.user_id);
    IF NOT EXISTS (
        SELECT FROM @schema@.linkup_participants p JOIN @schema@.linkups l ON l.id = p.linkup_id
        WHERE p.linkup_id = NEW.linkup_id AND p.user_id = NEW.user_id AND p.status <> 'canceled'
          AND l.state IN ('locked', 'completed') AND l.event_time <= now()) THEN
        RAISE EXCEPTION 'user % was not in LinkUp %, or it has not taken place yet', NEW.user_id, NEW.linkup_id
            USING ERRCODE = 'check_violation',
                  HINT = 'Participants give feedback after its event_time.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION admit_outcome() IS
    'Trigger: outcomes come from participants, after the event (23514).';
CREATE OR REPLACE TRIGGER linkup_outcomes_admit BEFORE INSERT OR UPDATE ON linkup_outcomes
    FOR EACH ROW EXECUTE FUNCTION admit_outcome();

CREATE TABLE contact_exchange_choices (
    id              uuid        NOT NULL DEFAULT gen_random_uuid(),
    linkup_id       uuid        NOT NULL,
    chooser_user_id uuid        NOT NULL DEFAULT current_user_id(),
    target_user_id  uuid        NOT NULL,
    choice          boolean     NOT NULL,
    created_at      timestamptz NOT NULL DEFAULT now(),
    updated_at      timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT contact_exchange_choices_pkey PRIMARY KEY (id),
    CONSTRAINT contact_choice_once UNIQUE (linkup_id, chooser_user_id, target_user_id),
    CONSTRAINT contact_exchange_choices_linkup_id_fkey
        FOREIGN KEY (linkup_id) REFERENCES linkups (id) ON DELETE CASCADE,
    CONSTRAINT contact_exchange_choices_chooser_user_id_fkey
        FOREIGN KEY (chooser_user_id) REFERENCES users (id) ON DELETE CASCADE,
    CONSTRAINT contact_exchange_choices_target_user_id_fkey
        FOREIGN KEY (target_user_id) REFERENCES users (id) ON DELETE CASCADE,
    CONSTRAINT contact_exchange_choices_self_check CHECK (chooser_user_id <> target_user_id)
);
COMMENT ON TABLE contact_exchange_choices IS
    'Choices of attendees to exchange contacts with one another. Only the chooser sees a choice.';
CREATE INDEX contact_choices_chooser_idx ON contact_exchange_choices (chooser_user_id);
CREATE INDEX contact_exchange_choices_target_user_id_idx
    ON contact_exchange_choices (target_user_id);
CREATE POLICY contact_exchange_choices_select_own ON contact_exchange_choices
    FOR SELECT TO authenticated USING (chooser_user_id = (SELECT @schema@.current_user_id()));
CREATE POLICY contact_exchange_choices_insert_own ON contact_exchange_choices
    FOR INSERT TO authenticated WITH CHECK (chooser_user_id = (SELECT @schema@.current_user_id()));
CREATE POLICY contact_exchange_choices_update_own ON contact_exchange_choices
    FOR UPDATE TO authenticated
    USING (chooser_user_id = (SELECT @schema@.current_user_id()))
    WITH CHECK (chooser_user_id = (SELECT @schema@.current_user_id()));
SELECT community_core.protect_columns('contact_exchange_choices', maintained => '{updated_at}',
    immutable => '{linkup_id, chooser_user_id, target_user_id}', server => '{created_at}');

CREATE OR REPLACE FUNCTION admit_contact_choice() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM @schema@.require_self(NEW.chooser_user_id);
    -- A yes can be taken back even if the other person is no longer among the attendees.
    IF NOT NEW.choice AND EXISTS (
        SELECT FROM @schema@.contact_exchange_choices c
        WHERE c.linkup_id = NEW.linkup_id AND c.chooser_user_id = NEW.chooser_user_id
          AND c.target_user_id = NEW.target_user_id) THEN
        RETURN NEW;
    END IF;
    -- Waits for a concurrent block, which updates these users: see announce_block. Users are always locked before the pair.
    -- The whole group is locked at once, because people who each send several choices would lock one another in any order.
    PERFORM FROM @schema@.users u
    WHERE u.id = ANY (ARRAY(SELECT p.user_id FROM @schema@.linkup_participants p WHERE p.linkup_id = NEW.linkup_id))
    ORDER BY u.id FOR NO KEY UPDATE;
    -- One message for all causes, so that it reveals no block.
    IF (SELECT pg_catalog.count(*) FROM @schema@.linkup_participants p JOIN @schema@.linkups l ON l.id = p.linkup_id
        WHERE p.linkup_id = NEW.linkup_id AND p.user_id IN (NEW.chooser_user_id, NEW.target_user_id)
          AND p.status = 'attended' AND l.state IN ('locked', 'completed') AND l.event_time <= now()) <> 2 THEN
        RAISE EXCEPTION 'users % and % did not both attend LinkUp %', NEW.chooser_user_id, NEW.target_user_id, NEW.linkup_id
            USING ERRCODE = 'check_violation',
                  HINT = 'Attendees choose about one another, after the event.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION admit_contact_choice() IS
    'Trigger: choices are made among attendees, about one another (23514), and a yes can always be taken back.';
CREATE OR REPLACE TRIGGER contact_exchange_choices_admit
    BEFORE INSERT OR UPDATE ON contact_exchange_choices
    FOR EACH ROW EXECUTE FUNCTION admit_contact_choice();

CREATE TABLE contact_exchanges (
    id          uuid        NOT NULL DEFAULT gen_random_uuid(),
    linkup_id   uuid        NOT NULL,
    user_a_id   uuid        NOT NULL,
    user_b_id   uuid        NOT NULL,
    revealed_at timestamptz NOT NULL DEFAULT now(),
    created_at  timestamptz NOT NULL DEFAULT now(),
    updated_at  timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT contact_exchanges_pkey PRIMARY KEY (id),
    CONSTRAINT contact_exchange_pair_once UNIQUE (linkup_id, user_a_id, user_b_id),
    CONSTRAINT contact_exchanges_linkup_id_fkey
        FOREIGN KEY (linkup_id) REFERENCES linkups (id) ON DELETE CASCADE,
    CONSTRAINT contact_exchanges_user_a_id_fkey
        FOREIGN KEY (user_a_id) REFERENCES users (id) ON DELETE CASCADE,
    CONSTRAINT contact_exchanges_user_b_id_fkey
        FOREIGN KEY (user_b_id) REFERENCES users (id) ON DELETE CASCADE
);
COMMENT ON TABLE contact_exchanges IS
    'Exchanged contacts: one row per pair, in canonical order, as soon as both said yes. The row stays after a no or a block, so it is no permission to reveal a number: ask users(exchange).';
CREATE INDEX contact_exchanges_user_a_id_idx ON contact_exchanges (user_a_id);
CREATE INDEX contact_exchanges_user_b_id_idx ON contact_exchanges (user_b_id);
SELECT community_core.protect_columns('contact_exchanges',
    maintained => '{revealed_at, updated_at}', immutable => '{linkup_id, user_a_id, user_b_id}');

CREATE OR REPLACE FUNCTION my_exchange_ids() RETURNS SETOF uuid
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY
    SELECT e.id FROM (SELECT @schema@.current_user_id()) me (id)
    JOIN @schema@.contact_exchanges e ON me.id IN (e.user_a_id, e.user_b_id)
    WHERE @private@.objections('read', me.id, array_remove(ARRAY[e.user_a_id, e.user_b_id], me.id)) = '{}';
END;
$$;
COMMENT ON FUNCTION my_exchange_ids() IS
    'Returns the contact exchanges whose contact the signed-in user may read now. Stable. For policies.';
GRANT EXECUTE ON FUNCTION my_exchange_ids() TO authenticated, service_role;
CREATE POLICY contact_exchanges_select_party ON contact_exchanges
    FOR SELECT TO authenticated USING (id = ANY (ARRAY(SELECT @schema@.my_exchange_ids())));

CREATE OR REPLACE FUNCTION require_two_yeses() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NOT @schema@.acts_as_owner(TG_RELID) AND (
        SELECT pg_catalog.count(*) FROM @schema@.contact_exchange_choices c
        WHERE c.linkup_id = NEW.linkup_id AND c.choice
          AND (c.chooser_user_id, c.target_user_id) IN ((NEW.user_a_id, NEW.user_b_id), (NEW.user_b_id, NEW.user_a_id))) <> 2 THEN
        RAISE EXCEPTION 'users % and % did not both choose to exchange contacts', NEW.user_a_id, NEW.user_b_id
            USING ERRCODE = 'check_violation', HINT = 'Insert both choices into contact_exchange_choices: the exchange follows.';
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION require_two_yeses() IS
    'Trigger: a contact exchange needs a yes from both (23514).';
CREATE OR REPLACE TRIGGER contact_exchanges_require_two_yeses AFTER INSERT ON contact_exchanges
    FOR EACH ROW EXECUTE FUNCTION require_two_yeses();

CREATE OR REPLACE FUNCTION withhold_blocked_exchange() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- No error: it would reveal a block, a hold or a no.
    IF @private@.objections('exchange', NEW.user_a_id, ARRAY[NEW.user_b_id]) <> '{}' THEN
        RETURN NULL;
    END IF;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION withhold_blocked_exchange() IS
    'Trigger: two yeses make no exchange, without an error, if one of the two is removed, blocks the other, or has said no since.';
CREATE OR REPLACE TRIGGER contact_exchanges_withhold_blocked BEFORE INSERT ON contact_exchanges
    FOR EACH ROW EXECUTE FUNCTION withhold_blocked_exchange();

-- Runs before the trigger of the mutual choice, which fires at the end of the statement and
-- inserts the exchange.
CREATE OR REPLACE TRIGGER contact_exchange_choices_record_answer
    AFTER INSERT OR UPDATE OR DELETE ON contact_exchange_choices
    FOR EACH ROW EXECUTE FUNCTION @private@.record_answer();

SELECT community_core.create_canonical_pair('contact_exchanges', 'user_a_id', 'user_b_id');
SELECT community_core.create_mutual_choice(
    choices => 'contact_exchange_choices', scope => '{linkup_id}', chooser => 'chooser_user_id',
    target => 'target_user_id', choice => 'choice', matches => 'contact_exchanges');

-- Supports the functions named users, which PostgREST embeds instead of following the foreign keys.
-- Through a foreign key, the policy of users would show people only their own row.
CREATE OR REPLACE FUNCTION shown_user(user_id uuid, columns text[]) RETURNS SETOF users
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp ROWS 1 AS $$
DECLARE
    serves CONSTANT boolean := @schema@.is_service();
    whole  CONSTANT boolean := serves OR user_id = @schema@.current_user_id();
BEGIN
    RETURN QUERY SELECT s.* FROM @schema@.users u, LATERAL pg_catalog.jsonb_populate_record(NULL::@schema@.users, (
        SELECT pg_catalog.jsonb_object_agg(c.key, c.value) FROM pg_catalog.jsonb_each(pg_catalog.to_jsonb(u)) c
        WHERE whole OR c.key = ANY (columns))) s
    WHERE u.id = shown_user.user_id AND (u.deleted_at IS NULL OR serves);
END;
$$;
COMMENT ON FUNCTION shown_user(uuid, text[]) IS
    'Returns a user with the named columns, all others NULL; users themselves and the service get all columns. Stable. For the functions called users.';
CREATE OR REPLACE FUNCTION users(participant linkup_participants) RETURNS SETOF users
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp ROWS 1 AS $$
#variable_conflict use_column
BEGIN
    RETURN QUERY
    SELECT s.* FROM @schema@.linkup_participants p, LATERAL @schema@.shown_user(p.user_id, '{id,first_name}') s
    WHERE p.id = participant.id
      AND (@schema@.is_service() OR p.linkup_id = ANY (ARRAY(SELECT @schema@.my_shared_linkup_ids())));
END;
$$;
COMMENT ON FUNCTION users(linkup_participants) IS
$$Returns the id and first name of a participant, to the other participants.
Arguments:
- participant: A row of `linkup_participants`.
Errors: None.
Example:
-- As Ada:
SELECT p.role, u.first_name FROM linkup_participants p, users(p) u ORDER BY 2;$$;
CREATE OR REPLACE FUNCTION users(exchange contact_exchanges) RETURNS SETOF users
LANGUAGE plpgsql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp ROWS 1 AS $$
DECLARE
    me    CONSTANT uuid := @schema@.current_user_id();
    pair  CONSTANT uuid[] := (SELECT ARRAY[e.user_a_id, e.user_b_id] FROM @schema@.contact_exchanges e WHERE e.id = exchange.id);
    other CONSTANT uuid := (array_remove(pair, me))[1];
BEGIN
    -- The service reads what a user would read if it passes that user's claims. Otherwise the reader
    -- is unknown, so both people must be allowed to read the contact.
    IF (CASE WHEN me = ANY (pair) THEN @private@.objections('read', me, ARRAY[other]) = '{}'
             WHEN @schema@.is_service() THEN @private@.objections('exchange', pair[1], pair[2:2]) = '{}' END) THEN
        RETURN QUERY SELECT s.* FROM @schema@.shown_user(other, '{id,first_name,last_name,phone_e164}') s;
    END IF;
END;
$$;
COMMENT ON FUNCTION users(contact_exchanges) IS
$$Returns the name and phone number of the other person of a contact exchange, to its two people.

It returns no row after a block, while the latest answer of either person is no, while either lacks a consent other than `sms_consent`, or
while the caller is suspended or under a hard hold. If the service passes the claims of neither person, it gets the user in `user_a_id`,
and only while both may read the contact.
Arguments:
- exchange: A row of `contact_exchanges`.
Errors: None.
Example:
-- As Ada:
SELECT u.first_name, u.phone_e164 FROM contact_exchanges e, users(e) u;$$;
GRANT EXECUTE ON FUNCTION users(linkup_participants), users(contact_exchanges)
    TO authenticated, service_role;

CREATE OR REPLACE VIEW my_group WITH (security_invoker = true) AS
SELECT p.linkup_id, p.user_id, f.first_name, p.role, p.status
FROM linkup_participants p JOIN my_fellows() f ON f.user_id = p.user_id
WHERE p.user_id <> (SELECT current_user_id());
COMMENT ON VIEW my_group IS
    'The first names of the other participants in the signed-in user''s LinkUps, once these are locked.';
CREATE OR REPLACE VIEW met_people WITH (security_invoker = true) AS
SELECT g.linkup_id, g.user_id, g.first_name
FROM my_group g JOIN linkup_participants me ON me.linkup_id = g.linkup_id
    AND me.user_id = (SELECT current_user_id())
JOIN linkups l ON l.id = g.linkup_id
WHERE g.status = 'attended' AND me.status = 'attended' AND l.event_time <= now();
COMMENT ON VIEW met_people IS
    'The people whom the signed-in user met: both attended, so each can offer a contact exchange to the other.';
-- With users(e) in FROM, the view's definition would list the application's columns too, and differ
-- from the module's.
CREATE OR REPLACE VIEW my_contacts WITH (security_invoker = true) AS
SELECT (u.person).id AS user_id, (u.person).first_name, (u.person).last_name, (u.person).phone_e164,
       min(e.revealed_at) AS revealed_at
FROM contact_exchanges e, LATERAL (SELECT users(e) AS person) u
WHERE (SELECT current_user_id()) IN (e.user_a_id, e.user_b_id)
GROUP BY 1, 2, 3, 4;
COMMENT ON VIEW my_contacts IS
    'Name and phone number of everybody with whom the signed-in user exchanged contacts, once each.';
GRANT SELECT ON my_group, met_people, my_contacts TO authenticated, service_role;
