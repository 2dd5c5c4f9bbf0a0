// Plays the story with Drizzle. Usage: node drizzle.ts. The database is that of PGHOST, PGUSER, PGDATABASE, …
import { desc, eq, sql } from "drizzle-orm";
import { drizzle } from "drizzle-orm/node-postgres";
import { boolean, integer, pgSchema, text, timestamp, uuid } from "drizzle-orm/pg-core";
import pg from "pg";

const ada = "00000000-0000-4000-8000-000000000001";
const ben = "00000000-0000-4000-8000-000000000002";

const founders = pgSchema("founders");
const posts = founders.table("social_feed_posts", {
  id: uuid().primaryKey().defaultRandom(),
  author_id: uuid().notNull().default(sql`auth.uid()`),
  title: text().notNull().default(""),
  content: text().notNull(),
  reaction_count: integer().notNull().default(0),
  created_at: timestamp({ withTimezone: true, mode: "string" }).notNull().defaultNow(),
});
const consents = founders.table("consent_preferences", {
  user_id: uuid().notNull().default(sql`auth.uid()`),
  category: text().notNull(),
  enabled: boolean().notNull(),
});
const directory = founders.table("community_directory", { user_id: uuid().primaryKey(), display_name: text() });

const pool = new pg.Pool();
const db = drizzle(pool);
type Transaction = Parameters<Parameters<typeof db.transaction>[0]>[0];

/** Runs `work` in one transaction, as a person. */
function as<T>(person: string, work: (tx: Transaction) => Promise<T>): Promise<T> {
  const claims = JSON.stringify({ sub: person, role: "authenticated" });
  return db.transaction(async (tx) => {
    await tx.execute(sql`SELECT set_config('role', 'authenticated', true), set_config('request.jwt.claims', ${claims}, true)`);
    return work(tx);
  });
}

await as(ada, async (tx) => {
  const [post] = await tx.insert(posts).values({ content: "Hello" }).returning();
  console.log(`Ada posts: "${post.content}" (${post.reaction_count} reactions)`);

  const { id, ...rest } = { ...post, content: "Hello again" };
  const [edited] = await tx.update(posts).set(rest).where(eq(posts.id, id)).returning();
  console.log(`Ada edits it: "${edited.content}"`);

  const [consent] = await tx.insert(consents).values({ category: "directory", enabled: true })
    .onConflictDoUpdate({ target: [consents.user_id, consents.category], set: { enabled: true } }).returning();
  console.log(`Ada is in the directory: ${consent.enabled}`);

  const [newest] = await tx.select().from(posts).innerJoin(directory, eq(directory.user_id, posts.author_id))
    .orderBy(desc(posts.created_at)).limit(1);
  console.log(`Newest in the feed: "${newest.social_feed_posts.content}" by ${newest.community_directory.display_name}`);
});

const refusal = await as(ada, (tx) => tx.insert(posts).values({ author_id: ben, content: "I am Ben" })).catch((error) => error);
console.log(`Ada posts as Ben: refused with ${refusal.cause?.code}`);

const deleted = await as(ada, (tx) => tx.delete(posts).where(eq(posts.content, "Hello again")));
console.log(`Ada deletes it: ${deleted.rowCount} row`);
await pool.end();
