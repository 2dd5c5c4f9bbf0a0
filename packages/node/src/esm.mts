// Exports the CommonJS build again, so that `import` and `require` share one actor.
export { ActorPool, actAs, driver, keepActors, knexWithActors, setActor } from "./index.js";
export type { Actor, Change, Queryable } from "./index.js";
