-- modules: all
-- slow
-- A member writes invalid values to tables of four modules. test.refused checks the constraint
-- name, column name and message of an error.
INSERT INTO auth.users (id, email) SELECT test.id(n), 'p' || n || '@example.org' FROM generate_series(1, 3) n;
CREATE FUNCTION test.refused(statement text, wanted_constraint text, pattern text) RETURNS void LANGUAGE plpgsql AS $$
DECLARE
    name text;
    field text;
BEGIN
    EXECUTE statement;
    RAISE EXCEPTION 'this passed: %', statement;
EXCEPTION WHEN check_violation THEN
    GET STACKED DIAGNOSTICS name = CONSTRAINT_NAME, field = COLUMN_NAME;
    PERFORM test.equal(name, wanted_constraint), test.holds(SQLERRM ~ format('^column "%s" .*%s', field, pattern), SQLERRM);
END
$$;
SELECT test.be(1);
SELECT spaces.create_space('garden', 'Garden'), tenancy.create_organization('Acme', 'acme');
INSERT INTO tenancy.customers (name, status) VALUES ('Mill', 'active');
INSERT INTO founders.community_profiles (display_name) VALUES ('Ada');
SELECT test.refused(statement, name, pattern) FROM (VALUES
    ($$SELECT spaces.create_space('a b', 'A')$$, 'spaces_slug_check', 'without spaces'),
    ($$UPDATE spaces.spaces SET visibility = 'open'$$, 'spaces_visibility_check', 'one of: public'),
    ($$INSERT INTO forum.community_posts (content) VALUES (E'\u200B')$$, 'community_posts_content_check', 'visible'),
    ($$UPDATE founders.community_profiles SET bio = repeat('é', 5001)$$, 'community_profiles_bio_check', '5000 characters'),
    ($$UPDATE founders.community_profiles SET achievements = array_fill('a'::text, '{101}')$$, 'community_profiles_achievements_check', '100 entries'),
    ($$UPDATE founders.community_profiles SET visibility_settings = (repeat('{"a":', 33) || 1 || repeat('}', 33))::jsonb$$,
     'community_profiles_visibility_settings_check', '32 levels'),
    ($$UPDATE founders.community_profiles SET visibility_settings = '{"a": 1e100000}'$$, 'community_profiles_visibility_settings_check', 'bytes'),
    ($$INSERT INTO spaces.donations (target_type, target_id, amount, currency) SELECT 'space', id, 5, 'xyz' FROM spaces.spaces$$,
     'donations_currency_check', 'ISO 4217'),
    ($$INSERT INTO spaces.donations (target_type, target_id, amount, currency) SELECT 'space', id, 5.5, 'jpy' FROM spaces.spaces$$,
     'donations_amount_check', 'decimals'),
    ($$SELECT tenancy.invite_member('ada')$$, 'organization_invitations_email_check', 'e-mail address'),
    ($$INSERT INTO tenancy.revenue (customer_id, amount, date) SELECT id, 'NaN', current_date FROM tenancy.customers$$, 'revenue_amount_check', 'finite'),
    ($$INSERT INTO tenancy.revenue (customer_id, amount, date) SELECT id, 1, '-infinity' FROM tenancy.customers$$, 'revenue_date_check', 'finite')
) AS v (statement, name, pattern);
UPDATE founders.community_profiles
SET bio = repeat('é', 5000), achievements = array_fill('a'::text, '{100}'), visibility_settings = (repeat('{"a":', 32) || 1 || repeat('}', 32))::jsonb;
SELECT test.fails($$INSERT INTO forum.community_posts (title, content) VALUES (' ', NULL)$$, '23502');
SELECT test.fails($$SELECT spaces.donation_fee(5, 'EUR', 0, 'NaN', false)$$, '22023');
SELECT test.fails($$SELECT spaces.log_staff_action('note', repeat('a', 201), NULL, id) FROM spaces.spaces$$, '23514', 'entity_type');

SELECT test.be('none');
SELECT test.refused($$UPDATE tenancy.organizations SET ai_monthly_budget_usd = 'NaN'$$, 'organizations_ai_monthly_budget_usd_check', 'finite');
SELECT test.refused($$UPDATE tenancy.organizations SET ai_monthly_budget_usd = -1$$, 'organizations_ai_monthly_budget_usd_check', 'at least 0');
-- The sentence follows the application's own value list.
ALTER TABLE tenancy.customers DROP CONSTRAINT customers_status_check, ADD CONSTRAINT customers_status_check CHECK (status IN ('active', 'vip'));
UPDATE tenancy.customers SET status = 'vip';
SELECT test.refused($$UPDATE tenancy.customers SET status = 'x'$$, 'customers_status_check', 'active, vip');
