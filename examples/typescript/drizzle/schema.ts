import { sql } from "drizzle-orm";
import { boolean, check, integer, jsonb, pgTable, text, timestamp, unique } from "drizzle-orm/pg-core";

const cascade = { onDelete: "cascade" } as const;

export const users = pgTable("users", {
  id: integer().primaryKey().generatedByDefaultAsIdentity(),
  email: text().notNull(),
  passwordHash: text("password_hash"),
});

export const posts = pgTable("posts", {
  id: integer().primaryKey().generatedByDefaultAsIdentity(),
  title: text().notNull(),
  options: jsonb(),
  likeCount: integer("like_count").notNull().default(0),
  updatedAt: timestamp("updated_at", { withTimezone: true }).notNull().$onUpdate(() => new Date()),
  authorId: integer("author_id").notNull().references(() => users.id, cascade),
});

export const likes = pgTable("likes", {
  id: integer().primaryKey().generatedByDefaultAsIdentity(),
  postId: integer("post_id").notNull().references(() => posts.id, cascade),
  userId: integer("user_id").notNull().references(() => users.id, cascade),
}, (like) => [unique().on(like.postId, like.userId)]);

export const friendships = pgTable("friendships", {
  id: integer().primaryKey().generatedByDefaultAsIdentity(),
  lowId: integer("low_id").notNull().references(() => users.id, cascade),
  highId: integer("high_id").notNull().references(() => users.id, cascade),
}, (pair) => [
  unique().on(pair.lowId, pair.highId),
  check("friendships_order", sql`${pair.lowId} < ${pair.highId}`),
]);

export const salaries = pgTable("salaries", {
  userId: integer("user_id").primaryKey().references(() => users.id, cascade),
  amount: integer().notNull(),
  jobTitle: text("job_title").notNull(),
  isShared: boolean("is_shared").notNull().default(false),
});

// A queue of work, which the audit log skips.
export const jobs = pgTable("jobs", {
  id: integer().primaryKey().generatedByDefaultAsIdentity(),
  isDone: boolean("is_done").notNull().default(false),
});
