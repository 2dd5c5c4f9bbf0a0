-- A soft-deleted account consents to nothing. So it leaves the benchmarks, the directory and the
-- leaderboard at once.

-- A step of catch_up() that an earlier upgrade has stored can still call this by its name.
CREATE OR REPLACE FUNCTION @private@.is_closed(account_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN community_core.is_living_account(account_id) IS FALSE;
END;
$$;
COMMENT ON FUNCTION @private@.is_closed(uuid) IS
    'Internal. Checks whether an account is soft-deleted. Stable.';

-- A row lock on auth.users would require the UPDATE privilege, which the module's owner may lack.
-- All accounts share 256 keys, so that a bulk load cannot fill PostgreSQL's lock table.
CREATE OR REPLACE FUNCTION @private@.consent_lock_key(account_id uuid) RETURNS bigint
LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    RETURN hashtextextended('consent of an account', uuid_hash(account_id) & 255);
END;
$$;
COMMENT ON FUNCTION @private@.consent_lock_key(uuid) IS
    'Internal. Returns the advisory lock that serializes the soft deletion of an account and its new consents. Immutable.';

CREATE OR REPLACE FUNCTION withdraw_consents() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    PERFORM pg_advisory_xact_lock(@private@.consent_lock_key(NEW.id));
    UPDATE @schema@.consent_preferences c SET enabled = false WHERE c.user_id = NEW.id AND c.enabled;
    RETURN NULL;
END;
$$;
COMMENT ON FUNCTION withdraw_consents() IS
    'Trigger on auth.users: withdraws the consents of a soft-deleted account.';
-- The account is read as a document, because not every auth.users has the column deleted_at.
CREATE OR REPLACE TRIGGER "@schema:raw@_withdraw_consents" AFTER UPDATE ON auth.users
    FOR EACH ROW WHEN (to_jsonb(NEW) ->> 'deleted_at' IS NOT NULL)
    EXECUTE FUNCTION withdraw_consents();

-- A person's token can still be valid after the account is soft-deleted. The consent is then
-- disabled instead of rejected, so that an import that includes such accounts does not fail.
CREATE OR REPLACE FUNCTION @private@.withhold_consent() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
BEGIN
    -- If the consent was enabled already, withdraw_consents finds its row and waits for it.
    IF TG_OP = 'INSERT' OR NOT OLD.enabled OR OLD.user_id <> NEW.user_id THEN
        IF current_setting('transaction_isolation') <> 'read committed' AND has_any_column_privilege('auth.users', 'UPDATE') THEN
            -- Raises 40001 if the snapshot is too old to show a soft deletion.
            PERFORM FROM auth.users u WHERE u.id = NEW.user_id FOR SHARE;
        END IF;
        PERFORM pg_advisory_xact_lock_shared(@private@.consent_lock_key(NEW.user_id));
    END IF;
    NEW.enabled := NOT @private@.is_closed(NEW.user_id);
    RETURN NEW;
END;
$$;
COMMENT ON FUNCTION @private@.withhold_consent() IS
    'Internal. Trigger: stores the consent of a soft-deleted account as not enabled.';
CREATE OR REPLACE TRIGGER consent_preferences_withhold
    BEFORE INSERT OR UPDATE ON consent_preferences
    FOR EACH ROW WHEN (NEW.enabled) EXECUTE FUNCTION @private@.withhold_consent();
-- An adopted table can have enabled consents of soft-deleted accounts.
UPDATE consent_preferences c SET enabled = false WHERE c.enabled AND @private@.is_closed(c.user_id);
