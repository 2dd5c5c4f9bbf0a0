-- modules: none
-- Four consent tables restrict their category by a CHECK, an enum, a domain and a length.
-- create_benchmark is called on each with a category that does not fit, and with one that does.
CREATE TYPE purpose AS ENUM ('stats');
CREATE DOMAIN short AS text CHECK (length(VALUE) < 6);
CREATE TABLE by_check (user_id bigint, category text CHECK (category IN ('stats')), enabled boolean);
CREATE TABLE by_enum (user_id bigint, category purpose, enabled boolean);
CREATE TABLE by_domain (user_id bigint, category short, enabled boolean);
CREATE TABLE by_length (user_id bigint, category char(7), enabled boolean);
CREATE FUNCTION attach(consent regclass, category text) RETURNS void LANGUAGE sql AS $$
    SELECT community_core.create_benchmark('of_' || consent, 'SELECT 1 AS subject, 1 AS value, now() AS observed_at',
                                           consent => consent, consent_category => category)
$$;
SELECT test.fails(format('SELECT attach(%L, %L)', consent, 'benchmarks'), '22023', 'cannot hold'), attach(consent, 'stats')
FROM unnest('{by_check,by_enum,by_domain,by_length}'::regclass[]) AS consent;
