-- Takes back what is left of the points of a vote or an acceptance.

CREATE INDEX reputation_events_source_idx ON reputation_events (jsonb_hash(metadata))
    WHERE event_type IN ('up_vote', 'down_vote', 'answer_accepted');

-- The new event gets the time of the one that it undoes. So both fade alike, and their sum is 0 in
-- every period.
CREATE OR REPLACE FUNCTION @private@.take_back(
    person_id uuid, space uuid, given_as text, given_points integer, source jsonb,
    earliest timestamptz)
RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET timezone = 'UTC' AS $$
DECLARE
    given_at timestamptz;
BEGIN
    IF person_id IS NULL THEN
        RETURN;
    END IF;
    WITH given AS MATERIALIZED (
        SELECT e.* FROM @schema@.reputation_events e
        WHERE jsonb_hash(e.metadata) = jsonb_hash(source) AND e.event_type IN ('up_vote', 'down_vote', 'answer_accepted'))
    SELECT max(g.created_at) INTO given_at FROM given g WHERE g.metadata = source AND g.profile_id = person_id;
    IF given_at IS NULL THEN
        -- Retention has summed the event into its month. The first possible month never takes too much.
        SELECT greatest(earliest, min(m.month)) INTO given_at FROM @schema@.reputation_months m
        WHERE m.profile_id = person_id AND m.space_id = space AND m.event_type = given_as AND m.month >= date_trunc('month', earliest);
    END IF;
    PERFORM @schema@.credit(person_id, space, CASE given_as WHEN 'answer_accepted' THEN 'answer_unaccepted' ELSE 'vote_withdrawn' END,
                            -given_points, source || jsonb_build_object('taken_back_at', now()), given_at);
END;
$$;
COMMENT ON FUNCTION @private@.take_back(uuid, uuid, text, integer, jsonb, timestamptz) IS
    'Undoes a reputation event. given_as: its type; source: its metadata; earliest: the creation of the vote or answer. Volatile. For triggers.';
