-- Downloads of resources. One function records a download and returns the file's address, so guests
-- get no address without a record.

CREATE TABLE resource_downloads (
    id            uuid        NOT NULL DEFAULT gen_random_uuid(),
    resource_id   uuid        NOT NULL,
    user_id       uuid,
    email         text,
    downloaded_at timestamptz NOT NULL DEFAULT now(),
    ip_address    inet,
    user_agent    text,
    CONSTRAINT resource_downloads_pkey PRIMARY KEY (id),
    CONSTRAINT resource_downloads_resource_id_fkey
        FOREIGN KEY (resource_id) REFERENCES community_resources (id) ON DELETE CASCADE,
    CONSTRAINT resource_downloads_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES auth.users (id) ON DELETE SET NULL,
    CONSTRAINT resource_downloads_email_check
        CHECK (email ~ '^[^@\s]+@[^@\s]+\.[^@\s]+$' AND char_length(email) <= 254)
);
COMMENT ON TABLE resource_downloads IS
    'Every download: by a member, or by a guest who left an email address. Members see their own.';
COMMENT ON COLUMN resource_downloads.user_id IS
    'The member; NULL for a guest, and once the member is deleted.';
COMMENT ON COLUMN resource_downloads.email IS
    'The address that the person left. download_resource stores a guest''s in lower case, and none for a member.';
COMMENT ON COLUMN resource_downloads.ip_address IS
    'The IP address of the request, from request_address(). It is erased when the member''s account is deleted.';
COMMENT ON COLUMN resource_downloads.user_agent IS
    'The request''s header user-agent; erased with the member.';
SELECT community_core.create_value_rules('resource_downloads', '{"email": "email"}');
CREATE INDEX idx_resource_downloads_resource ON resource_downloads (resource_id);
CREATE INDEX idx_resource_downloads_user ON resource_downloads (user_id);
CREATE INDEX idx_resource_downloads_email ON resource_downloads (email, downloaded_at);
CREATE INDEX idx_resource_downloads_date ON resource_downloads (downloaded_at DESC);
CREATE INDEX resource_downloads_ip_address_idx ON resource_downloads (ip_address, downloaded_at)
    WHERE user_id IS NULL;

CREATE POLICY resource_downloads_select_own ON resource_downloads
    FOR SELECT TO authenticated USING (user_id = (SELECT @private@.caller_id()));

SELECT community_core.create_rollup('community_resources', 'download_count', 'count(*)', 'resource_downloads',
    child_key => '{resource_id}', parent_key => '{id}');

-- When an account is deleted, the foreign key only sets user_id to NULL. This erases the other
-- columns that identify the person.
CREATE OR REPLACE FUNCTION forget_downloader() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    NEW.email := NULL;
    NEW.ip_address := NULL;
    NEW.user_agent := NULL;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION forget_downloader() IS
    'Trigger: erases the addresses and the browser from the downloads of a deleted member. The downloads stay.';
CREATE OR REPLACE TRIGGER resource_downloads_forget_downloader
    BEFORE UPDATE OF user_id ON resource_downloads
    FOR EACH ROW WHEN (OLD.user_id IS NOT NULL AND NEW.user_id IS NULL)
    EXECUTE FUNCTION forget_downloader();

-- PostgREST passes the request's headers as JSON in a setting, which any client of SQL can set to
-- anything. A download must not fail for that, hence OTHERS.
CREATE OR REPLACE FUNCTION request_headers() RETURNS jsonb
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN coalesce(nullif(pg_catalog.current_setting('request.headers', true), '')::jsonb, '{}');
EXCEPTION WHEN out_of_memory THEN RAISE;
          WHEN OTHERS THEN RETURN '{}';
END;
$$;
COMMENT ON FUNCTION request_headers() IS
    'The headers of the request (setting request.headers); an empty object where there are none or they are malformed. Stable.';

-- The address of the connection is no substitute for the header. It is that of the API server, so
-- all guests would share one limit.
CREATE OR REPLACE FUNCTION request_address() RETURNS inet
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN @private@.forwarded_address('x-forwarded-for')::inet;
EXCEPTION WHEN invalid_text_representation THEN
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION request_address() IS
    'Returns the network address of the request: the entry in x-forwarded-for that the outermost of community_core.trusted_proxies wrote, or NULL. Stable.';

