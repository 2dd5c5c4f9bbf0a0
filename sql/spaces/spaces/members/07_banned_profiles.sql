-- Guests see a person's name and picture beside earlier posts, so a person who is banned from the site
-- cannot change them. This is a trigger instead of a policy, so that the person can still save the
-- row unchanged, and write the application's own columns.

CREATE OR REPLACE FUNCTION @private@.refuse_banned_profile() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    IF NEW.id = auth.uid() AND NOT community_core.is_service() AND @schema@.is_site_banned() THEN
        PERFORM @schema@.require_signed_in();
    END IF;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION @private@.refuse_banned_profile() IS
    'Internal. Trigger: refuses (42501) a new name or picture from a person who is banned from the site.';
CREATE OR REPLACE TRIGGER profiles_refuse_banned AFTER UPDATE ON profiles FOR EACH ROW
    WHEN ((OLD.display_name::text, OLD.avatar_url::text) IS DISTINCT FROM (NEW.display_name::text, NEW.avatar_url::text))
    EXECUTE FUNCTION @private@.refuse_banned_profile();
