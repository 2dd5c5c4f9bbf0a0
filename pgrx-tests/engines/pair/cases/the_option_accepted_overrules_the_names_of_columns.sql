-- modules: none
-- Columns of chats only look as if they belonged to one side. The owner is no superuser, and runs the hints unchanged.
SET search_path = public, community_core;
GRANT CREATE ON SCHEMA public TO authenticated;
GRANT EXECUTE ON ALL FUNCTIONS IN SCHEMA community_core TO authenticated;
SET ROLE authenticated;
CREATE TABLE chats ("fromUser" int, "toPeer" int, last_id int, last_user_id int, PRIMARY KEY ("fromUser", "toPeer"));
SELECT test.equal(count(*), 0, 'options of an ordinary table') FROM options('chats');
SELECT test.fails($$SELECT set_option('chats', 'accepted', 'missing')$$, '22023', 'existing columns');
CREATE FUNCTION follow_hint() RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    hint text;
BEGIN
    PERFORM create_canonical_pair('chats', 'fromUser', 'toPeer');
    RETURN 'created';
EXCEPTION WHEN invalid_table_definition THEN
    GET STACKED DIAGNOSTICS hint = PG_EXCEPTION_HINT;
    EXECUTE substring(hint FROM 'SELECT .*');
    RETURN SQLERRM;
END $$;
SELECT test.holds(follow_hint() ~ 'column last_user_id', 'the column is refused');
SELECT test.holds(follow_hint() ~ 'who acted on whom', 'the roles are refused');
SELECT test.equal(follow_hint(), 'created');

-- A column can be accepted before a migration adds it.
SELECT set_option('chats', 'accepted', value || ', pinned_user_id') FROM options('chats');
ALTER TABLE chats ADD pinned_id int, ADD pinned_user_id int;
SELECT test.equal(count(*), 0, 'problems') FROM attachments('chats') WHERE problem IS NOT NULL;
SELECT drop_canonical_pair('chats');
SELECT test.equal(count(*), 0, 'options after the pair was dropped') FROM options('chats');
