// Runs each library's line of docs/typescript.md. PGBOUNCER_URL reaches one server connection in transaction mode.
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { after, test } from "node:test";
import { PrismaPg } from "@prisma/adapter-pg";
import { ActorPool, actAs, driver, knexWithActors, setActor } from "community-core";
import { drizzle } from "drizzle-orm/node-postgres";
import knex from "knex";
import knex2 from "knex2";
import pg from "pg";
import postgres from "postgres";
import { Sequelize } from "sequelize";
import { DataSource } from "typeorm";
import { pool } from "./clients.ts";
import { PrismaClient } from "./generated/client.ts";

const withDrizzle = drizzle({ client: pool });
const withTypeorm = new DataSource({
  type: "postgres", url: process.env.APP_URL, driver,
});
await withTypeorm.initialize();
const withKnex = knexWithActors(
  knex({ client: "pg", connection: process.env.APP_URL }));
const withKnex2 = knexWithActors(knex2.knex({ client: "pg", connection: process.env.APP_URL }));
const knexOnActorPool = knex({ client: "pg", connectionPool: pool });
// postgres.js does not read the directory of a socket from a URL.
const { host, port, user, password, database } = new pg.Client(process.env.APP_URL);
const postgresJs = postgres({ host, port, user, password, database, max: 3 });
const sequelize = new Sequelize({ dialect: "postgres", host, port, username: user, password, database, logging: false });

after(() => Promise.all([
  pool.end(), withTypeorm.destroy(), withKnex.destroy(), withKnex2.destroy(), postgresJs.end(), sequelize.close(),
]));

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
  "a query in the callback of another": (sql) => new Promise((done) => pool.query("SELECT 1", () => pool.query(sql, done))),
  "a query of Drizzle": (sql) => withDrizzle.execute(sql),
  "a transaction of Drizzle": (sql) => withDrizzle.transaction((tx) => tx.execute(sql)),
  "a query of knex": (sql) => withKnex.raw(sql),
  "a transaction of knex": (sql) => withKnex.transaction((tx) => tx.raw(sql)),
  "a query of a copy of knex": (sql) => withKnex.withUserParams({}).raw(sql),
  "a stream of knex": (sql) => withKnex.raw(sql).stream().toArray(),
  "a query of knex 2": (sql) => withKnex2.raw(sql),
  "a transaction of knex 2": (sql) => withKnex2.transaction((tx) => tx.raw(sql)),
  "a query of knex on an ActorPool": (sql) => knexOnActorPool.raw(sql),
  "a transaction of knex on an ActorPool": (sql) => knexOnActorPool.transaction((tx) => tx.raw(sql)),
  "a transaction of Sequelize": async (sql) => {
    await sequelize.transaction(async (transaction) => {
      await setActor({
        query: (text, bind) => sequelize.query(text, { bind, transaction }),
      });
      await sequelize.query(sql, { transaction });
    });
  },
  "a transaction of postgres.js": async (sql) => {
    await postgresJs.begin(async (tx) => {
      await setActor({ query: (text, values) => tx.unsafe(text, values) });
      await tx.unsafe(sql);
    });
  },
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

/** Writes from an event of the client's socket. */
function writeInEvent(client: pg.ClientBase, label: string): Promise<unknown> {
  return new Promise((done) => client.query(new pg.Query("SELECT 1")).on("end", () => done(pool.query(insert(label)))));
}

for (const isReplaced of [false, true]) {
  const label = `an event of a ${isReplaced ? "replaced" : "reused"} connection`;
  test(`${label} does not run as the previous user`, async (context) => {
    const single = new ActorPool({ connectionString: process.env.APP_URL, max: 1 });
    context.after(() => single.end());
    const first = await actAs({ userId: "ada" }, () => single.connect());
    const waiting = actAs({ userId: "bob" }, () => single.connect());
    await actAs({ userId: "ada" }, () => first.release(isReplaced));
    const second = await waiting;
    await writeInEvent(second, label);
    second.release();
    assert.deepEqual(await actorsOf(label), [null]);
  });
}

