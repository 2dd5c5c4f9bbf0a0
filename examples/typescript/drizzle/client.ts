// APP_URL connects as the role for requests, and OWNER_URL as the database's owner.
import { ActorPool, type Queryable } from "community-core";
import { type SQL, sql } from "drizzle-orm";
import { drizzle } from "drizzle-orm/node-postgres";

export const pool = new ActorPool({ connectionString: process.env.APP_URL });
export const owner = new ActorPool({ connectionString: process.env.OWNER_URL });

export const db = drizzle({ client: pool });

type Transaction = { execute(query: SQL): PromiseLike<unknown> };

export function clientOf(tx: Transaction): Queryable {
  return {
    query(text, values) {
      const parts = text.split(/\$(\d+)/).map((part, index) =>
        index % 2 ? sql.param(values[Number(part) - 1]) : sql.raw(part));
      return tx.execute(sql.join(parts));
    },
  };
}
