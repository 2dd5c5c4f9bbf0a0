// Plays the story with Sequelize. Usage: node sequelize.ts. The database is that of PGHOST, PGUSER, PGDATABASE, …
import { DataTypes, Sequelize, type Model, type Transaction } from "sequelize";

const ada = "00000000-0000-4000-8000-000000000001";
const ben = "00000000-0000-4000-8000-000000000002";

const { PGHOST: host, PGPORT: port = 5432, PGUSER: username, PGPASSWORD: password, PGDATABASE: database } = process.env;
const sequelize = new Sequelize({
  dialect: "postgres", host, port: Number(port), username, password, database, logging: false,
  define: { schema: "founders", freezeTableName: true, underscored: true },
});

const id = { type: DataTypes.UUID, primaryKey: true, defaultValue: DataTypes.UUIDV4 };
const Post = sequelize.define("social_feed_posts", {
  id,
  author_id: DataTypes.UUID,
  content: DataTypes.TEXT,
  reaction_count: { type: DataTypes.INTEGER, defaultValue: 0 },
});
const Consent = sequelize.define("consent_preferences",
  { id, user_id: DataTypes.UUID, category: DataTypes.TEXT, enabled: DataTypes.BOOLEAN }, { createdAt: false });
const Member = sequelize.define("community_directory",
  { user_id: { type: DataTypes.UUID, primaryKey: true }, display_name: DataTypes.TEXT }, { timestamps: false });
Post.belongsTo(Member, { as: "author", foreignKey: "author_id" });

/** Runs `work` in one transaction, as a person. */
function as<T>(person: string, work: (transaction: Transaction) => Promise<T>): Promise<T> {
  const claims = JSON.stringify({ sub: person, role: "authenticated" });
  return sequelize.transaction(async (transaction) => {
    await sequelize.query("SELECT set_config('role', 'authenticated', true), set_config('request.jwt.claims', $1, true)",
      { bind: [claims], transaction });
    return work(transaction);
  });
}

await as(ada, async (transaction) => {
  const post = await Post.create({ content: "Hello" }, { transaction });
  console.log(`Ada posts: "${post.get("content")}" (${post.get("reaction_count")} reactions)`);

  const [, [edited]] = await Post.update({ ...post.get(), content: "Hello again" },
    { where: { id: post.get("id") }, returning: true, transaction });
  console.log(`Ada edits it: "${edited.get("content")}"`);

  const [consent] = await Consent.upsert({ category: "directory", enabled: true }, { conflictFields: ["user_id", "category"], transaction });
  console.log(`Ada is in the directory: ${consent.get("enabled")}`);

  const newest = await Post.findOne({ include: "author", order: [["createdAt", "DESC"]], rejectOnEmpty: true, transaction });
  console.log(`Newest in the feed: "${newest.get("content")}" by ${(newest.get("author") as Model).get("display_name")}`);
});

const refusal = await as(ada, (transaction) => Post.create({ author_id: ben, content: "I am Ben" }, { transaction })).catch((error) => error);
console.log(`Ada posts as Ben: refused with ${refusal.parent?.code}`);

const deleted = await as(ada, (transaction) => Post.destroy({ where: { content: "Hello again" }, transaction }));
console.log(`Ada deletes it: ${deleted} row`);
await sequelize.close();
