// Plays the story with supabase-js. Usage: SUPABASE_URL=https://… SUPABASE_KEY=… ADA_TOKEN=… node supabase.ts
// The key is the project's publishable (anon) key; the token is what signing in as Ada returned.
import { createClient } from "@supabase/supabase-js";
import type { Database } from "../../../types/supabase.ts";

const ben = "00000000-0000-4000-8000-000000000002";
const { SUPABASE_URL = "", SUPABASE_KEY = "", ADA_TOKEN = "" } = process.env;

const supabase = createClient<Database, "founders">(SUPABASE_URL, SUPABASE_KEY,
  { accessToken: async () => ADA_TOKEN });
const founders = supabase.schema("founders");

const post = await founders.from("social_feed_posts")
  .insert({ content: "Hello" }).select().single().throwOnError();
console.log(`Ada posts: "${post.data.content}" (${post.data.reaction_count} reactions)`);

const whole = { ...post.data, content: "Hello again" };
const edited = await founders.from("social_feed_posts").update(whole).eq("id", whole.id).select().single().throwOnError();
console.log(`Ada edits it: "${edited.data.content}"`);

const consent = await founders.from("consent_preferences")
  .upsert({ category: "directory", enabled: true }, { onConflict: "user_id,category" }).select().single().throwOnError();
console.log(`Ada is in the directory: ${consent.data.enabled}`);

const newest = await founders.from("social_feed_posts").select("content, author(display_name)")
  .order("created_at", { ascending: false }).limit(1).single().throwOnError();
console.log(`Newest in the feed: "${newest.data.content}" by ${newest.data.author?.display_name}`);

const refusal = await founders.from("social_feed_posts").insert({ author_id: ben, content: "I am Ben" });
console.log(`Ada posts as Ben: refused with ${refusal.error?.code}`);

const deleted = await founders.from("social_feed_posts").delete({ count: "exact" }).eq("id", whole.id).throwOnError();
console.log(`Ada deletes it: ${deleted.count} row`);
