-- Returns the statements that transfer the objects of role $2 to role $3, in community_state, the
-- modules' schemas $1 and their private schemas. Members of an extension are excluded. Indexes, row
-- types and the sequences of columns change their owner together with their tables.
WITH place AS (
    SELECT oid, nspname, nspowner FROM pg_namespace
    WHERE nspname = 'community_state' OR nspname = ANY ($1) OR nspname IN (SELECT schema || '_private' FROM unnest($1) AS schema)
), member AS (
    SELECT m.classid, m.objid FROM place p JOIN pg_depend m ON (m.refclassid, m.refobjid) = ('pg_namespace'::regclass, p.oid)
    WHERE NOT EXISTS (SELECT FROM pg_depend d WHERE (d.classid, d.objid, d.deptype) = (m.classid, m.objid, 'e'))
)
SELECT format('ALTER %s OWNER TO %I', object, $3)
FROM (SELECT 1, format('SCHEMA %I', nspname) FROM place WHERE nspowner = $2
      UNION ALL
      SELECT 2, 'TYPE ' || t.oid::regtype FROM member m JOIN pg_type t ON (m.classid, m.objid) = ('pg_type'::regclass, t.oid)
      WHERE t.typowner = $2 AND t.typtype IN ('c', 'd', 'e', 'r')
      UNION ALL
      SELECT 3, 'ROUTINE ' || f.oid::regprocedure FROM member m JOIN pg_proc f ON (m.classid, m.objid) = ('pg_proc'::regclass, f.oid)
      WHERE f.proowner = $2
      UNION ALL
      SELECT CASE c.relkind WHEN 'S' THEN 5 ELSE 4 END, 'TABLE ' || c.oid::regclass
      FROM member m JOIN pg_class c ON (m.classid, m.objid) = ('pg_class'::regclass, c.oid)
      WHERE c.relowner = $2 AND c.relkind IN ('r', 'p', 'v', 'm', 'S')) AS owned (step, object)
ORDER BY step, object
