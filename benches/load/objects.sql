-- Makes the objects of benches/objects.sh.

-- A table of readings with many partitions. With engines, it has a rollup and a recording.
CREATE PROCEDURE make_readings(place text, partitions int, has_engines boolean) LANGUAGE plpgsql AS $$
BEGIN
    EXECUTE format('CREATE SCHEMA %I', place);
    PERFORM set_config('search_path', place, false);
    CREATE TABLE meters (id int PRIMARY KEY, readings int NOT NULL DEFAULT 0);
    CREATE TABLE readings (meter_id int, day int) PARTITION BY LIST (day);
    CREATE INDEX ON readings (meter_id);
    FOR day IN 1..partitions LOOP
        EXECUTE format('CREATE TABLE readings_%s PARTITION OF readings FOR VALUES IN (%1$s)', day);
    END LOOP;
    INSERT INTO meters SELECT generate_series(1, 1000);
    INSERT INTO readings SELECT 1 + (day * 100 + n) % 1000, day FROM generate_series(1, partitions) day, generate_series(1, 100) n;
    COMMIT;
    IF has_engines THEN
        PERFORM community_core.create_rollup('meters', 'readings', 'count(*)', 'readings', '{meter_id}');
        PERFORM community_core.audit_changes('readings');
    END IF;
    RESET search_path;
END
$$;

-- Each tenant has a schema with a rollup, a recording, protected columns and a retention policy.
CREATE PROCEDURE make_tenants(first int, last int) LANGUAGE plpgsql AS $$
BEGIN
    FOR tenant IN first..last LOOP
        EXECUTE format('CREATE SCHEMA tenant_%s', tenant);
        PERFORM set_config('search_path', 'tenant_' || tenant, true);
        CREATE TABLE posts (id int PRIMARY KEY, author int, likes int NOT NULL DEFAULT 0);
        CREATE TABLE likes (id int PRIMARY KEY, post_id int REFERENCES posts, created_at timestamptz DEFAULT now());
        CREATE INDEX ON likes (post_id);
        PERFORM community_core.create_rollup('posts', 'likes', 'count(*)', 'likes'), community_core.audit_changes('posts'),
                community_core.protect_columns('posts', immutable => '{author}'),
                community_core.create_retention_policy('likes', 'created_at', '1 year', 'delete');
        INSERT INTO posts VALUES (1, 1);
        INSERT INTO likes VALUES (1, 1);
        COMMIT;
    END LOOP;
END
$$;
