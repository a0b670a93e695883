/** IC07: what is left over from something that is gone. */

import type { CheckMetadata, DoctorCheck, Fix, LoadedZone, ZoneCheck } from "../diagnostics/check.ts";
import {
  icSbctlFix,
  listGatewayChassis,
  nbctlFix,
  removeRouteFixes,
  sbctlFix,
  syncOnceFix,
} from "../diagnostics/fixes.ts";
import type { PlannedRowChange } from "../diagnostics/zone-plan.ts";
import type { AdvertiseResult } from "../explain/index.ts";
import { evaluateAdvertising, listFailedRules } from "../explain/index.ts";
import type { DatabaseName, RowRef } from "../model/index.ts";
import { isTrue, networkKey } from "../model/index.ts";
import type { FleetState } from "../state/fleet-state.ts";
import { withMemoization } from "../state/fleet-state.ts";
import { formatCountedNoun } from "../util/counted-noun.ts";
import { isTransitSwitchMissingLocally } from "./detached-zones.ts";

interface StaleRowCheckSpec extends CheckMetadata {
  readonly database: DatabaseName;
  readonly table: string;
  /** `learned route`, and in which way it is left over. */
  readonly what: string;
  readonly why: string;
  /** Whether all zones have it in common: whichever leads takes it away. */
  readonly isShared?: boolean;
  /** Those that are left over for good; default: all. */
  readonly filterRows?: (rows: readonly RowRef[], zone: LoadedZone, fleet: FleetState) => RowRef[];
  /** The command that takes one away. */
  readonly remove: (row: RowRef, zone: LoadedZone, fleet: FleetState) => readonly Fix[];
}

const STALE_ROW_SPECS: readonly StaleRowCheckSpec[] = [
  {
    code: "IC0701",
    name: "learned-route-stale",
    severity: "error",
    title: "a learned route is left that nobody advertises",
    database: "nb",
    table: "Logical_Router_Static_Route",
    what: "learned route",
    why: "that no zone advertises any more, or that is not wanted",
    filterRows: excludePendingRoutes,
    remove: ({ uuid }, { name, view }, fleet) => {
      const [unread] = [...fleet.zones.values()].filter((zone) => zone.view === null);
      const when = { when: `zone ${unread?.name} doesn't have that network any more` };
      return removeRouteFixes(name, view, uuid, unread === undefined ? {} : when);
    },
  },
  {
    code: "IC0702",
    name: "remote-chassis-stale",
    severity: "warning",
    title: "a chassis is left of another zone's gateway that is gone",
    database: "sb",
    table: "Chassis",
    what: "chassis",
    why: "of other zones' gateways that are gone",
    filterRows: excludeLiveGateways,
    remove: ({ name: chassis }, { name }) => [sbctlFix(name, "--if-exists", "chassis-del", chassis)],
  },
  {
    code: "IC0703",
    name: "advertised-route-stale",
    severity: "error",
    title: "a zone still advertises what it doesn't have",
    database: "icSb",
    table: "Route",
    what: "route",
    why: "that it still advertises, and doesn't have any more",
    filterRows: excludeLostSwitchRows,
    remove: ({ uuid }) => [icSbctlFix("--if-exists", "destroy", "Route", uuid)],
  },
  {
    code: "IC0704",
    name: "gateway-stale",
    severity: "warning",
    title: "a gateway is registered that its zone doesn't have",
    database: "icSb",
    table: "Gateway",
    what: "gateway",
    why: "that is registered, and no interconnection gateway any more",
    remove: ({ uuid }) => [icSbctlFix("--if-exists", "destroy", "Gateway", uuid)],
  },
  {
    code: "IC0705",
    name: "port-stale",
    severity: "warning",
    title: "a port is registered that its zone doesn't have",
    database: "icSb",
    table: "Port_Binding",
    what: "port",
    why: "that is registered, and no port on a transit switch any more",
    filterRows: excludeLostSwitchRows,
    remove: ({ uuid }) => [icSbctlFix("--if-exists", "destroy", "Port_Binding", uuid)],
  },
  {
    code: "IC0706",
    name: "switch-stale",
    severity: "warning",
    title: "a logical switch is left of a transit switch that is gone",
    database: "nb",
    table: "Logical_Switch",
    what: "logical switch",
    why: "of transit switches that are gone",
    remove: ({ uuid }, { name }) => [nbctlFix(name, ["--if-exists", "ls-del", uuid])],
  },
  {
    code: "IC0707",
    name: "router-stale",
    severity: "warning",
    title: "a logical router is left of a transit router that is gone",
    database: "nb",
    table: "Logical_Router",
    what: "logical router",
    why: "of transit routers that are gone",
    remove: ({ uuid }, { name }) => [nbctlFix(name, ["--if-exists", "lr-del", uuid])],
  },
  {
    code: "IC0708",
    name: "datapath-stale",
    severity: "warning",
    title: "a key is in use by a transit switch or router that is gone",
    database: "icSb",
    table: "Datapath_Binding",
    what: "datapath",
    why: "of transit switches or routers that are gone",
    isShared: true,
    remove: ({ uuid }) => [icSbctlFix("--if-exists", "destroy", "Datapath_Binding", uuid)],
  },
];

