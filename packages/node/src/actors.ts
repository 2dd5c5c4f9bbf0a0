// Tells PostgreSQL the actor, the context and the details of each write.
import { AsyncLocalStorage } from "node:async_hooks";
// `import * as pg` would give `driver` the keys `default` and `native`, which lead to pools without an actor.
// eslint-disable-next-line @typescript-eslint/no-require-imports
import pg = require("pg");
import { type Queryable, bigintAsString } from "./queries.js";

/** The log stores `userId` as an entry's actor, and `requestId` as its context. */
export type Actor = {
  userId?: string | number | bigint | null;
  requestId?: string | null;
  /**
   * Values such as an IP address or a reason, sent as JSON in the setting `request.audit_details`. The log stores them
   * only if it has a column for that setting. They are ignored without `userId`, because no erasure could remove them.
   */
  details?: object | null;
};

// The parts of Prisma and knex that this package uses. It depends on neither library.
type PrismaClient = {
  $transaction(...values: never[]): unknown;
  $executeRawUnsafe(text: string, ...values: string[]): unknown;
};
type PrismaStatement = { requestTransaction(batch: unknown): Promise<unknown> };
type KnexConnection = pg.Client & { __knex__disposed?: unknown };
type KnexClient = {
  dialect: string;
  acquireRawConnection(): Promise<KnexConnection>;
  acquireConnection(): Promise<KnexConnection>;
  releaseConnection(connection: KnexConnection): unknown;
  runner(builder: unknown): unknown;
};

type Notice = { severity?: string; message?: string; detail?: string; hint?: string };
type ConnectCallback = Parameters<pg.Pool["connect"]>[0];

const SET_FOR_SESSION = `SELECT set_config('request.jwt.claims', $1, false),
  set_config('community_core.audit_context', $2, false), set_config('request.audit_details', $3, false)`;
const SET_FOR_TRANSACTION = `SELECT set_config('request.jwt.claims', $1, true),
  set_config('community_core.audit_context', $2, true), set_config('request.audit_details', $3, true)`;

const actors = new AsyncLocalStorage<Actor>();

/** Returns the claims, the context and the details of the running `actAs`. Outside it, all are empty. */
function currentSettings(): string[] {
  const { userId, requestId, details } = actors.getStore() ?? {};
  const claims = userId == null ? "" : JSON.stringify({ sub: `${userId}` });
  return [claims, requestId ?? "", claims && details ? JSON.stringify(details, bigintAsString) : ""];
}

/** A socket's events inherit the actor under which it was opened, although it later serves other requests. */
function withoutActor<T>(open: () => T): T {
  return actors.run({}, open);
}

/** Makes a callback run with the current actor, whoever calls it. Returns any other argument unchanged. */
function bindToActor(argument: unknown): unknown {
  if (typeof argument !== "function") return argument;
  const actor = actors.getStore() ?? {};
  return function (this: unknown, ...results: unknown[]): unknown {
    return actors.run(actor, () => argument.apply(this, results));
  };
}

/** The unbound callbacks of query objects. Binding a bound callback again would keep its first actor. */
const originalCallbacks = new WeakMap<object, unknown>();

/** Binds the callback in `query(text, callback)`, `query({ text, callback })` or `query(new Query(text, callback))`. */
function bindQueryArgument(argument: unknown): unknown {
  const config = argument as { callback?: unknown; submit?: unknown } | null | undefined;
  if (typeof config?.callback !== "function") return bindToActor(argument);

  const original = originalCallbacks.get(config.callback) ?? config.callback;
  const callback = bindToActor(original) as object;
  if (typeof config.submit === "function") {
    // A query object cannot be copied, because its caller reads its state and its events.
    originalCallbacks.set(callback, original);
    config.callback = callback;
    return config;
  }
  // Requests can share a configuration, so it must not change. A spread would lose a getter for `text`.
  return Object.create(config, { callback: { value: callback, writable: true } });
}

/** Extends a client class of `pg`, so that no callback runs as the user whose request opened the connection. */
function isolateActors(Client: typeof pg.Client): typeof pg.Client {
  return class extends Client {
    constructor(config?: string | pg.ClientConfig) {
      super(config);
      const { connect, query } = this;
      this.connect = (...values: unknown[]) => withoutActor(() => Reflect.apply(connect, this, values));
      this.query = (...values: unknown[]) => Reflect.apply(query, this, values.map(bindQueryArgument));
    }
  };
}

