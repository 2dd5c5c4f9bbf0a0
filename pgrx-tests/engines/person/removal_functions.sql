-- Returns the distinct values that the log has for a column.
CREATE FUNCTION test.logged(column_name text) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(DISTINCT image ->> column_name COLLATE "C", ', ') FROM public_audit.audit_log, unnest(ARRAY[old_data, new_data]) AS image
$$;
CREATE FUNCTION test.actors() RETURNS text LANGUAGE sql AS $$ SELECT string_agg(DISTINCT actor_id, ', ') FROM public_audit.audit_log $$;
CREATE FUNCTION test.act_as(actor anyelement) RETURNS void LANGUAGE sql
AS $$ SELECT set_config('request.jwt.claims', json_build_object('sub', actor::text)::text, false) $$;
CREATE FUNCTION test.request(context text) RETURNS void LANGUAGE sql AS $$ SELECT set_config('community_core.audit_context', context, true) $$;
CREATE VIEW test.waits AS SELECT string_agg(DISTINCT id, ', ') AS ids FROM community_state.waiting_erasure;
CREATE FUNCTION test.finding(name text) RETURNS text LANGUAGE sql
AS $$ SELECT string_agg(concat_ws(' ', detail, hint), ' ') FROM community_core.status() WHERE check_name = name $$;

CREATE FUNCTION test.let_days_pass(days int) RETURNS void LANGUAGE sql AS $$
    UPDATE community_state.waiting_erasure SET due_at = due_at - days * interval '24 hours';
    UPDATE community_state.erasure SET erased_at = erased_at - days * interval '24 hours', searched_at = searched_at - days * interval '24 hours';
    SELECT community_core.repeat_erasures()
$$;
