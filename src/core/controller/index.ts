/** Four servers and two locks: what is planned is done. What others may use of it. */
export { ZONE_LOCK } from "./commit.ts";
export type { ControllerConnectOptions, DatabaseConnections } from "./connections.ts";
export type { ControllerOptions, ControllerState } from "./controller.ts";
export { Controller } from "./controller.ts";
