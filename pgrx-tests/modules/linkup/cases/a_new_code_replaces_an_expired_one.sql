-- modules: linkup
-- The server inserts one-time codes itself, instead of calling start_otp.
\ir ../../../support/consequences/linkup.sql
SELECT test.be('service_role');
INSERT INTO otp_sessions (id, user_id, otp_hash, expires_at) SELECT test.id(n), test.id(n), repeat('a', 20), now() FROM generate_series(1, 2) n;
INSERT INTO otp_sessions (id, user_id, otp_hash, expires_at) VALUES (test.id(2), test.id(2), repeat('a', 20), now())
ON CONFLICT (id) DO UPDATE SET attempts = 3;
SELECT test.equal(attempts, 3, 'an upsert finds the expired code') FROM otp_sessions WHERE id = test.id(2);

\set insert 'INSERT INTO otp_sessions (user_id, otp_hash, expires_at) VALUES (test.id(1), repeat(''b'', 20), now() + ''10 minutes'')'
:insert;
SELECT test.fails(:'insert', '23505', 'otp_one_active_per_user');
SELECT test.holds(verify_otp(test.id(1), repeat('b', 20)));
SELECT test.equal(count(*), 2, 'codes of both users') FROM otp_sessions;
