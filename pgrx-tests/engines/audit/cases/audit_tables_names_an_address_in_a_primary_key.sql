-- modules: none
-- audit_tables finds three tables, whose primary keys contain an email address, a phone number and
-- only the id of an email.
CREATE TABLE invitations (team int, "inviteeEmail" text, PRIMARY KEY (team, "inviteeEmail"));
CREATE TABLE numbers (phone_number text PRIMARY KEY);
CREATE TABLE opens (email_id text PRIMARY KEY, email text);
SELECT test.equal(array_agg(note ORDER BY table_name), ARRAY[
    'no erasure removes inviteeEmail from the log, because it is in the primary key',
    'no erasure removes phone_number from the log, because it is in the primary key', NULL])
FROM community_core.audit_tables();
