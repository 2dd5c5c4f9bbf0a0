-- release: 0.2.0
-- slow
\set modules spaces
\ir ../../../support/fewer_modules.sql
SELECT id AS sanction FROM spaces.sanction(test.id(7), 'site_ban', 'Spam') \gset
SELECT test.be(8);
SELECT spaces.send_message(test.id(7), 'Still here');
SELECT test.be(7);
SELECT spaces.appeal_sanction(:'sanction', 'I was in hospital');
SELECT test.be('none');
-- The update removes the policies that deleted financial records.
SELECT count(*) AS policies FROM community_core.retention_policies() WHERE table_name !~ '[.](donations|payout_jobs|bounties)$' \gset
ALTER EXTENSION community_core UPDATE;
-- That table is new, and so empty.
SELECT test.equal(count(*), :policies) FROM community_core.retention_policies() p WHERE p::text !~ 'reported_payments';
SELECT test.equal(count(*), 0) FROM community_core.verify_module();

SELECT test.equal(count(*), 1) FROM spaces.audit_logs WHERE metadata::text ~ 'hospital';
DELETE FROM auth.users WHERE id = test.id(7);
SELECT test.equal(count(*), 0) FROM spaces.audit_logs WHERE metadata::text ~ 'hospital';
SELECT test.equal(count(*), 1) FROM spaces.direct_message_messages WHERE body = 'Still here';
SELECT test.equal(count(*), 0) FROM community_core.verify_audit();
