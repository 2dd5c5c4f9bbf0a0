CALL test.add_requests('tenancy', $$
3 | SELECT create_organization('Acme', 'acme')
3 | SELECT switch_organization({3})
1 | SELECT invite_member('2@example.org')
2 | invitation := SELECT invitation_id FROM my_invitations()
2 | SELECT accept_invitation({invitation})
1 | SELECT * FROM organizations
1 | SELECT * FROM profiles ORDER BY full_name
1 | SELECT * FROM colleagues()
1 | SELECT set_member_role({2}, 'admin')
1 | SELECT remove_member({2})
1 | customer := INSERT INTO customers (name, status) VALUES ('Cleo', 'active') RETURNING id
1 | INSERT INTO revenue (customer_id, amount, date) VALUES ({customer}, 120.50, '2026-03-01')
1 | SELECT * FROM customers WHERE organization_id = {1} ORDER BY created_at DESC LIMIT 20
1 | SELECT * FROM revenue WHERE organization_id = {1} ORDER BY date DESC LIMIT 20
1 | SELECT * FROM activities WHERE organization_id = {1} ORDER BY created_at DESC LIMIT 20
1 | SELECT * FROM audit_logs WHERE organization_id = {1} ORDER BY created_at DESC LIMIT 20
1 | SELECT delete_customer({customer})
1 | SELECT restore_customer({customer})
service | SELECT record_ai_usage(organization_id => {1}, user_id => {1}, query_id => {9000000}, model => 'large',
    input_tokens => 900, output_tokens => 100, cost_usd => 0.75, date => '2026-03-02')
1 | SELECT * FROM ai_usage_by_day WHERE date >= '2026-03-02'
$$);
