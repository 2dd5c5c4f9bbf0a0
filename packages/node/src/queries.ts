// Calls the extension's functions in a way that every driver treats alike. Drivers convert dates, arrays, booleans and JSON
// differently, so each argument is sent as text, and each row is received as JSON text.

/**
 * Sends a statement with the parameters $1, $2 and so on, as a client of `pg` does. It resolves to `{ rows }`, to the rows,
 * or to `[rows, metadata]`, which covers the results of the usual libraries.
 */
export type Queryable = { query(text: string, values: string[]): PromiseLike<unknown> };

export type Id = string | number | bigint;
/** A primary key. A composite key is an array in the order of its columns, or the `key` of a change. */
export type Key = Id | readonly Id[];

type SqlType = "regclass" | "text" | "text[]" | "integer" | "boolean" | "timestamptz" | "jsonb";
/** An argument whose text is undefined keeps its default, and null is SQL's NULL. */
type Arguments = Record<string, [SqlType, string | null | undefined]>;

/** Calls a function of the schema `community_core` with named arguments, and returns its rows. */
export async function call<Row>(client: Queryable, name: string, named: Arguments): Promise<Row[]> {
  const values: string[] = [];
  const list: string[] = [];
  for (const [argument, [type, text]] of Object.entries(named)) {
    if (text === undefined) continue;
    if (text === null) {
      list.push(`${argument} => NULL`);
    } else {
      values.push(text);
      list.push(`${argument} => $${values.length}::text::${type}`);
    }
  }
  return select(client, `community_core.${name}(${list.join(", ")})`, values);
}

/** Returns the rows of a function call. `source` is SQL, and never contains a caller's value. */
export async function select<Row>(client: Queryable, source: string, values: string[]): Promise<Row[]> {
  const result = await client.query(`SELECT to_json(result)::text AS json FROM ${source} AS result`, values);
  return rowsOf(result).map((row) => parseExactly(row.json) as Row);
}

function rowsOf(result: unknown): { json: string }[] {
  const rows = Array.isArray(result) ? result : (result as { rows?: unknown } | undefined)?.rows;
  if (!Array.isArray(rows)) {
    throw new TypeError("the client's method query must return its result: { rows }, an array of rows, or [rows, metadata]");
  }
  return Array.isArray(rows[0]) ? rows[0] : rows;
}

/** Returns a number that JavaScript would round, such as a large `bigint`, as a string. */
function parseExactly(json: string): unknown {
  try {
    return JSON.parse(json, (_key, value: unknown, context?: { source?: string }) => {
      if (typeof value !== "number" || context?.source === undefined) return value;
      return digitsOf(context.source) === digitsOf(value.toExponential()) ? value : context.source;
    });
  } catch (error) {
    // With a reviver, JSON.parse is recursive. One user's deeply nested document must not fail a whole page.
    if (error instanceof RangeError) return JSON.parse(json);
    throw error;
  }
}

/** Returns the significant digits: "105" for both "-10.50" and "-1.05e+1". */
function digitsOf(number: string): string {
  return /[1-9](\d*[1-9])?/.exec(number.split("e")[0].replace(".", ""))?.[0] ?? "";
}

/** Throws for a missing id. As NULL it would turn a filter off, and show the changes of all rows or all users. */
export function idText(id: Id, name: string): string {
  if (!["string", "number", "bigint"].includes(typeof id)) {
    throw new TypeError(`${name} must be a string, a number or a bigint, but it is ${id === null ? "null" : typeof id}`);
  }
  return String(id);
}

export function keyText(key: Key): string {
  if (!Array.isArray(key)) return idText(key as Id, "key");
  const parts = key.map((part: Id) => idText(part, "each part of key"));
  return parts.length === 1 ? parts[0] : JSON.stringify(parts);
}

/** Returns PostgreSQL's text form of an array. */
export function arrayText(items: readonly string[]): string {
  return `{${items.map((item) => `"${String(item).replace(/["\\]/g, "\\$&")}"`).join(",")}}`;
}

/** A replacer for `JSON.stringify`, which throws for a bigint. */
export function bigintAsString(_key: string, value: unknown): unknown {
  return typeof value === "bigint" ? `${value}` : value;
}
