-- modules: tenancy
-- The service records AI usage for an organization with the date 'infinity'.
INSERT INTO auth.users (id, email) VALUES (test.id(1), 'ada@example.org');
SELECT test.be(1);
SELECT tenancy.create_organization('Acme', 'acme');
SELECT test.be('service_role');
SELECT test.fails($$SELECT tenancy.record_ai_usage(id, test.id(1), test.id(2), 'large', 1, 1, 1, 'infinity') FROM tenancy.organizations$$,
                  '23514', '"date".*finite');
