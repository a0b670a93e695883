// Compares a snapshot with the live deployment before the snapshot is restored.

import type { DatabaseSchema } from "ovsdb-client-ts";
import { DATABASE_LABELS } from "#core/model/index";
import { OWNER_COLUMN } from "#core/model/rbac/index";
import { IC_NB_UUID_KEY, ROUTER_PORT_OPTION } from "#core/schema/keys/index";
import { shellQuote } from "#core/util/printable";
import type { Hint, Problem } from "#core/util/problem";
import { suggestArgv } from "#core/util/suggested-commands";
import { summarizeNames } from "#core/util/summarize-names";
import type { DeploymentState, ZoneState } from "#deployment/state/deployment-state";
import { findView, isPeer } from "#deployment/state/deployment-state";
import { isDefaultValue } from "../pipeline/index.ts";
import type { SavedDatabase } from "./saved-database.ts";
import { ACCESS_TABLES, RBAC_TABLES } from "./server-access.ts";

/** Returns an error unless the snapshot was taken from the live deployment. */
export function checkSameDeployment(snapshot: DeploymentState, live: DeploymentState): Problem[] {
  const reason = describeDeploymentMismatch(snapshot, live);
  if (reason === null) return [];
  const text = `the snapshot appears to belong to another deployment: ${reason}`;
  return [
    { zone: null, text, hints: ["check the file with ovn-icctl snapshot show, and the IC database remotes"] },
  ];
}

/**
 * Compares row UUIDs, because two deployments can use the same names. Recreated IC databases have new UUIDs,
 * so in that case the zones' NB databases are used to identify the deployment. Zone names are compared only
 * as a last resort.
 */
export function describeDeploymentMismatch(snapshot: DeploymentState, live: DeploymentState): string | null {
  const overlaps = (list: (deployment: DeploymentState) => string[]) => {
    const saved = new Set(list(snapshot));
    return list(live).some((value) => saved.has(value));
  };
  if (overlaps(listIcUuids)) return null;
  const [savedZones, liveZones] = [listRegisteredZones(snapshot), listRegisteredZones(live)];
  if (snapshot.isAvailable("icSb") && liveZones.length > 0 && !overlaps(listRegisteredZones)) {
    const [saved = "no zones"] = summarizeNames("zone", savedZones);
    return `it has ${saved}, but IC-SB has ${summarizeNames("zone", liveZones)}`;
  }
  if (overlaps(listZoneUuids)) return null;
  if (overlaps(listReadableZones)) return "its zones have the same names, but different NB databases";
  if (listReadableZones(live).length > 0 && !overlaps(({ zones }) => [...zones.keys()]))
    return "it has none of the configured zones";
  const { Transit_Switch, Transit_Router } = live.ic.icNb;
  return Transit_Switch.size + Transit_Router.size > 0
    ? "IC-NB is not empty and has no rows in common with the snapshot"
    : null;
}

function listIcUuids({ ic: { icNb, icSb } }: DeploymentState): string[] {
  return [...icNb.IC_NB_Global, ...icNb.Transit_Switch, ...icSb.IC_SB_Global, ...icSb.Availability_Zone].map(
    ({ _uuid }) => _uuid,
  );
}

function listRegisteredZones({ ic }: DeploymentState): string[] {
  return [...ic.icSb.Availability_Zone].map(({ name }) => name).sort();
}

function listReadableZones({ loadedZones }: DeploymentState): string[] {
  return [...loadedZones.keys()];
}

/**
 * Returns the UUIDs of the zones' NB_Global rows and the UUIDs of the IC_NB_Global rows that the zones have
 * used.
 */
function listZoneUuids({ ic, zones }: DeploymentState): string[] {
  const globals = [...zones.values()].flatMap((zone) =>
    isPeer(zone) ? [] : [...zone.rows.nb.table("NB_Global")],
  );
  return [
    ...[...ic.icNb.IC_NB_Global, ...globals].map(({ _uuid }) => _uuid),
    ...globals.flatMap((global) => IC_NB_UUID_KEY.get(global) ?? []),
  ];
}

/**
 * Lists the zones whose NB, or whose recorded IC-NB, is known to the snapshot. The list is empty if IC-NB has switches
 * or routers but none of the snapshot's, because that database can belong to another deployment.
 */
export function listSnapshotZones(snapshot: DeploymentState, live: DeploymentState): string[] {
  const listTransitUuids = ({ ic: { icNb } }: DeploymentState) =>
    [...icNb.Transit_Switch, ...icNb.Transit_Router].map(({ _uuid }) => _uuid);
  const [savedTransits, liveTransits] = [new Set(listTransitUuids(snapshot)), listTransitUuids(live)];
  if (liveTransits.length > 0 && !liveTransits.some((uuid) => savedTransits.has(uuid))) return [];
  const saved = new Set(listZoneUuids(snapshot));
  return [...live.loadedZones.values()].flatMap(({ name, view }) => {
    const global = view.nb.NB_Global.first();
    return [global?._uuid, IC_NB_UUID_KEY.get(global)].some((uuid) => saved.has(uuid ?? "")) ? name : [];
  });
}

