-- release: 0.11.0
-- slow
-- Host 801, guest 802 and the invited 803 have upcoming LinkUps, but their consents were never
-- stored, and 803 is no longer active. User 804 lacks one too, and has only been to past meetings.
\set modules linkup
\ir ../../../support/only_modules.sql
\ir ../meetings.sql
SELECT test.plan(801, 802) AS locked, test.plan(801, 802) AS open \gset
SELECT lock_linkup(:'locked', 0), invite_user(:'open', test.id(803), 'third');
SET session_replication_role = replica;
UPDATE users SET terms_consent = false WHERE id BETWEEN test.id(801) AND test.id(804);
UPDATE users SET state = 'interviewing' WHERE id = test.id(803);
RESET session_replication_role;
RESET search_path;

SELECT test.fails('ALTER EXTENSION community_core UPDATE', '55000', ' 3 users .*really given.*: [-0-9]+801, [-0-9]+802, [-0-9]+803$');

-- After a restore, the extension is new and the module is not.
BEGIN;
UPDATE pg_extension SET extversion = community_core.library_version() WHERE extname = 'community_core';
SELECT test.holds(to_version = '0.11.0' AND error ~ 'really given.*803$', error) FROM community_core.migrate_modules() WHERE module = 'linkup';
SELECT test.fails($$SELECT community_core.install_module('linkup')$$, '55000', 'really given');
ROLLBACK;

-- The owner follows the hint.
UPDATE linkup.users SET terms_consent = true WHERE id IN (test.id(801), test.id(802));
SELECT linkup.remove_from_linkups(test.id(803));
ALTER EXTENSION community_core UPDATE;
SELECT linkup.expire_due();
SELECT test.equal(cardinality(linkup.present_user_ids(id)), 2, 'people at the meeting') FROM unnest(ARRAY[:'locked', :'open']::uuid[]) AS id;
