-- modules: all
-- The input includes email addresses with surrounding punctuation, phone numbers in Arabic and
-- Devanagari digits, searches for negative numbers, and infinite timestamps.
SELECT test.equal(community_core.clean_value('email', typed), 'esi@example.org', typed)
FROM unnest(ARRAY['esi@example.org.', 'mailto:esi@example.org?subject=hi there', 'Esi <esi@example.org.>']) typed;
SELECT test.equal(community_core.clean_value('email', typed), NULL, typed)
FROM unnest(ARRAY['esi@example.org?subject=hi', 'mailto:esi@example.org?cc=bo@example.org', '(esi@example.org)',
                  '"esi@example.org"', 'esi@example..org', 'esi@example.org/', 'esi@.']) typed;
SELECT test.equal(community_core.clean_value('phone', typed), '+351910000004', typed)
FROM unnest(ARRAY['+٣٥١ ٩١٠ ٠٠٠ ٠٠٤', '۰۰۳۵۱۹۱۰۰۰۰۰۰۴', '+३५१९१०000004']) typed;

SELECT test.equal(community_core.search_vector('english', 'Why indexOf returns -1', '') @@ community_core.search_query('english', query), is_found, query)
FROM (VALUES ('Why indexOf returns -1', true), ('indexOf -2', false), ('indexOf -"1"', false), ('indexOf -"2"', true)) AS v (query, is_found);

INSERT INTO auth.users (id, email) VALUES (test.id(1), 'ada@example.org');
SELECT test.be(1);
SELECT tenancy.create_organization('Acme', 'acme');
SELECT tenancy.invite_member('esi@example.org.'), tenancy.invite_member('mailto:esi@example.org?subject=hi');
SELECT test.equal(string_agg(email, ' '), 'esi@example.org') FROM tenancy.organization_invitations;
SELECT test.fails($$SELECT tenancy.invite_member('(esi@example.org)')$$, '23514', 'e-mail');
SELECT test.fails($$INSERT INTO spaces.pledges (starts_at) VALUES ('infinity')$$, '23514', 'starts_at.*finite'),
       test.fails($$INSERT INTO spaces.bounties (expires_at) VALUES ('infinity')$$, '23514', 'expires_at.*finite');

-- Members write these through functions.
RESET ROLE;
SELECT test.fails(format('INSERT INTO linkup.%I (%I) VALUES (''infinity'')', relation, name), '23514', name || '.*finite')
FROM (VALUES ('linkups', 'event_time'), ('linkups', 'acceptance_window_ends_at'), ('linkup_invites', 'expires_at')) AS v (relation, name);
