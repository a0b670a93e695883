/**
 * A read-only view of the IC databases and a zone's NB and SB. This module also contains queries that are
 * shared by several features.
 */

export { groupByKeys } from "../util/group-by.ts";
export { summarizeNames } from "../util/summarize-names.ts";
export {
  formatReservationKey,
  isReservationKey,
  listDeclaredSubnets,
  listIncusAllocations,
  listReservations,
} from "./address-reservations.ts";
export { configLag } from "./config-lag.ts";
export type { CountedTable, RowSource } from "./counted-tables.ts";
export type { DatabaseName, IcDatabaseName, RowOf, Schemas, TableKey, TableOf } from "./databases.ts";
export {
  DATA_PLANE_COLUMNS,
  DATABASE_LABELS,
  DATABASE_NAMES,
  IC_DATABASES,
  SCHEMAS,
  SERVER_CONFIG_TABLES,
  ZONE_LOCK,
} from "./databases.ts";
export {
  findOldAndNewRouterIds,
  findRouterIdByDatapath,
  findRoutesAffectedByDatapath,
  getDatapathNbUuid,
  listDynamicRoutes,
} from "./datapaths.ts";
export type { DecidingRow, Diagnostic, RowRef } from "./diagnostic.ts";
export {
  describeRouteTag,
  icGatewayRef,
  icPortRef,
  icRouteRef,
  loadBalancerRef,
  routerPortRef,
  routerRef,
  staticRouteRef,
  switchPortRef,
  switchRef,
  toRowRef,
} from "./diagnostic.ts";
export { hasDynamicRouting, isDynamicIcRoute } from "./dynamic-routing.ts";
export { formatGatewayDrainOption, hasGatewayDrainRecord, listDrainedGateways } from "./gateway-drain.ts";
export type { GatewayPriority } from "./gateway-ports.ts";
export {
  formatRedirectPortName,
  hasGatewayChassis,
  listNatPorts,
  listRouterPorts,
  parseRedirectPortName,
} from "./gateway-ports.ts";
export {
  describeGeneratedSet,
  listPortGroupSetNames,
  parsePortGroupSetName,
} from "./generated-address-sets.ts";
export type { OrphanedResources } from "./ic-database-reset.ts";
export {
  describeClusterSplit,
  describeOrphans,
  findOrphans,
  getIcDatabaseIdentity,
  getRecordedIcNbUuid,
  IC_GLOBAL_TABLES,
  IC_NB_RESET_REASON,
  isIcDatabaseReplaced,
} from "./ic-database-reset.ts";
export type { IcSbGracePeriod } from "./ic-sb-grace-period.ts";
export {
  describeExpiredRows,
  describeHeldRows,
  findIcSbGracePeriod,
  findPeerGraceSeconds,
  findRunningGracePeriod,
  formatGracePeriod,
  getRequestedGraceSeconds,
} from "./ic-sb-grace-period.ts";
export {
  addressKey,
  getLearnedRouteSource,
  isLearnedRoute,
  joinKey,
  networkKey,
  normalizeRouteName,
  prefixKey,
  splitKey,
} from "./keys.ts";
export {
  diffVips,
  findChangedLoadBalancers,
  findChangedRouterLoadBalancers,
  findCoveredLoadBalancer,
  findRoutersByChangedGroup,
  findRoutersByLoadBalancer,
  listCoveringPrefixes,
  listLoadBalancers,
  listLoadBalancerUuids,
} from "./load-balancers.ts";
export { memoizeByIdentity, memoizePerPass } from "./memoize.ts";
export { summarizeMissingDatapaths } from "./missing-datapaths.ts";
export { findRoutersByName, getNeutronPortName, getNeutronRouterName, isNeutronRouter } from "./neutron.ts";
export { describeLostRbac, isRbacEnabled } from "./rbac-problems.ts";
export type { ReasonCode, RouteReason } from "./reason-codes.ts";
export { isRouteReason, REASON_CODES } from "./reason-codes.ts";
export type { Aggregate } from "./route-aggregates.ts";
export {
  findCoveringAggregate,
  getPortAggregates,
  isAggregateRoute,
  parseAggregates,
} from "./route-aggregates.ts";
export {
  DYNAMIC_ROUTES_BY_NETWORK,
  findIcRoutesForRouter,
  findIcRoutesOnSwitch,
  findRoutersByStaticRoute,
  LOAD_BALANCERS_BY_VIP,
  listOwnStaticRoutes,
  listStaticRoutes,
  OWN_ROUTES_BY_PREFIX,
  PORTS_BY_PREFIX,
  STATIC_ROUTES_BY_NETWORK,
} from "./router-indexes.ts";
export type { ChangeBatchContext, RowChange } from "./row-changes.ts";
export {
  isColumnChanged,
  isOptionChanged,
  oldAndNewRows,
  oldAndNewRowsIfUpdated,
  symmetricDifference,
} from "./row-changes.ts";
export {
  changesMisownedRows,
  describeMisownership,
  getRowZoneName,
  isMisowned,
  listMisownedRows,
} from "./row-owners.ts";
export type { SchemaFeature } from "./schema-features.ts";
export {
  findMissingFeatures,
  hasSchemaVersion,
  SEQUENCE_NUMBERS_FEATURE,
  TRANSIT_ROUTERS_FEATURE,
  TRANSIT_SWITCH_PORTS_FEATURE,
} from "./schema-features.ts";
export {
  describeDuplicateTransitMarker,
  findContendedTransitRouter,
  findContendedTransitSwitch,
  findRouterForTransitRouter,
  findSwitchForTransitSwitch,
  findTransitSwitchOfPort,
  resolveRouterClaims,
  resolveSwitchClaims,
  sortByTunnelKey,
} from "./transit-claims.ts";
export type { TransitPort } from "./transit-ports.ts";
export {
  affectsRoutes,
  findLocalRouterIds,
  findRouterIdsByRouterPort,
  findRoutersAffectedByPort,
  findRoutersAffectedBySwitch,
  getTransitPortNetworks,
  hasRegisteredPeer,
  hasRemoteChassis,
  isIcNbManagedPort,
  isLocalChassis,
  isPortLinkChanged,
  isTransitPort,
  listAttachedRouters,
  listAttachedTransitSwitches,
  listRouterTransitPorts,
  listTransitPorts,
  listTransitSwitchPorts,
  resolveOwnTransitPort,
  resolveTransitPort,
} from "./transit-ports.ts";
export { isSameIdentity } from "./zone-identity.ts";
export type { OptionRef, PrefixFilter } from "./zone-options.ts";
export {
  createPrefixFilter,
  getZoneFilter,
  isDrained,
  isDrainReverted,
  isStrict,
  nbGlobalRef,
  zoneOptionRef,
} from "./zone-options.ts";
export type { ZoneOwnedTable, ZoneOwnerColumn, ZoneTableRow } from "./zone-owned-rows.ts";
export { isOwnedByZone, ZONE_OWNED_TABLES } from "./zone-owned-rows.ts";
export type { ZoneOwnedRow, ZoneSources } from "./zone-view.ts";
export { defineIndexes, ZoneView } from "./zone-view.ts";