/** Prints a message of the database as psql does. */
function printNotice({ severity, message, detail, hint }: Notice): void {
  const lines = [`${severity}: ${message}`];
  if (detail) lines.push(`DETAIL: ${detail}`);
  if (hint) lines.push(`HINT: ${hint}`);
  console.warn(lines.join("\n"));
}

/**
 * Sets the user and the request for `setActor`, and for each connection that `work` acquires from an `ActorPool`
 * or through `knexWithActors`.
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
    // pg.Pool creates connections from `Client`, also when it replaces a closed one outside `connect`.
    // Declaring it as a private member would make Kysely's type for pools reject this class.
    const internals = this as unknown as { Client: typeof pg.Client };
    internals.Client = isolateActors(internals.Client);
    this.on("connect", (client) => {
      client.on("error", console.error);
      client.on("notice", printNotice);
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
 * Makes a knex instance set the actor of each connection that it acquires, and print the database's warnings.
 *
 * The instance keeps its own pool and settings. Call this once, before the first request.
 * Never use it behind PgBouncer in transaction mode, which would pass the actor to other clients.
 *
 * @returns The same instance.
 * @throws TypeError if the instance is not for PostgreSQL.
 * @example const db = knexWithActors(knex({ client: "pg", connection: process.env.DATABASE_URL }));
 */
export function knexWithActors<Knex extends { client: KnexClient }>(knex: Knex): Knex {
  const { client } = knex;
  if (client?.dialect !== "postgresql") {
    throw new TypeError(`knexWithActors requires a knex instance for PostgreSQL, but the dialect is ${client?.dialect}`);
  }
  const { acquireConnection, acquireRawConnection, runner } = client;
  client.runner = function (builder) {
    return runner.call(releasingOnce(this), builder);
  };
  client.acquireRawConnection = function () {
    return withoutActor(() => acquireRawConnection.call(this));
  };
  client.acquireConnection = async function () {
    const settings = currentSettings();
    const connection = await acquireConnection.call(this);
    try {
      if (!connection.listeners("notice").includes(printNotice)) connection.on("notice", printNotice);
      await connection.query(SET_FOR_SESSION, settings);
    } catch (error) {
      // Tells knex to close the connection, which still has its former actor.
      connection.__knex__disposed = error;
      await this.releaseConnection(connection);
      throw error;
    }
    return connection;
  };
  return knex;
}

/**
 * Returns the client for one query. knex releases a stream's connection twice, and another request can acquire it
 * in between. The second release would let a third request overwrite that request's actor.
 */
function releasingOnce(client: KnexClient): KnexClient {
  const forQuery: KnexClient = Object.create(client);
  let isReleased = false;
  forQuery.releaseConnection = async (connection) => {
    if (isReleased) return;
    isReleased = true;
    await client.releaseConnection(connection);
  };
  return forQuery;
}

/**
 * Keeps the actors of concurrent requests apart in a Prisma client. Call it before `$extends`.
 *
 * Prisma acquires the connections for all `$transaction([…])` of one tick as the first caller.
 * So each array gets a first statement that sets its own actor. The caller does not see that statement's result.
 *
 * @returns The same client.
 * @example const prisma = keepActors(new PrismaClient({ adapter: new PrismaPg(pool) }));
 */
export function keepActors<Client extends PrismaClient>(prisma: Client): Client {
  const start = prisma.$transaction;
  prisma.$transaction = async function (work: unknown, ...options: unknown[]) {
    if (!Array.isArray(work) || work.length === 0) return Reflect.apply(start, this, [work, ...options]);
    const results: unknown[] = await Reflect.apply(start, this, [[actorStatement(prisma), ...work], ...options]);
    return results.slice(1);
  };
  return prisma;
}

/**
 * Returns the statement that sets the actor of a batch. The batch does not wait for its result, because Prisma never
 * sends it if a query extension answers the other statements, as a cache does. If it fails, they report its error.
 */
function actorStatement(prisma: PrismaClient): PrismaStatement {
  const statement = prisma.$executeRawUnsafe(SET_FOR_TRANSACTION, ...currentSettings()) as PrismaStatement;
  return {
    ...statement,
    async requestTransaction(batch) {
      statement.requestTransaction(batch).catch(() => {});
    },
  };
}
