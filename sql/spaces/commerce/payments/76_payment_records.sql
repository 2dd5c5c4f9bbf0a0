-- Long-term care of payment records: encryption under new keys, and the audit log.

CREATE TABLE key_rotations (
    table_name   text        NOT NULL,
    key_version  int         NOT NULL,
    resume_token uuid,
    rows         bigint      NOT NULL DEFAULT 0,
    started_at   timestamptz NOT NULL DEFAULT now(),
    updated_at   timestamptz NOT NULL DEFAULT now(),
    finished_at  timestamptz,
    CONSTRAINT key_rotations_pkey PRIMARY KEY (table_name, key_version),
    CONSTRAINT key_rotations_table_name_check
        CHECK (table_name IN ('payment_methods', 'payout_accounts')),
    CONSTRAINT key_rotations_key_version_check CHECK (key_version > 1),
    CONSTRAINT key_rotations_rows_check CHECK (rows >= 0)
);
COMMENT ON TABLE key_rotations IS
    'The progress of encrypting a table under a new key, by rotate_keys and store_rotated. The keys are never in the database.';
COMMENT ON COLUMN key_rotations.resume_token IS
    'The id after which the next chunk begins; NULL: at the beginning.';
COMMENT ON COLUMN key_rotations.rows IS 'The number of rows that were encrypted again.';
COMMENT ON COLUMN key_rotations.finished_at IS
    'The time at which the last row under an older key was encrypted again.';

