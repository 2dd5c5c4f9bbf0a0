// Runs each step of docs/typescript.md with Drizzle, on a database that drizzle-kit has just migrated.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { after, test } from "node:test";
import {
  ConfirmationRequired, type RevertLine, actAs, auditFeed, erasePerson, exportPerson, previewRevert, restoreRow, revertChanges, rowHistory,
} from "community-core";
import { and, eq, inArray, sql } from "drizzle-orm";
import { clientOf, db, owner, pool } from "./drizzle/client.ts";
import { friendships, jobs, likes, posts, salaries, users } from "./drizzle/schema.ts";

type User = typeof users.$inferSelect;
type Post = typeof posts.$inferSelect;

async function newPost(): Promise<{ user: User; post: Post }> {
  const [user] = await db.insert(users).values({ email: `${randomUUID()}@example.org`, passwordHash: "secret" }).returning();
  const [post] = await db.insert(posts).values({ title: "Helo", authorId: user.id }).returning();
  await db.insert(likes).values({ postId: post.id, userId: user.id });
  return { user, post };
}

async function reload(post: Post): Promise<Post> {
  return (await db.select().from(posts).where(eq(posts.id, post.id)))[0];
}

/** Changes a post in a request of its own, and returns the request's id. */
async function edit(post: Post, values: Partial<Post>): Promise<string> {
  const requestId = randomUUID();
  await actAs({ requestId }, () => db.update(posts).set(values).where(eq(posts.id, post.id)));
  return requestId;
}

type UndoResult = { done: true } | { done: false; confirm: string[]; lines: RevertLine[] };

async function undo(context: string, confirm: string[]): Promise<UndoResult> {
  try {
    await revertChanges(pool, "posts", { context, confirm });
    return { done: true };
  } catch (error) {
    if (!(error instanceof ConfirmationRequired)) throw error;
    return { done: false, confirm: error.items, lines: error.lines };
  }
}

after(() => Promise.all([pool.end(), owner.end()]));

test("a request has its actor in the history, and is undone in one call", async () => {
  const { user, post } = await newPost();
  const requestId = randomUUID();
  await actAs({ userId: user.id, requestId }, () =>
    db.update(posts).set({ title: "Hello" }).where(eq(posts.id, post.id)));

  await revertChanges(pool, "posts", { context: requestId });
  assert.equal((await reload(post)).title, "Helo");

  const history = await rowHistory(pool, "posts", post.id);
  assert.deepEqual([history[1].actor, history[1].context, history[1].changes?.title], [`${user.id}`, requestId, ["Helo", "Hello"]]);
});

test("the pages of the feed have each change of a user once", async () => {
  const { user } = await newPost();
  for (let count = 0; count < 21; count++) await actAs({ userId: user.id }, () => db.insert(posts).values({ title: "", authorId: user.id }));
  const filter = { actor: user.id, pageSize: 20 };
  const first = await auditFeed(pool, "side.audit_log", filter);
  const second = await auditFeed(pool, "side.audit_log",
    { ...filter, before: first.next });
  assert.deepEqual([first.changes.length, second.changes.length, second.next], [20, 1, null]);
  assert.equal(new Set([...first.changes, ...second.changes].map((change) => change.key)).size, 21);
});

test("a deleted post returns with its like, although the request's job has run", async () => {
  const { post } = await newPost();
  await db.transaction(async (tx) => {
    await tx.delete(posts).where(eq(posts.id, post.id));
    await tx.insert(jobs).values({});
  });
  await db.update(jobs).set({ isDone: true });
  const [deletion] = await rowHistory(pool, "posts", post.id);
  const lines = await previewRevert(pool, "posts", { entry: deletion.entry });
  assert.deepEqual(lines.map((line) => [line.table_name, line.action]), [["public.posts", "restore"], ["public.likes", "restore"]]);
  assert.equal(await reload(post), undefined);

  await revertChanges(pool, "posts", { entry: deletion.entry });
  assert.equal((await reload(post)).likeCount, 1);
});

test("an undo that keeps a later change runs once it is confirmed", async () => {
  const { post } = await newPost();
  const mistake = await edit(post, { title: "Spam", options: { pinned: true } });
  const later = await edit(post, { title: "Hello" });
  const asked = await undo(mistake, []);
  assert.ok(!asked.done);
  assert.deepEqual([asked.confirm, asked.lines[0].later_context], [["partial"], later]);

  assert.deepEqual(await undo(mistake, asked.confirm), { done: true });
  const { title, options } = await reload(post);
  assert.deepEqual([title, options], ["Hello", null]);
});

