-- People join and leave organizations, which record sales and AI costs.
-- scenario.py describes the format.

-- Setup
CREATE VIEW public.admins AS
SELECT id AS me, organization_id FROM profiles
WHERE role = 'admin' AND organization_id IS NOT NULL;

-- Action 2: found
SELECT me FROM people WHERE (SELECT count(*) FROM organizations WHERE admin_count > 0) < 4;
SELECT create_organization(:key, :key);

-- Action 0.2: close
SELECT me, slug FROM admins JOIN organizations ON id = organization_id;
SELECT close_organization(:slug);

-- Action 9: invite
SELECT me, email, organization_id FROM admins, auth.users;
SELECT invite_member(:email, '{admin,member}', :organization_id);

-- Action 1: invite by server
SELECT organization_id, email FROM admins, auth.users;
SELECT invite_member(:email, 'member', :organization_id);

-- Action 7: accept
SELECT u.id AS me, i.id FROM organization_invitations i JOIN auth.users u USING (email) WHERE accepted_at IS NULL;
SELECT accept_invitation(:id);

-- Action 6: switch
SELECT user_id AS me, organization_id FROM organization_members;
SELECT switch_organization(:organization_id);

-- Action 6: role
SELECT me, user_id, organization_id FROM admins JOIN organization_members USING (organization_id);
SELECT set_member_role(:user_id, '{admin,member}', :organization_id);

-- Action 2: hand over
SELECT me, user_id, organization_id FROM admins JOIN organization_members USING (organization_id);
SELECT hand_over_organization(:user_id, :organization_id);

-- Action 2: remove
SELECT me, user_id, organization_id FROM admins JOIN organization_members USING (organization_id);
SELECT remove_member(:user_id, :organization_id);

-- Action 2: leave
SELECT user_id AS me, organization_id FROM organization_members;
SELECT remove_member(:me, :organization_id);

-- Action 2: customer
TABLE admins;
INSERT INTO customers (organization_id, name, status) VALUES (:organization_id, :key, 'active');

-- Action 2: hide customer
SELECT me, id FROM admins JOIN customers USING (organization_id);
SELECT {delete,restore}_customer(:id);

-- Action 1: delete customer
SELECT me, id FROM admins JOIN customers USING (organization_id);
DELETE FROM customers WHERE id = :id;

-- Action 8: sale or refund
SELECT me, id, organization_id FROM admins JOIN customers USING (organization_id);
INSERT INTO revenue (organization_id, customer_id, amount, date) VALUES (:organization_id, :id, :n - 20, current_date - :n);

-- Action 3: move sale
SELECT me, r.id, c.id AS c
FROM admins JOIN revenue r USING (organization_id) JOIN customers c USING (organization_id);
UPDATE revenue SET customer_id = :c, amount = :n WHERE id = :id;

-- Action 2: delete sale
SELECT me, id FROM admins JOIN revenue USING (organization_id);
DELETE FROM revenue WHERE id = :id;

-- Each round
UPDATE organizations SET ai_monthly_budget_usd = 500 WHERE ai_monthly_budget_usd IS NULL;

-- Action 4: spend
SELECT o.id, user_id
FROM organization_members JOIN organizations o ON o.id = organization_id AND ai_monthly_budget_usd > 0;
SELECT record_ai_usage(:id, :user_id, gen_random_uuid(), 'm', 1, 1, :n);

-- Never: An organization has members but no admin.
SELECT organization_id FROM organization_members GROUP BY 1 HAVING NOT bool_or(role = 'admin');

-- Never: Active members have no active admin, and status() does not report it.
SELECT 'tenancy.organizations ' || organization_id FROM organization_members JOIN people ON me = user_id
GROUP BY organization_id HAVING NOT bool_or(role = 'admin')
EXCEPT SELECT object FROM last_status WHERE check_name = 'organization_admin';

-- Never: A profile differs from its membership.
SELECT id, organization_id, role FROM profiles WHERE organization_id IS NOT NULL
EXCEPT SELECT user_id, organization_id, role FROM organization_members;

-- Never: A customer's totals differ from the revenue.
SELECT id FROM customers c
WHERE (total_revenue, (last_purchase_date AT TIME ZONE 'UTC')::date) IS DISTINCT FROM
    (SELECT (coalesce(sum(amount), 0), max(date) FILTER (WHERE amount > 0)) FROM revenue WHERE customer_id = c.id);

-- Never: AI costs exceed the budget.
SELECT organization_id FROM ai_usage_log GROUP BY 1, month_id HAVING sum(cost_usd) > 500;

-- Never: The audit log does not add up to the revenue.
SELECT id FROM organizations o
WHERE (SELECT coalesce(sum(amount), 0) FROM revenue WHERE organization_id = o.id) <>
    (SELECT coalesce(sum((new_data ->> 'amount')::numeric), 0) - coalesce(sum((old_data ->> 'amount')::numeric), 0)
        FROM audit_logs
        WHERE organization_id = o.id);

-- Never: The audit log fails verification.
SELECT * FROM community_core.verify_audit('audit_logs');

-- Hidden: A row of another organization.
SELECT organization_id FROM customers
UNION SELECT organization_id FROM revenue
UNION SELECT organization_id FROM audit_logs;
SELECT id FROM organizations
EXCEPT SELECT organization_id FROM organization_members JOIN people ON me = user_id WHERE user_id = :me;
