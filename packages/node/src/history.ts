// Reads changes from the audit log.
import { type Id, type Key, type Queryable, call, idText, keyText } from "./queries.js";

/** One change of one row. */
export type Change = {
  /** Identifies the change in `revertChanges` and `restoreRow`. */
  entry: string;
  /** The start of the transaction. */
  changed_at: Date;
  /** The time from which `audit_row_at` shows the change. It is text, because a `Date` would drop its microseconds. */
  version_at: string;
  actor: string | null;
  context: string | null;
  transaction_id: string | null;
  table_name: string;
  key: string | null;
  operation: "INSERT" | "UPDATE" | "DELETE" | "TRUNCATE";
  /**
   * The old and the new value of each changed column. A number that JavaScript would round is a string.
   * An erased entry and a TRUNCATE have null.
   */
  changes: Record<string, [unknown, unknown]> | null;
};

export type FeedOptions = {
  key?: Key;
  actor?: Id;
  context?: string;
  transactionId?: string;
  operation?: Change["operation"];
  since?: Date | string;
  /** The `next` of the previous page. */
  before?: string | null;
  /** The default is 50, and null means all changes. A bulk entry is never split, so it can make a page longer. */
  pageSize?: number | null;
};

export type Page = {
  changes: Change[];
  /** The option `before` for the next page, or null on the last one. */
  next: string | null;
};

/**
 * Returns all changes of one row, newest first. The row may have been deleted.
 *
 * @param table The table's name as in SQL, such as `posts` or `"Post"` with its quotes.
 * @example const [newest] = await rowHistory(pool, "posts", 42);
 */
export async function rowHistory(client: Queryable, table: string, key: Key): Promise<Change[]> {
  return (await auditFeed(client, table, { key: keyText(key), pageSize: null })).changes;
}

/**
 * Returns a page of changes, newest first. An option that is undefined does not filter.
 *
 * @param target An audited table, or the log for the changes of all tables.
 * @throws TypeError if `key`, `actor`, `context` or `transactionId` is null.
 * @example const { changes, next } = await auditFeed(pool, "side.audit_log", { actor: 7 });
 */
export async function auditFeed(client: Queryable, target: string, options: FeedOptions = {}): Promise<Page> {
  const { key, actor, context, transactionId, operation, since, before, pageSize = 50 } = options;
  const rows = await call<Omit<Change, "changed_at"> & { changed_at: string }>(client, "audit_feed", {
    target: ["regclass", target],
    key: ["text", key === undefined ? undefined : keyText(key)],
    actor: ["text", filterText(actor, "actor")],
    context: ["text", filterText(context, "context")],
    transaction_id: ["text", filterText(transactionId, "transactionId")],
    operation: ["text", operation],
    since: ["timestamptz", since instanceof Date ? since.toISOString() : since],
    before: ["text", before],
    page_size: ["integer", pageSize === null ? null : String(pageSize)],
  });

  const changes = rows.map((row) => ({ ...row, changed_at: new Date(row.changed_at) }));
  const isFull = pageSize !== null && changes.length >= pageSize;
  return { changes, next: isFull ? (changes.at(-1)?.entry ?? null) : null };
}

function filterText(value: Id | undefined, name: string): string | undefined {
  return value === undefined ? undefined : idText(value, name);
}
