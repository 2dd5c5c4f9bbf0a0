// Plays the story with Kysely and the types of types/database.ts. Usage: node kysely.ts. The database is that of
// PGHOST, PGUSER, PGDATABASE, …
import { Kysely, PostgresDialect, sql, type Transaction } from "kysely";
import pg from "pg";
import type { Database } from "../../../types/database.ts";

const ada = "00000000-0000-4000-8000-000000000001";
const ben = "00000000-0000-4000-8000-000000000002";

const db = new Kysely<Database>({ dialect: new PostgresDialect({ pool: new pg.Pool() }) });

/** Runs `work` in one transaction, as a person. */
function as<T>(person: string, work: (trx: Transaction<Database>) => Promise<T>): Promise<T> {
  const claims = JSON.stringify({ sub: person, role: "authenticated" });
  return db.transaction().execute(async (trx) => {
    await sql`SELECT set_config('role', 'authenticated', true),
      set_config('request.jwt.claims', ${claims}, true)`.execute(trx);
    return work(trx);
  });
}

await as(ada, async (trx) => {
  const post = await trx.insertInto("founders.social_feed_posts").values({ content: "Hello" })
    .returningAll().executeTakeFirstOrThrow();
  console.log(`Ada posts: "${post.content}" (${post.reaction_count} reactions)`);

  const edited = await trx.updateTable("founders.social_feed_posts").set({ content: "Hello again" })
    .where("id", "=", post.id).returningAll().executeTakeFirstOrThrow();
  console.log(`Ada edits it: "${edited.content}"`);

  const consent = await trx.insertInto("founders.consent_preferences").values({ category: "directory", enabled: true })
    .onConflict((conflict) => conflict.columns(["user_id", "category"]).doUpdateSet({ enabled: true }))
    .returningAll().executeTakeFirstOrThrow();
  console.log(`Ada is in the directory: ${consent.enabled}`);

  const newest = await trx.selectFrom("founders.social_feed_posts as post")
    .innerJoin("founders.community_directory as author", "author.user_id", "post.author_id")
    .select(["post.content", "author.display_name"]).orderBy("post.created_at", "desc").limit(1).executeTakeFirstOrThrow();
  console.log(`Newest in the feed: "${newest.content}" by ${newest.display_name}`);
});

const refusal = await as(ada, (trx) =>
  trx.insertInto("founders.social_feed_posts").values({ author_id: ben, content: "I am Ben" }).execute()).catch((error) => error);
console.log(`Ada posts as Ben: refused with ${refusal.code}`);

const deleted = await as(ada, (trx) =>
  trx.deleteFrom("founders.social_feed_posts").where("content", "=", "Hello again").executeTakeFirstOrThrow());
console.log(`Ada deletes it: ${deleted.numDeletedRows} row`);
await db.destroy();
