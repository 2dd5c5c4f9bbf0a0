// Calls the package's functions through each library, on the database of drizzle.test.ts.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, test } from "node:test";
import { PrismaPg } from "@prisma/adapter-pg";
import {
  ConfirmationRequired, type Queryable, actAs, auditFeed, erasePerson, exportPerson, restoreRow, revertChanges, rowHistory,
} from "community-core";
import { drizzle } from "drizzle-orm/postgres-js";
import knex from "knex";
import { CompiledQuery, Kysely, PostgresDialect } from "kysely";
import pg from "pg";
import postgres from "postgres";
import { Sequelize } from "sequelize";
import { DataSource } from "typeorm";
import { clientOf, db, owner, pool } from "./drizzle/client.ts";
import { PrismaClient } from "./generated/client.ts";

// postgres.js does not read the directory of a socket from a URL.
const { host, port, user, password, database } = new pg.Client(process.env.OWNER_URL);
const postgresJs = postgres({ host, port, user, password, database, onnotice() {} });
const forDrizzle = postgres({ host, port, user, password, database, onnotice() {} });
const sequelize = new Sequelize({ dialect: "postgres", host, port, username: user, password, database, logging: false });
const prisma = new PrismaClient({ adapter: new PrismaPg(owner) });
const kysely = new Kysely({ dialect: new PostgresDialect({ pool: owner }) });
const typeorm = await new DataSource({ type: "postgres", url: process.env.OWNER_URL }).initialize();
const withKnex = knex({ client: "pg", connection: process.env.OWNER_URL });

after(() => Promise.all([pool.end(), owner.end(), postgresJs.end(), forDrizzle.end(), sequelize.close(), typeorm.destroy(), withKnex.destroy()]));

type Work = (client: Queryable) => Promise<void>;

async function inTransactionOfPg(work: Work): Promise<void> {
  const client = await owner.connect();
  try {
    await client.query("BEGIN");
    await work(client);
  } finally {
    await client.query("COMMIT");
    client.release();
  }
}

const clients: Record<string, (work: Work) => Promise<unknown>> = {
  "a pool of pg": (work) => work(owner),
  "a transaction of pg": inTransactionOfPg,
  "Drizzle": (work) => db.transaction((tx) => work(clientOf(tx))),
  "Drizzle on postgres.js": (work) => drizzle({ client: forDrizzle }).transaction((tx) => work(clientOf(tx))),
  "Prisma": (work) => prisma.$transaction((tx) => work({ query: (text, values) => tx.$queryRawUnsafe(text, ...values) }), { timeout: 120_000 }),
  "Kysely": (work) => kysely.transaction().execute((tx) => work({ query: (text, values) => tx.executeQuery(CompiledQuery.raw(text, values)) })),
  "TypeORM": (work) => typeorm.transaction(work),
  "knex": (work) => withKnex.transaction((tx) => work({ query: (text, values) => tx.raw(text.replace(/\$\d+/g, "?"), values) })),
  "Sequelize": (work) => sequelize.transaction((transaction) => work({ query: (text, bind) => sequelize.query(text, { bind, transaction }) })),
  "postgres.js": (work) => postgresJs.begin((tx) => work({ query: (text, values) => tx.unsafe(text, values) })),
};

/** Makes a post, and a request that has changed its title and options. */
async function newMistake(): Promise<{ id: number; userId: number; context: string }> {
  const { rows: [{ id, author_id: userId }] } = await owner.query(`WITH author AS (INSERT INTO users (email) VALUES ('ada') RETURNING id)
    INSERT INTO posts (title, updated_at, author_id) SELECT 'Old', now(), id FROM author RETURNING id, author_id`);
  const context = `it's "$1" ? \\ ${randomUUID()}`;
  await actAs({ requestId: context }, () => owner.query("UPDATE posts SET title = 'Wrong', options = '1' WHERE id = $1", [id]));
  return { id, userId, context };
}

async function valuesOf(id: number): Promise<unknown[]> {
  const { rows } = await owner.query({ text: "SELECT title, options FROM posts WHERE id = $1", values: [id], rowMode: "array" });
  return rows[0];
}

