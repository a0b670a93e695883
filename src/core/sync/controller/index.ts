/** Connects the scheduler to the four databases, holds the locks and commits the planned transactions. */
export type { DatabaseConnections } from "./connections.ts";
export { Controller } from "./controller.ts";
export type {
  ControllerOptions,
  ControllerState,
} from "./options.ts";
