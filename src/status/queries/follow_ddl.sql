SELECT off.name, 'warn', 1::numeric, 'engines do not follow migrations',
       off.hint AS repair, 'to turn it on, as a superuser' AS purpose,
       format('%s is off, so renaming a table or column can break its triggers.', off.name) AS explanation
FROM (SELECT evtname::text, format('ALTER EVENT TRIGGER %I ENABLE ALWAYS', evtname) FROM pg_event_trigger
      WHERE starts_with(evtname, 'community_core_') AND evtenabled IN ('D', 'R')
      UNION ALL
      SELECT name, format('SET %s = on', name) FROM unnest('{community_core.follow_ddl, event_triggers}'::text[]) name
      WHERE current_setting(name, true) = 'off') AS off (name, hint)
