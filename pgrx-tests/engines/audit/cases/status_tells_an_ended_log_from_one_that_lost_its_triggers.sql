-- modules: none
-- Of two logs, one is ended with drop_audit_log. The other loses its triggers when the extension is
-- dropped with CASCADE and created again.
CREATE TABLE ended (id int PRIMARY KEY);
CREATE TABLE lost (id int PRIMARY KEY);
SELECT community_core.create_audit_log('ended'), community_core.create_audit_log('lost');
INSERT INTO ended VALUES (1);
INSERT INTO lost VALUES (1);
SELECT community_core.drop_audit_log('ended');
DROP EXTENSION community_core CASCADE;
CREATE EXTENSION community_core;
SELECT test.equal(string_agg(object, ' '), 'public.lost') FROM community_core.status() WHERE check_name = 'triggers_lost';
