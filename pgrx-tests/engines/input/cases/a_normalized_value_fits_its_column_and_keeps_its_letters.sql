-- modules: none
-- Values fit their columns as they are typed, and no longer do once they are normalized.
CREATE DOMAIN handle AS text CHECK (char_length(VALUE) >= 3);
CREATE DOMAIN short_handle AS handle;
CREATE DOMAIN initials AS varchar(2);
CREATE TABLE players (nick handle, alias short_handle, slug varchar(2), mark initials, code char(4));
SELECT community_core.create_value_rules('players', '{"nick": "name", "alias": "code", "slug": "slug", "mark": "tag", "code": "code"}');
SELECT test.fails($$INSERT INTO players (nick) VALUES ('a  ')$$, '23514', 'handle');
SELECT test.fails($$INSERT INTO players (alias) VALUES (' a ')$$, '23514', 'handle');
-- The lower case of U+0130 has two characters.
SELECT test.fails($$INSERT INTO players (slug) VALUES (U&'\0130z')$$, '22001');
SELECT test.fails($$INSERT INTO players (mark) VALUES (U&'\0130z')$$, '22001');
INSERT INTO players VALUES (' Mirela ', NULL, 'AB', 'CD', ' x');
SELECT test.equal(players::text, '(Mirela,,ab,cd,"x   ")') FROM players;
SELECT test.fails($$UPDATE players SET nick = 'a  '$$, '23514', 'handle');

-- A final joiner or variation selector stays if it shapes a letter: in Malayalam, Mongolian and Japanese.
SELECT test.equal(community_core.clean_value(rule, ' ' || word || U&'\200B '), word, rule)
FROM unnest('{name, tag}'::text[]) AS rule,
     unnest(ARRAY[U&'\0D05\0D35\0D28\0D4D\200D', U&'\0D15\0D4D\200C', U&'\182E\1823\180B', U&'\182E\180C\1823', U&'\845B\+0E0100']) AS word;
SELECT test.equal(community_core.clean_value(rule, word || invisible), word, rule)
FROM unnest('{name, tag}'::text[]) AS rule,
     (VALUES ('ada', U&'\200D'), ('ada', U&'\180B'), (U&'\0645\0647', U&'\200C'), (U&'\0D15\0D4D', U&' \200D')) AS typed (word, invisible);
SELECT test.equal(community_core.clean_value('tag', U&'\2764\FE0F'), U&'\2764', 'both styles of an emoji are one tag');
