-- Notifies people of invitations to a space.

CREATE OR REPLACE FUNCTION @private@.tell_of_invitation() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF TG_OP = 'DELETE' THEN
        DELETE FROM @private@.open_notifications n
        -- Not by =, so that the person's notifications are read, and not those of the space.
        WHERE n.profile_id = OLD.profile_id AND n.space_id IS NOT DISTINCT FROM OLD.space_id AND n.type = 'space.invited';
    ELSIF NOT @schema@.is_shadow_banned(NEW.invited_by, NEW.space_id) THEN
        PERFORM @schema@.notify(NEW.profile_id, 'space.invited', jsonb_build_object('space_id', NEW.space_id), NEW.space_id);
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.tell_of_invitation() IS
    'Trigger: notifies a person of an invitation (space.invited), and withdraws the notification with the invitation.';
CREATE OR REPLACE TRIGGER space_members_tell_invited
    AFTER INSERT ON space_members FOR EACH ROW
    WHEN (NEW.status = 'pending' AND num_nonnulls(NEW.invited_by, NEW.invited_at) > 0)
    EXECUTE FUNCTION @private@.tell_of_invitation();
CREATE OR REPLACE TRIGGER space_members_withdraw_invitation
    AFTER DELETE ON space_members FOR EACH ROW EXECUTE FUNCTION @private@.tell_of_invitation();
