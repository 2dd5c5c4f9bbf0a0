-- modules: all
-- A constraint of the application fails inside a SECURITY DEFINER function. The member gets the error without the row.
CREATE FUNCTION test.error_of(statement text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    relation text;
    rule     text;
    field    text;
    detail   text;
BEGIN
    EXECUTE statement;
    RETURN 'passed';
EXCEPTION WHEN OTHERS THEN
    GET STACKED DIAGNOSTICS relation = TABLE_NAME, rule = CONSTRAINT_NAME, field = COLUMN_NAME, detail = PG_EXCEPTION_DETAIL;
    RETURN format('%s %s.%s%s [%s]', SQLSTATE, relation, rule, field, detail);
END
$$;
INSERT INTO auth.users (id, email) SELECT test.id(n), n || '@example.org' FROM generate_series(1, 2) n;

INSERT INTO forum.track_goals (id) VALUES (test.id(1)), (test.id(2));
INSERT INTO forum.profiles (id, display_name) VALUES (test.id(1), 'Ada');
INSERT INTO forum.community_posts (id, author_id, content) VALUES (test.id(1), test.id(1), 'Hello');
ALTER TABLE forum.profiles ADD note text DEFAULT 'secret', ADD CONSTRAINT own CHECK (current_goal_id <> test.id(2)), ALTER display_name SET NOT NULL;
ALTER TABLE forum.goal_metrics ADD CONSTRAINT own CHECK (days_to_complete > 1);
ALTER TABLE forum.community_posts ADD CONSTRAINT own CHECK (deleted_at IS NULL);
SELECT test.be(1);
SELECT test.equal(test.error_of('SELECT forum.start_goal(test.id(2))'), '23514 profiles.own []');
SELECT test.equal(test.error_of('SELECT forum.change_name(NULL)'), '23502 profiles.display_name []');
SELECT forum.start_goal(test.id(1));
SELECT test.equal(test.error_of('SELECT forum.complete_goal(test.id(1))'), '23514 goal_metrics.own []');
SELECT test.equal(test.error_of('SELECT forum.delete_post(test.id(1))'), '23514 community_posts.own []');
SELECT test.be('service_role', test.id(1));
SELECT test.holds(test.error_of('SELECT forum.start_goal(test.id(2))') LIKE '%secret%', 'the service reads the row anyway');

SELECT test.be('none');
CREATE FUNCTION public.refuse() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN RAISE check_violation USING DETAIL = 'Pay first.'; END $$;
CREATE TRIGGER refuse BEFORE UPDATE ON forum.profiles FOR EACH ROW EXECUTE FUNCTION public.refuse();
SELECT test.be(1);
SELECT test.equal(test.error_of('SELECT forum.start_goal(test.id(2))'), '23514 . [Pay first.]', 'a trigger''s own error is unchanged');

SELECT tenancy.create_organization('Acme', 'acme');
INSERT INTO tenancy.customers (id, organization_id, name, status) SELECT test.id(1), id, 'Bo', 'active' FROM tenancy.organizations;
SELECT test.be('none');
ALTER TABLE tenancy.customers ADD CONSTRAINT own CHECK (last_purchase_date IS NULL);
SELECT test.be(1);
SELECT test.equal(test.error_of('INSERT INTO tenancy.revenue (customer_id, amount, date) VALUES (test.id(1), 1, current_date)'),
                  '23514 customers.own [The failing row is shown only in the server''s log.]');
SELECT tenancy.invite_member('2@example.org') AS invitation \gset
SELECT test.be('none');
ALTER TABLE tenancy.organization_invitations ADD CONSTRAINT own CHECK (accepted_at IS NULL);
ALTER TABLE tenancy.profiles ADD CONSTRAINT own CHECK (id <> test.id(1)) NOT VALID;
SELECT test.be(2);
SELECT test.equal(test.error_of(format('SELECT tenancy.accept_invitation(%L)', :'invitation')), '23514 organization_invitations.own []');
SELECT test.be(1);
SELECT test.equal(test.error_of(call), '23514 profiles.own []', call)
FROM unnest(ARRAY['SELECT tenancy.remove_member(test.id(1))', 'SELECT tenancy.create_organization(''B'', ''b'')']) AS call;

-- An initiator cannot read invites, whose state would reveal a block.
SELECT test.be('none');
SET search_path = linkup;
INSERT INTO users (id, phone_e164, phone_hash, first_name, last_name, birthday, sms_consent, age_consent, terms_consent, privacy_consent)
SELECT test.id(n), '+1415555010' || n, repeat(n::text, 64), 'A', 'B', '1990-01-01', true, true, true, true FROM generate_series(1, 2) n;
SELECT format('UPDATE users SET state = %L', state) FROM unnest('{verified,interviewing,active}'::text[]) AS state \gexec
INSERT INTO auth_user_map SELECT id, id FROM users;
INSERT INTO regions (id, slug, display_name, state, geometry) VALUES (test.id(1), 'north', 'North', 'open', '{}');
INSERT INTO region_memberships (user_id, region_id, status) SELECT id, test.id(1), 'active' FROM users;
INSERT INTO entitlements (user_id, eligible_to_participate, eligible_to_initiate) SELECT id, true, true FROM users;
INSERT INTO linkups (id, initiator_user_id, region_id, brief, linkup_create_key)
VALUES (test.id(1), test.id(1), test.id(1), '{"activity_key": "chess", "time_window": "SUN"}', 'first');
SELECT invite_user(test.id(1), test.id(2), 'first');
ALTER TABLE linkup_invites ADD CONSTRAINT own CHECK (offered_options IS NOT NULL) NOT VALID;
SELECT test.be(1);
SELECT test.equal(test.error_of('SELECT ' || call), '23514 linkup_invites.own []', call)
FROM unnest(ARRAY['broadcast(test.id(1), now() + ''1 day'')', 'cancel(test.id(1))', 'invite_user(test.id(1), test.id(2), ''again'')',
                  'delete_user(test.id(1))']) AS call;
