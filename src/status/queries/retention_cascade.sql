-- Tables whose rows a cascade deletes earlier than their own policy does.
WITH RECURSIVE policy AS MATERIALIZED (
    SELECT target, policy, keep::interval FROM community_core.retention_policies() WHERE action IN ('delete', 'summarize')
), reached (source, relation) AS (
    SELECT p.target, k.conrelid FROM policy p
    JOIN pg_constraint k ON k.confrelid = p.target AND k.confdeltype = 'c' AND k.conparentid = 0
    UNION
    SELECT r.source, k.conrelid FROM reached r
    JOIN pg_constraint k ON k.confrelid = r.relation AND k.confdeltype = 'c' AND k.conparentid = 0
)
SELECT DISTINCT ON (r.relation) r.relation::regclass::text, 'warn', 1::numeric,
       format('policy %s keeps its rows for %s, but policy %s of %s deletes them by cascade after %s',
              own.policy, own.keep, other.policy, r.source::regclass, other.keep),
       format('Give both policies the same period, or change the foreign key that leads to %s.', r.source::regclass) AS advice
FROM reached r JOIN policy own ON own.target = r.relation JOIN policy other ON other.target = r.source AND other.keep < own.keep
WHERE r.source <> r.relation ORDER BY r.relation, other.keep, own.keep DESC
