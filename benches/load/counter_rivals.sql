-- Defines the two row triggers with which costs.sh and counter.sh compare a rollup. Both maintain
-- posts.likes in the given schema.

-- The simplest counter. It ignores deletes, and any client can overwrite it.
CREATE PROCEDURE public.count_simply(schema regnamespace) LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format($create$
        CREATE FUNCTION %1$s.count() RETURNS trigger LANGUAGE plpgsql AS $body$ BEGIN
            UPDATE %1$s.posts SET likes = likes + 1 WHERE id = NEW.post_id;
            RETURN NULL;
        END $body$;
        CREATE TRIGGER count AFTER INSERT ON %1$s.likes FOR EACH ROW EXECUTE FUNCTION %1$s.count()
    $create$, schema);
END $$;

-- A counter with the guarantees that broken_guarantees() tests. Unlike a rollup, it does not lock
-- the parents of one statement in a fixed order. That would need a slower statement trigger.
CREATE PROCEDURE public.count_carefully(schema regnamespace) LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format($create$
        CREATE FUNCTION %1$s.count() RETURNS trigger LANGUAGE plpgsql
        SECURITY DEFINER SET search_path = pg_catalog, pg_temp AS $body$ BEGIN
            IF TG_OP = 'INSERT' THEN
                UPDATE %1$s.posts SET likes = likes + 1 WHERE id = NEW.post_id;
            ELSIF TG_OP = 'DELETE' THEN
                UPDATE %1$s.posts SET likes = likes - 1 WHERE id = OLD.post_id;
            ELSIF TG_OP = 'TRUNCATE' THEN
                UPDATE %1$s.posts SET likes = 0 WHERE likes <> 0;
            ELSIF NEW.post_id <> OLD.post_id THEN
                UPDATE %1$s.posts SET likes = likes + CASE id WHEN NEW.post_id THEN 1 ELSE -1 END
                WHERE id IN (OLD.post_id, NEW.post_id);
            END IF;
            RETURN NULL;
        END $body$;
        CREATE TRIGGER count AFTER INSERT OR DELETE OR UPDATE OF post_id ON %1$s.likes
        FOR EACH ROW EXECUTE FUNCTION %1$s.count();
        CREATE TRIGGER reset AFTER TRUNCATE ON %1$s.likes EXECUTE FUNCTION %1$s.count();

        CREATE FUNCTION %1$s.protect() RETURNS trigger LANGUAGE plpgsql AS $body$ BEGIN
            IF pg_catalog.pg_trigger_depth() OPERATOR(pg_catalog.=) 1 THEN
                NEW.likes := coalesce(OLD.likes, 0);
            END IF;
            RETURN NEW;
        END $body$;
        CREATE TRIGGER protect BEFORE INSERT OR UPDATE OF likes ON %1$s.posts
        FOR EACH ROW EXECUTE FUNCTION %1$s.protect()
    $create$, schema);
END $$;

-- Returns the situations in which a write fails, or leaves a counter that differs from a recount.
-- Each starts with two likes of post -1 and none of post -2, and is rolled back.
CREATE FUNCTION public.broken_guarantees(schema regnamespace) RETURNS SETOF text LANGUAGE plpgsql AS $$
DECLARE
    situation text;
    statements text;
    is_correct boolean;
BEGIN
    FOR situation, statements IN VALUES
        ('insert', 'INSERT INTO likes (post_id) VALUES (-1), (-2)'),
        ('delete', 'DELETE FROM likes WHERE post_id = -1'),
        ('move', 'UPDATE likes SET post_id = -2 WHERE post_id = -1'),
        ('truncate', 'TRUNCATE likes'),
        ('outdated value', 'UPDATE posts SET likes = 0 WHERE id = -1'),
        ('invented value', 'INSERT INTO posts (id, likes) VALUES (-3, 1000)'),
        ('no privilege on posts', 'CREATE ROLE visitor; GRANT USAGE ON SCHEMA %1$s TO visitor; GRANT INSERT ON likes TO visitor;
                                   SET ROLE visitor; INSERT INTO likes VALUES (-1, -1); RESET ROLE'),
        ('other search path', 'CREATE OPERATOR + (LEFTARG = int, RIGHTARG = int, FUNCTION = int4mi);
                               SET search_path = %1$s, pg_catalog; INSERT INTO likes (post_id) VALUES (-1)')
    LOOP
        BEGIN
            is_correct := false;
            PERFORM set_config('search_path', schema::text, true);
            INSERT INTO posts (id) VALUES (-1), (-2);
            INSERT INTO likes (post_id) VALUES (-1), (-1);
            EXECUTE format(statements, schema);
            is_correct := bool_and(p.likes = (SELECT pg_catalog.count(*) FROM likes l WHERE l.post_id = p.id)) FROM posts p;
            RAISE EXCEPTION 'roll back';
        EXCEPTION WHEN raise_exception OR insufficient_privilege THEN
            IF NOT is_correct THEN
                RETURN NEXT situation;
            END IF;
        END;
    END LOOP;
END $$;
