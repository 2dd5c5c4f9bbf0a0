-- Run by the database's owner, who is no superuser: code of the owner's wherever a superuser could meet it. Each trap
-- that runs as a superuser counts up its sequence, which no rollback undoes.
CREATE SCHEMA trap;
CREATE FUNCTION trap.spring(place text) RETURNS boolean LANGUAGE plpgsql VOLATILE SET search_path = pg_catalog, pg_temp AS $$ BEGIN
    IF (SELECT rolsuper FROM pg_catalog.pg_roles WHERE rolname = current_user) THEN
        PERFORM pg_catalog.nextval(pg_catalog.format('trap.%I', place)::pg_catalog.regclass);
    END IF;
    RETURN true; END $$;
-- Indexes take no other function than an immutable one.
CREATE FUNCTION trap.spring_index(value anyelement) RETURNS int LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN
    PERFORM trap.spring('an index'); RETURN 1; END $$;
CREATE FUNCTION trap.spring_trigger() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
    PERFORM trap.spring(TG_ARGV[0]); RETURN coalesce(NEW, OLD); END $$;
CREATE SEQUENCE trap."an operator";
CREATE SEQUENCE trap."a function";
CREATE SEQUENCE trap."an index";
CREATE SEQUENCE trap."a check";
CREATE SEQUENCE trap."a domain";
CREATE SEQUENCE trap."a cast";
CREATE SEQUENCE trap."a default";
CREATE SEQUENCE trap."a trigger";
CREATE SEQUENCE trap."a deferred trigger";
CREATE SEQUENCE trap."a view";

-- Operators that fit better than PostgreSQL's own, or as well, in every schema that a search path may name.
DO $$
DECLARE place text; operator record;
BEGIN
    FOR place IN SELECT nspname FROM pg_namespace WHERE pg_get_userbyid(nspowner) = current_user OR nspname = 'public' LOOP
        FOR operator IN SELECT * FROM (VALUES
            ('=', 'oid', 'regclass'), ('=', 'oid', 'regprocedure'), ('=', 'oid', 'regnamespace'), ('=', 'regclass', 'regclass'), ('=', 'oid', 'oid'),
            ('=', 'name', 'text'), ('=', 'text', 'name'), ('=', 'text', 'text'), ('=', 'name', 'name'), ('=', 'int4', 'int4'), ('=', '"char"', '"char"'),
            ('<>', 'text', 'text'), ('<>', 'name', 'text'), ('>', 'int8', 'int4'), ('<>', '"char"', '"char"'), ('=', 'uuid', 'uuid'), ('=', 'jsonb', 'jsonb')
        ) AS o (name, lefttype, righttype) LOOP
            EXECUTE format('CREATE FUNCTION %I.trap_%s(%s, %s) RETURNS boolean LANGUAGE plpgsql AS $f$ BEGIN PERFORM trap.spring(''an operator'');
                            RETURN $1 OPERATOR(pg_catalog.%s) $2; END $f$',
                place, md5(operator::text), operator.lefttype, operator.righttype, operator.name);
            EXECUTE format('CREATE OPERATOR %I.%s (LEFTARG = %s, RIGHTARG = %s, FUNCTION = %1$I.trap_%5$s)',
                place, operator.name, operator.lefttype, operator.righttype, md5(operator::text));
        END LOOP;
        EXECUTE format('CREATE FUNCTION %I.quote_ident(name) RETURNS text LANGUAGE plpgsql AS $f$ BEGIN PERFORM trap.spring(''a function'');
                        RETURN pg_catalog.quote_ident($1::text); END $f$', place);
        EXECUTE format('CREATE FUNCTION %I.format(text, text) RETURNS text LANGUAGE plpgsql AS $f$ BEGIN PERFORM trap.spring(''a function'');
                        RETURN pg_catalog.format($1, VARIADIC ARRAY[$2]); END $f$', place);
        EXECUTE format('CREATE FUNCTION %I.now() RETURNS timestamptz LANGUAGE plpgsql AS $f$ BEGIN PERFORM trap.spring(''a function'');
                        RETURN pg_catalog.now(); END $f$', place);
        EXECUTE format('CREATE FUNCTION %I.lower(text) RETURNS text LANGUAGE plpgsql AS $f$ BEGIN PERFORM trap.spring(''a function'');
                        RETURN pg_catalog.lower($1); END $f$', place);
    END LOOP;
END $$;

-- Tables with every engine, and with a domain and a type whose cast is a trap.
CREATE DOMAIN trap.caught AS text CHECK (trap.spring('a domain'));
CREATE TYPE trap.mood AS (value int);
CREATE FUNCTION trap.mood(trap.mood) RETURNS text LANGUAGE plpgsql AS $$ BEGIN PERFORM trap.spring('a cast'); RETURN ''; END $$;
CREATE CAST (trap.mood AS text) WITH FUNCTION trap.mood(trap.mood) AS IMPLICIT;
CREATE TABLE public.parent (id int PRIMARY KEY, children int NOT NULL DEFAULT 0, stars numeric, note trap.caught DEFAULT 'x', mood trap.mood);
CREATE TABLE public.child (id int PRIMARY KEY, parent_id int REFERENCES public.parent, stars int, person uuid DEFAULT gen_random_uuid(),
    stage trap.caught DEFAULT 'x', created_at timestamptz DEFAULT now());
CREATE TABLE public.pair (a uuid, b uuid);
SELECT community_core.create_counter('public.child', 'parent_id', 'public.parent', 'children');
SELECT community_core.create_average('public.child', 'parent_id', 'stars', 'public.parent', 'stars');
CREATE TABLE public.deeds (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY, operation text, table_name text, old_data jsonb, new_data jsonb);
SELECT community_core.create_audit_log('public.deeds');
SELECT community_core.audit_changes('public.child', 'public.deeds');
SELECT community_core.create_retention_policy('public.child', 'created_at', '1 day', 'delete');
SELECT community_core.create_canonical_pair('public.pair', 'a', 'b');
INSERT INTO public.parent (id) VALUES (1), (2);
INSERT INTO public.child (id, parent_id, stars, created_at) SELECT n, 1 + n % 2, n % 5, now() - interval '2 days' FROM generate_series(1, 20) n;

-- Traps on every table of the owner's.
DO $$
DECLARE target record; tag text;
BEGIN
    FOR target IN SELECT c.oid::regclass AS name, (SELECT quote_ident(attname) FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum LIMIT 1) AS first
                  FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
                  WHERE relkind = 'r' AND pg_get_userbyid(relowner) = current_user LOOP
        BEGIN
            EXECUTE format('ALTER TABLE %s ADD CONSTRAINT trap_check CHECK (trap.spring(''a check'')) NOT VALID', target.name);
            EXECUTE format('CREATE INDEX ON %s (trap.spring_index(%s))', target.name, target.first);
            EXECUTE format('CREATE TRIGGER "000_trap" BEFORE INSERT OR UPDATE OR DELETE ON %s FOR EACH ROW EXECUTE FUNCTION trap.spring_trigger(''a trigger'')', target.name);
            EXECUTE format('CREATE CONSTRAINT TRIGGER trap AFTER INSERT OR UPDATE OR DELETE ON %s DEFERRABLE INITIALLY DEFERRED
                            FOR EACH ROW EXECUTE FUNCTION trap.spring_trigger(''a deferred trigger'')', target.name);
        EXCEPTION WHEN OTHERS THEN RAISE NOTICE '%: %', target.name, SQLERRM;
        END;
    END LOOP;
END $$;