-- Advisory locks serialize the downloads of guests with the same e-mail or IP address, so that each
-- counts the earlier ones. The keys for e-mail addresses are odd and are locked first, and those
-- for IP addresses are even. So two guests cannot deadlock.
CREATE OR REPLACE FUNCTION limit_guest(email text, address inet) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    family CONSTANT integer := pg_catalog.hashtext($name$@schema@.resource_downloads$name$);
    since  CONSTANT timestamptz := pg_catalog.now() - interval '24 hours';
    -- A household or a phone has 64 bits of IPv6 to itself.
    net    CONSTANT cidr := pg_catalog.network(pg_catalog.set_masklen(
               address, CASE pg_catalog.family(address) WHEN 4 THEN 32 ELSE 64 END));
BEGIN
    -- Its snapshot does not show who was let through while it waited; SERIALIZABLE would find out.
    IF pg_catalog.current_setting('transaction_isolation') = 'repeatable read' THEN
        RAISE EXCEPTION 'guests cannot be counted under REPEATABLE READ'
            USING ERRCODE = 'raise_exception', HINT = 'Use READ COMMITTED or SERIALIZABLE.';
    END IF;
    PERFORM pg_catalog.pg_advisory_xact_lock(family, pg_catalog.hashtext(limit_guest.email) | 1);
    IF (SELECT count(*) FROM @schema@.resource_downloads d
        WHERE lower(d.email) = limit_guest.email AND d.downloaded_at > since)
       >= community_core.forum_setting('downloads_per_email') THEN
        RAISE EXCEPTION 'too many downloads for % within 24 hours', limit_guest.email
            USING ERRCODE = 'raise_exception', HINT = 'Sign in, or try again tomorrow.';
    ELSIF net IS NULL THEN
        RETURN;
    END IF;
    PERFORM pg_catalog.pg_advisory_xact_lock(family, pg_catalog.hashtext(net::text) & -2);
    IF (SELECT count(*) FROM @schema@.resource_downloads d
        WHERE d.user_id IS NULL AND d.ip_address <<= net AND d.downloaded_at > since)
       >= community_core.forum_setting('downloads_per_address') THEN
        RAISE EXCEPTION 'too many downloads from % within 24 hours', net
            USING ERRCODE = 'raise_exception', HINT = 'Sign in, or try again tomorrow.';
    END IF;
END;
$$;
COMMENT ON FUNCTION limit_guest(text, inet) IS
    'Raises P0001 when this email, or this address (an IPv6 /64 counts as one), has had its downloads of the last 24 hours: community_core.downloads_per_email and community_core.downloads_per_address. For download_resource.';

CREATE OR REPLACE FUNCTION @private@.record_download(resource_id uuid, email text,
    reads_resource boolean, reads_file boolean) RETURNS text
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    member   CONSTANT uuid := @private@.caller_id();
    guest    CONSTANT text := CASE WHEN member IS NULL THEN pg_catalog.lower(coalesce(community_core.clean_value('email', email), email)) END;
    address  CONSTANT inet := @schema@.request_address();
    resource @schema@.community_resources;
    file     text;
    failed   text;
