//! Claims about the functions of the modules.

#[pgrx::pg_schema]
pub mod tests {
    use super::super::offenders;
    use pgrx::prelude::*;

    // 0011; pg_temp last, or a temporary type of the caller's would come first.
    #[pg_test]
    pub fn every_function_pins_its_search_path() {
        offenders(
            "SELECT p.oid::regprocedure::text FROM pg_proc p JOIN module m ON m.oid = p.pronamespace
             WHERE NOT coalesce('search_path=pg_catalog, pg_temp' = ANY (p.proconfig), false)
             UNION ALL SELECT p.oid::regprocedure::text FROM pg_proc p
             WHERE p.pronamespace = 'auth'::regnamespace
               AND NOT coalesce('search_path=pg_catalog, pg_temp' = ANY (p.proconfig), false)",
            // Postgres puts what they say in place of the call, which it does for none with settings; every name in
            // them says its schema.
            &[
                "auth.jwt()",
                "auth.uid()",
                "auth.role()",
                "auth.email()",
                // Their bodies were parsed when they were created.
                "spaces.hot_rank(integer,timestamp with time zone)",
                "forum.with_name(forum.member_names)",
                // Requests embed these, with conditions of their own.
                "forum.author(forum.community_posts)",
                "forum.author(forum.community_post_replies)",
                "forum.author(forum.resource_ratings)",
                "spaces.profiles(spaces.space_members)",
                "spaces.answers(spaces.questions)",
                "spaces.answers(spaces.posts)",
                "spaces.questions(spaces.answers)",
            ],
        );
    }

    // 0028
    #[pg_test]
    pub fn anon_calls_definer_functions_by_name_only() {
        offenders(
            "SELECT p.oid::regprocedure::text FROM pg_proc p
             WHERE p.prosecdef AND has_function_privilege('anon', p.oid, 'EXECUTE')
               AND (p.pronamespace IN (SELECT oid FROM module) OR p.pronamespace = 'community_core'::regnamespace)",
            &[
                // The policy of resources asks this, for guests too.
                "forum.is_staff()",
                // It must read `auth.users`, because a soft-deleted account is a guest.
                "forum.is_member()",
                // The policies of what is public in a space ask these, for guests too.
                "spaces.is_staff()",
                "spaces.may_see_space(uuid)",
                "spaces.may_read_space(uuid)",
                "spaces.few_readable_spaces()",
                "spaces.visible_space_ids()",
                "spaces.readable_space_ids()",
                "spaces.readable_workshop_ids()",
                "spaces.readable_event_ids()",
                "spaces.answered_comments(uuid)",
            ],
        );
    }

    // 0029: itself, or through a function or view that it uses.
    #[pg_test]
    pub fn a_definer_function_that_people_call_asks_who_is_asking() {
        offenders(
            ", asking (pattern, id) AS (
                 SELECT '(auth\\.(uid|jwt|role)|community_core\\.request_(user|claims))' COLLATE \"C\", 0::oid
                 UNION
                 SELECT o.namespace::regnamespace || '\\.' || o.name, o.oid
                 FROM (SELECT oid, pronamespace, proname, prosrc FROM pg_proc
                       UNION ALL SELECT oid, relnamespace, relname, pg_get_viewdef(oid) FROM pg_class WHERE relkind = 'v')
                      AS o (oid, namespace, name, source)
                 JOIN module m ON o.namespace IN (m.oid, to_regnamespace(m.schema || '_private'))
                 JOIN asking a ON o.source ~ (a.pattern || '\\M'))
             SELECT p.oid::regprocedure::text FROM pg_proc p JOIN module m ON m.oid = p.pronamespace
             WHERE p.prosecdef AND has_function_privilege('authenticated', p.oid, 'EXECUTE')
               AND p.oid NOT IN (SELECT id FROM asking)",
            &[
                // Two settings.
                "spaces.vote_points(smallint)",
            ],
        );
    }
}
