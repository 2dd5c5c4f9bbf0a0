-- modules: none
-- The table members has a password hash and an invited_by column. The call that declare_people
-- suggests for that column is run, and a member who invited another is exported.
CREATE TABLE members (id bigint PRIMARY KEY, "passwordHash" text, invited_by bigint REFERENCES members);
INSERT INTO members VALUES (1, 'first', NULL), (2, 'second', 1);
\set call `PGOPTIONS= psql -qXAt -c "SELECT FROM community_core.declare_people('members')" 2>&1 | sed -n 's/^HINT:  To export them, call \(.*\)\.$/\1/p'`
SELECT :call;
SELECT test.equal(count(*), 2, 'rows exported'), test.holds(NOT bool_or(data ? 'passwordHash')) FROM community_core.export_person_of('members', '1');

-- An `exclude` that names other columns does not silence the warning.
\set said `psql -qXAt -c "SELECT community_core.declare_personal_data('members', 'id', exclude => '{invited_by}')" 2>&1`
SELECT test.holds(:'said' ~ 'look like secrets: passwordHash', :'said');

-- The notice says whose rows its call would reveal.
CREATE TABLE posts (id int PRIMARY KEY, body text, updated_by_id bigint REFERENCES members);
\set said `PGOPTIONS= psql -qXAt -c "SELECT FROM community_core.declare_people('members')" 2>&1`
SELECT test.holds(:'said' ~ '"updated_by_id"[^\n]*\nDETAIL: [^\n]*other people''s', :'said');
