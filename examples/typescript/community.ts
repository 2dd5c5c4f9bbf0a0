// Forwards to the package in packages/node, for projects that import this file. New code imports the package itself.
export { ActorPool, actAs, keepActors } from "community-core";
