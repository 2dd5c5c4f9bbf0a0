// Runs the steps of docs/typescript.md with Prisma and Kysely, on a database that has just been migrated or reset.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, test } from "node:test";
import { type Change, actAs, erasePerson, exportPerson, revertChanges, rowHistory } from "community-core";
import { db, owner, pool, prisma } from "./clients.ts";
import type { Post, User } from "./generated/client.ts";

function historyOf(postId: number): Promise<Change[]> {
  return rowHistory(pool, '"Post"', postId);
}

async function newPost(): Promise<{ user: User; post: Post }> {
  const user = await prisma.user.create({ data: { email: `${randomUUID()}@example.org`, passwordHash: "secret" } });
  const post = await prisma.post.create({ data: { title: "Helo", authorId: user.id, likes: { create: { userId: user.id } } } });
  return { user, post };
}

function reload(post: Post): Promise<Post> {
  return prisma.post.findUniqueOrThrow({ where: { id: post.id } });
}

after(() => Promise.all([pool.end(), owner.end()]));

test("the first post has its own history, with the actor and without the count", async () => {
  const { user, post } = await newPost();
  const requestId = randomUUID();
  await actAs({ userId: user.id, requestId }, () =>
    prisma.post.update({ where: { id: post.id }, data: { title: "Hello" } }));
  const history = await historyOf(1);
  assert.deepEqual(history.map((change) => [change.actor, change.context]), [["1", requestId], [null, null]]);
  assert.deepEqual(history[0].changes?.title, ["Helo", "Hello"]);
  assert.equal((await reload(post)).likeCount, 1);
});

const ways: Record<string, (data: { title: string; authorId: number; updatedAt: Date }) => Promise<{ id: number }>> = {
  "a write of Prisma": (data) => prisma.post.create({ data }),
  "a nested write of Prisma": (data) => prisma.post.create({ data: { ...data, likes: { create: { userId: data.authorId } } } }),
  "an interactive transaction of Prisma": (data) => prisma.$transaction((tx) => tx.post.create({ data })),
  "a batch of Prisma": async (data) => (await prisma.$transaction([prisma.post.create({ data }), prisma.post.count()]))[0],
  "a batch of an extended client": async (data) => {
    const extended = prisma.$extends({});
    return (await extended.$transaction([extended.post.create({ data }), extended.post.count()]))[0];
  },
  "a write of Kysely": (data) => db.insertInto("Post").values(data).returning("id").executeTakeFirstOrThrow(),
  "a transaction of Kysely": (data) =>
    db.transaction().execute((tx) => tx.insertInto("Post").values(data).returning("id").executeTakeFirstOrThrow()),
};
for (const [way, write] of Object.entries(ways)) {
  test(`${way} keeps its actor when requests wait for connections`, async () => {
    const { user } = await newPost();
    const userIds = Array.from({ length: 15 }, (_, number) => (number % 4 ? `visitor ${number}` : undefined));
    const posts = await Promise.all(userIds.map((userId) => actAs({ userId }, async () => {
      // Prisma answers these together, so that all requests go on in the same tick.
      await prisma.user.findUnique({ where: { id: user.id } });
      return write({ title: "Hi", authorId: user.id, updatedAt: new Date() });
    })));
    const actors = await Promise.all(posts.map(async (post) => (await historyOf(post.id))[0].actor ?? undefined));
    assert.deepEqual(actors, userIds);
  });
}

test("batches keep their actors when a query extension resumes them in one tick", async () => {
  const { user } = await newPost();
  const userIds = ["ada", "bob", undefined, "eve"];
  const waiting: (() => void)[] = [];
  const extended = prisma.$extends({
    query: {
      post: {
        async create({ args, query }) {
          await new Promise<void>((resume) => {
            waiting.push(resume);
            if (waiting.length === userIds.length) waiting.forEach((request) => request());
          });
          return query(args);
        },
      },
    },
  });
  const batches = await Promise.all(userIds.map((userId) => actAs({ userId }, () =>
    extended.$transaction([extended.post.create({ data: { title: "Hi", authorId: user.id } })]))));
  const actors = await Promise.all(batches.flat().map(async (post) => (await historyOf(post.id))[0].actor ?? undefined));
  assert.deepEqual(actors, userIds);
});

test("a batch keeps its results, options and errors", async () => {
  const level = prisma.$queryRaw`SELECT current_setting('transaction_isolation') AS level`;
  assert.deepEqual(await prisma.$transaction([level], { isolationLevel: "Serializable" }), [[{ level: "serializable" }]]);
  assert.deepEqual(await prisma.$transaction([]), []);
  await assert.rejects(prisma.$transaction([prisma.post.delete({ where: { id: -1 } })]), { code: "P2025" });
});

