-- modules: none
-- slow
-- Migrations replace or drop the consent column or the table of the bracket view "ranges".
\ir ../brackets.sql
SELECT brackets();
CREATE VIEW lost AS SELECT string_agg(object || ': ' || detail, '; ') FROM warnings;
\set run 'psql -qX -o /dev/null -v VERBOSITY=verbose -c "SET ROLE salaries_owner" 2>&1 -c'
\set swap_column 'ALTER TABLE users RENAME shares TO shared; ALTER TABLE users ADD shares boolean'
\set swap_table 'CREATE TABLE copy (LIKE users INCLUDING ALL); ALTER TABLE users RENAME TO users_old; ALTER TABLE copy RENAME TO users'

-- A swap in one transaction is rejected, unless it is rolled back or repeats the create call.
\set said `:run :'swap_column' || true`
SELECT test.holds(:'said' ~ '2BP01.*bracket view public.ranges.*former column "shares".*DROP VIEW public.ranges', :'said');
\set said `:run :'swap_table' || true`
SELECT test.holds(:'said' ~ '2BP01.*former table public.users', :'said');
BEGIN;
SAVEPOINT before_swap;
:swap_column;
ROLLBACK TO before_swap;
COMMIT;
BEGIN;
:swap_column;
SELECT brackets();
COMMIT;
SELECT test.equal((TABLE lost), NULL), test.equal(count(*), 0, 'nobody consents in the new column') FROM ranges;
ALTER TABLE users DROP shared;

-- Plain renames, and a view under the table's former name, lose nothing.
BEGIN;
ALTER VIEW ranges RENAME TO bands;
ALTER TABLE users RENAME TO members;
ALTER TABLE members RENAME city TO town;
CREATE VIEW users AS SELECT id FROM members;
COMMIT;
SELECT test.equal((TABLE lost), NULL);
DROP VIEW users;

-- A swap in several transactions is reported, and rejects no later migration.
ALTER TABLE members RENAME shares TO shared;
ALTER TABLE members ADD shares boolean;
ALTER TABLE members RENAME salary TO pay;
SELECT test.holds((TABLE lost) ~ '^public.members: the bracket view public.bands still reads the former column "shares"', (TABLE lost));
CREATE TABLE users (LIKE members INCLUDING ALL);
SELECT test.holds((TABLE lost) ~ 'public.users: .* the former table public.users', (TABLE lost));
SELECT test.equal(community_core.forget_rules('users'), 1);
SELECT test.holds((TABLE lost) !~ 'public.users');
ALTER TABLE members RENAME town TO city;
SELECT brackets(name => 'bands', target => 'members', value => 'pay');
SELECT test.equal((TABLE lost), NULL);

-- CASCADE is reported until the view is created again or dismissed. DROP VIEW is deliberate.
ALTER TABLE members DROP shares CASCADE;
SELECT test.holds((TABLE lost) ~ 'bracket view public.bands is missing', (TABLE lost));
SELECT brackets(name => 'bands', target => 'members', value => 'pay', consent => 'shared');
SELECT test.equal((TABLE lost), NULL);
DROP VIEW bands;
SELECT test.equal((TABLE lost), NULL);
SELECT brackets(target => 'users', value => 'pay', consent => 'shared', dimensions => '{town}');
DROP TABLE users CASCADE;
CREATE TABLE users (id integer PRIMARY KEY, "baseSalary" integer, city text, shares boolean);
SELECT test.holds((TABLE lost) ~ 'bracket view public.ranges is missing', (TABLE lost));
SELECT test.equal(community_core.forget_rules('users'), 1);
SELECT test.equal((TABLE lost), NULL);

-- The view of a schema-only dump has no stored rule. Its value can be spelled as in SQL.
SELECT brackets(target => 'users', value => '"baseSalary"'), brackets(name => 'bands', target => 'members', value => 'PAY', consent => 'shared');
SELECT test.fails($$SELECT brackets(target => 'users', value => '"baseSalary"', dimensions => '{baseSalary}')$$, '22023');
RESET ROLE;
DELETE FROM community_state.rule;
\set said `:run :'swap_table' || true`
SELECT test.holds(:'said' ~ '2BP01', :'said');
CALL community_core.maintain();
DROP VIEW ranges;
ALTER TABLE members DROP shared CASCADE;
SELECT test.holds((TABLE lost) ~ '^public.members: [^;]*$', (TABLE lost));

-- After random renames and new columns, the view is reported exactly if a column that it does not
-- read has a name that its consent column has had.
SELECT community_core.forget_rules('members'), brackets(target => 'users', value => 'baseSalary'), setseed(0.139);
CREATE TABLE consent_names AS SELECT 'shares' AS name;
DO $$
DECLARE
    consent text := 'shares';
    other text;
BEGIN
    FOR round IN 1..test.short_or_long(12, 100) LOOP
        other := (ARRAY['shares', 'agrees', 'accepts'])[1 + floor(random() * 3)];
        CONTINUE WHEN other = consent;
        EXECUTE format('ALTER TABLE users DROP IF EXISTS %I', other);
        COMMIT;
        IF random() < 0.5 THEN
            EXECUTE format('ALTER TABLE users ADD %I boolean', other);
        ELSE
            EXECUTE format('ALTER TABLE users RENAME %I TO %I', consent, other);
            consent := other;
            INSERT INTO consent_names VALUES (other);
        END IF;
        COMMIT;
        PERFORM test.equal((TABLE lost) IS NOT NULL, count(*) > 0, 'round ' || round) FROM pg_attribute
        WHERE attrelid = 'users'::regclass AND attname <> consent AND attname IN (TABLE consent_names);
    END LOOP;
END $$;
