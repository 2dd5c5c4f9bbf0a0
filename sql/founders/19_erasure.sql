-- Removes a person who leaves from the rows that no foreign key deletes.

CREATE OR REPLACE TRIGGER community_profiles_remember_name
    AFTER UPDATE OR DELETE ON community_profiles FOR EACH ROW
    EXECUTE FUNCTION remember_display_name('user_id');

CREATE OR REPLACE FUNCTION forget_sponsor() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.subcommunity_sponsors s
    SET sponsor_name = 'Former member', sponsor_logo_url = NULL, sponsor_url = NULL
    WHERE s.sponsor_user_id = OLD.id AND s.sponsor_name <> community_core.redact(
        s.sponsor_name,
        (SELECT p.display_name::text FROM @schema@.community_profiles p WHERE p.user_id = OLD.id) || @schema@.known_names(OLD.id),
        @schema@.known_contacts(OLD.id), 'record');
    RETURN OLD;
END;
$$;
COMMENT ON FUNCTION forget_sponsor() IS
    'Trigger on auth.users: a sponsorship outlives the account, but not with the person''s own name.';
CREATE OR REPLACE TRIGGER "@schema:raw@_forget_sponsor"
    BEFORE DELETE ON auth.users FOR EACH ROW EXECUTE FUNCTION forget_sponsor();
