-- modules: all
-- Runs the requests of the manual on a site of 300 of everything, and of 3,000.
\ir ../requests.sql
\ir ../measure.sql
\ir ../stories/founders.sql
\ir ../stories/forum.sql
\ir ../stories/linkup.sql
\ir ../stories/spaces.sql
\ir ../stories/tenancy.sql

-- Functions of rare requests that plan for their values in each call.
CREATE TABLE replanning (reason text, functions text[]);
INSERT INTO replanning VALUES
    ('they choose their table at run time', '{lock_content, set_content_state, restore_content, complete_report}'),
    ('the best index depends on which values are given',
     '{end_access, has_access, pause_webhooks, end_event_places, withdraw_news, withdraw_invitations, follow_space_ban, lock_goals,
       withdraw_blocked_news, record_staff_action, download_resource, record_download}'),
    ('they run a few times in the life of a row',
     '{keep_bounty, complete_donation, move_event_links, close_linkup, rank_goal,
       remember_identifier, known_addresses, known_contacts, known_names, without_identity}');

\set size 300
\ir ../site/all.sql
\set small `printf %s :'script' | psql -Xq -v ON_ERROR_STOP=1 -v attempts=1 2>&1 | awk :'program'`
\set size 3000
\ir ../site/all.sql
\set large `printf %s :'script' | psql -Xq -v ON_ERROR_STOP=1 -v SHOW_CONTEXT=always -v attempts=9 2>&1 | awk :'program'`
CREATE TABLE small AS SELECT * FROM test.events(:'small');
CREATE TABLE large AS SELECT * FROM test.events(:'large');

SELECT test.equal(min(concat_ws(': ', statement, object)), NULL, 'failed request')
FROM (TABLE small UNION ALL TABLE large) AS e LEFT JOIN test.requests USING (place) WHERE event = 'failed';
SELECT test.equal(count(DISTINCT place), (SELECT count(*) FROM test.requests), 'requests whose planning was seen')
FROM large WHERE event = 'planned';

SELECT test.equal(string_agg(format(E'\n%s: %s: %s', r.module, fault, r.statement), '' ORDER BY r.place), NULL, 'costly requests')
FROM test.requests r, LATERAL (
    -- 100 rows allow for the index entries of the attempts that were undone.
    (SELECT format('reads %s rows, then %s, most of %s', s.amount, l.amount, l.object) FROM small s JOIN large l USING (place, event)
     WHERE place = r.place AND event = 'read' AND l.amount > 2 * s.amount + 100 AND r.remarks !~ 'grows: \w' LIMIT 1)
    UNION ALL
    SELECT DISTINCT 'passes jit_above_cost' FROM large WHERE place = r.place AND event = 'compiled'
    UNION ALL
    -- One plan is the request's own. Another session can invalidate plans, but hardly in three attempts in a row.
    SELECT 'plans again in ' || min(functions) FROM (
        SELECT string_agg(DISTINCT object, ', ') AS functions FROM large
        WHERE place = r.place AND event = 'planned' AND substring(object FROM '\w+$') NOT IN (SELECT unnest(functions) FROM replanning)
        GROUP BY amount HAVING count(*) > 1) AS attempts
    HAVING count(*) = 3 AND r.remarks !~ 'plans: \w') AS faults (fault);
