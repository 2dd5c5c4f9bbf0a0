-- modules: all
-- The catalog is searched for module functions and views that return data to app roles with their
-- owner's privileges, and so bypass an application's restrictive policies. A new one must read as
-- the caller, or be added to this list.
CREATE TABLE test.deliberate (schema text, reason text, names text[]);
INSERT INTO test.deliberate VALUES
    ('forum_private', 'finds ids or sort keys, whose rows the caller then reads', '{feed_position, matching_posts, matching_replies, matching_resources}'),
    ('founders_private', 'finds ids, whose rows the caller then reads', '{matching_members}'),
    ('spaces_private', 'finds ids or sort keys, whose rows the caller then reads', '{comment_ranks, message_position, post_position, search_matches}'),
    ('forum_private', 'is told what the policies show; a guest cannot read the file''s row', '{record_download}'),
    ('forum_private', 'names the author of a visible row, whose account is closed to members', '{authors}'),
    ('founders', 'names the person of a visible row, who may be outside the directory', '{author, member, recipient, requester, sender}'),
    ('linkup', 'shows a fellow participant without the private columns', '{users}'),
    ('tenancy', 'names members whose profile has switched to another organization', '{colleagues}'),
    ('tenancy', 'shows invitations to a person who is no member yet', '{my_invitations}'),
    ('founders', 'sums rows that the caller may not read one by one', '{directory_points, directory_reputation, irs_by_group}'),
    ('spaces', 'sums rows that the caller may not read one by one', '{donation_totals, reputation}'),
    ('spaces', 'gives only the positions of hidden comments', '{answered_comments}'),
    ('spaces', 'reads only settings', '{vote_points}'),
    ('founders', 'gives ids to a policy', '{blocked_members, my_cohorts}'),
    ('tenancy', 'gives ids to a policy', '{administered_organization_id, current_organization_id}'),
    ('tenancy_private', 'gives ids to a policy or a default', '{default_organization_id}'),
    ('linkup', 'gives ids to a policy', '{current_user_id, my_exchange_ids, my_fellows, my_linkup_ids, my_shared_linkup_ids}'),
    ('spaces_private', 'gives ids to a policy', '{cases_against_caller, known_spaces, shadow_bans, silenced_senders}'),
    ('spaces', 'gives ids to a policy',
     '{few_readable_spaces, joinable_space_ids, joinable_workshop_ids, moderated_assignment_ids, moderated_event_ids, moderated_space_ids,
       moderated_workshop_ids, my_event_ids, my_workshop_ids, open_assignment_ids, own_bounty_ids, own_payout_account_ids, owned_space_ids,
       privileged_space_ids, readable_event_ids, readable_space_ids, readable_workshop_ids, visible_space_ids, writable_space_ids}'),
    ('founders', 'returns the result of the caller''s own action', '{record_checkin, request_connection}'),
    ('forum', 'returns the result of the caller''s own action',
     '{change_name, claim_report, complete_goal, pause_goal, record_visit, resolve_report, resume_goal, start_goal}'),
    ('tenancy', 'returns the result of the caller''s own action', '{accept_invitation, create_organization, invite_member, switch_organization}'),
    ('linkup', 'returns the result of the caller''s own action',
     '{accept_invite, broadcast, cancel, create_linkup, decline_invite, invite_user, leave, lock_linkup}'),
    ('spaces', 'returns the result of the caller''s own action',
     '{book_ticket, check_in, claim_report, create_space, dispute_bounty, grade_submission, invite_member, join_space, join_waitlist,
       log_staff_action, mark_all_read, mark_seen, mark_thread_read, merge_tags, release_bounty, replay_webhook_delivery, resolve_dispute,
       resolve_report, sanction, sanction_content, send_message}');
INSERT INTO test.deliberate
SELECT m.schema || '_private', 'gives the caller''s id to a policy', '{caller_id}' FROM community_core.modules() m WHERE m.schema <> 'auth';

WITH place AS (
    SELECT n.oid, n.nspname::text AS schema, role
    FROM community_core.modules() m JOIN pg_namespace n ON n.nspname IN (m.schema, m.schema || '_private'), unnest('{anon,authenticated}'::name[]) role
), found (schema, name) AS (
    SELECT p.schema, f.proname::text FROM place p JOIN pg_proc f ON f.pronamespace = p.oid
    WHERE f.prosecdef AND f.prorettype <> ALL ('{trigger,void,boolean}'::regtype[]) AND has_function_privilege(p.role, f.oid, 'EXECUTE')
    UNION
    SELECT p.schema, v.relname::text FROM place p JOIN pg_class v ON v.relnamespace = p.oid
    WHERE v.relkind = 'v' AND coalesce(v.reloptions::text, '') !~ 'security_invoker' AND has_table_privilege(p.role, v.oid, 'SELECT')
)
SELECT test.equal(string_agg(schema || '.' || name, ', '), NULL)
FROM found FULL JOIN (SELECT schema, unnest(names) AS name FROM test.deliberate) AS listed USING (schema, name)
WHERE found.name IS NULL OR listed.name IS NULL;
