/** Administrative changes: attaching routers, allocating addresses, zone lifecycle and restore. */

export { AddressPool, deriveMac } from "./address-pool.ts";
export type { AttachmentPorts, AttachmentSpec, RouterAttachment } from "./attach.ts";
export { ensureAttachment, ensureLocalSwitch, findAttachment, removeAttachment } from "./attach.ts";
export { commitEdit } from "./commit-edit.ts";
export type { DatabaseEdit, SimulatedEdit } from "./edit.ts";
export { applyEdit, ConflictError, PreconditionError, simulateEdit } from "./edit.ts";
export {
  applyGatewayDrains,
  getConfiguredPriority,
  isPriorityOverwritten,
  setGatewayDrained,
} from "./gateway-drain.ts";
export { suggestGateways } from "./gateways.ts";
export { getDefaultPortNames } from "./port-names.ts";
export type { RestoreSource } from "./restore.ts";
export { isZoneOwnedTable, planSharedRestore, planZoneRestores } from "./restore.ts";
export {
  addTransitRouterPort,
  connectRouter,
  connectSwitch,
  disconnectRouter,
  disconnectSwitch,
  ensureLocalTransitRouterPort,
  removeTransitRouterPort,
} from "./transit-router.ts";
export {
  adoptZoneRow,
  deleteZoneRows,
  moveZoneReservations,
  renameZoneRow,
  setZoneDrained,
  setZoneName,
} from "./zone-lifecycle.ts";
