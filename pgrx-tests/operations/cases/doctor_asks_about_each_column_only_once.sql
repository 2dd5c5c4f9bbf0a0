-- modules: none
-- slow
-- Random tables refer to patrons under various names, with and without foreign keys. Each line
-- gets a random answer. The primary key of `asked` rejects a second question on a column.
\ir ../../engines/person/lines.sql
\ir ../../engines/audit/warnings.sql
CREATE TABLE patrons (id bigint PRIMARY KEY);
CREATE TABLE pledges (id int PRIMARY KEY, patron bigint REFERENCES patrons, payee bigint REFERENCES patrons);
CREATE TABLE farewells (patron bigint PRIMARY KEY);
SELECT setseed(0.3);
CREATE FUNCTION pg_temp.any_of(VARIADIC items text[]) RETURNS text RETURN items[1 + floor(random() * cardinality(items))];
SELECT format('CREATE TABLE t%s (id int PRIMARY KEY, %s %s, %s)', n,
              pg_temp.any_of('patron', 'payee', 'patron_id', 'owner_id', 'created_by'),
              pg_temp.any_of('bigint', 'text', 'bigint REFERENCES patrons', 'bigint REFERENCES patrons ON DELETE SET NULL'),
              pg_temp.any_of('body text', 'api_token text', 'pledge int REFERENCES pledges', 'owner_type text'))
FROM generate_series(1, test.short_or_long(20, 150)) AS n \gexec
SELECT audit_tables();
SELECT declare_people('patrons');

SELECT test.holds(min(detail) ~ 'farewells.patron looks like', min(detail)) FROM test.warnings;
\set said `psql -qXAtc "SELECT community_core.declare_personal_data('farewells', 'patron')" 2>&1`
SELECT test.equal(:'said', '', 'the answer causes no warning');

CREATE TEMP TABLE asked (subject text PRIMARY KEY);
INSERT INTO asked VALUES ('public.farewells.patron');
DO $$
DECLARE
    line test.lines;
BEGIN
    FOR round IN 1..2 LOOP
        FOR line IN TABLE test.lines LOOP
            INSERT INTO asked VALUES (line.t || '.' || line.c);
            PERFORM declare_rows(line.t, pg_temp.any_of(VARIADIC string_to_array(line.c, ' or ')), pg_temp.any_of('own', 'shared', 'no'));
        END LOOP;
    END LOOP;
END $$;
SELECT test.holds(count(*) > 15, 'most tables had a question') FROM asked;
SELECT test.equal(test.warned(), NULL);
