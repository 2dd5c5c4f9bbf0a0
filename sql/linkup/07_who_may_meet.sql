-- The rule that decides whether people may meet and see each other's contact. Invitations,
-- acceptances, exchanges, views and text messages all ask objections(), directly or through
-- invite_filters and is_removed. A new reason to keep people apart belongs here and nowhere else.

-- Lets expire_due find these users without reading all others.
CREATE INDEX users_without_consent_idx ON users (id)
    WHERE (age_consent AND terms_consent AND privacy_consent) IS NOT TRUE;

CREATE OR REPLACE FUNCTION @private@.is_minor(birthday date) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN (birthday > timezone('UTC', now())::date - make_interval(years => community_core.linkup_setting('minimum_age'))) IS TRUE;
END;
$$;
COMMENT ON FUNCTION @private@.is_minor(date) IS
    'Internal. Checks whether a person is younger than the setting linkup_minimum_age. Stable.';

-- Each purpose has these objections. A user is "removed" while deleted, suspended, under a hard
-- hold, or without one of the three consents.
--
--   purpose    the person wants to          objections
--   stay       keep places, get reminders   the person is removed
--   join       get a place among others     the person is removed, not active or on any hold; a block
--   exchange   get a new contact            one of them is removed; a block; a latest answer is no
--   read       read an exchanged contact    as for exchange, but the other may be suspended or held
--
-- Being a minor is an objection to all but stay. maintain() acts on stay, and must not cancel
-- meetings because the minimum age was raised. follow_birthday removes a minor instead.
CREATE OR REPLACE FUNCTION @private@.objections(purpose text, person uuid, others uuid[] DEFAULT '{}')
RETURNS text[]
LANGUAGE plpgsql STABLE
SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_generic_plan AS $$
#variable_conflict use_variable
DECLARE
    failed text[] := '{}';
    other  uuid;
    is_out boolean;
BEGIN
    FOREACH other IN ARRAY CASE WHEN purpose IN ('exchange', 'read') THEN person || others ELSE ARRAY[person] END LOOP
        SELECT u.deleted_at IS NOT NULL OR (u.age_consent AND u.terms_consent AND u.privacy_consent) IS NOT TRUE
               OR u.state = 'suspended' AND (purpose <> 'read' OR other = person)
               OR u.state <> 'active' AND purpose = 'join'
               OR purpose <> 'stay' AND @private@.is_minor(u.birthday)
        INTO is_out FROM @schema@.users u WHERE u.id = other;
        -- A message may go to a group or to a number without a user, but only a user gets a place.
        IF coalesce(is_out, purpose <> 'stay') THEN
            failed := failed || 'active'::text;
        END IF;
        CONTINUE WHEN purpose = 'read' AND other <> person;
        PERFORM FROM @schema@.safety_holds h
        WHERE h.user_id = other AND (h.state = 'hard_hold' OR purpose = 'join') AND @schema@.is_on_hold(h.user_id);
        IF FOUND THEN
            failed := failed || 'not_on_hold'::text;
        END IF;
    END LOOP;

    IF others <> '{}' THEN
        PERFORM FROM @schema@.user_blocks b
        WHERE (b.blocker_user_id = person AND b.blocked_user_id = ANY (others))
           OR (b.blocked_user_id = person AND b.blocker_user_id = ANY (others));
        IF FOUND THEN
            failed := failed || 'not_blocked'::text;
        END IF;
    END IF;

    IF purpose IN ('exchange', 'read') THEN
        FOREACH other IN ARRAY others LOOP
            IF NOT (@private@.says_yes(person, other) AND @private@.says_yes(other, person)) THEN
                failed := failed || 'both_say_yes'::text;
            END IF;
        END LOOP;
    END IF;
    RETURN failed;
END;
$$;
COMMENT ON FUNCTION @private@.objections(text, uuid, uuid[]) IS
    'Internal. Returns the names of the filters that keep a person from others, or an empty array. purpose: stay, join, exchange or read. Stable.';