test("an undo is a part of Drizzle's transaction", async () => {
  const { post } = await newPost();
  const requestId = await edit(post, { title: "Spam" });
  await assert.rejects(db.transaction(async (tx) => {
    await revertChanges(clientOf(tx), "posts", { context: requestId });
    tx.rollback();
  }), /Rollback/);
  assert.equal((await reload(post)).title, "Spam");

  await db.transaction(async (tx) => {
    await revertChanges(clientOf(tx), "posts", { context: requestId });
    await tx.insert(jobs).values({});
  });
  assert.equal((await reload(post)).title, "Helo");
});

test("a restore takes no version that its transaction replaced", async () => {
  const { user } = await newPost();
  const [post] = await db.transaction(async (tx) => {
    const [{ id }] = await tx.insert(posts).values({ title: "Half done", authorId: user.id }).returning();
    return tx.update(posts).set({ title: "Committed" }).where(eq(posts.id, id)).returning();
  });
  await edit(post, { title: "Later" });
  const history = await rowHistory(pool, "posts", post.id);
  const versions = history.filter((change, index) =>
    change.operation !== "DELETE" &&
    change.transaction_id !== history[index - 1]?.transaction_id);
  const { entry } = versions[versions.length - 1];
  await restoreRow(pool, "posts", post.id, { entry });
  assert.equal((await reload(post)).title, "Committed");
});

test("a pair is one row, and is found in either order", async () => {
  const { user: ada } = await newPost();
  const { user: bob } = await newPost();
  await db.insert(friendships).values({ lowId: ada.id, highId: bob.id });
  await db.insert(friendships).values({ lowId: bob.id, highId: ada.id })
    .onConflictDoNothing();
  const both = [bob.id, ada.id];
  const found = await db.select().from(friendships).where(
    and(inArray(friendships.lowId, both), inArray(friendships.highId, both)));
  assert.deepEqual(found.map((pair) => [pair.lowId, pair.highId]), [[ada.id, bob.id]]);
});

test("a benchmark shows those who consent, until one withdraws", async () => {
  for (const amount of [40_000, 45_000, 50_000, 55_000, 60_000, 90_000]) {
    const { user } = await newPost();
    await db.insert(salaries).values({ userId: user.id, amount, jobTitle: "Nurse", isShared: amount < 90_000 });
  }
  await owner.query("CALL community_core.maintain()");
  const statistics = await pool.query(`
    SELECT job_title, contributors::int, average::float8
    FROM side.pay WHERE job_title IS NOT NULL`);
  assert.deepEqual(statistics.rows, [{ job_title: "Nurse", contributors: 5, average: 50_000 }]);
  await db.update(salaries).set({ isShared: false }).where(eq(salaries.amount, 40_000));
  assert.deepEqual((await db.execute(sql`SELECT * FROM side.pay`)).rows, []);
});

test("a user is exported without the password, and erased without a trace", async () => {
  const { user, post } = await newPost();
  await actAs({ userId: user.id }, () => db.update(posts).set({ title: user.email }).where(eq(posts.id, post.id)));
  await db.insert(friendships).values({ lowId: user.id, highId: 1 });
  const exported = await exportPerson(owner, "users", user.id);

  await db.delete(users).where(eq(users.id, user.id));
  await erasePerson(owner, "users", user.id);
  assert.deepEqual(exported.map((row) => row.table_name), ["public.friendships", "public.likes", "public.posts", "public.users"]);
  assert.deepEqual(exported[3].data, { id: user.id, email: user.email });
  const left = await owner.query("SELECT * FROM community_core.verify_erasure('users', $1, $2)", [user.id, [user.email]]);
  assert.deepEqual(left.rows, []);
});

test("the role for requests can neither export nor erase", async () => {
  for (const call of [exportPerson, erasePerson]) await assert.rejects(call(pool, "users", 1), { code: "42501" });
});

test("nothing is left to do", async () => {
  await owner.query("CALL community_core.maintain()");
  const problems = await owner.query(`SELECT object, detail, hint
    FROM community_core.status() WHERE level <> 'ok'`);
  assert.deepEqual(problems.rows, []);
});
