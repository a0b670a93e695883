/**
 * What is known: the rows of four databases, how they hang together, who we are, and what the servers can do.
 * What others may use of it.
 */
export type { Batch, RowChange } from "./changes.ts";
export { bothRows, changedElements, changedInPlace, optionChanged, touched } from "./changes.ts";
export type { DatabaseName, RowOf, Schemas, TableKey, TableOf } from "./databases.ts";
export { DATABASE_NAMES, SCHEMAS, SET_UP_TABLES, TRAFFIC } from "./databases.ts";
export { describeDerived, portGroupOf, setsOfPortGroup } from "./derived-sets.ts";
export { missingFeatures } from "./features.ts";
export { grouped } from "./grouped.ts";
export { sameIdentity } from "./identity.ts";
export { localAddresses } from "./indexes.ts";
export type { Orphans } from "./interconnection.ts";
export {
  belongsElsewhere,
  describeNewSouth,
  describeOrphans,
  HOME,
  homeOf,
  isSouthNew,
  listOrphans,
  ORPHANED,
  orphans,
  SOUTH,
} from "./interconnection.ts";
export {
  addressKey,
  backendKey,
  isLearned,
  joinKey,
  learnedFrom,
  monitorHostKey,
  monitorKey,
  networkKey,
  prefixKey,
  splitKey,
} from "./keys.ts";
export { listed } from "./listed.ts";
export {
  balancerCovered,
  balancersNamedBy,
  balancersOf,
  balancersOfChangedGroups,
  changedBalancers,
  changedVips,
  coveringPrefixes,
  routersOfBalancer,
  routersOfChangedGroup,
} from "./load-balancers.ts";
export { fact, trait } from "./memo.ts";
export type { Reason } from "./reasons.ts";
export { REASONS } from "./reasons.ts";
export {
  BALANCERS_BY_VIP,
  DYNAMIC_ROUTES_BY_NETWORK,
  OWN_ROUTES_BY_PREFIX,
  PORTS_BY_PREFIX,
  routersOfRoute,
  routesAround,
  routesOnSwitch,
  STATIC_ROUTES_BY_NETWORK,
} from "./router-rows.ts";
export type { FilterList, Setting } from "./settings.ts";
export {
  BEFORE_DRAINED,
  filterList,
  globalSubject,
  isDrained,
  isStrict,
  parseNumber,
  reservationKey,
  reservations,
  STRICT_OPTION,
  zoneFilter,
  zoneNumber,
  zoneOption,
} from "./settings.ts";
export type { Owned } from "./stolen-rows.ts";
export type { Decision, Note, Subject } from "./subject.ts";
export type { RowSource } from "./tables.ts";
export type { TransitPort } from "./topology.ts";
export {
  concernsRoutes,
  contendedRouter,
  contendedSwitch,
  doublyClaimed,
  dynamicRoutesOf,
  hasRemoteChassis,
  icPortSubject,
  icRouteSubject,
  isGloballyManaged,
  isLocalChassis,
  isRewired,
  isTransitPort,
  leadsToTransitSwitch,
  networksOfPort,
  routerOf,
  routerOfDatapath,
  routerOfTransitRouter,
  routerPortBehind,
  routerPortSubject,
  routerSubject,
  routersBehindPort,
  routersOf,
  routersOfChangedPort,
  routersOfChangedSwitch,
  routersOfDatapath,
  routersOnSwitch,
  routesOfChangedDatapath,
  sortedByKey,
  switchesOf,
  switchOf,
  switchPortSubject,
  switchSubject,
  transitPortsOn,
  transitSwitchesOfRouter,
  transitSwitchOf,
} from "./topology.ts";
export type { Circumstances, Sources } from "./view.ts";
export { isTrue, View } from "./view.ts";
