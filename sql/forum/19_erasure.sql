-- Removes a person who leaves from the rows that no foreign key deletes.

CREATE OR REPLACE TRIGGER profiles_remember_name
    AFTER UPDATE OR DELETE ON profiles FOR EACH ROW EXECUTE FUNCTION remember_display_name('id');

-- For the retention policy of guests' addresses.
CREATE INDEX resource_downloads_guests_idx ON resource_downloads (downloaded_at)
    WHERE email IS NOT NULL;

CREATE OR REPLACE FUNCTION erase_account() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    UPDATE @schema@.resource_downloads d SET email = NULL, ip_address = NULL, user_agent = NULL
    FROM @schema@.known_addresses(OLD.id) a WHERE lower(d.email) = a.address AND d.downloaded_at <= a.until;
    UPDATE @schema@.reports r SET resolution_notes = @schema@.without_identity(r.resolution_notes, OLD.id, 'shared')
    WHERE r.handled_by = OLD.id AND r.resolution_notes IS NOT NULL;
    RETURN OLD;
END;
$$;
COMMENT ON FUNCTION erase_account() IS
    'Trigger on auth.users: removes the person from the downloads made as a guest, and from the notes written as staff.';
CREATE OR REPLACE TRIGGER "@schema:raw@_erase_account"
    BEFORE DELETE ON auth.users FOR EACH ROW EXECUTE FUNCTION erase_account();

CREATE OR REPLACE FUNCTION without_identity(content text, user_id uuid, kind text) RETURNS text
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT community_core.redact(
        content, (SELECT p.display_name::text FROM @schema@.profiles p WHERE p.id = without_identity.user_id) || @schema@.known_names(user_id),
        @schema@.known_contacts(user_id), kind);
$$;
COMMENT ON FUNCTION without_identity(text, uuid, text) IS
    'Calls community_core.redact with all that the forum knows of a person. NULL for a NULL text. Stable. For triggers of the module.';
