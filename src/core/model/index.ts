/**
 * A read-only view of the IC databases and a zone's NB and SB. This module also contains queries that are
 * shared by several features.
 */

export { networkKey } from "../net/prefix.ts";
export { groupByKeys } from "../util/group-by.ts";
export { summarizeNames } from "../util/summarize-names.ts";
export type { DecidingRow, Diagnostic, RowRef } from "./diagnostics/diagnostic.ts";
export {
  chassisRef,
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
} from "./diagnostics/diagnostic.ts";
export type { ReasonCode, RouteReason } from "./diagnostics/reason-codes.ts";
export { isRouteReason, REASON_CODES } from "./diagnostics/reason-codes.ts";
export {
  formatGatewayDrainOption,
  hasGatewayDrainRecord,
  listDrainedGateways,
} from "./gateways/gateway-drain.ts";
export type { GatewayPriority } from "./gateways/gateway-ports.ts";
export {
  formatRedirectPortName,
  hasGatewayChassis,
  listGatewayPorts,
  listNatPorts,
  listRouterPorts,
  parseRedirectPortName,
} from "./gateways/gateway-ports.ts";
export { configLag } from "./liveness/config-lag.ts";
export type { OrphanedResources } from "./recovery/ic-database-reset.ts";
export {
  describeClusterSplit,
  describeOrphans,
  findOrphans,
  getIcDatabaseIdentity,
  getRecordedIcNbUuid,
  IC_GLOBAL_TABLES,
  IC_NB_RESET_REASON,
  isIcDatabaseReplaced,
} from "./recovery/ic-database-reset.ts";
export type { IcSbGracePeriod } from "./recovery/ic-sb-grace-period.ts";
export {
  describeExpiredRows,
  describeHeldRows,
  findIcSbGracePeriod,
  findPeerGraceSeconds,
  findRunningGracePeriod,
  formatGracePeriod,
  getRequestedGraceSeconds,
  requestsGracePeriod,
} from "./recovery/ic-sb-grace-period.ts";
export {
  findFormerSwitchUuid,
  findRecordedSwitchUuid,
  formatSwitchIdentity,
  listLeftoverPorts,
} from "./recovery/recreated-switches.ts";
export { hasDynamicRouting, isDynamicIcRoute } from "./routing/dynamic-routing.ts";
export type { Aggregate, RouterAndPort } from "./routing/route-aggregates.ts";
export {
  findCoveringAggregate,
  getPortAggregates,
  isAggregateRoute,
  parseAggregates,
} from "./routing/route-aggregates.ts";
export {
  DYNAMIC_ROUTES_BY_NETWORK,
  findIcRoutesForRouter,
  findIcRoutesOnSwitch,
  findRoutersByStaticRoute,
  LOAD_BALANCERS_BY_VIP,
  listOwnRoutesTo,
  listOwnStaticRoutes,
  listStaticRoutes,
  OWN_ROUTES_BY_PREFIX,
  PORTS_BY_PREFIX,
  STATIC_ROUTES_BY_NETWORK,
} from "./routing/router-indexes.ts";
export type { CountedTable, RowSource } from "./tables/counted-tables.ts";
export type { DatabaseName, IcDatabaseName, RowOf, Schemas, TableKey, TableOf } from "./tables/databases.ts";
export {
  DATA_PLANE_COLUMNS,
  DATABASE_LABELS,
  DATABASE_NAMES,
  IC_DATABASES,
  SCHEMAS,
  SERVER_CONFIG_TABLES,
  ZONE_LOCK,
} from "./tables/databases.ts";
export {
  addressKey,
  getLearnedRouteSource,
  isLearnedRoute,
  joinKey,
  normalizeRouteName,
  prefixKey,
  splitKey,
} from "./tables/keys.ts";
export { memoizeByIdentity, memoizePerPass } from "./tables/memoize.ts";
export type { ChangeBatchContext, RowChange } from "./tables/row-changes.ts";
export {
  isColumnChanged,
  isOptionChanged,
  oldAndNewRows,
  oldAndNewRowsIfUpdated,
  symmetricDifference,
} from "./tables/row-changes.ts";
export type { SchemaFeature } from "./tables/schema-features.ts";
export {
  findMissingFeatures,
  hasSchemaVersion,
  SEQUENCE_NUMBERS_FEATURE,
  TRANSIT_ROUTERS_FEATURE,
  TRANSIT_SWITCH_PORTS_FEATURE,
} from "./tables/schema-features.ts";
export {
  formatReservationKey,
  isReservationKey,
  listDeclaredSubnets,
  listIncusAllocations,
  listReservations,
} from "./transit/address-reservations.ts";
export {
  findOldAndNewRouterIds,
  findRouterIdByDatapath,
  findRoutesAffectedByDatapath,
  getDatapathNbUuid,
  listDynamicRoutes,
} from "./transit/datapaths.ts";
export { summarizeMissingDatapaths } from "./transit/missing-datapaths.ts";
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
} from "./transit/transit-claims.ts";
export type { TransitPort } from "./transit/transit-ports.ts";
export {
  affectsRoutes,
  findLocalRouterIds,
  findMarkedTransitSwitch,
  findRouterIdsByRouterPort,
  findRoutersAffectedByPort,
  findRoutersAffectedBySwitch,
  getTransitPortNetworks,
  hasRegisteredPeer,
  hasRemoteChassis,
  isIcNbManagedPort,
  isLocalChassis,
  isPortLinkChanged,
  isRegisteredLinkChanged,
  isTransitPort,
  listAttachedRouters,
  listAttachedTransitSwitches,
  listMovedTransitPorts,
  listRouterTransitPorts,
  listTransitPorts,
  listTransitSwitchPorts,
  resolveOwnTransitPort,
  resolveTransitPort,
} from "./transit/transit-ports.ts";
export {
  describeGeneratedSet,
  listPortGroupSetNames,
  parsePortGroupSetName,
} from "./workloads/generated-address-sets.ts";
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
} from "./workloads/load-balancers.ts";
export {
  findRoutersByName,
  getNeutronPortName,
  getNeutronRouterName,
  isNeutronRouter,
} from "./workloads/neutron.ts";
export { describeLostRbac, isRbacEnabled } from "./zone/rbac-problems.ts";
export {
  changesMisownedRows,
  describeMisownership,
  getRowZoneName,
  isMisowned,
  listMisownedRows,
} from "./zone/row-owners.ts";
export { isSameIdentity } from "./zone/zone-identity.ts";
export type { OptionRef, PrefixFilter } from "./zone/zone-options.ts";
export {
  createPrefixFilter,
  getZoneFilter,
  isDrained,
  isDrainReverted,
  isStrict,
  nbGlobalRef,
  zoneOptionRef,
} from "./zone/zone-options.ts";
export type { ZoneOwnedTable, ZoneOwnerColumn, ZoneTableRow } from "./zone/zone-owned-rows.ts";
export { isOwnedByZone, ZONE_OWNED_TABLES } from "./zone/zone-owned-rows.ts";
export type { ZoneOwnedRow, ZoneSources } from "./zone/zone-view.ts";
export { defineIndexes, ZoneView } from "./zone/zone-view.ts";