test("a batch ends if a query extension answers it without the database", { timeout: 60_000 }, async () => {
  const cached = prisma.$extends({ query: { post: { count: async () => 42 } } });
  assert.deepEqual(await cached.$transaction([cached.post.count()]), [42]);
});

test("an undo brings back a post with its like", async () => {
  const { post } = await newPost();
  await prisma.post.update({ where: { id: post.id }, data: { title: "Hello" } });
  await prisma.post.delete({ where: { id: post.id } });
  const [deletion] = await historyOf(post.id);
  await revertChanges(pool, '"Post"', { entry: deletion.entry });
  assert.equal((await reload(post)).likeCount, 1);
});

test("a request of Kysely is undone, although updatedAt has changed, its job has run and its version is pruned", async () => {
  const { user, post } = await newPost();
  const requestId = randomUUID();
  const update = db.updateTable("Post").where("id", "=", post.id);
  await actAs({ userId: user.id, requestId }, async () => {
    for (const title of ["Second", "Third"]) await update.set({ title, updatedAt: new Date() }).execute();
    await prisma.job.create({});
    await prisma.postVersion.create({ data: { postId: post.id, title: "Third" } });
  });
  await update.set({ updatedAt: new Date(Date.now() + 1000) }).execute();
  await prisma.job.updateMany({ data: { isDone: true } });
  await prisma.postVersion.deleteMany();
  await revertChanges(pool, "side.audit_log", { context: requestId });
  assert.equal((await reload(post)).title, "Helo");
});

test("a pair is one row, and is found with the smaller id first", async () => {
  const [{ user: ada }, { user: bob }] = [await newPost(), await newPost()];
  const stored = await db.insertInto("Friendship").values({ lowId: bob.id, highId: ada.id }).returningAll().executeTakeFirstOrThrow();
  await prisma.friendship.createMany({
    data: { lowId: bob.id, highId: ada.id }, skipDuplicates: true,
  });
  const both = { in: [bob.id, ada.id] };
  const friendship = await prisma.friendship.findFirst({
    where: { lowId: both, highId: both },
  });
  assert.deepEqual(friendship, { id: stored.id, lowId: ada.id, highId: bob.id });
  assert.equal(await prisma.friendship.count(), 1);
});

test("a benchmark shows those who consent, until one withdraws", async () => {
  for (const amount of [40_000, 45_000, 50_000, 55_000, 60_000, 90_000]) {
    const salary = { create: { amount, jobTitle: "Nurse", isShared: amount < 90_000 } };
    await prisma.user.create({ data: { email: `${amount}@example.org`, salary } });
  }
  await owner.query("CALL community_core.maintain()");
  const figures = await prisma.$queryRaw`
    SELECT "jobTitle", contributors::int, average::float8
    FROM side.pay WHERE "jobTitle" IS NOT NULL`;
  assert.deepEqual(figures, [{ jobTitle: "Nurse", contributors: 5, average: 50_000 }]);
  await prisma.salary.updateMany({ where: { amount: 40_000 }, data: { isShared: false } });
  assert.deepEqual(await db.selectFrom("side.pay").selectAll().execute(), []);
});

test("a user is exported without the password, and erased without a trace", async () => {
  const { user, post } = await newPost();
  await actAs({ userId: user.id }, () => prisma.post.update({ where: { id: post.id }, data: { title: user.email } }));
  await prisma.friendship.create({ data: { lowId: user.id, highId: 1 } });
  const exported = await exportPerson(owner, '"User"', user.id);

  await prisma.user.delete({ where: { id: user.id } });
  await erasePerson(owner, '"User"', user.id);
  const left = await owner.query(`SELECT * FROM community_core.verify_erasure('"User"', $1, $2)`, [user.id, [user.email]]);
  assert.equal(exported.length, 4);
  assert.doesNotMatch(JSON.stringify(exported), /secret/);
  assert.deepEqual(left.rows, []);
});

test("the role for requests can neither change the log nor stop a recording", async () => {
  await assert.rejects(pool.query("DELETE FROM side.audit_log"), { code: "42501" });
  await assert.rejects(pool.query(`SELECT community_core.stop_audit_changes('"Post"')`), { code: "42501" });
});

test("a warning of the database is printed with its level, detail and hint", async (context) => {
  const warn = context.mock.method(console, "warn", () => {});
  await prisma.$executeRaw`DO $$ BEGIN RAISE WARNING 'careful' USING DETAIL = 'It is hot.', HINT = 'Look.'; END $$`;
  assert.deepEqual(warn.mock.calls.map((call) => call.arguments), [["WARNING: careful\nDETAIL: It is hot.\nHINT: Look."]]);
});

test("nothing is left to do", async () => {
  await owner.query("CALL community_core.maintain()");
  const problems = await owner.query(`SELECT object, detail, hint
    FROM community_core.status() WHERE level <> 'ok'`);
  assert.deepEqual(problems.rows, []);
});
