-- modules: tenancy
ALTER TABLE tenancy.profiles ADD is_admin boolean;
\set said `psql -qXAt -c "SELECT community_core.protect_columns('tenancy.profiles', '{is_admin, updated_at, email}', initial => '{role}')" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING.* protected: created_at, organization_id, role\n', :'said');
SELECT substring(:'said' FROM 'HINT: ([^\n]*)') \gexec
SELECT test.equal(count(*), 0) FROM community_core.verify_module();

\set said `psql -qXAt -c "SELECT community_core.protect_columns('tenancy.revenue', '{category}', '{organization_id}', '{created_at}')" 2>&1`
SELECT test.equal(:'said'::text, '', 'a call that keeps the lists of the module');
\set said `psql -qXAt -c "SELECT community_core.unprotect_columns('tenancy.ai_usage_months')" 2>&1`
SELECT test.holds(:'said' ~ 'WARNING.* protected: cost_usd\n', :'said');
