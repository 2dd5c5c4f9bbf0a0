# For postgres_exporter: --extend.query-path=queries.yaml. It connects as the database's owner or a superuser.
community_core:
  query: >-
    SELECT current_database() AS database, check_name AS check, coalesce(object, '') AS object,
           CASE level WHEN 'ok' THEN 0 WHEN 'warn' THEN 1 ELSE 2 END AS level, value
    FROM community_core.status()
  metrics:
    - database: { usage: LABEL, description: "The database" }
    - check: { usage: LABEL, description: "The check, as docs/runbook.md lists it" }
    - object: { usage: LABEL, description: "The table, schema or role that it is about" }
    - level: { usage: GAUGE, description: "0 ok, 1 warn, 2 error" }
    - value: { usage: GAUGE, description: "The figure of the check" }
