-- A participant's answer sets the status in linkup_participants, but never replaces a no_show that
-- the server has recorded.

-- Ben may correct his own no_show. The outcome alone cannot show that it is his own, because he
-- could first repeat the server's no_show and then change his answer.
CREATE TABLE @private@.answered_no_shows (
    participant_id uuid    NOT NULL,
    by_service     boolean NOT NULL,
    CONSTRAINT answered_no_shows_pkey PRIMARY KEY (participant_id),
    CONSTRAINT answered_no_shows_participant_id_fkey
        FOREIGN KEY (participant_id) REFERENCES linkup_participants (id) ON DELETE CASCADE
);
COMMENT ON TABLE @private@.answered_no_shows IS
    'The participants whose status no_show comes from linkup_outcomes alone, and whether the service wrote that answer.';

CREATE OR REPLACE FUNCTION mark_attendance() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    participant @schema@.linkup_participants;
BEGIN
    -- The service confirms the no_show that the participant has given, so it is no longer only theirs.
    IF NEW.attendance_response = 'no_show' AND @schema@.is_service() THEN
        PERFORM FROM @schema@.linkup_participants p WHERE p.linkup_id = NEW.linkup_id AND p.user_id = NEW.user_id FOR NO KEY UPDATE;
        UPDATE @private@.answered_no_shows a SET by_service = true FROM @schema@.linkup_participants p
        WHERE p.id = a.participant_id AND p.linkup_id = NEW.linkup_id AND p.user_id = NEW.user_id;
    END IF;
    SELECT p.* INTO participant FROM @schema@.linkup_participants p
    WHERE p.linkup_id = NEW.linkup_id AND p.user_id = NEW.user_id AND p.status <> NEW.attendance_response FOR NO KEY UPDATE;
    IF NOT FOUND OR participant.status = 'no_show' AND NOT EXISTS (
        SELECT FROM @private@.answered_no_shows a
        WHERE a.participant_id = participant.id AND (NOT a.by_service OR @schema@.is_service())) THEN
        RETURN NULL;
    END IF;
    UPDATE @schema@.linkup_participants p SET status = NEW.attendance_response WHERE p.id = participant.id;
    IF NEW.attendance_response = 'no_show' THEN
        INSERT INTO @private@.answered_no_shows (participant_id, by_service) VALUES (participant.id, @schema@.is_service())
        ON CONFLICT DO NOTHING;
    END IF;
    RETURN NULL;
EXCEPTION WHEN integrity_constraint_violation THEN @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION mark_attendance() IS
    'Trigger: a participant''s own answer sets attended or no_show; unsure leaves it open. A no_show that the server has recorded stays.';
CREATE OR REPLACE TRIGGER linkup_outcomes_mark_attendance
    AFTER INSERT OR UPDATE OF attendance_response ON linkup_outcomes
    FOR EACH ROW WHEN (NEW.attendance_response IN ('attended', 'no_show'))
    EXECUTE FUNCTION mark_attendance();

CREATE OR REPLACE FUNCTION @private@.forget_answered_no_show() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    DELETE FROM @private@.answered_no_shows a WHERE a.participant_id = NEW.id;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.forget_answered_no_show() IS
    'Internal. Trigger: a status that is written again, even with the same value, no longer comes from the answer alone.';
CREATE OR REPLACE TRIGGER linkup_participants_forget_answer AFTER UPDATE OF status ON linkup_participants
    FOR EACH ROW WHEN (OLD.status = 'no_show') EXECUTE FUNCTION @private@.forget_answered_no_show();
