-- modules: none
-- The table members has a password hash and an invited_by column. That column is answered with 'own',
-- and a member who invited another is exported.
CREATE TABLE members (id bigint PRIMARY KEY, "passwordHash" text, invited_by bigint REFERENCES members);
INSERT INTO members VALUES (1, 'first', NULL), (2, 'second', 1);
\set said `PGOPTIONS= psql -qXAt -c "SELECT FROM community_core.declare_people('members')" 2>&1`
SELECT test.holds(:'said' !~ 'declare_', :'said');
SELECT test.holds(detail ~ 'invited_by', detail) FROM community_core.status() WHERE check_name = 'personal_data_left_out';
SELECT community_core.declare_rows('members', 'invited_by', 'own');
SELECT test.equal(count(*), 2, 'rows exported'), test.holds(NOT bool_or(data ? 'passwordHash')) FROM community_core.export_person_of('members', '1');

-- An `exclude` that names other columns does not reveal the secret.
SELECT community_core.declare_personal_data('members', 'id', exclude => '{invited_by}');
SELECT test.equal(data, '{"id": 2}') FROM community_core.export_person_of('members', '2');
