-- modules: none
-- slow
\ir ../clock.sql
\ir ../community.sql
CALL define(maximum => 1);
SELECT setseed(0.1);
SELECT test.short_or_long(300, 1000) AS people \gset
CREATE TEMP TABLE answers AS SELECT n, (row_number() OVER (ORDER BY random()) <= :people / 20)::integer AS answer FROM generate_series(1, :people) AS n;
SELECT arrive(n, answer, 'stage ' || n % 10) FROM answers;
CALL refresh();
SELECT test.equal(shown(NULL), :people || ' at 0.05', 'at once');

CALL truncate_all();
SELECT format('SELECT arrive(%s, %s, %L); CALL refresh()', n, answer, 'stage ' || n % 10) FROM answers ORDER BY n \gexec
SELECT test.equal(shown(NULL), :people || ' at 0.05', 'one by one');