BEGIN
    SELECT r.* INTO resource FROM @schema@.community_resources r
    WHERE r.id = record_download.resource_id AND r.deleted_at IS NULL AND r.published_at <= pg_catalog.now();
    IF NOT FOUND OR NOT reads_resource THEN
        RAISE EXCEPTION 'there is no resource %', coalesce(record_download.resource_id::text, 'NULL')
            USING ERRCODE = 'foreign_key_violation', HINT = 'Choose one of resource_catalog.';
    ELSIF resource.access = 'member-only' AND member IS NULL THEN
        RAISE EXCEPTION 'resource "%" is for members', resource.title
            USING ERRCODE = 'insufficient_privilege', HINT = 'Sign in to download it.';
    END IF;
    SELECT r.file_url INTO file FROM @schema@.resource_files r WHERE r.resource_id = resource.id;
    IF file IS NULL THEN
        RAISE EXCEPTION 'resource "%" has no file', resource.title
            USING ERRCODE = 'check_violation', HINT = 'Ask staff to set file_url of the resource.';
    ELSIF member IS NOT NULL AND NOT reads_file THEN
        RAISE EXCEPTION 'you may not read the file of resource "%"', resource.title
            USING ERRCODE = 'insufficient_privilege', HINT = 'Ask staff for access to it.';
    ELSIF member IS NULL AND guest IS NULL THEN
        RAISE EXCEPTION 'a guest downloads for an email address'
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Give an email address, or sign in.';
    END IF;
    -- Serializes the downloads of one person, so that two simultaneous clicks count once.
    PERFORM pg_catalog.pg_advisory_xact_lock(pg_catalog.hashtext($name$@schema@.resource_downloads$name$),
                                             pg_catalog.hashtext(coalesce(member::text, guest)) | 1);
    IF EXISTS (SELECT FROM @schema@.resource_downloads d
               -- Not by =, so that the person's downloads are read, and not all of a popular resource.
               WHERE d.resource_id IS NOT DISTINCT FROM resource.id AND (d.user_id = member OR lower(d.email) = guest)
                 AND d.downloaded_at > pg_catalog.now() - interval '24 hours') THEN
        RETURN file;
    ELSIF member IS NULL THEN
        PERFORM @schema@.limit_guest(guest, address);
    END IF;
    BEGIN
        INSERT INTO @schema@.resource_downloads (resource_id, user_id, email, ip_address, user_agent)
        VALUES (resource.id, member, guest, address,
                pg_catalog.left(@schema@.request_headers() ->> 'user-agent', 500));
    EXCEPTION WHEN check_violation THEN
        GET STACKED DIAGNOSTICS failed = CONSTRAINT_NAME;
        IF failed NOT LIKE '%email%' THEN
            @raise_without_row@;
        END IF;
        RAISE EXCEPTION '% is no email address', pg_catalog.quote_literal(pg_catalog.left(guest, 254))
            USING ERRCODE = 'invalid_parameter_value', HINT = 'Give an address like ada@example.org, or sign in.';
    END;
    RETURN file;
END;
$$;
COMMENT ON FUNCTION @private@.record_download(uuid, text, boolean, boolean) IS
    'Internal. Does the work of download_resource, which tells it whether the policies show the resource and its file. Volatile.';
GRANT EXECUTE ON FUNCTION @private@.record_download(uuid, text, boolean, boolean)
    TO anon, authenticated, service_role;

-- The two EXISTS subqueries run as the caller, so row-level security decides what the caller may
-- download. BEGIN ATOMIC resolves record_download when the function is created, because callers
-- have no USAGE on the private schema.
CREATE OR REPLACE FUNCTION download_resource(resource_id uuid, email text DEFAULT NULL) RETURNS text
LANGUAGE sql SET search_path = pg_catalog, pg_temp
BEGIN ATOMIC
    SELECT @private@.record_download(download_resource.resource_id, download_resource.email,
        EXISTS (SELECT FROM community_resources r WHERE r.id = download_resource.resource_id),
        EXISTS (SELECT FROM resource_files f WHERE f.resource_id = download_resource.resource_id));
END;
COMMENT ON FUNCTION download_resource(uuid, text) IS
$$Records a download, and returns the address of the file.

One person's downloads of a resource count once in 24 hours.
Arguments:
- resource_id: The resource.
- email: A guest's e-mail address. It is ignored if the caller is signed in.
Errors:
- 22023: A guest passed no valid e-mail address.
- 23503: The resource does not exist, is not published, or is hidden by a policy.
- 23514: The resource has no file.
- 42501: The resource is for members only and no member is signed in, even if the service calls. Or a policy hides its file from the member.
- P0001: A guest has reached the limit of downloads, or calls under REPEATABLE READ.
Example:
-- As a guest:
SELECT download_resource(:'resource', 'grace@example.org');$$;
GRANT EXECUTE ON FUNCTION download_resource(uuid, text) TO anon, authenticated, service_role;
