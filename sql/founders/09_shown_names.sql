-- Decides whose name the functions author, member, sender, requester and recipient return.
--
-- A client can pass them a made-up row with the id of any account. So each first checks that its
-- argument equals a stored row in all columns, which a client can only achieve by reading that row,
-- under the module's policies or the application's. For any other row it asks is_known_to_caller.
-- That also covers the result of INSERT or UPDATE ... RETURNING, which the statement cannot see yet.

CREATE OR REPLACE FUNCTION @private@.is_known_to_caller(person uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
DECLARE
    caller CONSTANT uuid := @private@.caller_id();
BEGIN
    IF @schema@.may_act_as(person) THEN
        RETURN true;
    END IF;
    RETURN EXISTS (
        SELECT FROM @schema@.community_directory d WHERE d.user_id = person
        UNION ALL SELECT FROM @schema@.expert_listings l WHERE l.user_id = person
        UNION ALL SELECT FROM @schema@.cohort_members m WHERE m.user_id = person AND m.cohort_id IN (SELECT @schema@.my_cohorts())
        UNION ALL SELECT FROM @schema@.founder_messages m WHERE m.sender_id = person AND m.recipient_id = caller
        UNION ALL SELECT FROM @schema@.founder_connections c
                  WHERE (c.requester_id, c.recipient_id) = (person, caller)
                     OR (c.requester_id, c.recipient_id, c.status) = (caller, person, 'accepted')
        UNION ALL SELECT FROM @schema@.social_feed_posts p
                  WHERE p.id IN (SELECT o.id FROM @schema@.social_feed_posts o WHERE o.author_id = person
                                 UNION ALL SELECT c.post_id FROM @schema@.social_feed_comments c WHERE c.author_id = person
                                 UNION ALL SELECT r.post_id FROM @schema@.social_feed_reactions r WHERE r.user_id = person)
                    AND (p.author_id = caller OR p.is_public AND @schema@.shows_posts(p.author_id)));
END;
$$;
COMMENT ON FUNCTION @private@.is_known_to_caller(uuid) IS
    'Internal. Checks whether a person has a row in the module that the caller can read, or could read without the caller''s own blocks. Stable.';

-- Anybody can ask any account for a connection, so a stored row does not show that its recipient
-- uses the module. Such a recipient still gets a row, so that a join keeps the request.
CREATE OR REPLACE FUNCTION @private@.recipient_name(person uuid, is_stored boolean)
RETURNS SETOF member_names
LANGUAGE plpgsql STABLE ROWS 1 SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_variable
BEGIN
    IF is_stored AND EXISTS (SELECT FROM @schema@.directory_entries d WHERE d.user_id = person
                             UNION ALL SELECT FROM @schema@.consent_preferences c
                                       WHERE c.user_id = person AND c.enabled AND c.category IN ('directory', 'messaging', 'investor_intros'))
       OR @private@.is_known_to_caller(person) THEN
        RETURN QUERY SELECT n.* FROM @schema@.member_names n WHERE n.user_id = person;
    ELSIF person IS NOT NULL THEN
        RETURN NEXT jsonb_populate_record(NULL::@schema@.member_names, jsonb_build_object('user_id', person));
    END IF;
END;
$$;
COMMENT ON FUNCTION @private@.recipient_name(uuid, boolean) IS
    'Internal. Returns the name and picture of a recipient. Both are NULL for a stranger who has neither a profile nor a consent to be contacted, or whose row is not stored. Stable.';
