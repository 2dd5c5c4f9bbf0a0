// Prints supabase.ts: the schemas as supabase-js wants them, with tables, views, functions and relationships.
// usage: node supabase.mjs DATABASE_URL
import pg from "pg";

const client = new pg.Client({ connectionString: process.argv[2] });
await client.connect();
const rows = async (sql, ...values) => (await client.query(sql, values)).rows;
const schemas = (await rows("SELECT schema FROM community_state.module WHERE module <> 'identity' ORDER BY schema"))
  .map((row) => row.schema);

const plain = { bool: "boolean", int2: "number", int4: "number", int8: "number", float4: "number", float8: "number",
  numeric: "number", json: "Json", jsonb: "Json", void: "undefined" };
const arrayOf = (type) => type.includes(" | ") ? `(${type})[]` : `${type}[]`;
const typeOf = (name) => name.startsWith("_") ? arrayOf(typeOf(name.slice(1))) : plain[name] ?? "string";
const object = (entries, indent) => entries.length === 0 ? "Record<never, never>"
  : `{\n${entries.map((entry) => `${indent}  ${entry};\n`).join("")}${indent}}`;

// A relation is listed if a role of the API may read it, directly or through a function.
// Insert and Update take every column, because a client may send a whole row back: the database keeps its own columns.
const columns = (schema) => rows(
  `SELECT c.relname AS relation, c.relkind = 'v' AS is_view, a.attname AS name, y.typname AS type,
          NOT a.attnotnull AS nullable, a.atthasdef OR a.attidentity <> '' AS "default"
   FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
   JOIN pg_type y ON y.oid = a.atttypid
   WHERE c.relnamespace = $1::text::regnamespace AND c.relkind IN ('r', 'p', 'v')
     AND EXISTS (SELECT FROM unnest('{anon,authenticated,service_role}'::regrole[]) role
                 WHERE has_any_column_privilege(role, c.oid, 'SELECT')
                    OR EXISTS (SELECT FROM pg_proc p WHERE p.prorettype = c.reltype AND has_function_privilege(role, p.oid, 'EXECUTE')))
   ORDER BY c.relname, a.attname`, schema);

const relationships = (schema) => rows(
  `SELECT c.relname AS relation, k.conname AS name, r.relname AS referenced,
          (SELECT json_agg(a.attname ORDER BY o) FROM unnest(k.conkey) WITH ORDINALITY AS u (n, o)
           JOIN pg_attribute a ON a.attrelid = k.conrelid AND a.attnum = u.n) AS columns,
          (SELECT json_agg(a.attname ORDER BY o) FROM unnest(k.confkey) WITH ORDINALITY AS u (n, o)
           JOIN pg_attribute a ON a.attrelid = k.confrelid AND a.attnum = u.n) AS "referencedColumns",
          EXISTS (SELECT FROM pg_index i WHERE i.indrelid = k.conrelid AND i.indisunique AND i.indpred IS NULL
                  AND (i.indkey::int2[])[0:i.indnkeyatts - 1] <@ k.conkey) AS "isOneToOne"
   FROM pg_constraint k JOIN pg_class c ON c.oid = k.conrelid JOIN pg_class r ON r.oid = k.confrelid
   WHERE k.contype = 'f' AND c.relnamespace = $1::text::regnamespace AND r.relnamespace = c.relnamespace
   ORDER BY k.conname`, schema);

const functions = (schema) => rows(
  `SELECT p.proname AS name, p.proretset AS returns_set, y.typname AS type, c.relname AS relation, p.pronargdefaults AS defaults,
          NOT p.proretset OR p.prorows = 1 AS returns_one, coalesce(pg_get_function_sqlbody(p.oid), p.prosrc) AS body,
          (SELECT relname FROM pg_class WHERE p.pronargs = 1 AND reltype = p.proargtypes[0]) AS embedded_in,
          coalesce((SELECT json_agg(json_build_object('name', coalesce(p.proargnames[o], ''), 'mode', coalesce(p.proargmodes[o], 'i'),
                    'type', a.typname) ORDER BY o)
                    FROM unnest(coalesce(p.proallargtypes, p.proargtypes::oid[])) WITH ORDINALITY AS u (type, o)
                    JOIN pg_type a ON a.oid = u.type), '[]') AS arguments
   FROM pg_proc p JOIN pg_type y ON y.oid = p.prorettype LEFT JOIN pg_class c ON c.reltype = y.oid AND c.relkind IN ('r', 'p', 'v')
   WHERE p.pronamespace = $1::text::regnamespace AND p.prokind = 'f' AND y.typname <> 'trigger'
     AND EXISTS (SELECT FROM unnest('{anon,authenticated,service_role}'::regrole[]) role
                 WHERE has_function_privilege(role, p.oid, 'EXECUTE'))
   ORDER BY p.proname, p.oid`, schema);