/** Whether a change takes away what one of these checks finds. */
export function isStaleRowDeletion({ database, table, action }: PlannedRowChange): boolean {
  return (
    action === "delete" && STALE_ROW_SPECS.some((one) => one.database === database && one.table === table)
  );
}

/**
 * Learned routes but for those that somebody is about to advertise again. Where a zone has the network, and
 * has withdrawn it by mistake, packets still get there.
 */
function excludePendingRoutes(
  rows: readonly RowRef[],
  { name, view }: LoadedZone,
  fleet: FleetState,
): RowRef[] {
  if (!isTrue(view.options.get("ic-route-learn"))) return [...rows];
  const others = [...fleet.zones.values()].filter((zone) => zone.name !== name && zone.view !== null);
  const pending = withMemoization(
    fleet,
    () =>
      new Set(
        others
          .flatMap((zone) => evaluateAdvertising(fleet, zone, null))
          .flatMap(({ advertisement }) =>
            isAdvertisementPending(advertisement) ? networkKey(advertisement.prefix) : [],
          ),
      ),
  );
  const networkOf = (uuid: string) => view.nb.Logical_Router_Static_Route.get(uuid)?.ip_prefix ?? "";
  return rows.filter(({ uuid }) => !pending.has(networkKey(networkOf(uuid))));
}

/** Chassis but for those that are gateways of other zones: these only have to be registered again. */
function excludeLiveGateways(rows: readonly RowRef[], { name }: LoadedZone, { zones }: FleetState): RowRef[] {
  const gateways = [...zones.values()].flatMap(({ name: other, view }) =>
    view === null || other === name ? [] : listGatewayChassis({ view }).map((chassis) => chassis.name),
  );
  return rows.filter((row) => !gateways.includes(row.name));
}

/** Routes and ports but for those whose transit switch the zone has lost, and is to get again. */
function excludeLostSwitchRows(rows: readonly RowRef[], { view }: LoadedZone): RowRef[] {
  const { Route: routes, Port_Binding: ports } = view.icSb;
  return rows.filter(
    ({ uuid }) =>
      !isTransitSwitchMissingLocally(view, (routes.get(uuid) ?? ports.get(uuid))?.transit_switch ?? ""),
  );
}

/** Whether a route doesn't get out, and nobody wants it so. */
function isAdvertisementPending({ transitSwitch, advertised, checks: ladder }: AdvertiseResult): boolean {
  return (
    transitSwitch !== null &&
    advertised === null &&
    listFailedRules(ladder).every(({ decidedBy }) => decidedBy?.option === undefined)
  );
}

/** Rows for which there is a command each. */
const MAX_LISTED_ROWS = 20;

function defineStaleRowCheck(spec: StaleRowCheckSpec): ZoneCheck {
  const { database, table, what, why, isShared = false, filterRows, remove, ...about } = spec;
  return {
    ...about,
    *findIn(zone, { changes }, fleet) {
      const all = changes.flatMap((change): RowRef[] =>
        change.action === "delete" && change.database === database && change.table === table
          ? [{ database, table, uuid: change.uuid ?? "", name: change.name }]
          : [],
      );
      const rows = all.length > 0 && filterRows !== undefined ? filterRows(all, zone, fleet) : all;
      if (rows.length === 0) return;
      const names = rows.slice(0, 3).map(({ name }) => name);
      const more = rows.length > names.length ? ` and ${rows.length - names.length} more` : "";
      const several = what.endsWith("switch") ? `${what}es` : what === "chassis" ? what : `${what}s`;
      yield {
        zone: isShared ? null : zone.name,
        text: `${isShared ? "there is" : `zone ${zone.name} has`} ${formatCountedNoun(rows.length, what, several)} ${why}: ${names.join(", ")}${more}`,
        rows: rows.slice(0, MAX_LISTED_ROWS),
        key: isShared ? "" : zone.name,
        fix:
          rows.length > MAX_LISTED_ROWS
            ? [syncOnceFix(zone.name)]
            : rows.flatMap((row) => remove(row, zone, fleet)),
      };
    },
  };
}

export const STALE_CHECKS: readonly DoctorCheck[] = STALE_ROW_SPECS.map(defineStaleRowCheck);
