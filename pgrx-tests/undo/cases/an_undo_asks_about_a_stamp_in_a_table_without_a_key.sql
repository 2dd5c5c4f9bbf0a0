-- modules: none
-- A trigger stamps each new row of a link table, whose rows are deleted by mistake.
\ir ../reverting.sql
CREATE TABLE members (club int, person int, joined_at timestamptz, left_at timestamp, updated_at timestamptz);
INSERT INTO members VALUES (1, 1, '2020-01-01', '2021-01-01'), (1, 2, '2020-01-01', NULL), (1, 2, '2020-01-01', NULL);
CREATE FUNCTION stamp() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.joined_at := now(); RETURN NEW; END $$;
CREATE FUNCTION touch() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN NEW.updated_at := now(); RETURN NEW; END $$;
CREATE TRIGGER touch BEFORE INSERT ON members FOR EACH ROW EXECUTE FUNCTION touch();
SELECT audit_tables(tables => '{members}');
CALL mistake('0', 'DELETE FROM members');
SELECT test.equal(count(*), 3, 'exact rows') FROM revert_changes('members', context => '1', dry_run => true) WHERE confirm_with IS NULL;

CREATE TRIGGER stamp BEFORE INSERT ON members FOR EACH ROW EXECUTE FUNCTION stamp();
SELECT test.holds(detail ~ '^inexact public.members: column "joined_at"[^\n]*$', detail),
       replace(substring(hint FROM 'BEGIN;.*?COMMIT;'), '<the call>', revert('members')) AS hint
FROM refusal(revert('members')) \gset
\set said `psql -XAtq -c :'hint' 2>&1`
SELECT test.holds(:'said' !~ 'WARNING|ERROR', :'said'), test.equal(count(*), 3, 'restored dates') FROM members WHERE joined_at = '2020-01-01';