for (const [name, withClient] of Object.entries(clients)) {
  test(`${name} reads the same history, survives a refusal, confirms it and restores a row`, async (test) => {
    test.mock.method(console, "warn", () => {});
    const { id, context } = await newMistake();
    await owner.query("UPDATE posts SET title = 'Later' WHERE id = $1", [id]);
    const expected = await rowHistory(owner, "posts", id);
    await withClient(async (client) => {
      assert.deepEqual(await rowHistory(client, "posts", id), expected);
      assert.deepEqual((await auditFeed(client, "posts", { context, since: expected[1].changed_at, pageSize: 1 })).changes, [expected[1]]);

      const refusal = await revertChanges(client, "posts", { context, confirm: ["skip likes"] }).catch((error: unknown) => error);
      assert.ok(refusal instanceof ConfirmationRequired, String(refusal));
      assert.deepEqual(refusal.items, ["skip likes", "partial"]);
      await revertChanges(client, "posts", { context, confirm: refusal.items });
    });
    assert.deepEqual(await valuesOf(id), ["Later", null]);

    await withClient(async (client) => {
      const row = await restoreRow(client, "posts", id, { entry: expected[1].entry, before: true, overrides: { options: { a: [1] } } });
      assert.equal(row.title, "Old");
    });
    assert.deepEqual(await valuesOf(id), ["Old", { a: [1] }]);
  });
}

test("changed_at is a Date, and version_at selects its version to the microsecond", async () => {
  const { id } = await newMistake();
  const [newest] = await rowHistory(pool, "posts", id);
  assert.ok(newest.changed_at instanceof Date);
  const { rows } = await pool.query("SELECT community_core.audit_row_at('posts', $1, $2) ->> 'title' AS title", [id, newest.version_at]);
  assert.deepEqual(rows, [{ title: "Wrong" }]);
});

test("a conflict between the preview and the call is asked about too, and the transaction goes on", async (test) => {
  test.mock.method(console, "warn", () => {});
  const { id, context } = await newMistake();
  await inTransactionOfPg(async (client) => {
    const racing: Queryable = {
      async query(text, values) {
        if (text.startsWith("SAVEPOINT")) await owner.query("UPDATE posts SET title = 'Later' WHERE id = $1", [id]);
        return client.query(text, values);
      },
    };
    await assert.rejects(revertChanges(racing, "posts", { context }), { name: "ConfirmationRequired", items: ["partial"] });
    await revertChanges(client, "posts", { context, confirm: ["partial"] });
  });
  assert.deepEqual(await valuesOf(id), ["Later", null]);
});

test("a refusal that no confirmation ends is the driver's error", async (test) => {
  test.mock.method(console, "warn", () => {});
  const { id, context } = await newMistake();
  await owner.query("UPDATE posts SET title = 'Later', options = '2' WHERE id = $1", [id]);
  await assert.rejects(revertChanges(pool, "posts", { context }), { code: "55000" });
});

test("several entries are reverted as one request", async () => {
  const { id } = await newMistake();
  await owner.query("UPDATE posts SET title = 'Worse' WHERE id = $1", [id]);
  const entry = (await rowHistory(pool, "posts", id)).slice(0, 2).map((change) => change.entry);
  await revertChanges(pool, "posts", { entry });
  assert.deepEqual(await valuesOf(id), ["Old", null]);
});

test("no number is rounded, and a deep document fails no export", async () => {
  const { id, userId } = await newMistake();
  const update = "UPDATE posts SET options = $1 WHERE id = $2";
  await owner.query(update, ["[9007199254740993, 0.10000000000000000001, 1e400, -10.50, 0, 1e21, 0.001]", id]);
  const exact = ["9007199254740993", "0.10000000000000000001", `1${"0".repeat(400)}`, -10.5, 0, 1e21, 0.001];
  assert.deepEqual((await rowHistory(pool, "posts", id))[0].changes?.options[1], exact);
  assert.deepEqual((await exportPerson(owner, "users", userId))[0].data.options, exact);

  await owner.query(update, ["[".repeat(8000) + "]".repeat(8000), id]);
  assert.equal((await exportPerson(owner, "users", userId)).length, 2);
});

test("a composite key is an array, or the key of a change", async (test) => {
  await owner.query(`CREATE TABLE seats (hall text, number bigint, PRIMARY KEY (hall, number));
    SELECT community_core.audit_tables(tables => '{seats}', log => 'side.audit_log')`);
  test.after(() => owner.query("DROP TABLE seats"));
  await owner.query(`INSERT INTO seats VALUES ('"A", left', 9007199254740993)`);
  const history = await rowHistory(owner, "seats", ['"A", left', 9007199254740993n]);
  assert.equal(history.length, 1);
  assert.deepEqual(await rowHistory(owner, history[0].table_name, history[0].key ?? ""), history);
});

test("a missing key or id is refused instead of selecting everything", async () => {
  for (const missing of [null, undefined] as never[]) {
    await assert.rejects(rowHistory(pool, "posts", missing), TypeError);
    await assert.rejects(erasePerson(owner, "users", missing), TypeError);
    await assert.rejects(revertChanges(pool, "posts", { context: missing }), { code: "22023" });
  }
  await assert.rejects(auditFeed(pool, "posts", { actor: null as never }), /actor must be a string/);
});

test("an adapter that returns no result is refused", async () => {
  await assert.rejects(rowHistory({ query: async () => {} }, "posts", 1), /must return its result/);
});
