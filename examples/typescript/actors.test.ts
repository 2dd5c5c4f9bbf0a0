// Runs each library's line of docs/typescript.md. PGBOUNCER_URL reaches one server connection in transaction mode.
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { after, test } from "node:test";
import { PrismaPg } from "@prisma/adapter-pg";
import { ActorPool, actAs, driver, setActor } from "community-core";
import { drizzle } from "drizzle-orm/node-postgres";
import knex from "knex";
import pg from "pg";
import { DataSource } from "typeorm";
import { pool } from "./clients.js";
import * as released from "./community.js";
import { PrismaClient } from "./generated/client.js";

const withDrizzle = drizzle({ client: pool });
const withKnex = knex({ client: "pg", connectionPool: pool });
const withTypeorm = new DataSource({
  type: "postgres", url: process.env.APP_URL, driver,
});
await withTypeorm.initialize();

after(() => Promise.all([pool.end(), withTypeorm.destroy()]));

function insert(label: string): string {
  return `INSERT INTO "User" (email) VALUES ('${label}')`;
}

/** Returns the actor of each row that `insert` wrote with this label, the oldest first. */
async function actorsOf(label: string): Promise<(string | null)[]> {
  const entries = await pool.query("SELECT actor_id FROM side.audit_log WHERE new_data ->> 'email' = $1 ORDER BY id", [label]);
  return entries.rows.map((entry) => entry.actor_id);
}

const ways: Record<string, (sql: string) => unknown> = {
  "a query of pg": (sql) => pool.query(sql),
  "a query in a callback of pg": (sql) => new Promise((done) => pool.connect((_error, _client, release) => {
    release();
    pool.query(sql, done);
  })),
  "a query of Drizzle": (sql) => withDrizzle.execute(sql),
  "a transaction of Drizzle": (sql) => withDrizzle.transaction((tx) => tx.execute(sql)),
  "a query of knex": (sql) => withKnex.raw(sql),
  "a transaction of knex": (sql) => withKnex.transaction((tx) => tx.raw(sql)),
  "a query of TypeORM": (sql) => withTypeorm.query(sql),
  "a transaction of TypeORM": (sql) => withTypeorm.transaction((tx) => tx.query(sql)),
};
for (const [way, send] of Object.entries(ways)) {
  test(`${way} keeps its actor when requests wait for connections`, async () => {
    const userIds = Array.from({ length: 25 }, (_, index) => (index % 4 ? `visitor ${index}` : null));
    await Promise.all(userIds.map((userId, index) => actAs({ userId }, () => send(insert(`${way} ${index}`)))));
    const actors = await Promise.all(userIds.map((_, index) => actorsOf(`${way} ${index}`)));
    assert.deepEqual(actors.flat(), userIds);
  });
}

test("setActor names the user of an open transaction, until it ends", async () => {
  const client = await pool.connect();
  await client.query("BEGIN");
  await actAs({ userId: 0 }, () => setActor(client));
  await client.query(insert("open"));
  await client.query("COMMIT");
  await client.query(insert("open"));
  client.release();
  assert.deepEqual(await actorsOf("open"), ["0", null]);
});

test("setActor passes no actor to another client of PgBouncer", { skip: !process.env.PGBOUNCER_URL }, async (context) => {
  const connectionString = process.env.PGBOUNCER_URL;
  const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString }) });
  const other = new pg.Pool({ connectionString });
  context.after(() => Promise.all([prisma.$disconnect(), other.end()]));
  const email = "pooled";
  await actAs({ userId: 7 }, () => prisma.$transaction(async (tx) => {
    await setActor({
      query: (text, values) => tx.$queryRawUnsafe(text, ...values),
    });
    await tx.user.create({ data: { email } });
  }));
  await other.query(insert(email));
  assert.deepEqual(await actorsOf(email), ["7", null]);
});

test("a connection whose actor cannot be set is closed, and runs no query", async (context) => {
  const single = new ActorPool({ connectionString: process.env.APP_URL, max: 1 });
  context.after(() => single.end());
  await assert.rejects(actAs({ requestId: "\0" }, () => single.query(insert("failed"))), { code: "22021" });
  assert.equal(single.totalCount, 0);
  assert.deepEqual(await actorsOf("failed"), []);
});

test("import, require and the released file share one actor", async () => {
  const required = createRequire(import.meta.url)("community-core");
  assert.deepEqual({ ...required }, { ...(await import("community-core")) });
  await released.actAs({ userId: 8n }, () => pool.query(insert("shared")));
  assert.deepEqual(await actorsOf("shared"), ["8"]);
});
