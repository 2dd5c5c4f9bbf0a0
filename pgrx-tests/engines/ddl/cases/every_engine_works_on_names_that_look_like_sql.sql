-- modules: none
-- slow
-- Each name holds quotes, a semicolon, a percent sign, dollar quotes, and holes of the extension's templates.
SELECT 's' || odd AS schema, 'p' || odd AS people, 'i' || odd AS item, 'k' || odd AS id, 'w' || odd AS who, 'm' || odd AS whom,
       'v' || odd AS amount, 'n' || odd AS note, 'y' || odd AS yes, 't' || odd AS made, 'f' || odd AS figures, 'x' || odd AS matches
FROM (VALUES ($odd$"';%s$$@schema@<people><log><k>$odd$)) AS name (odd) \gset
CREATE SCHEMA :"schema";
SET search_path = :"schema", community_core;
CREATE TABLE :"people" (:"id" int PRIMARY KEY, :"amount" int NOT NULL DEFAULT 0, :"note" text);
CREATE TABLE :"item" (:"id" int PRIMARY KEY, :"who" int NOT NULL REFERENCES :"people" ON DELETE CASCADE, :"whom" int NOT NULL,
                      :"amount" int, :"yes" boolean DEFAULT true, :"note" text, :"made" timestamptz DEFAULT '2020-01-01', UNIQUE (:"who", :"whom"));
CREATE TABLE :"matches" (:"who" int, :"whom" int, PRIMARY KEY (:"who", :"whom"));
CREATE TABLE consents (user_id int PRIMARY KEY, category text DEFAULT 'benchmarks', enabled boolean DEFAULT true);
SELECT quote_ident(:'people') AS people_table, quote_ident(:'item') AS item_table, quote_ident(:'matches') AS match_table \gset

SELECT create_rollup(:'people_table', :'amount', format('sum(%I)', :'amount'), :'item_table', filter => quote_ident(:'yes'));
SELECT create_canonical_pair(:'match_table', :'who', :'whom');
SELECT create_mutual_choice(:'item_table', '{}', :'who', :'whom', :'yes', :'match_table');
SELECT protect_columns(:'item_table', immutable => ARRAY[:'who']);
SELECT create_value_rules(:'item_table', jsonb_build_object(:'note', 'name 6'));
SELECT test.holds(bool_and(recorded)) FROM audit_tables(ARRAY[:'people', :'item']);
SELECT count(*) FROM declare_people(:'people_table');
SELECT declare_rows(:'item_table', :'who', 'own');
SELECT test.erase_at_commit();
SELECT create_retention_policy(:'item_table', :'made', '1 day', 'anonymize', jsonb_build_object(:'note', '''gone'''));
SELECT create_benchmark(quote_ident(:'figures'),
    format('SELECT %I AS subject, %I AS value, %I AS observed_at, %I FROM %I', :'who', :'amount', :'made', :'yes', :'item'),
    ARRAY[:'yes'], consent => 'consents', watch => jsonb_build_object(:'item_table', :'who'), minimum => 0, maximum => 100);

INSERT INTO :"people" SELECT n, 0, 'person ' || n FROM generate_series(1, 10) n;
INSERT INTO consents SELECT generate_series(1, 10);
INSERT INTO :"item" SELECT n, n, 11 - n, 3 * n, true, ' a ' FROM generate_series(1, 10) n;
SELECT test.equal(sum(:"amount"), 165) FROM :"people";
SELECT test.equal(count(*), 5) FROM :"matches";
SELECT test.equal(min(:"note"), 'a') FROM :"item";
SELECT refresh_benchmark(quote_ident(:'figures'));
SELECT test.equal(max(contributors), 10) FROM :"figures";
UPDATE consents SET enabled = false;
SELECT test.equal(count(*), 0) FROM :"figures";

GRANT USAGE ON SCHEMA :"schema" TO anon;
GRANT UPDATE ON :"item" TO anon;
SET ROLE anon;
SELECT test.fails(format('UPDATE %I SET %I = 1', :'item', :'who'), '42501', 'column');
RESET ROLE;

UPDATE :"people" SET :"note" = 'wrong' WHERE :"id" = 1;
SELECT entry FROM audit_feed(:'people_table', page_size => 1) \gset
SELECT test.equal(count(*), 1) FROM undo_transaction(:'people_table', :'entry');
SELECT test.equal(audit_row_at(:'people_table', '1', now()) ->> :'note', 'person 1');
SELECT test.equal(restore_row(:'people_table', '1', :'entry') ->> :'note', 'wrong');
SELECT test.equal(count(*), 10) FROM audit_table_at(:'item_table', now());
SELECT declare_personal_data('consents', 'user_id', exported => false), declare_personal_data(:'match_table', :'who', exported => false);
SELECT test.equal(count(*), 2) FROM export_person_of(:'people_table', '2');
DELETE FROM :"people" WHERE :"id" = 2;
SELECT test.equal(count(*), 0) FROM verify_erasure(:'people_table', '2', '{person 2}') WHERE found_in <> 'table';

CALL maintain();
SELECT test.equal(min(:"note"), 'gone') FROM :"item";
SELECT test.equal(count(*), 0) FROM verify_audit();
SELECT test.equal(max(problem), NULL) FROM attachments();
SELECT test.holds(count(*) > 0) FROM status();
SELECT DISTINCT undo FROM attachments() WHERE engine !~ 'log' \gexec
SELECT test.equal(count(*), 0) FROM attachments() WHERE engine !~ 'log';
