// Plays the story with Prisma. Usage: npx prisma generate && node prisma.ts. The database is that of PGHOST, PGUSER,
// PGDATABASE, …
import { PrismaPg } from "@prisma/adapter-pg";
import { Prisma, PrismaClient } from "./generated/prisma/client.ts";

const ada = "00000000-0000-4000-8000-000000000001";
const ben = "00000000-0000-4000-8000-000000000002";

const prisma = new PrismaClient({ adapter: new PrismaPg({}) });

/** Runs `work` in one transaction, as a person. */
function as<T>(person: string, work: (tx: Prisma.TransactionClient) => Promise<T>): Promise<T> {
  const claims = JSON.stringify({ sub: person, role: "authenticated" });
  return prisma.$transaction(async (tx) => {
    await tx.$queryRaw`SELECT set_config('role', 'authenticated', true), set_config('request.jwt.claims', ${claims}, true)`;
    return work(tx);
  });
}

await as(ada, async (tx) => {
  const post = await tx.social_feed_posts.create({ data: { content: "Hello" } });
  console.log(`Ada posts: "${post.content}" (${post.reaction_count} reactions)`);

  const edited = await tx.social_feed_posts.update({ where: { id: post.id }, data: { ...post, content: "Hello again" } });
  console.log(`Ada edits it: "${edited.content}"`);

  const consent = await tx.consent_preferences.upsert({
    where: { user_id_category: { user_id: ada, category: "directory" } },
    create: { user_id: ada, category: "directory", enabled: true },
    update: { enabled: true },
  });
  console.log(`Ada is in the directory: ${consent.enabled}`);

  const newest = await tx.social_feed_posts.findFirstOrThrow({ orderBy: { created_at: "desc" }, include: { author: true } });
  console.log(`Newest in the feed: "${newest.content}" by ${newest.author.display_name}`);
});

const refusal = await as(ada, (tx) => tx.social_feed_posts.create({ data: { author_id: ben, content: "I am Ben" } }))
  .catch((error) => error);
console.log(`Ada posts as Ben: refused with ${refusal.meta?.driverAdapterError?.cause?.originalCode ?? refusal}`);

const deleted = await as(ada, (tx) => tx.social_feed_posts.deleteMany({ where: { content: "Hello again" } }));
console.log(`Ada deletes it: ${deleted.count} row`);
await prisma.$disconnect();
