// Plays the story with PostGraphile. Usage: node postgraphile.ts. The database is that of PGHOST, PGUSER, PGDATABASE, …
import pg from "pg";
import { postgraphile } from "postgraphile";
import { makePgService } from "postgraphile/adaptors/pg";
import { grafast } from "postgraphile/grafast";
import { PostGraphileAmberPreset } from "postgraphile/presets/amber";

const ada = "00000000-0000-4000-8000-000000000001";
const ben = "00000000-0000-4000-8000-000000000002";

const pool = new pg.Pool();
const server = postgraphile({
  extends: [PostGraphileAmberPreset],
  pgServices: [makePgService({ pool, schemas: ["founders"] })],
  grafast: {
    // A web server reads the person from the request, such as from the token in `requestContext.node.req.headers`.
    context: ({ person }: { person?: string }) => ({
      pgSettings: {
        role: "authenticated",
        "request.jwt.claims":
          JSON.stringify({ sub: person, role: "authenticated" }),
      },
    }),
  },
} as GraphileConfig.Preset);

/** Answers a request of a person. */
async function as(person: string, source: string, variableValues = {}): Promise<{ data?: any; errors?: readonly any[] }> {
  const { schema, resolvedPreset } = await server.getSchemaResult();
  const requestContext = { person } as object;
  return await grafast({ schema, resolvedPreset, requestContext, source, variableValues }) as object;
}

const created = await as(ada, `mutation {
  createSocialFeedPost(input: { socialFeedPost: { content: "Hello" } }) { socialFeedPost { rowId content reactionCount } }
}`);
const post = created.data.createSocialFeedPost.socialFeedPost;
console.log(`Ada posts: "${post.content}" (${post.reactionCount} reactions)`);

const edited = await as(ada, `mutation ($id: UUID!) {
  updateSocialFeedPostByRowId(input: { rowId: $id, socialFeedPostPatch: { content: "Hello again" } }) { socialFeedPost { content } }
}`, { id: post.rowId });
console.log(`Ada edits it: "${edited.data.updateSocialFeedPostByRowId.socialFeedPost.content}"`);

const consent = await as(ada, `mutation ($ada: UUID!) {
  updateConsentPreferenceByUserIdAndCategory(
    input: { userId: $ada, category: "directory", consentPreferencePatch: { enabled: true } }
  ) { consentPreference { enabled } }
}`, { ada });
console.log(`Ada is in the directory: ${consent.data.updateConsentPreferenceByUserIdAndCategory.consentPreference.enabled}`);

const newest = (await as(ada, `{ allSocialFeedPosts(first: 1, orderBy: CREATED_AT_DESC) { nodes { content authorId } } }`))
  .data.allSocialFeedPosts.nodes[0];
const author = await as(ada, `query ($id: UUID!) {
  allCommunityDirectories(condition: { userId: $id }) { nodes { displayName } }
}`, { id: newest.authorId });
console.log(`Newest in the feed: "${newest.content}" by ${author.data.allCommunityDirectories.nodes[0].displayName}`);

const refusal = await as(ada, `mutation ($ben: UUID!) {
  createSocialFeedPost(input: { socialFeedPost: { authorId: $ben, content: "I am Ben" } }) { clientMutationId }
}`, { ben });
console.log(`Ada posts as Ben: refused with ${refusal.errors?.[0].originalError.code}`);

const deleted = await as(ada, `mutation ($id: UUID!) {
  deleteSocialFeedPostByRowId(input: { rowId: $id }) { socialFeedPost { rowId } }
}`, { id: post.rowId });
console.log(`Ada deletes it: ${[deleted.data.deleteSocialFeedPostByRowId.socialFeedPost].length} row`);
await server.release();
await pool.end();