CREATE OR REPLACE FUNCTION rotate_keys(table_name text, new_version int, how_many int DEFAULT 500)
RETURNS TABLE (id uuid, key_version int, pii_ciphertext bytea, pii_iv bytea, pii_tag bytea)
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    chunk CONSTANT text := pg_catalog.format(
        'SELECT t.id, t.key_version, t.pii_ciphertext, t.pii_iv, t.pii_tag FROM %s.%I t
         WHERE t.pii_ciphertext IS NOT NULL AND t.key_version < $1 AND ($2 IS NULL OR t.id > $2)
         ORDER BY t.id LIMIT $3 FOR NO KEY UPDATE SKIP LOCKED', '@schema@', rotate_keys.table_name);
    token uuid;
    last  uuid;
    more  boolean;
BEGIN
    INSERT INTO @schema@.key_rotations AS k (table_name, key_version)
    VALUES (rotate_keys.table_name, rotate_keys.new_version) ON CONFLICT ON CONSTRAINT key_rotations_pkey DO NOTHING;
    SELECT k.resume_token INTO token FROM @schema@.key_rotations k
    WHERE k.table_name = rotate_keys.table_name AND k.key_version = rotate_keys.new_version FOR NO KEY UPDATE;
    LOOP
        FOR id, key_version, pii_ciphertext, pii_iv, pii_tag IN EXECUTE chunk USING new_version, token, how_many LOOP
            last := rotate_keys.id;
            RETURN NEXT;
        END LOOP;
        -- At the end once more from the beginning, for what a worker that died has left behind.
        EXIT WHEN last IS NOT NULL OR token IS NULL;
        token := NULL;
    END LOOP;
    EXECUTE pg_catalog.format('SELECT EXISTS (SELECT FROM %s.%I t WHERE t.pii_ciphertext IS NOT NULL AND t.key_version < $1)',
                              '@schema@', rotate_keys.table_name) INTO more USING new_version;
    UPDATE @schema@.key_rotations k
    SET resume_token = last, finished_at = CASE WHEN NOT more THEN coalesce(k.finished_at, now()) END
    WHERE k.table_name = rotate_keys.table_name AND k.key_version = rotate_keys.new_version;
END;
$$;
COMMENT ON FUNCTION rotate_keys(text, int, int) IS
$$Returns the next rows that are encrypted under an older key, for a worker to encrypt again and pass to `store_rotated`.

`key_rotations` stores the position, so several workers get different rows, and any worker can continue for one that stopped. An empty
result means that only rows locked by other transactions can be left.
Arguments:
- table_name: `payment_methods` or `payout_accounts`.
- new_version: The version of the new key, at least 2.
- how_many: The most rows to return.
Errors:
- 2201W: `how_many` is negative.
- 23514: The table has another name, or `new_version` is less than 2.
Example:
-- As the service:
SELECT key_version, pii_ciphertext, pii_iv, pii_tag FROM rotate_keys('payment_methods', 2);$$;

CREATE OR REPLACE FUNCTION store_rotated(
    table_name text, new_version int, ids uuid[], old_ivs bytea[], ciphertexts bytea[], ivs bytea[],
    tags bytea[])
RETURNS bigint
LANGUAGE plpgsql SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    stored bigint;
BEGIN
    IF NOT EXISTS (SELECT FROM @schema@.key_rotations k
                   WHERE k.table_name = store_rotated.table_name AND k.key_version = new_version) THEN
        RAISE EXCEPTION '% is not being encrypted under key %', store_rotated.table_name, new_version
            USING ERRCODE = 'check_violation', HINT = 'Return the rows that rotate_keys returned.';
    ELSIF EXISTS (SELECT FROM unnest(ids, old_ivs, ciphertexts, ivs, tags) AS r (id, old_iv, ciphertext, iv, tag)
                  WHERE pg_catalog.num_nulls(r.id, r.old_iv, r.ciphertext, r.iv, r.tag) > 0 OR r.iv = r.old_iv) THEN
        RAISE EXCEPTION 'a row of % is given back incomplete or under its old initialization vector', store_rotated.table_name
            USING ERRCODE = 'invalid_parameter_value',
                  HINT = 'Give for each id the old vector, and a new ciphertext, vector and tag.';
    END IF;
    -- The old vector is what the row was read with: one that was written since then is not overwritten.
    EXECUTE pg_catalog.format(
        'UPDATE %s.%I t SET key_version = $1, pii_ciphertext = r.ciphertext, pii_iv = r.iv, pii_tag = r.tag
         FROM unnest($2, $3, $4, $5, $6) AS r (id, old_iv, ciphertext, iv, tag)
         WHERE t.id = r.id AND t.pii_iv = r.old_iv AND t.key_version < $1', '@schema@', store_rotated.table_name)
    USING new_version, ids, old_ivs, ciphertexts, ivs, tags;
    GET DIAGNOSTICS stored = ROW_COUNT;
    UPDATE @schema@.key_rotations k SET rows = k.rows + stored
    WHERE k.table_name = store_rotated.table_name AND k.key_version = new_version;
    RETURN stored;
END;
$$;
COMMENT ON FUNCTION store_rotated(text, int, uuid[], bytea[], bytea[], bytea[], bytea[]) IS
$$Stores rows that the application has encrypted under a new key, and returns their number.

A row that has changed since `rotate_keys` returned it stays as it is.
Arguments:
- table_name: `payment_methods` or `payout_accounts`.
- new_version: The version of the new key, at least 2.
- ids, old_ivs: The `id` and `pii_iv` of each row, as `rotate_keys` returned them.
- ciphertexts, ivs, tags: The new values, in the same order.
Errors:
- 22023: A value is missing, or a row keeps its old initialization vector.
- 23514: `rotate_keys` has not begun this rotation.
Example:
-- As the service:
SELECT store_rotated('payment_methods', 2, ARRAY[id], ARRAY[pii_iv], ARRAY['\x0a'::bytea], ARRAY['\x0b'::bytea], ARRAY['\x0c'::bytea])
FROM rotate_keys('payment_methods', 2);$$;

CREATE OR REPLACE FUNCTION key_versions(at timestamptz DEFAULT now())
RETURNS TABLE (table_name text, key_version int, rows bigint, oldest timestamptz, due boolean)
LANGUAGE sql STABLE SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $$
    SELECT e.table_name, e.key_version, pg_catalog.count(*), pg_catalog.min(e.encrypted_at),
           pg_catalog.min(e.encrypted_at) <= at - '1 year'::interval
    FROM (SELECT 'payment_methods' AS table_name, m.key_version, m.encrypted_at FROM @schema@.payment_methods m
          WHERE m.pii_ciphertext IS NOT NULL
          UNION ALL
          SELECT 'payout_accounts', a.key_version, a.encrypted_at FROM @schema@.payout_accounts a
          WHERE a.pii_ciphertext IS NOT NULL) AS e
    GROUP BY e.table_name, e.key_version ORDER BY e.table_name, e.key_version;
$$;
COMMENT ON FUNCTION key_versions(timestamptz) IS
$$Returns the number of encrypted rows for each table and key, with the time of the oldest.

`due` is true once the oldest row is a year old, and a new key is needed.
Arguments:
- at: The time that counts as the present.
Errors: None.
Example:
-- As the service:
SELECT table_name, key_version, rows, due FROM key_versions();$$;
GRANT EXECUTE ON FUNCTION rotate_keys(text, int, int), key_versions(timestamptz),
    store_rotated(text, int, uuid[], bytea[], bytea[], bytea[], bytea[]) TO service_role;

-- Logs the actions of staff on payment tables, without personal data and without the provider's
-- account ids.
CREATE OR REPLACE TRIGGER payout_accounts_record_staff_action
    AFTER INSERT OR UPDATE OR DELETE ON payout_accounts FOR EACH ROW
    EXECUTE FUNCTION record_staff_action(
        'payout_account', 'external_account_id', 'kyc_metadata', 'pii_ciphertext', 'pii_iv',
        'pii_tag', 'key_version', 'encrypted_at');
CREATE OR REPLACE TRIGGER payout_jobs_record_entry
    AFTER INSERT OR DELETE ON payout_jobs FOR EACH ROW
    EXECUTE FUNCTION record_staff_action('payout');
-- A worker's claims are no staff actions.
CREATE OR REPLACE TRIGGER payout_jobs_record_end
    AFTER UPDATE OF status ON payout_jobs FOR EACH ROW
    WHEN (OLD.status <> NEW.status AND (OLD.status = 'dead' OR NEW.status IN ('paid', 'dead')))
    EXECUTE FUNCTION record_staff_action('payout');
CREATE OR REPLACE TRIGGER payout_jobs_record_move
    AFTER UPDATE OF payout_account_id ON payout_jobs FOR EACH ROW
    WHEN (OLD.payout_account_id <> NEW.payout_account_id)
    EXECUTE FUNCTION record_staff_action('payout');
CREATE OR REPLACE TRIGGER donations_record_refund
    AFTER INSERT ON donations FOR EACH ROW WHEN (NEW.refund_of IS NOT NULL)
    EXECUTE FUNCTION record_staff_action(
        'refund', 'profile_id', 'external_id', 'receipt_url', 'idempotency_key', 'provider_key');
CREATE OR REPLACE TRIGGER donations_record_revision
    AFTER UPDATE OF status ON donations FOR EACH ROW
    WHEN (OLD.status NOT IN ('pending', NEW.status))
    EXECUTE FUNCTION record_staff_action('donation', 'profile_id', 'external_id', 'receipt_url',
                                         'failure', 'provider_key');
CREATE OR REPLACE TRIGGER bounties_record_dispute
    AFTER UPDATE OF dispute_status ON bounties FOR EACH ROW
    WHEN (OLD.dispute_status <> NEW.dispute_status)
    EXECUTE FUNCTION record_staff_action('bounty');
