// Reverts requests and restores rows.
import { type Key, type Queryable, arrayText, bigintAsString, call, keyText, select } from "./queries.js";

/** What a revert does to one row, or why a part of its change stays. */
export type RevertLine = {
  table_name: string;
  key: string | null;
  action: "restore" | "remove" | "update";
  columns: string[];
  /** Such as `reverted` or `changed since`. Later releases may add values. */
  outcome: string;
  /** With `later_actor` and `later_context`, it describes the later change that is in the way. */
  later_entry: string | null;
  later_actor: string | null;
  later_context: string | null;
  /** The item of `confirm` that this line needs, such as `partial`. */
  confirm_with: string | null;
};

/** Selects a request by its context, or transactions by one entry of each. */
export type RevertOptions = ({ context: string; entry?: never } | { entry: string | readonly string[]; context?: never }) & {
  /** The `items` of a `ConfirmationRequired` that the user has accepted. */
  confirm?: readonly string[];
};

export type RestoreOptions = {
  /** An entry of the row's history. */
  entry: string;
  /** Values by column name, which supply or replace those of the version. */
  overrides?: Record<string, unknown>;
  /** Restores the row as it was before the entry's change. */
  before?: boolean;
};

/** `revertChanges` has changed nothing, and the caller's transaction is still usable. */
export class ConfirmationRequired extends Error {
  override name = "ConfirmationRequired";
  /** The option `confirm` with which the same call succeeds. It includes the items that were passed. */
  readonly items: string[];
  /** The preview, which shows the user what these items accept. */
  readonly lines: RevertLine[];

  constructor(items: string[], lines: RevertLine[]) {
    super(`the revert must be confirmed with ${JSON.stringify(items)}`);
    this.items = items;
    this.lines = lines;
  }
}

/**
 * Returns what `revertChanges` would do with the same arguments. It changes nothing, and needs no confirmation.
 *
 * @example const lines = await previewRevert(pool, "posts", { context: requestId });
 */
export function previewRevert(client: Queryable, target: string, options: RevertOptions): Promise<RevertLine[]> {
  return callRevert(client, target, options, { dryRun: true });
}

/**
 * Reverts a request or a transaction, and keeps all later changes.
 *
 * @param target The table that the request was about, or the log to revert whatever can be reverted.
 * @throws ConfirmationRequired if something would stay, or the result would be inexact.
 * Any other refusal is the client's usual error, for example if later changes leave nothing to revert.
 * @example await revertChanges(pool, "posts", { context: requestId });
 */
export async function revertChanges(client: Queryable, target: string, options: RevertOptions): Promise<RevertLine[]> {
  const revert = (): Promise<RevertLine[]> => callRevert(client, target, options, { dryRun: false });
  const inTransaction = await isInTransaction(client);
  // postgres.js rolls a transaction back after any failed query, even one behind a savepoint, so a transaction previews first.
  if (inTransaction) await requireConfirmed(client, target, options);
  try {
    return await (inTransaction ? behindSavepoint(client, revert) : revert());
  } catch (error) {
    // A preview shows whether a confirmation is missing. If it fails too, the first error says why.
    await requireConfirmed(client, target, options).catch((refusal: unknown) => {
      if (refusal instanceof ConfirmationRequired) throw refusal;
    });
    throw error;
  }
}

/**
 * Resets one row to the version of an entry, and overwrites later changes. A deleted row is inserted again.
 *
 * @returns The row's columns.
 * @example await restoreRow(pool, "posts", 42, { entry: change.entry });
 */
export async function restoreRow(client: Queryable, table: string, key: Key, options: RestoreOptions): Promise<Record<string, unknown>> {
  const { entry, overrides = {}, before = false } = options;
  const [row] = await call<Record<string, unknown>>(client, "restore_row", {
    target: ["regclass", table],
    key: ["text", keyText(key)],
    entry: ["text", entry ?? null],
    overrides: ["jsonb", JSON.stringify(overrides, bigintAsString)],
    before: ["boolean", String(before)],
  });
  return row;
}

async function callRevert(client: Queryable, target: string, options: RevertOptions, { dryRun }: { dryRun: boolean }): Promise<RevertLine[]> {
  const { context, entry, confirm = [] } = options;
  return call(client, "revert_changes", {
    target: ["regclass", target],
    entry: ["text", Array.isArray(entry) ? arrayText(entry) : (entry as string | undefined)],
    context: ["text", context],
    dry_run: ["boolean", String(dryRun)],
    confirm: ["text[]", arrayText(confirm)],
  });
}

async function requireConfirmed(client: Queryable, target: string, options: RevertOptions): Promise<void> {
  const lines = await previewRevert(client, target, options);
  const needed = new Set(lines.flatMap((line) => line.confirm_with ?? []));
  const confirmed = new Set(options.confirm);
  // If everything stays, no confirmation helps, and the real call raises the reason.
  const staysWhole = needed.has("partial") && !lines.some((line) => ["reverted", "partly reverted"].includes(line.outcome));
  if (!staysWhole && !needed.isSubsetOf(confirmed)) throw new ConfirmationRequired([...confirmed.union(needed)], lines);
}

async function isInTransaction(client: Queryable): Promise<boolean> {
  const [firstStart] = await select<string>(client, "transaction_timestamp()", []);
  const [secondStart] = await select<string>(client, "transaction_timestamp()", []);
  return firstStart === secondStart;
}

/** Keeps the client's transaction usable if `work` fails. */
async function behindSavepoint<T>(client: Queryable, work: () => Promise<T>): Promise<T> {
  await client.query("SAVEPOINT community_core_revert", []);
  try {
    return await work();
  } catch (error) {
    await client.query("ROLLBACK TO SAVEPOINT community_core_revert", []);
    throw error;
  } finally {
    await client.query("RELEASE SAVEPOINT community_core_revert", []);
  }
}
