/**
 * The intended differences between this controller's default behaviour and OVN's ovn-ic. If a scenario refers
 * to one of these differences, the two implementations must produce different rows in that scenario. A
 * difference that affects many scenarios is hidden by a `mask` function instead.
 */

import type { DatabaseId } from "#test/harness/databases/names";
import type { DatabaseContents } from "#test/harness/databases/normalize";
import type { JsonRow } from "#test/harness/databases/transact";
import { getRowUuid } from "#test/harness/databases/transact";
import type { OvnRelease } from "#test/harness/programs/ovn-releases";
import { isAtLeast } from "#test/harness/programs/ovn-releases";

/**
 * The reasons for which the rows of a scenario may differ from OVN's. Stricter rules require `ic-strict`.
 *
 * - `newer-release`: a later OVN release behaves like this controller.
 * - `stale-rows`: OVN leaves obsolete rows or values behind.
 * - `lost-settings`: OVN deletes a row that is still declared, and with it the local settings.
 */
type DifferenceReason = "newer-release" | "stale-rows" | "lost-settings";

/** A difference from one or more OVN releases. */
export interface KnownDifference {
  /** The oldest tested OVN version that has the difference. Defaults to all versions. */
  readonly since?: string;
  /** The version from which the tested OVN branches no longer have the difference. */
  readonly fixedIn?: string;
  readonly reason: DifferenceReason;
  /** Describes OVN's behaviour first, and then this controller's behaviour. */
  readonly description: string;
  /** Removes the difference from the contents of OVN's databases. */
  readonly mask?: (contents: DatabaseContents) => void;
}

export const KNOWN_DIFFERENCES = {
  "stale-monitor-zone-name": {
    since: "26.03",
    reason: "stale-rows",
    description:
      "After a zone is renamed, OVN leaves the old name in its IC-SB service monitors. This controller updates them.",
  },
  "stopped-backend": {
    since: "26.03",
    reason: "stale-rows",
    description:
      "OVN keeps the last status of a backend whose port has been bound, and is unbound or deleted. This controller reports it as offline in IC-SB, and keeps its SB monitor.",
  },
  "port-of-missing-chassis": {
    since: "26.03",
    reason: "lost-settings",
    description:
      "OVN deletes the NB row of a zone's own declared port while the port's chassis is missing. This controller keeps it.",
  },
  "router-port-without-chassis": {
    since: "26.03",
    fixedIn: "26.09.90",
    reason: "newer-release",
    description:
      "OVN ignores a transit router port without a chassis. This controller registers it, and creates it in every zone.",
  },
  "leftover-learned-routes": {
    reason: "stale-rows",
    description:
      "OVN leaves learned routes on a router whose last transit port is deleted or loses its address. This controller deletes the routes.",
    mask: maskLeftoverRoutes,
  },
  "transit-router-port": {
    since: "26.03",
    reason: "stale-rows",
    description:
      "OVN leaves the IC-SB Port_Binding of a deleted transit router port while the router exists. This controller deletes it.",
    mask: (contents) => {
      const names = new Set(getRows(contents, "ic.nb", "Transit_Router_Port").map(({ name }) => name));
      filterRows(
        contents,
        "ic.sb",
        "Port_Binding",
        ({ type, logical_port }) => type !== "transit-router-port" || names.has(logical_port ?? ""),
      );
    },
  },
  "router-port-address": {
    since: "26.03",
    reason: "stale-rows",
    description:
      "OVN never updates the address in the IC-SB Port_Binding of a transit router port. This controller keeps it equal to the port's MAC.",
  },
  "stale-identity": {
    since: "26.03",
    reason: "stale-rows",
    description:
      "When a transit switch is deleted and recreated at once, OVN leaves the old UUID in nb_ic_uuid. This controller updates it.",
    mask: maskStaleIdentity,
  },
  "no-router-port": {
    since: "26.03",
    fixedIn: "26.09",
    reason: "newer-release",
    description:
      "OVN deletes the IC-SB Port_Binding of a router-type port without options:router-port. This controller keeps it if the table has a type column, as OVN does after 26.03.",
  },
  "port-type-changed": {
    since: "26.03",
    reason: "stale-rows",
    description:
      "OVN leaves the routes of a transit switch port whose type is no longer router, while the router port exists. This controller deletes them.",
  },
  "ipv6-blacklist": {
    fixedIn: "25.03",
    reason: "newer-release",
    description:
      "OVN matches an IPv6 deny list entry with every IPv6 prefix of at least its length. This controller compares the address bits, as OVN 25.03 does.",
  },
  "orphaned-advertised-routes": {
    fixedIn: "25.03.1",
    reason: "newer-release",
    description:
      "OVN leaves the advertised routes of deleted ports. This controller deletes them, as OVN 25.09 does.",
  },
  "foreign-nexthop": {
    fixedIn: "25.03.1",
    reason: "newer-release",
    description:
      "OVN learns routes whose next hop is outside the port's networks. This controller skips them, as OVN 25.09 does.",
  },
  "learned-twice": {
    reason: "stale-rows",
    description: "OVN never removes a second copy of a learned route. This controller deletes the copy.",
  },
  "no-router-id": {
    since: "25.03",
    fixedIn: "25.03.2",
    reason: "newer-release",
    description:
      "OVN does not learn a route without a valid external_ids:lr-id. This controller does, as OVN 25.03.2 does.",
  },
  "empty-denylist-entry": {
    fixedIn: "26.03",
    reason: "newer-release",
    description:
      "OVN ignores the entries of a deny list that follow an empty entry. This controller applies them, as OVN 26.03 does.",
  },
  "discard-route": {
    fixedIn: "26.03",
    reason: "newer-release",
    description: "OVN does not advertise discard routes. This controller does, as OVN 26.03 does.",
  },
} as const satisfies Readonly<Record<string, KnownDifference>>;

