// Uses of the row types. `make types` compiles them against database.ts.
import type { Kysely } from "kysely";
import type { Activity, Customer, CustomerUpdate, Database, Organization, Profile, Revenue } from "./database.js";

declare const db: Kysely<Database>;

export const organizations: Promise<Organization[]> = db.selectFrom("tenancy.organizations").selectAll().execute();
export const profiles: Promise<Profile[]> = db.selectFrom("tenancy.profiles").selectAll().execute();
export const customers: Promise<Customer[]> = db.selectFrom("tenancy.customers").selectAll().execute();
export const revenue: Promise<Revenue[]> = db.selectFrom("tenancy.revenue").selectAll().execute();
export const activities: Promise<Activity[]> = db.selectFrom("tenancy.activities").selectAll().execute();

db.updateTable("tenancy.customers").set({ name: "Acme", updated_at: new Date() });
db.updateTable("forum.community_posts").set({ updated_at: new Date().toISOString() });
// @ts-expect-error The database sums the revenue.
export const total: CustomerUpdate = { total_revenue: "1" };
