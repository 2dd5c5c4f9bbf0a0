-- modules: none
-- audit_tables finds a column named key in both apikey and settings, and a column "hashedKey" in
-- clients.
CREATE TABLE apikey (id int PRIMARY KEY, key text);
CREATE TABLE clients (id int PRIMARY KEY, "hashedKey" text);
CREATE TABLE settings (id int PRIMARY KEY, key text);
SELECT test.equal(string_agg(excluded::text, ' ' ORDER BY table_name), '{key} {hashedKey} {}') FROM community_core.audit_tables();
