import { AsyncLocalStorage } from "node:async_hooks";
import pg from "pg";

type Actor = { userId?: string | number; requestId?: string };
type Transactions = { $transaction(...values: never[]): unknown };
const actors = new AsyncLocalStorage<Actor>();
const SET_ACTOR = `SELECT set_config('request.jwt.claims', $1, false), set_config('community_core.audit_context', $2, false)`;

/** Records every write of `work` with this user and request. */
export function actAs<T>(actor: Actor, work: () => T): Promise<Awaited<T>> {
  return actors.run(actor, async (): Promise<Awaited<T>> => await work());
}

/** Tells each connection who acts, and prints the database's warnings. */
export class ActorPool extends pg.Pool {
  constructor(config: pg.PoolConfig) {
    super(config);
    this.on("connect", (client) => client.on("error", console.error)
      .on("notice", ({ message, hint }) => console.warn(message, hint ?? "")));
  }

  override connect(callback?: Parameters<pg.Pool["connect"]>[0]): Promise<pg.PoolClient> {
    const { userId, requestId = "" } = actors.getStore() ?? {};
    const claims = userId == null ? "" : JSON.stringify({ sub: `${userId}` });
    const ready = super.connect().then(async (client) => {
      await client.query(SET_ACTOR, [claims, requestId]).catch((error) => {
        client.release(error);
        throw error;
      });
      return client;
    });
    ready.then((client) => callback?.(undefined, client, client.release),
      (error) => callback?.(error, undefined, () => {}));
    return ready;
  }
}

/** Prisma starts all `$transaction([…])` of one tick as the first caller. So each gets a tick of its own. */
export function keepActors<Client extends Transactions>(prisma: Client): Client {
  const start = prisma.$transaction;
  prisma.$transaction = function (...values) {
    return new Promise((resume) => setImmediate(resume)).then(() => start.apply(this, values));
  };
  return prisma;
}
