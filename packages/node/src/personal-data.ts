// Exports and erases a person. Both functions need a connection of the database's owner.
import { type Id, type Queryable, call, idText } from "./queries.js";

export type ExportedRow = {
  table_name: string;
  /** The values by column name. A number that JavaScript would round is a string. */
  data: Record<string, unknown>;
};

/** The numbers of a table's log entries that were erased and retained. */
export type ErasedTable = { table_name: string; erased: number; kept: number };

/**
 * Returns the rows of one person, without the columns that look like secrets.
 *
 * @param people A table that was passed to `declare_people`.
 * @example const rows = await exportPerson(owner, "users", 7);
 */
export async function exportPerson(owner: Queryable, people: string, id: Id): Promise<ExportedRow[]> {
  return call(owner, "export_person_of", { people: ["regclass", people], id: ["text", idText(id, "id")] });
}

/**
 * Erases a person's values from the audit logs, which cannot be undone. Delete or anonymize the account first.
 *
 * @param people A table that was passed to `declare_people`.
 * @example await erasePerson(owner, "users", 7);
 */
export async function erasePerson(owner: Queryable, people: string, id: Id): Promise<ErasedTable[]> {
  return call(owner, "erase_person", { people: ["regclass", people], id: ["text", idText(id, "id")] });
}
