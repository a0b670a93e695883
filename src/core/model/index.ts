/**
 * What is known: the rows of four databases, how they hang together, who we are, and what the servers can do.
 * What others may use of it.
 */
export type { ChangeBatchContext, RowChange } from "./changes.ts";
export {
  isColumnChanged,
  isOptionChanged,
  oldAndNewRows,
  oldAndNewRowsIfUpdated,
  symmetricDifference,
} from "./changes.ts";
export type { DatabaseName, RowOf, Schemas, TableKey, TableOf } from "./databases.ts";
export { DATA_PLANE_COLUMNS, DATABASE_NAMES, SCHEMAS, SERVER_CONFIG_TABLES } from "./databases.ts";
export { describeGeneratedSet, listPortGroupSetNames, parsePortGroupSetName } from "./derived-sets.ts";
export { findMissingFeatures } from "./features.ts";
export { groupByKeys } from "./grouped.ts";
export { isSameIdentity } from "./identity.ts";
export { listLocalPortAddresses } from "./indexes.ts";
export type { OrphanedResources } from "./interconnection.ts";
export {
  describeIcSbReset,
  describeOrphans,
  findOrphans,
  formatOrphans,
  getRecordedIcNbUuid,
  IC_NB_RESET_REASON,
  IC_NB_UUID_KEY,
  IC_SB_UUID_KEY,
  isIcNbReplaced,
  isIcSbReplaced,
} from "./interconnection.ts";
export {
  addressKey,
  backendKey,
  getLearnedRouteSource,
  isLearnedRoute,
  joinKey,
  monitorHostKey,
  monitorKey,
  networkKey,
  prefixKey,
  splitKey,
} from "./keys.ts";
export { summarizeNames } from "./listed.ts";
export {
  diffVips,
  findChangedLoadBalancers,
  findCoveredLoadBalancer,
  findLoadBalancersOfChangedGroups,
  findRoutersByChangedGroup,
  findRoutersByLoadBalancer,
  listCoveringPrefixes,
  listLoadBalancers,
  listLoadBalancerUuids,
} from "./load-balancers.ts";
export { memoizeByRow, memoizePerPass } from "./memo.ts";
export type { ReasonCode } from "./reasons.ts";
export { REASON_CODES } from "./reasons.ts";
export {
  DYNAMIC_ROUTES_BY_NETWORK,
  findIcRoutesForRouter,
  findIcRoutesOnSwitch,
  findRoutersByStaticRoute,
  LOAD_BALANCERS_BY_VIP,
  OWN_ROUTES_BY_PREFIX,
  PORTS_BY_PREFIX,
  STATIC_ROUTES_BY_NETWORK,
} from "./router-rows.ts";
export type { OptionRef, PrefixFilter } from "./settings.ts";
export {
  createPrefixFilter,
  DRAINED_OPTION,
  formatReservationKey,
  getNumericZoneOption,
  getZoneFilter,
  isDrained,
  isStrict,
  listReservations,
  nbGlobalRef,
  parseOptionNumber,
  STRICT_OPTION,
  zoneOptionRef,
} from "./settings.ts";
export type { ZoneOwnedRow } from "./stolen-rows.ts";
export type { DecidingRow, Diagnostic, RowRef } from "./subject.ts";
export type { RowSource } from "./tables.ts";
export type { TransitPort } from "./topology.ts";
export {
  affectsRoutes,
  describeDuplicateClaim,
  findContendedTransitRouter,
  findContendedTransitSwitch,
  findLocalRouterIds,
  findOldAndNewRouterIds,
  findRouterForTransitRouter,
  findRouterIdByDatapath,
  findRouterIdsByRouterPort,
  findRoutersAffectedByPort,
  findRoutersAffectedBySwitch,
  findRoutesAffectedByDatapath,
  findSwitchForTransitSwitch,
  findTransitSwitchOfPort,
  getTransitPortNetworks,
  hasRegisteredPeer,
  hasRemoteChassis,
  icPortRef,
  icRouteRef,
  isIcNbManagedPort,
  isLocalChassis,
  isPortLinkChanged,
  isTransitPort,
  listAttachedRouters,
  listAttachedTransitSwitches,
  listDynamicRoutes,
  listTransitPorts,
  resolveRouterClaims,
  resolveSwitchClaims,
  resolveTransitPort,
  routerPortRef,
  routerRef,
  sortByTunnelKey,
  switchPortRef,
  switchRef,
} from "./topology.ts";
export type { ReconcileContext, ZoneSources } from "./view.ts";
export { isTrue, ZoneView } from "./view.ts";
