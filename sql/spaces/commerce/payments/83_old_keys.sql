-- The check of status() for encryption keys that have been in use for more than a year.

CREATE INDEX payment_methods_encrypted_at_idx ON payment_methods (encrypted_at)
    WHERE encrypted_at IS NOT NULL;
CREATE INDEX payout_accounts_encrypted_at_idx ON payout_accounts (encrypted_at)
    WHERE encrypted_at IS NOT NULL;

-- The database never sees a key. A key is at least as old as the oldest row under it.
CREATE OR REPLACE FUNCTION check_old_keys()
RETURNS TABLE (object text, level text, value numeric, unit text, detail text, hint text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT $name$@schema@.$name$ || oldest.table_name, 'warn', extract(day FROM now() - oldest.encrypted_at), 'days',
           format('encryption key %s is more than a year old; encrypt its rows under a new key, and pass them to store_rotated',
                  oldest.key_version),
           format('SELECT * FROM %1$s.key_versions() /* SELECT * FROM %1$s.rotate_keys(%2$L, %3$s) */',
                  $name$@schema@$name$, oldest.table_name, oldest.key_version + 1::bigint)
    FROM ((SELECT 'payment_methods', m.key_version, m.encrypted_at FROM @schema@.payment_methods m
           WHERE m.encrypted_at <= now() - interval '1 year' ORDER BY m.encrypted_at LIMIT 1)
          UNION ALL
          (SELECT 'payout_accounts', a.key_version, a.encrypted_at FROM @schema@.payout_accounts a
           WHERE a.encrypted_at <= now() - interval '1 year' ORDER BY a.encrypted_at LIMIT 1)
    ) AS oldest (table_name, key_version, encrypted_at);
$$;
COMMENT ON FUNCTION check_old_keys() IS
    'Internal. Names the oldest encryption key of each table, if it is due. Stable. For community_core.status().';
