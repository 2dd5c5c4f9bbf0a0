import { defineConfig } from "drizzle-kit";

export default defineConfig({
  dialect: "postgresql",
  schema: "schema.ts",
  out: "migrations",
  // The side schema must stay out of this list.
  schemaFilter: ["public"],
  // The variables PGHOST, PGUSER and PGDATABASE supply the rest.
  dbCredentials: { url: "postgresql://" },
});
