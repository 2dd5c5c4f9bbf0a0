-- modules: none
-- slow
-- The owner's call adds a trigger that the module has not recorded, and that holds the module's lists too.
CREATE FUNCTION public.touch() RETURNS trigger LANGUAGE plpgsql SET search_path = '' AS 'BEGIN RETURN NEW; END';
SELECT community_core.install_module('forum');
ALTER TABLE forum.community_resources ADD review text DEFAULT 'draft';
SELECT community_core.protect_columns('forum.community_resources', initial => '{review}');
CREATE TRIGGER "Touch" BEFORE UPDATE ON forum.community_resources FOR EACH ROW EXECUTE FUNCTION public.touch();

SELECT community_core.remove_module('forum');

ALTER TABLE forum.community_resources DISABLE ROW LEVEL SECURITY;
GRANT USAGE ON SCHEMA forum TO authenticated;
GRANT ALL ON forum.community_resources TO authenticated;
SET ROLE authenticated;
INSERT INTO forum.community_resources (title, description, type, category, format, download_count)
VALUES ('Title', 'Text', 'guide', 'business', 'pdf', 7);
RESET ROLE;
SELECT test.equal(download_count, 7) FROM forum.community_resources;
SELECT test.equal(string_agg(tgname, ', '), 'Touch') FROM pg_trigger WHERE tgrelid = 'forum.community_resources'::regclass AND NOT tgisinternal;
SELECT test.equal(string_agg(detail, '; '), NULL, 'errors') FROM community_core.status() WHERE level = 'error';