/**
 * Warns about transit switch ports that are in the snapshot but no longer exist in their zones. A controller
 * deletes these ports when their transit switch is deleted, and restoring a snapshot does not modify the zone
 * databases.
 */
export function listUnrestorablePorts(snapshot: DeploymentState, live: DeploymentState): Problem[] {
  const { icSb, icNbIndexes } = snapshot.ic;
  const bindings = [...icSb.Port_Binding].sort((a, b) => (a.logical_port < b.logical_port ? -1 : 1));
  return bindings.flatMap(({ logical_port: port, transit_switch: transitSwitch, availability_zone }) => {
    const saved = snapshot.zones.get(icSb.Availability_Zone.follow(availability_zone)?.name);
    // The controllers recreate the ports that IC-NB declares.
    const isZonePort =
      icNbIndexes.transitSwitchByName.has(transitSwitch) && !icNbIndexes.transitSwitchPortByName.has(port);
    if (saved === undefined || !isZonePort) return [];
    const zone = live.zones.get(saved.name);
    const view = findView(zone);
    const isPresent =
      view === undefined
        ? live.ic.icNbIndexes.transitSwitchByName.has(transitSwitch) ||
          live.ic.icSbIndexes.portByName.has(port)
        : view.nbIndexes.switchPortByName.has(port);
    if (isPresent) return [];
    const state = view === undefined ? "may have been deleted from" : "is missing from";
    const text = `cannot restore port ${port} on ${transitSwitch}, which ${state} the zone's NB`;
    return [{ zone: saved.name, text, hints: [describePortRecovery(saved, zone, transitSwitch, port)] }];
  });
}

function describePortRecovery(
  saved: ZoneState,
  live: ZoneState | undefined,
  transitSwitch: string,
  port: string,
): Hint {
  const indexes = findView(saved)?.nbIndexes;
  const routerPort = indexes?.routerPortByName.get(
    ROUTER_PORT_OPTION.get(indexes.switchPortByName.get(port)),
  );
  const router = routerPort && indexes?.routerByPort.get(routerPort._uuid);
  if (routerPort === undefined || router === undefined)
    return `after the restore, recreate the port with ovn-icctl attach, or restore a backup of the zone's NB`;
  const { name, mac, networks } = routerPort;
  // When a transit switch is deleted, the router port remains and keeps its addresses, gateways and filters.
  if (findView(live)?.nbIndexes.routerPortByName.has(name) !== false) {
    const columns = ["type=router", "addresses=router", `options:${ROUTER_PORT_OPTION.name}=${name}`];
    const argv = ["ovn-nbctl", "lsp-add", transitSwitch, port, "--", "set", "Logical_Switch_Port", port];
    return { text: `after the restore, run in ${saved.name}`, argv: [...argv, ...columns] };
  }
  const names = [`--router-port=${name}`, `--switch-port=${port}`];
  const addresses = [`--address=${networks.join(",")}`, `--mac=${mac}`];
  const argv = suggestArgv("attach", `${saved.name}/${router.name}`, transitSwitch, ...names, ...addresses);
  return `after the restore, run: ${shellQuote(argv)}`;
}

/** Reports the tables and columns that have data in the snapshot, but that the server's schema lacks. */
export function listUnsupportedData(
  { database, schema, rows }: SavedDatabase,
  server: DatabaseSchema,
  isWanted: (table: string) => boolean,
): Problem[] {
  // Skip the tables and columns of RBAC, including the owner column. `listRbacSteps` reports their loss.
  const tables = [...schema.tables.values()].filter(
    ({ name }) => isWanted(name) && !RBAC_TABLES.includes(name),
  );
  const names = tables.flatMap(({ name: table, columns }) => {
    const served = server.tables.get(table)?.columns;
    if (served === undefined) return rows.table(table).size > 0 ? `table ${table}` : [];
    const isRbacColumn = (column: string) =>
      column === OWNER_COLUMN || (table === "Connection" && column === "role");
    const hasData = (column: string) =>
      [...rows.table(table)].some((row) => !isDefaultValue(row[column] ?? null));
    return (
      [...columns.keys()]
        // A sequence number has no meaning for a release that lacks it.
        .filter((column) => !served.has(column) && !isRbacColumn(column) && !column.endsWith("_ic_cfg"))
        .filter(hasData)
        .map((column) => `column ${table}.${column}`)
    );
  });
  if (names.length === 0) return [];
  const text = `${DATABASE_LABELS[database]}: cannot restore data that schema ${server.version} does not support: ${names.sort().join(", ")}`;
  const hint = `upgrade the database to schema ${schema.version} or later, and restore the snapshot again`;
  return [{ zone: null, text, hints: [hint] }];
}

/** Warns about the tables and columns that the saved server had, but that the file does not contain. */
export function listOmittedData(
  { database, omitted }: SavedDatabase,
  isWanted: (table: string) => boolean,
): Problem[] {
  // `planAccess` reports omitted access tables, and only if zones are affected.
  const names = omitted.filter((name) => !ACCESS_TABLES.has(name) && isWanted(name.split(".")[0] ?? name));
  if (names.length === 0) return [];
  return [
    {
      zone: null,
      text: `${DATABASE_LABELS[database]}: the file does not contain ${names.sort().join(", ")}`,
    },
  ];
}
