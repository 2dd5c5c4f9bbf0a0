-- modules: spaces
-- slow
INSERT INTO auth.users (id) VALUES (test.id(1));
INSERT INTO spaces.payment_methods (profile_id, provider, external_id, pii_ciphertext, pii_iv, pii_tag)
VALUES (test.id(1), 'stripe', 'pm_1', '\x01', '\x02', '\x03');
CREATE VIEW test.named AS SELECT * FROM community_core.status() WHERE check_name = 'encryption_key';
SET session_replication_role = replica;
UPDATE spaces.payment_methods SET encrypted_at = now() - interval '364 days';
SELECT test.equal(count(*), 0) FROM test.named;
UPDATE spaces.payment_methods SET encrypted_at = now() - interval '367 days';
RESET session_replication_role;

SELECT hint, test.equal(level || ' ' || object, 'warn spaces.payment_methods'), test.holds(detail ~ 'key 1 ') FROM test.named \gset
:hint;
SELECT format($$SELECT spaces.store_rotated('payment_methods', 2, ARRAY[id], ARRAY[pii_iv], '{a}', '{b}', '{c}') FROM (%s) AS due$$,
              substring(:'hint' FROM '/\*(.*)\*/')) \gexec
SELECT test.equal(count(*), 0) FROM test.named;
