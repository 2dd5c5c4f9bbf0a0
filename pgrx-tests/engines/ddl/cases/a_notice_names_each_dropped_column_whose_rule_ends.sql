-- modules: none
-- slow
CREATE TABLE members (id bigint PRIMARY KEY, is_admin boolean DEFAULT false, email text, secret text, score int DEFAULT 0, note text);
CREATE TABLE letters (sender_id bigint REFERENCES members, address text);
SELECT community_core.protect_columns('members', server => '{is_admin,score}');
SELECT community_core.create_value_rules('members', '{"email": "email"}');
SELECT community_core.audit_changes('members', exclude => '{secret}');
SELECT community_core.declare_people('members');
SELECT community_core.declare_personal_data('letters', 'sender_id', exclude => '{address}');
\setenv PGOPTIONS

\set said `psql -Xqc 'ALTER TABLE letters DROP address' 2>&1`
SELECT test.equal(:'said'::text, '', 'an exclusion outlasts its column');
SELECT community_core.declare_personal_data('members', 'id', covers => '{note}');
\set said `psql -Xqc 'ALTER TABLE members DROP note' -c 'ALTER TABLE members ADD note text' 2>&1`
SELECT test.holds(:'said' ~ 'NOTICE: +column "note" of public.members leaves the personal data.* create call again', :'said');

\set said `psql -Xqc 'ALTER TABLE members DROP note' -c 'ALTER TABLE members DROP score; ALTER TABLE members ADD score int' 2>&1`
SELECT test.equal(:'said'::text, '', 'a column without a rule, and one that returns in the same transaction');
\set said `psql -Xqc 'ALTER TABLE members DROP secret, DROP is_admin, DROP email' 2>&1`
SELECT test.holds(:'said' !~ 'recording|audit|protection|value rules', 'these features remember the names: ' || :'said');
