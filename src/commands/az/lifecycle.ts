// The `az` subcommands that modify a database. If the zone's controller is expected to carry out the change,
// they write to the zone's NB. If the controller is no longer running, they write directly to IC-SB.

import { OvsdbError, SchemaError } from "ovsdb-client-ts";
import type { DatabaseEdit } from "#core/admin/index";
import { adoptZoneRow, deleteZoneRows, setZoneDrained, setZoneName } from "#core/admin/index";
import { pingControllers } from "#core/status/ping-controllers";
import { formatCountedNoun } from "#core/util/counted-noun";
import { shellQuote, toPrintable } from "#core/util/printable";
import type { ConfirmAndApplyOptions } from "../shared/admin/confirm-and-apply.ts";
import { confirmAndApply, createEditStep } from "../shared/admin/confirm-and-apply.ts";
import { converged, waitForConvergence } from "../shared/admin/convergence.ts";
import { openDatabase, selectAllTables } from "../shared/admin/open-database.ts";
import { openZoneNb } from "../shared/admin/open-zone.ts";
import type { ClientPool } from "../shared/databases/client-pool.ts";
import { withClients } from "../shared/databases/client-pool.ts";
import type { EndpointOptions, FleetEndpoints } from "../shared/databases/endpoints.ts";
import { readFleet } from "../shared/databases/read-fleet.ts";
import { CommandError, writeEscaped } from "../shared/index.ts";
import { EXIT_STATUS } from "../shared/output.ts";
import { toTimeoutMs } from "../shared/seconds.ts";
import { describeDependents, findZoneDependents, listBackendRenameCommands } from "./dependents.ts";

export interface AzOptions extends EndpointOptions, ConfirmAndApplyOptions {
  readonly force?: boolean;
}

/**
 * Withdraws a zone's routes and waits until no other zone uses them. If `undo` is true, advertises the routes
 * again instead.
 */
export function drainZone(name: string, options: AzOptions, undo = false): Promise<number> {
  return withClients(options, async (clients, endpoints) => {
    const rows = await openZoneNb(clients, endpoints, name, {}, options.timeout);
    const edit: DatabaseEdit<"nb"> = { database: "nb", zone: name, fill: (txn) => setZoneDrained(txn, undo) };
    const command = undo ? "az undrain" : "az drain";
    const status = await confirmAndApply(command, () => [createEditStep(edit, rows)], options);
    if (status !== EXIT_STATUS.ok || undo || options.dryRun === true) return status;
    return waitForConvergence("az drain", options, (fleet) => {
      const { advertised, learned, hasStaleRoutes } = findZoneDependents(fleet, name);
      if (advertised > 0) return `${name} still advertises ${formatCountedNoun(advertised, "route")}`;
      const [zone] = learned.keys();
      return zone !== undefined || hasStaleRoutes
        ? `${zone ?? "a zone"} still has learned routes`
        : ROUTES_WITHDRAWN;
    });
  });
}

export function decommissionZone(name: string, options: AzOptions): Promise<number> {
  return withClients(options, async (clients, endpoints) => {
    const { force = false, dryRun = false, timeout } = options;
    const rows = await openDatabase(clients, "icSb", endpoints.icSb, selectAllTables("icSb"), timeout);
    const isRegistered = rows.table("Availability_Zone").index(["name"]).get(name) !== undefined;
    const fleet = await readFleet(options, process.env);
    // Only warn about an unknown zone. The name may be a typo, but an interrupted run may also have removed
    // the zone already.
    if (!isRegistered && !fleet.zones.has(name))
      writeEscaped(
        2,
        `ovn-icctl az decommission: unknown zone "${toPrintable(name)}"\nhint: ovn-icctl az list\n`,
      );
    if (isRegistered) {
      const reasons = describeDependents(findZoneDependents(fleet, name), name);
      const what = reasons.length > 0 ? `still in use: ${reasons.join("; ")}` : null;
      const blocker =
        what ?? (force ? null : await checkControllerStopped(name, clients, endpoints, timeout));
      const message = `${name}: ${blocker}`;
      const hint = force ? "" : `\n${FORCE_HINT}`;
      if (blocker !== null && !dryRun && !force) throw new CommandError(message + hint);
      // Print the warning even with --force or --dry-run, because the plan does not show how the removal
      // affects other zones.
      if (blocker !== null) writeEscaped(2, `ovn-icctl az decommission: ${toPrintable(message)}${hint}\n`);
    }
    const edit: DatabaseEdit<"icSb"> = {
      database: "icSb",
      zone: null,
      fill: (txn) => deleteZoneRows(txn, name),
    };
    const status = await confirmAndApply("az decommission", () => [createEditStep(edit, rows)], options);
    if (status !== EXIT_STATUS.ok || dryRun) return status;
    return waitForConvergence("az decommission", options, (fleet) => {
      if (fleet.ic.icSbIndexes.zoneByName.has(name))
        return `${name} has registered again: its controller is still running`;
      return findZoneDependents(fleet, name).hasStaleRoutes
        ? "a zone still has learned routes"
        : ROUTES_WITHDRAWN;
    });
  });
}

