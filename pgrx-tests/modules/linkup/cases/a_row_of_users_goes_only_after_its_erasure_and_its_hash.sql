-- modules: linkup
-- slow
-- User 6 is erased with various safety records. The server then deletes the row, or registers the number again.
\ir ../../../support/consequences/linkup.sql
\set erase 'SELECT test.be(6); SELECT delete_user(test.id(6)); SELECT test.be(''service_role''); '
\set remove 'DELETE FROM users WHERE id = test.id(6)'
\set return 'UPDATE users SET phone_hash = phone_hash(''+12025550106'', ''pepper'') WHERE id = test.id(5)'
\set suspend 'UPDATE users SET state = ''suspended'' WHERE id = test.id(6); '
\set report 'INSERT INTO safety_reports (reporter_user_id, reported_user_id, report_type) VALUES (test.id(1), test.id(6), ''rude''); '

INSERT INTO test.things VALUES ('rows', 'SELECT count(*) FROM users');
INSERT INTO test.causes VALUES
    (:'remove', '23001'),
    ('UPDATE users SET deleted_at = now(); ' || :'remove', '23001'),
    (:'erase' || :'remove', '5'),
    ($$SELECT community_core.set_option('admin_audit_log', 'hold', 'Inquiry'); $$ || :'erase' || :'remove', '5'),
    (:'erase' || :'return', '6'),
    (:'suspend' || :'erase' || :'return', '23505'),
    (:'suspend' || $$UPDATE users SET state = 'deleted' WHERE id = test.id(6); $$ || :'return', '23505'),
    (:'suspend' || $$UPDATE users SET state = 'active'; $$ || :'erase' || :'return', '6'),
    (:'suspend' || :'erase' || :'remove', '23001'),
    (:'report' || :'erase' || :'return', '23505'),
    (:'report' || $$UPDATE safety_reports SET status = 'resolved'; $$ || :'erase' || :'return', '6'),
    (:'report' || :'erase' || $$SELECT test.be('none'); UPDATE users SET deleted_at = now() - interval '13 months' WHERE id = test.id(6);
        SELECT community_core.apply_retention_batch('users', 'anonymize_deleted_at', 9, now(), gen_random_uuid()); $$ || :'remove', '5');
CALL test.check_causes();

SELECT test.be('service_role');
SELECT test.fails(:'remove', '23001', format($$Call linkup.delete_user\('%s'\) first$$, test.id(6)));

-- User 1 has initiated a LinkUp.
SELECT delete_user(test.id(1));
\set unlink 'DELETE FROM linkup.linkups WHERE initiator_user_id = ''00000000-0000-4000-8000-000000000001'''
SELECT test.fails('DELETE FROM users WHERE id = test.id(1)', '23503', :'unlink' || '$');
:unlink;
DELETE FROM users WHERE id = test.id(1);
SELECT test.equal(count(*), 5, 'users') FROM users;