export type DifferenceName = keyof typeof KNOWN_DIFFERENCES;

/** The bugs of OVN that lose a route or leak a denied one. `doctor` must still report the resulting changes. */
export const ROUTING_BUGS: readonly DifferenceName[] = ["no-router-id", "empty-denylist-entry"];

/** Checks whether the detected version of a release has a difference. */
export function hasDifference(release: OvnRelease, name: DifferenceName): boolean {
  const { since, fixedIn }: KnownDifference = KNOWN_DIFFERENCES[name];
  if (fixedIn !== undefined && isAtLeast(release, fixedIn)) return false;
  return since === undefined || isAtLeast(release, since);
}

/** Applies every `mask` function to the contents of OVN's databases. */
export function maskKnownDifferences(contents: DatabaseContents): void {
  const all: readonly KnownDifference[] = Object.values(KNOWN_DIFFERENCES);
  for (const difference of all) difference.mask?.(contents);
}

function getRows(contents: DatabaseContents, database: DatabaseId, table: string): readonly JsonRow[] {
  return contents.get(database)?.get(table) ?? [];
}

function filterRows(
  contents: DatabaseContents,
  database: DatabaseId,
  table: string,
  wanted: (row: JsonRow) => boolean,
): void {
  const tables = contents.get(database);
  const all = tables?.get(table);
  if (all !== undefined) tables?.set(table, all.filter(wanted));
}

/** Updates the rows for a recreated transit switch so that they use the new UUID of the switch. */
function maskStaleIdentity(contents: DatabaseContents): void {
  const uuids = new Map(
    getRows(contents, "ic.nb", "Transit_Switch").map((row) => [row.name, getRowUuid(row)]),
  );
  for (const table of ["Datapath_Binding", "Port_Binding"]) {
    const renewed = getRows(contents, "ic.sb", table).map((row) => {
      const uuid = uuids.get(row.transit_switch ?? "");
      const typed = row.type === "transit-switch" || row.type === "transit-switch-port";
      return typed && uuid !== undefined ? { ...row, nb_ic_uuid: ["uuid", uuid] } : row;
    });
    contents.get("ic.sb")?.set(table, renewed);
  }
}

/**
 * Removes a router's learned routes in two cases: the router's transit port was deleted, or none of the
 * router's local ports in IC-SB has an address.
 */
function maskLeftoverRoutes(contents: DatabaseContents): void {
  const bindings = getRows(contents, "ic.sb", "Port_Binding");
  for (const database of contents.keys()) {
    if (!database.endsWith(".nb") || database === "ic.nb") continue;
    const routerPorts = new Set(getRows(contents, database, "Logical_Router_Port").map(({ name }) => name));
    const connected = getRows(contents, database, "Logical_Switch_Port").filter(({ options }) =>
      routerPorts.has(decodeMap(options).get("router-port") ?? ""),
    );
    const names = new Set(connected.map(({ name }) => name));
    const known = new Set(
      bindings
        .filter((row) => names.has(row.logical_port ?? "") && row.address !== "")
        .flatMap((row) => decodeMap(row.external_ids).get("router-id") ?? []),
    );
    const learned = findLearnedRoutes(contents, database);
    const leftover = getRows(contents, database, "Logical_Router")
      .filter((router) => !known.has(getRowUuid(router)))
      .flatMap((router) => decodeReferences(router.static_routes).filter((uuid) => learned.has(uuid)));
    removeRoutes(contents, database, new Set(leftover));
  }
}

function findLearnedRoutes(contents: DatabaseContents, database: DatabaseId): ReadonlySet<string> {
  return new Set(
    getRows(contents, database, "Logical_Router_Static_Route")
      .filter((row) => decodeMap(row.external_ids).has("ic-learned-route"))
      .map(getRowUuid),
  );
}

function removeRoutes(contents: DatabaseContents, database: DatabaseId, gone: ReadonlySet<string>): void {
  const routers = getRows(contents, database, "Logical_Router").map((router) => {
    const left = decodeReferences(router.static_routes).filter((uuid) => !gone.has(uuid));
    return { ...router, static_routes: ["set", left.map((uuid) => ["uuid", uuid])] };
  });
  contents.get(database)?.set("Logical_Router", routers);
  filterRows(contents, database, "Logical_Router_Static_Route", (row) => !gone.has(getRowUuid(row)));
}

function decodeMap(value: JsonRow[string] | undefined): Map<string, string> {
  const list = Array.isArray(value) && Array.isArray(value[1]) ? value[1] : [];
  return new Map(
    list.flatMap((pair) => (Array.isArray(pair) ? [[String(pair[0]), String(pair[1])] as const] : [])),
  );
}

/** Decodes a set of UUIDs. */
function decodeReferences(value: JsonRow[string] | undefined): string[] {
  if (!Array.isArray(value)) return [];
  const [kind, content] = value;
  if (kind === "uuid") return [String(content)];
  return Array.isArray(content)
    ? content.flatMap((element) => (Array.isArray(element) ? [String(element[1])] : []))
    : [];
}
