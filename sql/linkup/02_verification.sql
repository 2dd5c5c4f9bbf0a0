-- One-time codes, which verify phone numbers.

CREATE TABLE otp_sessions (
    id          uuid        NOT NULL DEFAULT gen_random_uuid(),
    user_id     uuid        NOT NULL,
    otp_hash    text        NOT NULL,
    expires_at  timestamptz NOT NULL,
    verified_at timestamptz,
    attempts    int         NOT NULL DEFAULT 0,
    created_at  timestamptz NOT NULL DEFAULT now(),
    updated_at  timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT otp_sessions_pkey PRIMARY KEY (id),
    CONSTRAINT otp_sessions_user_id_fkey
        FOREIGN KEY (user_id) REFERENCES users (id) ON DELETE CASCADE,
    CONSTRAINT otp_sessions_otp_hash_check CHECK (char_length(otp_hash) BETWEEN 20 AND 500),
    CONSTRAINT otp_sessions_attempts_check CHECK (attempts >= 0)
);
COMMENT ON TABLE otp_sessions IS
    'One-time codes sent by SMS. Only a hash of each code is stored, and a value under 20 characters is rejected as unhashed. A user has at most one open code. A new code replaces one that has expired.';
-- An adopted table's constraint of this name allows several open codes.
ALTER TABLE otp_sessions DROP CONSTRAINT IF EXISTS otp_one_active_per_user;
CREATE UNIQUE INDEX otp_one_active_per_user ON otp_sessions (user_id) WHERE verified_at IS NULL;
CREATE INDEX otp_sessions_user_idx ON otp_sessions (user_id);
CREATE INDEX otp_sessions_expires_idx ON otp_sessions (expires_at);

CREATE OR REPLACE FUNCTION @private@.replace_expired_code() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- An upsert by id must still find its row.
    DELETE FROM @schema@.otp_sessions o
    WHERE o.user_id = NEW.user_id AND o.verified_at IS NULL AND o.expires_at <= clock_timestamp() AND o.id <> NEW.id;
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION @private@.replace_expired_code() IS
    'Internal. Trigger: deletes a user''s expired code, which would conflict with the new one in otp_one_active_per_user.';
CREATE OR REPLACE TRIGGER otp_sessions_replace_expired BEFORE INSERT ON otp_sessions
    FOR EACH ROW WHEN (NEW.verified_at IS NULL) EXECUTE FUNCTION @private@.replace_expired_code();

CREATE OR REPLACE FUNCTION start_otp(user_id uuid, otp_hash text, expires_at timestamptz)
RETURNS uuid
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
#variable_conflict use_column
DECLARE
    session uuid;
BEGIN
    INSERT INTO @schema@.otp_sessions AS o (user_id, otp_hash, expires_at)
    SELECT u.id, start_otp.otp_hash, start_otp.expires_at FROM @schema@.users u
    WHERE u.id = start_otp.user_id AND u.deleted_at IS NULL
    ON CONFLICT (user_id) WHERE verified_at IS NULL DO UPDATE
    SET otp_hash = excluded.otp_hash, expires_at = excluded.expires_at, attempts = 0
    RETURNING o.id INTO session;
    IF session IS NULL THEN
        RAISE EXCEPTION 'there is no user %', start_otp.user_id
            USING ERRCODE = 'foreign_key_violation', HINT = 'Give the id of a user who is not deleted.';
    END IF;
    RETURN session;
END;
$$;
COMMENT ON FUNCTION start_otp(uuid, text, timestamptz) IS
$$Stores a user's one-time code, and returns the id of its row in `otp_sessions`.

It replaces the user's open code.
Arguments:
- user_id: The user, by the id in `users`.
- otp_hash: A hash of the code in any format, of 20 to 500 characters.
- expires_at: The time at which the code expires.
Errors:
- 23503: The user does not exist, or is deleted.
- 23514: `otp_hash` is too short to be a hash, or too long.
Example:
-- As the service:
SELECT start_otp(:'ada', encode(sha256('123456'), 'hex'), now() + interval '10 minutes') IS NOT NULL AS started;$$;
GRANT EXECUTE ON FUNCTION start_otp(uuid, text, timestamptz) TO service_role;

CREATE OR REPLACE FUNCTION verify_otp(user_id uuid, otp_hash text) RETURNS boolean
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    session    uuid;
    right_code boolean;
BEGIN
    PERFORM @private@.require_confirmed_rows();
    -- One statement counts and decides, so that guesses made side by side are all counted.
    UPDATE @schema@.otp_sessions o
    SET attempts = o.attempts + 1,
        verified_at = CASE WHEN o.otp_hash = verify_otp.otp_hash THEN now() END
    FROM @schema@.users u
    WHERE o.user_id = verify_otp.user_id AND o.verified_at IS NULL AND o.expires_at > now()
      AND o.attempts < community_core.linkup_setting('otp_attempts')
      AND u.id = o.user_id AND u.deleted_at IS NULL
    RETURNING o.id, o.verified_at IS NOT NULL INTO session, right_code;
    IF right_code THEN
        BEGIN
            UPDATE @schema@.users u SET state = 'verified'
            WHERE u.id = verify_otp.user_id AND u.state = 'unverified';
        EXCEPTION WHEN check_violation THEN
            -- An error would take the counted attempt back. The rules themselves stay with the table.
            UPDATE @schema@.otp_sessions o SET verified_at = NULL WHERE o.id = session;
            right_code := false;
        END;
    END IF;
    RETURN coalesce(right_code, false);
END;
$$;
COMMENT ON FUNCTION verify_otp(uuid, text) IS
$$Checks a one-time code, and uses it up if it is right.

An unverified user then becomes verified. Each call counts as an attempt, up to the setting `linkup_otp_attempts`.
Arguments:
- user_id: The user, by the id in `users`.
- otp_hash: The hash of the code that the user typed, in the stored format and with the stored salt.
Returns: True for the user's open code. False for a wrong, expired or used code, after too many attempts, for a deleted or unknown user, and
for an unverified user who lacks a consent or the minimum age.
Errors:
- 55000: The owner has yet to confirm the rows of an adopted table.
Example:
-- As the service:
SELECT start_otp(:'ada', encode(sha256('123456'), 'hex'), now() + interval '10 minutes') \gset
SELECT verify_otp(:'ada', encode(sha256('123456'), 'hex'));$$;
GRANT EXECUTE ON FUNCTION verify_otp(uuid, text) TO service_role;
