-- modules: none
-- A migration adds NOT NULL columns to audit_log and then drops their defaults. Three defaults are
-- constants with a cast, and two depend on the current time.
SET search_path = public, community_core;
CREATE TABLE t (id int PRIMARY KEY);
SELECT audit_changes('t');
INSERT INTO t VALUES (1);
ALTER TABLE audit_log ADD tags varchar(9)[] NOT NULL DEFAULT '{a}'::varchar(9)[], ADD number bigint NOT NULL DEFAULT 7::bigint,
    ADD due timestamp(6) NOT NULL DEFAULT '2026-01-01'::timestamp(6),
    ADD seen timestamp NOT NULL DEFAULT now()::timestamp, ADD day date NOT NULL DEFAULT 'today'::text::date;
ALTER TABLE audit_log ALTER tags DROP DEFAULT, ALTER number DROP DEFAULT, ALTER due DROP DEFAULT;
DELETE FROM t;
SELECT test.holds((tags, number, due) = ('{a}', 7, '2026-01-01')) FROM audit_log WHERE operation = 'DELETE';

-- No constant can stand in for these, and each recorded write would fail.
SELECT test.fails('ALTER TABLE audit_log ALTER seen DROP DEFAULT', '0A000', 'does not fill');
SELECT test.fails('ALTER TABLE audit_log ALTER day DROP DEFAULT', '0A000', 'does not fill');
SELECT test.equal(min(v::text), NULL) FROM verify_audit() v;
