-- Removes a guest whom the initiator blocks, and a user who turns out to be a minor, from the LinkUps
-- that are not over. 11_places.sql does the same after a suspension or a hard hold.

CREATE OR REPLACE VIEW @private@.expected_guests WITH (security_invoker) AS
    SELECT l.id AS linkup_id, l.state, l.initiator_user_id, guest.user_id
    FROM linkups l, LATERAL (
        SELECT p.user_id FROM linkup_participants p WHERE p.linkup_id = l.id AND p.status = 'confirmed' AND p.role = 'participant'
        UNION
        SELECT i.invited_user_id FROM linkup_invites i WHERE i.linkup_id = l.id AND i.state IN ('pending', 'accepted')) AS guest
    WHERE l.state IN ('draft', 'broadcasting', 'locked') AND coalesce(l.event_time > now(), true);
COMMENT ON VIEW @private@.expected_guests IS
    'The people who have a place, an open invite or a place on the waitlist of a LinkUp that is not over.';

CREATE OR REPLACE FUNCTION @private@.remove_guest(linkup_id uuid, guest uuid) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    linkup @schema@.linkups;
    invite @schema@.linkup_invites;
BEGIN
    SELECT l.* INTO linkup FROM @schema@.linkups l WHERE l.id = remove_guest.linkup_id FOR NO KEY UPDATE;
    -- follow_departure closes the invite of a participant, and sends the notices.
    UPDATE @schema@.linkup_participants p SET status = 'canceled', left_at = now()
    WHERE p.linkup_id = linkup.id AND p.user_id = guest AND p.status = 'confirmed';
    SELECT i.* INTO invite FROM @schema@.linkup_invites i
    WHERE i.linkup_id = linkup.id AND i.invited_user_id = guest AND i.state IN ('pending', 'accepted');
    IF NOT FOUND THEN
        RETURN;
    END IF;

    UPDATE @schema@.linkup_invites i
    SET state = 'closed', closed_at = now(), explainability = jsonb_build_object(
        'filters', @schema@.invite_filters(guest, linkup.region_id, ARRAY[linkup.initiator_user_id]))
    WHERE i.id = invite.id;
    IF invite.state = 'accepted' THEN
        PERFORM @schema@.remind(linkup.id, guest, 'place_canceled', invite.id);
    ELSIF invite.waitlisted_at IS NOT NULL THEN
        PERFORM @schema@.remind(linkup.id, guest, 'waitlist_closed', invite.id);
    END IF;
    PERFORM @schema@.fill_places(linkup.id);
END;
$$;
COMMENT ON FUNCTION @private@.remove_guest(uuid, uuid) IS
    'Internal. Ends a guest''s place, invite and place on the waitlist of one LinkUp. A guest who had accepted is told, without a reason. Volatile.';

-- All functions lock LinkUps before users, and a block locks both of its users. So the trigger also
-- runs BEFORE INSERT, where it only acquires the locks. Its name sorts after user_blocks_own, which
-- refuses a block in another user's name.
CREATE OR REPLACE FUNCTION @private@.follow_block() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    hosted CONSTANT uuid[] := ARRAY(
        SELECT l.id FROM @schema@.linkups l
        WHERE l.initiator_user_id = NEW.blocker_user_id AND l.state IN ('draft', 'broadcasting', 'locked')
          AND coalesce(l.event_time > now(), true)
        ORDER BY l.id FOR NO KEY UPDATE);
    linkup uuid;
BEGIN
    IF TG_WHEN = 'AFTER' THEN
        -- With one query for all ids, a planner that has no statistics would read every open LinkUp.
        FOREACH linkup IN ARRAY hosted LOOP
            -- Written, not only locked: an invite from an older snapshot, which misses the block, fails with 40001.
            UPDATE @schema@.linkups l SET lock_version = l.lock_version WHERE l.id = linkup;
            PERFORM @private@.remove_guest(g.linkup_id, g.user_id) FROM @private@.expected_guests g
            WHERE g.linkup_id = linkup AND g.user_id = NEW.blocked_user_id;
        END LOOP;
    END IF;
    RETURN NEW;
EXCEPTION WHEN integrity_constraint_violation THEN
    @raise_without_row@;
END;
$$;
COMMENT ON FUNCTION @private@.follow_block() IS
    'Internal. Trigger: removes a blocked user from the blocker''s LinkUps that are not over.';
CREATE OR REPLACE TRIGGER user_blocks_wait_for_linkups BEFORE INSERT ON user_blocks
    FOR EACH ROW EXECUTE FUNCTION @private@.follow_block();
CREATE OR REPLACE TRIGGER user_blocks_remove_guest AFTER INSERT ON user_blocks
    FOR EACH ROW EXECUTE FUNCTION @private@.follow_block();

CREATE OR REPLACE FUNCTION @private@.follow_birthday() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF @private@.is_minor(NEW.birthday) THEN
        -- remove_from_linkups skips a LinkUp that another session has locked, and maintain() removes no minor.
        PERFORM @private@.lock_for_deletion(NEW.id);
        PERFORM @schema@.remove_from_linkups(NEW.id);
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.follow_birthday() IS
    'Internal. Trigger: removes a user from upcoming LinkUps if the corrected birthday is that of a minor.';
CREATE OR REPLACE TRIGGER users_follow_birthday AFTER UPDATE OF birthday ON users
    FOR EACH ROW WHEN (OLD.birthday IS DISTINCT FROM NEW.birthday)
    EXECUTE FUNCTION @private@.follow_birthday();
