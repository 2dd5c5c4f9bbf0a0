-- modules: none
-- An import fills seven tables. Later rows reference all of them but `unused`, through columns without a foreign key.
\ir ../reverting.sql
\set tables '{s3_objects, "Oauth2Client", members, content_types, search_indices, criteria, unused}'
SELECT format('CREATE TABLE %I (id int PRIMARY KEY)', name) FROM unnest(:'tables'::text[]) AS name \gexec
CREATE TABLE uses (id int PRIMARY KEY, s3_object_id int, "oauth2ClientId" int, member2_id int, content_type_id int);
CREATE TABLE comments (id serial PRIMARY KEY, target_type text, target_id int);
SELECT audit_tables();
SELECT string_agg(format('INSERT INTO %I VALUES (1)', name), ';') AS import FROM unnest(:'tables'::text[]) AS name \gset
CALL mistake('job', :'import');
CALL later('31', $$INSERT INTO uses VALUES (1, 1, 1, 1, 1); INSERT INTO comments VALUES (1, 'SearchIndex', 1), (2, 'App\Models\Criterion', 1)$$);

SELECT test.equal(lines(revert('public_audit.audit_log', dry_run => true) || $$ WHERE outcome = 'reverted'$$), 'unused 1 reverted');
