-- modules: none
-- slow
-- The log gets the column tenant_id, by which a policy could show entries to tenants. The owner does
-- not list the internal table reviews, so no hint may start to fill that column for it.
\ir ../../../support/hints.sql
SET search_path = public, community_core;
SET client_min_messages = error;
CREATE TABLE reviews (id serial PRIMARY KEY, tenant_id bigint DEFAULT 7);
SELECT audit_tables();
ALTER TABLE public_audit.audit_log ADD tenant_id bigint;
CREATE VIEW test.entries AS SELECT tenant_id, new_data FROM public_audit.audit_log ORDER BY id DESC LIMIT 1;

ALTER TABLE reviews ADD portal_pass text;
SELECT substring(hint FROM 'keep it out[^:]*: (SELECT [^;]*);') FROM status() WHERE object = 'public.reviews.portal_pass' \gexec
INSERT INTO reviews (portal_pass) VALUES ('lantern');
SELECT test.equal(tenant_id, NULL), test.equal(new_data, '{"id": 1, "tenant_id": 7}') FROM test.entries;

SELECT format('DROP TRIGGER %I ON reviews', tgname) FROM pg_trigger WHERE tgname ~ '^audit_record' \gexec
SELECT DISTINCT hint FROM status() WHERE object ~ 'reviews' AND level <> 'ok' \gexec
INSERT INTO reviews (portal_pass) VALUES ('candle');
SELECT test.equal(tenant_id, NULL), test.equal(new_data, '{"id": 2, "tenant_id": 7}') FROM test.entries;

-- A migration swaps the table for a copy, and the hint of rule_lost moves the auditing there.
ALTER TABLE reviews RENAME TO former_reviews;
CREATE TABLE reviews (LIKE former_reviews INCLUDING ALL);
SELECT test.offered(hint, 1) FROM status() WHERE check_name = 'rule_lost' \gexec
INSERT INTO reviews (portal_pass) VALUES ('torch');
SELECT test.equal(tenant_id, NULL), test.equal(new_data, '{"id": 3, "tenant_id": 7}') FROM test.entries;
SELECT test.equal(count(*), 0, 'lost features') FROM status() WHERE check_name = 'rule_lost';

SELECT audit_tables('{reviews}');
INSERT INTO reviews DEFAULT VALUES;
SELECT test.equal(tenant_id, 7, 'listing the table fills the column') FROM test.entries;
