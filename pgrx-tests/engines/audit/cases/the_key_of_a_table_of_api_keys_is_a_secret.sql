-- modules: none
CREATE TABLE apikey (id int PRIMARY KEY, key text);
CREATE TABLE clients (id int PRIMARY KEY, "hashedKey" text);
CREATE TABLE settings (id int PRIMARY KEY, key text);
SELECT test.equal(string_agg(excluded::text, ' ' ORDER BY table_name), '{key} {hashedKey} {}') FROM community_core.audit_tables();
