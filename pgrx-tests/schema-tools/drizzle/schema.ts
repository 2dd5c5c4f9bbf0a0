import { sql } from "drizzle-orm";
import { bigint, boolean, check, integer, pgTable, text, timestamp, uniqueIndex } from "drizzle-orm/pg-core";

export const members = pgTable("members", {
  id: bigint("id", { mode: "number" }).primaryKey(),
  name: text("name").notNull(),
  password: text("password"),
  postCount: integer("post_count").notNull().default(0),
});

const member = (name: string) =>
  bigint(name, { mode: "number" }).notNull().references(() => members.id, { onDelete: "cascade" });

export const posts = pgTable("posts", {
  id: integer("id").primaryKey(),
  authorId: member("author_id"),
  hidden: boolean("hidden").notNull().default(false),
  madeAt: timestamp("made_at", { withTimezone: true }).notNull(),
});

export const consents = pgTable("consents", {
  userId: member("user_id").primaryKey(),
  category: text("category").notNull(),
  enabled: boolean("enabled").notNull(),
});

export const choices = pgTable(
  "choices",
  { chooser: member("chooser"), target: member("target"), yes: boolean("yes").notNull() },
  (table) => [uniqueIndex("choices_key").on(table.chooser, table.target)],
);

// The schema declares the pair's CHECK and NOT NULL, because push drops those that it does not know.
export const contacts = pgTable("contacts", { a: member("a"), b: member("b") }, (table) => [
  uniqueIndex("contacts_key").on(table.a, table.b),
  check("contacts_order", sql`${table.a} < ${table.b}`),
]);
