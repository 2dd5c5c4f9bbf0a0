// Exports the CommonJS build again, so that `import` and `require` share one actor and one error class.
// `export *` would also export the marker `__esModule`.
export {
  ActorPool,
  ConfirmationRequired,
  actAs,
  auditFeed,
  driver,
  erasePerson,
  exportPerson,
  keepActors,
  knexWithActors,
  previewRevert,
  restoreRow,
  revertChanges,
  rowHistory,
  setActor,
} from "./index.js";
export type * from "./index.js";
