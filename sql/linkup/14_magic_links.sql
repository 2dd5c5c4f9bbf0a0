-- Magic links, which sign a user in once.

CREATE TABLE magic_links (
    id          uuid        NOT NULL DEFAULT gen_random_uuid(),
    user_id     uuid        NOT NULL,
    token_hash  text        NOT NULL,
    purpose     text        NOT NULL,
    linkup_id   uuid,
    expires_at  timestamptz NOT NULL,
    consumed_at timestamptz,
    created_at  timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT magic_links_pkey PRIMARY KEY (id),
    CONSTRAINT magic_links_token_uniq UNIQUE (token_hash),
    CONSTRAINT magic_links_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE CASCADE,
    CONSTRAINT magic_links_linkup_id_fkey
        FOREIGN KEY (linkup_id) REFERENCES linkups (id) ON DELETE CASCADE,
    CONSTRAINT magic_links_token_hash_check CHECK (char_length(token_hash) BETWEEN 20 AND 500)
);
COMMENT ON TABLE magic_links IS 'Single-use sign-in links. Only the hash of the token is stored.';
CREATE INDEX magic_links_user_idx ON magic_links (user_id);
CREATE INDEX magic_links_expires_idx ON magic_links (expires_at);
CREATE INDEX magic_links_linkup_id_idx ON magic_links (linkup_id);

-- NULL raises no error, so that a client can save a row that it read before the sign-in.
CREATE OR REPLACE FUNCTION @private@.keep_consumed() RETURNS trigger
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    NEW.consumed_at := OLD.consumed_at;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION @private@.keep_consumed() IS
    'Internal. Trigger: a consumed link stays consumed, unless its row gets another token.';
CREATE OR REPLACE TRIGGER magic_links_keep_consumed BEFORE UPDATE ON magic_links
    FOR EACH ROW WHEN (NEW.consumed_at IS NULL AND NEW.token_hash = OLD.token_hash)
    EXECUTE FUNCTION @private@.keep_consumed();

CREATE OR REPLACE FUNCTION consume_magic_link(token_hash text, purpose text)
RETURNS TABLE (user_id uuid, linkup_id uuid)
LANGUAGE sql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT @private@.require_confirmed_rows();
    UPDATE @schema@.magic_links m SET consumed_at = now()
    FROM @schema@.users u
    WHERE m.token_hash = consume_magic_link.token_hash AND m.purpose = consume_magic_link.purpose
      AND m.consumed_at IS NULL AND m.expires_at > now()
      AND u.id = m.user_id AND u.state <> 'suspended' AND u.deleted_at IS NULL
    RETURNING m.user_id, m.linkup_id
$$;
COMMENT ON FUNCTION consume_magic_link(text, text) IS
$$Uses up a magic link, and returns its user and its LinkUp.

It returns no row if the link is unknown, used, expired or for another purpose, or if its user is suspended or deleted.
Arguments:
- token_hash: The hash of the link's token, as it was stored.
- purpose: The purpose with which the link was stored.
Errors:
- 55000: The owner has yet to confirm the rows of an adopted table.
Example:
-- As the service:
INSERT INTO magic_links (user_id, token_hash, purpose, expires_at)
VALUES (:'ada', encode(sha256('token'), 'hex'), 'dashboard', now() + interval '1 hour');
SELECT * FROM consume_magic_link(encode(sha256('token'), 'hex'), 'dashboard');$$;
GRANT EXECUTE ON FUNCTION consume_magic_link(text, text) TO service_role;
