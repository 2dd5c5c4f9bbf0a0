-- Each person's latest answer about another, across all meetings of the two.
--
-- Ada says yes to Ben after a coffee, and again after a walk. If the second yes is deleted, the
-- remaining choices look as if she had only said yes. So the latest answer is stored separately.
-- 13_afterwards.sql has the choices. It needs this file, because adopted choices create exchanges.

CREATE TABLE @private@.latest_answers (
    chooser_user_id uuid        NOT NULL,
    target_user_id  uuid        NOT NULL,
    choice          boolean     NOT NULL,
    answered_at     timestamptz NOT NULL,
    CONSTRAINT latest_answers_pkey PRIMARY KEY (chooser_user_id, target_user_id),
    CONSTRAINT latest_answers_chooser_user_id_fkey
        FOREIGN KEY (chooser_user_id) REFERENCES users (id) ON DELETE CASCADE,
    CONSTRAINT latest_answers_target_user_id_fkey
        FOREIGN KEY (target_user_id) REFERENCES users (id) ON DELETE CASCADE
);
COMMENT ON TABLE @private@.latest_answers IS
    'The latest answer of each user about another, at any of their meetings. A deleted yes counts as a no. Written by a trigger on contact_exchange_choices.';
CREATE INDEX latest_answers_target_user_id_idx ON @private@.latest_answers (target_user_id);

CREATE OR REPLACE FUNCTION @private@.says_yes(chooser uuid, target uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
DECLARE
    stored CONSTANT boolean := (SELECT a.choice FROM @private@.latest_answers a
                                WHERE a.chooser_user_id = chooser AND a.target_user_id = target);
    -- From the newest to the oldest. Saving a row unchanged sets its updated_at too, which must not
    -- renew an old yes. A no wins a tie.
    choices CONSTANT boolean[] := ARRAY(SELECT c.choice FROM @schema@.contact_exchange_choices c
                                        WHERE c.chooser_user_id = chooser AND c.target_user_id = target
                                        ORDER BY CASE WHEN c.choice THEN c.created_at ELSE c.updated_at END DESC, c.choice);
BEGIN
    IF stored IS NOT NULL THEN
        -- TRUNCATE removes a yes without firing the trigger.
        RETURN stored AND true = ANY (choices);
    END IF;

    -- The person has not answered since the tables were adopted, loaded or updated from a release
    -- without latest_answers. An exchange without this person's choice then shows that a yes was
    -- deleted. Only an exchange from before the module may never have had choices. It counts as a
    -- yes, unless members could have deleted them.
    RETURN coalesce(choices[1], true) AND coalesce((
        SELECT bool_and(CASE WHEN answered.choosers IS NOT NULL THEN chooser = ANY (answered.choosers)
                             ELSE NOT has_table_privilege('authenticated', $name$@schema@.contact_exchange_choices$name$, 'DELETE')
                                  AND EXISTS (SELECT FROM community_state.module m
                                              WHERE m.schema = (parse_ident($name$@schema@$name$))[1] AND e.created_at <= m.installed_at) END)
        FROM @schema@.contact_exchanges e, LATERAL (
            SELECT array_agg(c.chooser_user_id) FROM @schema@.contact_exchange_choices c
            WHERE c.linkup_id = e.linkup_id AND (c.chooser_user_id, c.target_user_id) IN ((chooser, target), (target, chooser))
        ) AS answered (choosers)
        WHERE (e.user_a_id, e.user_b_id) IN ((chooser, target), (target, chooser))), true);
END;
$$;
COMMENT ON FUNCTION @private@.says_yes(uuid, uuid) IS
    'Internal. Checks that a user''s latest answer about another is not a no or a deleted yes. Stable. For objections.';

CREATE OR REPLACE FUNCTION @private@.record_answer() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
DECLARE
    chooser CONSTANT uuid := coalesce(NEW.chooser_user_id, OLD.chooser_user_id);
    target  CONSTANT uuid := coalesce(NEW.target_user_id, OLD.target_user_id);
BEGIN
    -- Saving a choice unchanged is no new answer, and neither is deleting a no. A choice that is
    -- being deleted with one of its users needs no record.
    IF NEW.choice = OLD.choice OR (SELECT count(*) FROM @schema@.users u WHERE u.id IN (chooser, target)) < 2 THEN
        RETURN NULL;
    ELSIF TG_OP = 'DELETE' AND NOT OLD.choice THEN
        -- Without a stored answer, an older yes would become the latest choice.
        INSERT INTO @private@.latest_answers (chooser_user_id, target_user_id, choice, answered_at)
        SELECT chooser, target, false, OLD.updated_at
        WHERE NOT EXISTS (SELECT FROM @schema@.contact_exchange_choices c
                          WHERE c.chooser_user_id = chooser AND c.target_user_id = target AND c.created_at > OLD.updated_at)
        ON CONFLICT DO NOTHING;
        RETURN NULL;
    END IF;

    -- An imported choice must be compared with those from before latest_answers was filled. The
    -- rows of this transaction have triggers of their own.
    IF TG_OP = 'INSERT' AND NEW.created_at < now() THEN
        INSERT INTO @private@.latest_answers (chooser_user_id, target_user_id, choice, answered_at)
        SELECT chooser, target, c.choice, CASE WHEN c.choice THEN c.created_at ELSE c.updated_at END
        FROM @schema@.contact_exchange_choices c
        WHERE c.chooser_user_id = chooser AND c.target_user_id = target AND c.updated_at < now()
        ORDER BY 4 DESC, 3 LIMIT 1
        ON CONFLICT DO NOTHING;
    END IF;

    INSERT INTO @private@.latest_answers AS a (chooser_user_id, target_user_id, choice, answered_at)
    VALUES (chooser, target, coalesce(NEW.choice, false),
            -- The service imports past choices in any order, each with its created_at.
            CASE WHEN TG_OP = 'INSERT' AND NEW.created_at < now() THEN NEW.created_at ELSE clock_timestamp() END)
    ON CONFLICT ON CONSTRAINT latest_answers_pkey DO UPDATE SET choice = excluded.choice, answered_at = excluded.answered_at
    WHERE (excluded.answered_at, NOT excluded.choice) > (a.answered_at, NOT a.choice);

    -- If both said yes at another meeting, their exchange may have been withheld for the no that
    -- this answer replaces.
    IF NEW.choice THEN
        INSERT INTO @schema@.contact_exchanges (linkup_id, user_a_id, user_b_id)
        SELECT c.linkup_id, least(chooser, target), greatest(chooser, target) FROM @schema@.contact_exchange_choices c
        WHERE (c.chooser_user_id, c.target_user_id) IN ((chooser, target), (target, chooser)) AND c.choice
          AND NOT EXISTS (SELECT FROM @schema@.contact_exchanges e
                          WHERE (e.user_a_id, e.user_b_id) IN ((chooser, target), (target, chooser)))
          AND c.linkup_id <> NEW.linkup_id
        GROUP BY c.linkup_id HAVING count(*) = 2 ORDER BY c.linkup_id LIMIT 1
        ON CONFLICT DO NOTHING;
    END IF;
    RETURN NULL;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION @private@.record_answer() IS
    'Internal. Trigger: stores a new, changed or deleted choice as its chooser''s latest answer.';