for (const form of ["configuration", "Query"]) {
  const label = `the callback of a reused ${form}`;
  test(`${label} keeps the actor of each call`, async (context) => {
    const client = await pool.connect();
    context.after(() => client.release());
    let finish: (write: unknown) => void;
    const config = Object.freeze({ text: "SELECT 1", callback: () => finish(pool.query(insert(label))) });
    const query = new pg.Query(config);
    const userIds = ["ada", "bob", null];
    for (const userId of userIds) {
      await actAs({ userId }, () => new Promise((resolve) => {
        finish = resolve;
        if (form === "Query") assert.equal(client.query(query), query);
        else client.query(config);
      }));
    }
    assert.deepEqual(await actorsOf(label), userIds);
  });
}

test("a loop over a stream keeps its actor across batches", async () => {
  await Promise.all(["ada", "bob"].map(async (userId) => {
    const label = `streamed by ${userId}`;
    const stream = withKnex.raw("SELECT ?::text AS email FROM generate_series(1, 5)", [label]).stream({ batchSize: 2 });
    await actAs({ userId }, async () => {
      for await (const row of stream) {
        await withKnex("User").insert({ email: row.email });
      }
    });
    assert.deepEqual(await actorsOf(label), Array(5).fill(userId));
  }));
});

test("knex opens its connections outside any actor", async (context) => {
  const db = knexWithActors(knex({ client: "pg", connection: process.env.APP_URL }));
  context.after(() => db.destroy());
  const connection = await actAs({ userId: "ada" }, () => db.client.acquireConnection());
  await writeInEvent(connection, "an event of knex");
  await db.client.releaseConnection(connection);
  assert.deepEqual(await actorsOf("an event of knex"), [null]);
});

test("knex keeps its search path, survives an invalid actor, and prints a warning once", async (context) => {
  const db = knexWithActors(knex({ client: "pg", connection: process.env.APP_URL, searchPath: "side", pool: { min: 0, max: 1 } }));
  context.after(() => db.destroy());
  await assert.rejects(actAs({ requestId: "\0" }, () => db.raw("SELECT 1")), { code: "22021" });
  assert.deepEqual((await db.raw("SELECT current_schema")).rows, [{ current_schema: "side" }]);
  const warn = context.mock.method(console, "warn", () => {});
  await db.raw("DO $$ BEGIN RAISE WARNING 'careful'; END $$");
  assert.equal(warn.mock.callCount(), 1);
});

test("knex for another database is refused", () => {
  assert.throws(() => knexWithActors(knex({ client: "mysql" })), /the dialect is mysql/);
});

test("setActor replaces the details of the transaction", async () => {
  const client = await pool.connect();
  const read = async (): Promise<string> => (await client.query("SHOW request.audit_details")).rows[0]["request.audit_details"];
  try {
    await client.query("BEGIN");
    await actAs({ userId: 7, details: { ip: "192.0.2.1" } }, () => setActor(client));
    assert.equal(await read(), '{"ip":"192.0.2.1"}');
    await actAs({ userId: 8 }, () => setActor(client));
    assert.equal(await read(), "");
  } finally {
    await client.query("ROLLBACK");
    client.release();
  }
});

test("details are sent with their own actor only", async () => {
  const sql = "SELECT current_setting('request.audit_details') AS details";
  const details = { ip: "192.0.2.1", order: 5n, reason: "it's \0" };
  for (const query of [() => pool.query(sql), () => withKnex.raw(sql)]) {
    const read = async (): Promise<string> => (await query()).rows[0].details;
    assert.deepEqual(JSON.parse(await actAs({ userId: 0, details }, read)), { ...details, order: "5" });
    assert.equal(await read(), "");
    assert.equal(await actAs({ details }, read), "");
    assert.equal(await actAs({ userId: 7, details }, () => actAs({ userId: 8 }, read)), "");
  }
});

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

test("driver offers no pool without an actor", () => {
  assert.equal(driver.Pool, ActorPool);
  assert.deepEqual(["default", "native"].filter((key) => key in driver), []);
});

test("import and require share one actor", async () => {
  const required = createRequire(import.meta.url)("community-core");
  assert.deepEqual({ ...required }, { ...(await import("community-core")) });
  await required.actAs({ userId: 8n }, () => pool.query(insert("shared")));
  assert.deepEqual(await actorsOf("shared"), ["8"]);
});
