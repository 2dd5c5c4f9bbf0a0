-- The names that the functions called author return.

-- App roles cannot name this view, so they cannot list it. with_name can, because its body is
-- parsed when it is created.
CREATE OR REPLACE VIEW @private@.authors AS
SELECT n.user_id, n.display_name, n.avatar_url FROM member_names n
WHERE (SELECT is_member())
  -- A client can pass a made-up row with the id of any account. The statement that inserts a
  -- person's first post does not see that post, so the caller needs none.
  AND (EXISTS (SELECT FROM community_posts p WHERE p.author_id = n.user_id)
       OR EXISTS (SELECT FROM community_post_replies r WHERE r.author_id = n.user_id)
       OR EXISTS (SELECT FROM resource_ratings r WHERE r.user_id = n.user_id)
       OR n.user_id = (SELECT auth.uid()) OR (SELECT community_core.is_service()));
COMMENT ON VIEW @private@.authors IS
    'The rows of member_names for the caller and for people who wrote a post, reply or review, if the caller is a member. For with_name.';
GRANT SELECT ON @private@.authors TO authenticated, service_role;

-- The functions named author call this one to read the private view. If they had BEGIN ATOMIC
-- bodies themselves, PostgreSQL would refuse to add a column with a default to their tables. None
-- has a SET clause, so that the planner can inline them. LIMIT keeps each call a lookup by key.
CREATE OR REPLACE FUNCTION with_name(member_names) RETURNS SETOF member_names
LANGUAGE sql STABLE ROWS 1
BEGIN ATOMIC
    SELECT n.* FROM @private@.authors n WHERE n.user_id = $1.user_id LIMIT 1;
END;
COMMENT ON FUNCTION with_name(member_names) IS
    'Returns name and picture for the row''s user_id, if the caller is a member. Stable. For other functions.';
GRANT EXECUTE ON FUNCTION with_name(member_names) TO authenticated, service_role;
