// The manual's requests, and one for each embedding function. `make types` compiles them against supabase.ts.
// supabase-js reports a wrong embed in the result's type, so each request states the shape that it expects.
import type { SupabaseClient } from "@supabase/supabase-js";
import type { Database } from "./supabase.js";

declare const supabase: SupabaseClient<Database, "founders">;
declare const id: string;
// An unresolved embed can have the type never, which fits every shape.
type HasNever<Data, Shape> = [NonNullable<Data>] extends [never] ? true
  : [Data, Shape] extends [(infer Row)[], (infer Wanted)[]] ? HasNever<Row, Wanted>
  : Shape extends object ? { [Key in keyof Shape]: HasNever<NonNullable<Data>[Key & keyof NonNullable<Data>], Shape[Key]> }[keyof Shape]
  : false;
declare function returns<Shape>(): <Response extends { data: Shape | null }>(
  request: PromiseLike<Response>, ...unresolved: true extends HasNever<NonNullable<Response["data"]>, Shape> ? [never] : []) => void;
type Person = { display_name: string | null } | null;

const founders = supabase.schema("founders");
returns<{ content: string }>()(founders.from("social_feed_posts").insert({ content: "Hello" }).select().single());
returns<{ content: string; author: Person }[]>()(founders.from("social_feed_posts").select("content, author(display_name)"));
returns<{ id: string; author: Person }[]>()(founders.from("social_feed_posts").select("*,author(display_name,avatar_url)"));
returns<{ author: Person }[]>()(founders.from("social_feed_comments").select("*,author(*)"));
returns<{ member: Person }[]>()(founders.from("social_feed_reactions").select("*,member(*)"));
returns<{ member: Person }[]>()(founders.from("cohort_members").select("*,member(*)"));
returns<{ member: Person }[]>()(founders.from("expert_listings").select("*,member(*)"));
returns<{ sender: Person; recipient: Person }[]>()(founders.from("founder_messages").select("*,sender(*),recipient(*)"));
returns<{ requester: Person; recipient: Person }[]>()(founders.from("founder_connections").select("*,requester(*),recipient(*)"));
returns<Person[]>()(founders.rpc("search_members", { query: "climate" }).select("display_name"));
returns<{ position: string }[]>()(founders.rpc("benchmark_position"));
// @ts-expect-error A message has no author.
returns<{ author: Person }[]>()(founders.from("founder_messages").select("author(*)"));

const forum = supabase.schema("forum");
returns<{ author: Person }[]>()(forum.from("community_posts").select("*,author(display_name,avatar_url)"));
returns<{ author: Person }[]>()(forum.from("community_post_replies").select("*,author(*)"));
returns<{ author: Person }[]>()(forum.from("resource_ratings").select("*,author(*)"));
returns<{ author: Person }[]>()(forum.rpc("search_posts", { query: "price" }).select("*,author(*)"));
returns<Person[]>()(forum.rpc("change_name", { display_name: null }));
returns<string>()(forum.rpc("download_resource", { resource_id: id }));

const spaces = supabase.schema("spaces");
returns<{ author: Person; answers: { id: string; author: Person }[]; tags: { name: string }[] }[]>()(
  spaces.from("posts").select("*,author:profiles(*),answers(*,author:profiles(*)),tags(name)").eq("id", id));
returns<{ title: string | null }[]>()(spaces.rpc("search", { query: "cabbage" }));
returns<{ author: Person }[]>()(spaces.rpc("front_page", { sort: "newest" }).select("*,author:profiles(display_name)"));
returns<{ profiles: Person }[]>()(spaces.from("space_members").select("*,profiles(*)"));
returns<{ answers: { id: string }[] }[]>()(spaces.from("questions").select("*,answers(*)"));
returns<{ questions: { post_id: string } | null }[]>()(spaces.from("answers").select("*,questions(*)"));
returns<{ status: string }>()(spaces.rpc("complete_donation", { donation_id: id, external_id: "ch_1" }));

const linkup = supabase.schema("linkup");
type User = { first_name: string } | null;
returns<{ linkup_participants: { role: string; users: User }[] }[]>()(linkup.from("linkups").select("*,linkup_participants(role,users(first_name))"));
returns<{ users: User }[]>()(linkup.from("contact_exchanges").select("*,users(first_name)"));
returns<{ status: string }>()(linkup.rpc("enqueue_sms", {
  idempotency_key: "invite:1", user_id: null, to_e164: "+4740000001", purpose: "invite", body_ciphertext: "\\x01", body_iv: "\\x02", body_tag: "\\x03",
}));
