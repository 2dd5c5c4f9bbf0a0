-- modules: none
-- slow
CREATE SCHEMA app;
SET search_path = app, community_core;
CREATE TABLE visit (id int PRIMARY KEY, at timestamptz);
SELECT audit_changes('visit');
CREATE VIEW public.lanes AS SELECT value, is_set FROM options(to_regclass('app.audit_log')) WHERE name = 'lanes';
SELECT test.equal(is_set, false) FROM public.lanes;

SELECT test.fails($$SELECT set_option('audit_log', 'lane', '4')$$, '22023', 'its options are .*lanes');
SELECT test.fails($$SELECT set_option('audit_log', 'lanes', 'many')$$, '22023', 'it accepts');
SELECT test.fails($$SELECT set_option('visit', 'lanes', '4')$$, '22023', 'its options are record');
CREATE TABLE public.without_engine (id int);
SELECT test.fails($$SELECT set_option('public.without_engine', 'lanes', '4')$$, '22023', 'has no options');
DROP TABLE public.without_engine;
SELECT set_option('audit_log', 'lanes', '4');
SELECT create_audit_log('audit_log');
\set restored `f=$(mktemp); pg_dump -Fc -n app -f "$f" && pg_restore --clean -e -d "$PGDATABASE" "$f"; echo $?; rm "$f"`
SELECT test.equal(:restored, 0), test.equal(max(value), '4') FROM public.lanes;
SELECT set_option('audit_log', 'lanes', NULL);
SELECT test.equal(bool_or(is_set), false) FROM public.lanes;

SELECT create_retention_policy('visit', 'at', '1 day', 'delete'), set_option('visit', 'erase_log', 'on');
SELECT drop_retention_policy('visit', 'delete_at'), create_retention_policy('visit', 'at', '1 day', 'delete');
SELECT test.equal(bool_or(is_set), false, 'the undo call removes the option') FROM options('visit');