const enums = (schema) => rows(
  `SELECT y.typname AS name, json_agg(e.enumlabel ORDER BY e.enumsortorder) AS labels
   FROM pg_type y JOIN pg_enum e ON e.enumtypid = y.oid WHERE y.typnamespace = $1::text::regnamespace
   GROUP BY y.typname ORDER BY y.typname`, schema);

const group = (list, key) => [...Map.groupBy?.(list, key) ?? list.reduce((map, one) =>
  map.set(key(one), [...(map.get(key(one)) ?? []), one]), new Map())];

// In PostgREST, a function with the name of a table overrides the foreign keys to that table. supabase-js prefers the
// keys, and refuses to choose among several. So only the key that the function follows is listed.
const withoutOverridden = (keys, routines) => keys.filter((key) => {
  const override = routines.find((one) => one.embedded_in === key.relation && one.name === key.referenced);
  const isFollowed = (other) => other.relation === key.relation && other.referenced === key.referenced &&
    override.body.includes(`.${other.columns[0]}`);
  return !override || (override.returns_one && key === keys.find(isFollowed));
});

const parts = [];
for (const schema of schemas) {
  const labels = await enums(schema);
  for (const { name, labels: values } of labels) plain[name] = values.map((value) => JSON.stringify(value)).join(" | ");
  const routines = await functions(schema);
  const keys = withoutOverridden(await relationships(schema), routines);
  const relation = ([name, list]) => {
    const value = (column) => typeOf(column.type) + (column.nullable ? " | null" : "");
    const row = object(list.map((column) => `${column.name}: ${value(column)}`), "        ");
    const optional = (column) => column.nullable || column.default ? "?" : "";
    const insert = object(list.map((column) => `${column.name}${optional(column)}: ${value(column)}`), "        ");
    const update = object(list.map((column) => `${column.name}?: ${value(column)}`), "        ");
    const links = keys.filter((key) => key.relation === name).map((key) => `{ foreignKeyName: "${key.name}"; ` +
      `columns: ${JSON.stringify(key.columns)}; isOneToOne: ${key.isOneToOne}; ` +
      `referencedRelation: "${key.referenced}"; referencedColumns: ${JSON.stringify(key.referencedColumns)} }`);
    const writes = list[0].is_view ? "" : `        Insert: ${insert};\n        Update: ${update};\n`;
    return `${name}: {\n        Row: ${row};\n${writes}        Relationships: [${links.join(", ")}];\n      }`;
  };
  const relations = group(await columns(schema), (column) => column.relation);
  const of = (isView) => object(relations.filter(([, list]) => list[0].is_view === isView).map(relation), "    ");
  const known = new Map(relations.map(([name, list]) => [name, list[0].is_view ? "Views" : "Tables"]));

  const rowOf = (name) => `Database["${schema}"]["${known.get(name)}"]["${name}"]["Row"]`;
  const call = (one) => {
    const inputs = one.arguments.filter((argument) => "ibv".includes(argument.mode));
    // Every argument of an SQL function accepts NULL.
    const args = inputs.map(({ name, type }, place) =>
      `${name || '""'}${place >= inputs.length - one.defaults ? "?" : ""}: ${known.has(type) ? rowOf(type) : `${typeOf(type)} | null`}`);
    const outputs = one.arguments.filter((argument) => "tbo".includes(argument.mode));
    const type = known.has(one.relation) ? rowOf(one.relation)
      : outputs.length > 0 ? `{ ${outputs.map((output) => `${output.name}: ${typeOf(output.type)}`).join("; ")} }` : typeOf(one.type);
    // SetofOptions lets a request embed the function, or embed relations in its result. With isOneToOne, supabase-js makes the array.
    const isOne = one.embedded_in ? one.returns_one : !one.returns_set;
    const embeds = known.has(one.relation) ? `; SetofOptions: { from: "${one.embedded_in ?? "*"}"; to: "${one.relation}"; ` +
      `isOneToOne: ${isOne}; isSetofReturn: ${one.returns_set} }` : "";
    return `{ Args: ${args.length > 0 ? `{ ${args.join("; ")} }` : "Record<never, never>"}; Returns: ${isOne ? type : arrayOf(type)}${embeds} }`;
  };
  const calls = group(routines, (one) => one.name).map(([name, list]) => `${name}: ${[...new Set(list.map(call))].join(" | ")}`);
  parts.push(`  ${schema}: {\n    Tables: ${of(false)};\n    Views: ${of(true)};\n    Functions: ${object(calls, "    ")};\n` +
    `    Enums: ${object(labels.map(({ name }) => `${name}: ${plain[name]}`), "    ")};\n    CompositeTypes: Record<never, never>;\n  };`);
}
await client.end();
process.stdout.write("// The schemas of community_core for supabase-js. Written by `make types` from a database: do not edit.\n\n" +
  "export type Json = string | number | boolean | null | { [key: string]: Json | undefined } | Json[];\n\n" +
  `export type Database = {\n${parts.join("\n")}\n};\n`);
