import { AsyncLocalStorage } from "node:async_hooks";
import * as pg from "pg";

/** The log stores `userId` as an entry's actor, and `requestId` as its context. */
export type Actor = { userId?: string | number | bigint | null; requestId?: string | null };

/** One row of `community_core.audit_feed`. */
export type Change = {
  /** Names the change in `undo_transaction` and `restore_row`. */
  entry: string;
  /** The start of the transaction. */
  changed_at: Date;
  /** The time from which `audit_row_at` shows the change. */
  version_at: Date;
  actor: string | null;
  context: string | null;
  transaction_id: string | null;
  table_name: string;
  key: string | null;
  operation: "INSERT" | "UPDATE" | "DELETE" | "TRUNCATE";
  /** The old and the new value of each changed column. An erased entry and a TRUNCATE have null. */
  changes: Record<string, [unknown, unknown]> | null;
};

/** Sends a statement with the parameters $1 and $2, as a client of `pg` does. */
export type Queryable = { query(text: string, values: string[]): PromiseLike<unknown> };

type Transactions = { $transaction(...values: never[]): unknown };
type ConnectCallback = Parameters<pg.Pool["connect"]>[0];

const SET_FOR_SESSION = `SELECT set_config('request.jwt.claims', $1, false),
  set_config('community_core.audit_context', $2, false)`;
const SET_FOR_TRANSACTION = `SELECT set_config('request.jwt.claims', $1, true),
  set_config('community_core.audit_context', $2, true)`;

const actors = new AsyncLocalStorage<Actor>();

/** Returns the claims and the context of the running `actAs`. Outside it, both are empty. */
function currentSettings(): string[] {
  const { userId, requestId } = actors.getStore() ?? {};
  const claims = userId == null ? "" : JSON.stringify({ sub: `${userId}` });
  return [claims, requestId ?? ""];
}

/**
 * Names the user and the request for each connection that `work` takes from an `ActorPool`, and for `setActor`.
 *
 * @returns The result of `work`. Its error passes unchanged.
 * @example await actAs({ userId: 7, requestId: randomUUID() }, () => pool.query("DELETE FROM posts"));
 */
export function actAs<T>(actor: Actor, work: () => T): Promise<Awaited<T>> {
  // A query builder starts only when it is awaited, which has to happen inside `run`.
  return actors.run(actor, async (): Promise<Awaited<T>> => await work());
}

/**
 * Gives an open transaction the actor of the running `actAs`, until the transaction ends.
 *
 * Use it behind PgBouncer in transaction mode, or if the transaction began before the user was known.
 * Outside a transaction it has no effect. An error of the database passes unchanged.
 *
 * @param client The transaction's connection, never a pool.
 * @example
 * await client.query("BEGIN");
 * await actAs({ userId: 7 }, () => setActor(client));
 */
export async function setActor(client: Queryable): Promise<void> {
  await client.query(SET_FOR_TRANSACTION, currentSettings());
}

/**
 * A pool of `pg` that sets the actor of each connection that it hands out, and prints the database's warnings.
 *
 * Never use it behind PgBouncer in transaction mode, which would pass the actor to other clients.
 *
 * @example const pool = new ActorPool({ connectionString: process.env.DATABASE_URL });
 */
export class ActorPool extends pg.Pool {
  constructor(config?: pg.PoolConfig) {
    super(config);
    this.on("connect", (client) => {
      client.on("error", console.error);
      client.on("notice", ({ message, hint }) => console.warn(message, hint ?? ""));
    });
  }

  override connect(callback?: ConnectCallback): Promise<pg.PoolClient> {
    const ready = this.connectWith(currentSettings());
    if (callback) {
      ready.then(
        (client) => callback(undefined, client, client.release),
        (error) => callback(error, undefined, () => {}),
      );
    }
    return ready;
  }

  private async connectWith(settings: string[]): Promise<pg.PoolClient> {
    const client = await super.connect();
    try {
      await client.query(SET_FOR_SESSION, settings);
    } catch (error) {
      // Closes the connection, which still has its former actor.
      client.release(true);
      throw error;
    }
    return client;
  }
}

/**
 * The module `pg` with `ActorPool` as its `Pool`, for a library that creates its pool from the module.
 *
 * @example new DataSource({ type: "postgres", url, driver });
 */
export const driver: typeof pg = { ...pg, Pool: ActorPool };

/**
 * Keeps the actors of concurrent requests apart in a Prisma client.
 *
 * Prisma starts all `$transaction([…])` of one tick as the first caller. So each gets a tick of its own.
 *
 * @returns The same client.
 * @example const prisma = keepActors(new PrismaClient({ adapter: new PrismaPg(pool) }));
 */
export function keepActors<Client extends Transactions>(prisma: Client): Client {
  const start = prisma.$transaction;
  prisma.$transaction = async function (...values) {
    await new Promise((resume) => setImmediate(resume));
    return start.apply(this, values);
  };
  return prisma;
}
