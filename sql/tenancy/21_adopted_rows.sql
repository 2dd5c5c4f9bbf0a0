-- Derives the memberships from the profiles that were there before the module.

CREATE OR REPLACE FUNCTION @private@.derive_memberships(people uuid[]) RETURNS void
LANGUAGE plpgsql SET search_path = pg_catalog, pg_temp SET plan_cache_mode = force_custom_plan AS $$
DECLARE
    one_role text;
    resume   text;
BEGIN
    -- The row locks keep a person from leaving between the read and the write.
    people := ARRAY(
        SELECT p.id FROM @schema@.profiles p JOIN @schema@.organizations o ON o.id = p.organization_id
        WHERE p.id = ANY (people)
          AND NOT EXISTS (SELECT FROM @schema@.organization_members m WHERE m.organization_id = o.id AND m.user_id = p.id)
        ORDER BY p.id FOR SHARE OF p);
    IF people = '{}' THEN
        RETURN;
    END IF;
    resume := @private@.pause_triggers($name$@schema@.organizations$name$, '{organizations_keep_an_admin}')
           || @private@.pause_triggers($name$@schema@.organization_members$name$, '{}');
    -- The table's constraint decides which roles fit, because the application may have extended its list.
    FOREACH one_role IN ARRAY ARRAY(SELECT DISTINCT p.role FROM @schema@.profiles p WHERE p.id = ANY (people)) LOOP
        BEGIN
            INSERT INTO @schema@.organization_members (organization_id, user_id, role, joined_at)
            SELECT p.organization_id, p.id, p.role, coalesce(p.created_at, now()) FROM @schema@.profiles p
            WHERE p.id = ANY (people) AND p.role = one_role ON CONFLICT DO NOTHING;
        EXCEPTION WHEN check_violation OR not_null_violation THEN
            CONTINUE;
        END;
    END LOOP;
    EXECUTE resume;
END;
$$;
COMMENT ON FUNCTION @private@.derive_memberships(uuid[]) IS
    'Internal. Makes these people members of the organization that their profile names, if their role fits. Volatile.';

SELECT @private@.derive_memberships(ARRAY(SELECT id FROM profiles WHERE organization_id IS NOT NULL));

CREATE OR REPLACE FUNCTION check_adopted_rows(adopted text[])
RETURNS TABLE (object text, level text, value numeric, unit text, detail text, hint text)
LANGUAGE sql STABLE SET search_path = pg_catalog, pg_temp AS $$
    SELECT $name$@schema@.profiles$name$, 'warn', count(*)::numeric, 'rows',
           'these people have an organization but no row in organization_members, so admins can neither list nor remove them; their roles: '
               || left(string_agg(DISTINCT p.role, ', '), 200),
           format('/* UPDATE %s SET role = ''member'' WHERE organization_id IS NOT NULL AND role NOT IN (''admin'', ''member''); */ '
                  'SELECT community_core.install_module(''tenancy'', %L)',
                  $name$@schema@.profiles$name$, (parse_ident($name$@schema@$name$))[1])
    FROM @schema@.profiles p
    WHERE 'profiles' = ANY (check_adopted_rows.adopted) AND p.organization_id IS NOT NULL
      AND NOT EXISTS (SELECT FROM @schema@.organization_members m WHERE m.organization_id = p.organization_id AND m.user_id = p.id)
    HAVING count(*) > 0;
$$;
COMMENT ON FUNCTION check_adopted_rows(text[]) IS
    'Internal. Counts the adopted profiles without their membership. Stable. For community_core.status().';
