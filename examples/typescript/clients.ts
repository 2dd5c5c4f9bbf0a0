// APP_URL connects as the role for requests, and OWNER_URL as the database's owner.
import { PrismaPg } from "@prisma/adapter-pg";
import { ActorPool, keepActors } from "community-core";
import { type Generated, Kysely, PostgresDialect } from "kysely";
import { PrismaClient } from "./generated/client.ts";

interface Tables {
  User: { id: Generated<number>; email: string };
  Post: { id: Generated<number>; title: string; likeCount: Generated<number>; updatedAt: Date; authorId: number };
  Friendship: { id: Generated<number>; lowId: number; highId: number };
  "side.pay": { jobTitle: string | null; average: string };
}

export const pool = new ActorPool({ connectionString: process.env.APP_URL });
export const owner = new ActorPool({ connectionString: process.env.OWNER_URL });

export const prisma = keepActors(
  new PrismaClient({ adapter: new PrismaPg(pool) }));
export const db = new Kysely<Tables>({
  dialect: new PostgresDialect({ pool }),
});
