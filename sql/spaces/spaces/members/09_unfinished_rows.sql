-- Finishes the rows that an adopted table had before the module, as the triggers finish a new row.

-- Each step does for existing rows what one trigger of the source table does for a new row. It is
-- skipped until the module's part with that trigger is installed. Its condition selects the
-- unfinished rows, with the alias r, and is appended to its statement as the WHERE clause.
CREATE OR REPLACE FUNCTION @private@.adoption_steps()
RETURNS TABLE (source text, trigger_name text, target text, fault text, condition text,
               statement text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT step.* FROM (VALUES
        ('spaces', 'spaces_make_founder_owner', 'space_members', 'have no member, not even their creator',
         'r.created_by IS NOT NULL AND NOT EXISTS (SELECT FROM @schema@.space_members m WHERE m.space_id = r.id)',
         'INSERT INTO @schema@.space_members (space_id, profile_id, role) SELECT r.id, r.created_by, ''owner'' FROM @schema@.spaces r'),
        ('posts', 'posts_make_question', 'questions', 'are questions without a row in questions, so they take no answer',
         'r.post_type = ''question'' AND NOT EXISTS (SELECT FROM @schema@.questions q WHERE q.post_id = r.id)',
         'INSERT INTO @schema@.questions (post_id, space_id) SELECT r.id, r.space_id FROM @schema@.posts r'),
        ('webhooks', 'webhooks_move_secret', 'webhooks', 'show their secret to each reader; a secret needs 32 to 256 bytes',
         'r.secret IS NOT NULL', 'UPDATE @schema@.webhooks r SET secret = r.secret'),
        ('workshop_sessions', 'workshop_sessions_move_link', 'workshop_sessions', 'show meeting_link to each reader',
         'r.meeting_link IS NOT NULL', 'UPDATE @schema@.workshop_sessions r SET meeting_link = r.meeting_link'),
        ('events', 'events_move_links', 'events', 'show meeting_link or recording_url to each reader',
         'r.meeting_link IS NOT NULL OR r.recording_url IS NOT NULL', 'UPDATE @schema@.events r SET meeting_link = r.meeting_link'),
        ('payout_accounts', 'payout_accounts_move_kyc_metadata', 'payout_accounts', 'show kyc_metadata to each reader',
         'r.kyc_metadata IS NOT NULL', 'UPDATE @schema@.payout_accounts r SET kyc_metadata = r.kyc_metadata')
    ) AS step (source, trigger_name, target, fault, condition, statement)
    WHERE EXISTS (SELECT FROM pg_trigger t WHERE t.tgrelid = to_regclass('@schema@.' || step.source) AND t.tgname = step.trigger_name::name);
$$;
COMMENT ON FUNCTION @private@.adoption_steps() IS
    'Internal. Lists the work that the rows of an adopted table can lack. Stable.';

CREATE OR REPLACE FUNCTION @private@.count_unfinished(source text, condition text) RETURNS bigint
LANGUAGE plpgsql STABLE SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    unfinished bigint;
BEGIN
    EXECUTE format('SELECT count(*) FROM %s.%I r WHERE %s', '@schema@', source, condition) INTO unfinished;
    RETURN unfinished;
END;
$$;
COMMENT ON FUNCTION @private@.count_unfinished(text, text) IS
    'Internal. Counts the rows that need one of adoption_steps. Stable.';

CREATE OR REPLACE FUNCTION @private@.finish_adopted_rows(sources text[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp AS $$
DECLARE
    step   record;
    resume text;
BEGIN
    FOR step IN SELECT s.* FROM @private@.adoption_steps() s WHERE s.source = ANY (sources) LOOP
        CONTINUE WHEN @private@.count_unfinished(step.source, step.condition) = 0;
        BEGIN
            resume := @private@.pause_triggers(('@schema@.' || step.target)::regclass, ARRAY[step.trigger_name::name]);
            EXECUTE format('%s WHERE %s', step.statement, step.condition);
            EXECUTE resume;
        EXCEPTION WHEN integrity_constraint_violation OR object_in_use THEN
            -- Guests read events and sessions, so adopting such a table would publish the links. The module's
            -- objects are recorded at the end of an installation, so a repair or an update finds them.
            IF step.source IN ('events', 'workshop_sessions') AND NOT EXISTS (
                SELECT FROM community_state.module_object o
                WHERE (o.schema, o.origin, o.relation) = ((parse_ident('@schema@'))[1], 'module', step.source)) THEN
                RAISE EXCEPTION 'cannot adopt table %, because its rows would %', step.source, step.fault
                    USING ERRCODE = SQLSTATE, DETAIL = SQLERRM, HINT = 'Remove that obstacle, and call install_module again.';
            END IF;
            RAISE WARNING 'rows of table % %', step.source, step.fault
                USING DETAIL = SQLERRM, HINT = 'Remove that obstacle, and call install_module again.';
        END;
    END LOOP;
END;
$$;
COMMENT ON FUNCTION @private@.finish_adopted_rows(text[]) IS
    'Internal. Runs the adoption_steps of these tables. Volatile.';
SELECT @private@.finish_adopted_rows('{spaces}');

CREATE OR REPLACE FUNCTION check_adopted_rows(adopted text[])
RETURNS TABLE (object text, level text, value numeric, unit text, detail text, hint text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT '@schema@.' || step.source, 'warn', unfinished::numeric, 'rows', 'these rows ' || step.fault,
           format('SELECT community_core.install_module(''spaces'', %L)', (parse_ident('@schema@'))[1])
    FROM (SELECT s.* FROM @private@.adoption_steps() s WHERE s.source = ANY (adopted) OFFSET 0) AS step,
         @private@.count_unfinished(step.source, step.condition) AS unfinished
    WHERE unfinished > 0;
$$;
COMMENT ON FUNCTION check_adopted_rows(text[]) IS
    'Internal. Counts the unfinished rows of the adopted tables. Stable. For community_core.status().';