const FORCE_HINT = "hint: use --force to proceed anyway";
const ROUTES_WITHDRAWN = converged("Routes withdrawn from all zones.");

/** A reconciliation pass in a large zone can delay the response by several seconds. */
const CONTROLLER_PING_TIMEOUT_SECONDS = 10;

/**
 * Checks that the zone's controller is stopped, because a running controller would recreate deleted rows.
 * Returns null if the controller is stopped, or else the reason why it may still be running.
 */
async function checkControllerStopped(
  name: string,
  clients: ClientPool,
  endpoints: FleetEndpoints,
  timeout: number,
): Promise<string | null> {
  try {
    const replies = await pingControllers(
      clients.openIc(endpoints),
      Math.min(1000 * CONTROLLER_PING_TIMEOUT_SECONDS, toTimeoutMs(timeout)),
    );
    return typeof replies.get(name) === "number" ? "its controller is running; stop it first" : null;
  } catch (error) {
    if (error instanceof SchemaError)
      return "cannot check whether its controller is running: the IC database schemas are too old";
    if (error instanceof OvsdbError)
      return `cannot check whether its controller is running: ${error.message}`;
    throw error;
  }
}

export function renameZone(name: string, next: string, options: AzOptions): Promise<number> {
  return withClients(options, async (clients, endpoints) => {
    const { timeout } = options;
    if (next === "") throw new CommandError("the new zone name must not be empty");
    const [rows, icSb] = await Promise.all([
      openZoneNb(clients, endpoints, name, {}, timeout, next),
      openDatabase(clients, "icSb", endpoints.icSb, { Availability_Zone: true }, timeout),
    ]);
    const [now] = [...rows.table("NB_Global")].map((row) => row.name);
    if (now !== name && now !== next)
      throw new CommandError(`the zone's NB_Global.name is "${now}"; expected "${name}" or "${next}"`);
    const zones = icSb.table("Availability_Zone");
    const edit: DatabaseEdit<"nb"> = {
      database: "nb",
      zone: name,
      fill: (txn) => setZoneName(txn, next, zones),
    };
    const status = await confirmAndApply("az rename", () => [createEditStep(edit, rows)], options);
    if (name === next) return status;
    const fleet = await readFleet(options, process.env);
    for (const [zone, argv] of listBackendRenameCommands(fleet, name, next))
      writeEscaped(
        2,
        `ovn-icctl az rename: a load balancer in ${toPrintable(zone)} still refers to ${toPrintable(name)}; update it: ${shellQuote(argv)}\n`,
      );
    if (status !== EXIT_STATUS.ok || options.dryRun === true) return status;
    return waitForConvergence("az rename", options, ({ ic: { icSbIndexes } }) =>
      icSbIndexes.zoneByName.has(next) && !icSbIndexes.zoneByName.has(name)
        ? converged(`Zone registered as ${toPrintable(next)}.`)
        : `the zone is still registered as ${name}; if its controller is stopped, run ${shellQuote(["ovn-icctl", "az", "adopt", name, next])}`,
    );
  });
}

export function adoptZone(former: string, name: string, options: AzOptions): Promise<number> {
  return withClients(options, async (clients, endpoints) => {
    const { force = false, dryRun = false, timeout } = options;
    if (former === name)
      throw new CommandError("the old and new names are the same\nhint: ovn-icctl az list");
    const rows = await openDatabase(clients, "icSb", endpoints.icSb, selectAllTables("icSb"), timeout);
    const isRegistered = rows.table("Availability_Zone").index(["name"]).get(former) !== undefined;
    // Check that no controller is running under the old name, because another active zone may be using that
    // name.
    const blocker =
      isRegistered && !force ? await checkControllerStopped(former, clients, endpoints, timeout) : null;
    if (blocker !== null && !dryRun) throw new CommandError(`${former}: ${blocker}\n${FORCE_HINT}`);
    if (blocker !== null)
      writeEscaped(2, `ovn-icctl az adopt: ${toPrintable(former)}: ${blocker}\n${FORCE_HINT}\n`);
    const edit: DatabaseEdit<"icSb"> = {
      database: "icSb",
      zone: null,
      fill: (txn) => adoptZoneRow(txn, former, name),
    };
    return confirmAndApply("az adopt", () => [createEditStep(edit, rows)], options);
  });
}
