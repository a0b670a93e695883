// What `ovn-ic az` does: in the zone's own northbound database where its controller is to act, and in the
// global southbound database where there is none any more.

import { OvsdbError, SchemaError } from "ovsdb-client-ts";
import { askForEchoes, count } from "../../../../core/insight/index.ts";
import type { Edit } from "../../../../core/operate/index.ts";
import { adopt, decommission, drain, rename } from "../../../../core/operate/index.ts";
import { printable } from "../../../../core/printable.ts";
import { CommandError, show } from "../../../cli/index.ts";
import type { Clients } from "../../insight/clients.ts";
import { withClients } from "../../insight/clients.ts";
import { EXIT, pasted } from "../../insight/output.ts";
import type { PlaceOptions, Places } from "../../insight/places.ts";
import { readWorld } from "../../insight/world.ts";
import { timeoutMs } from "../../seconds.ts";
import type { CarryOutOptions } from "../carry-out.ts";
import { carryOut, stepOf } from "../carry-out.ts";
import { everythingIn, openRows } from "../databases.ts";
import { settled, well } from "../settled.ts";
import { openZone } from "../zone.ts";
import { dependentsOf, reasonsOf, renamedBackends } from "./dependents.ts";

export interface AzOptions extends PlaceOptions, CarryOutOptions {
  readonly undo?: boolean;
  readonly force?: boolean;
}

export function drainZone(name: string, options: AzOptions): Promise<number> {
  const { undo = false } = options;
  return withClients(options, async (clients, places) => {
    const rows = await openZone(clients, places, name, {}, options.timeout);
    const edit: Edit<"nb"> = { database: "nb", zone: name, fill: (txn) => drain(txn, undo) };
    const status = await carryOut("az drain", () => [stepOf(edit, rows)], options);
    if (status !== EXIT.fine || undo || options.dryRun === true) return status;
    return settled("az drain", options, (world) => {
      const { advertised, learned, leftOver } = dependentsOf(world, name);
      if (advertised > 0) return `${name} still advertises ${count(advertised, "route")}`;
      const [zone] = learned.keys();
      return zone !== undefined || leftOver
        ? `${zone ?? "a zone"} still has routes that it has learned`
        : LET_GO;
    });
  });
}

export function decommissionZone(name: string, options: AzOptions): Promise<number> {
  return withClients(options, async (clients, places) => {
    const { force = false, dryRun = false, timeout } = options;
    const rows = await openRows(clients, "icSb", places.icSb, everythingIn("icSb"), timeout);
    const isThere = rows.table("Availability_Zone").index(["name"]).get(name) !== undefined;
    const world = await readWorld(options, process.env);
    // It may have been removed before, by a command that was killed; or it is somebody's mistake.
    if (!isThere && !world.zones.has(name))
      show(
        2,
        `ovn-ic az decommission: nobody knows a zone ${printable(name)}: ovn-ic az list has those that there are\n`,
      );
    if (isThere) {
      const reasons = reasonsOf(dependentsOf(world, name), name);
      const what = reasons.length > 0 ? `it is needed: ${reasons.join("; ")}` : null;
      const refusal = what ?? (force ? null : await whatMayRun(name, clients, places, timeout));
      const said = `${name}: ${refusal}${force ? "" : `. ${FORCE}`}`;
      if (refusal !== null && !dryRun && !force) throw new CommandError(said);
      // Part of the plan: nothing else says what others lose.
      if (refusal !== null) show(2, `ovn-ic az decommission: ${printable(said)}\n`);
    }
    const edit: Edit<"icSb"> = { database: "icSb", zone: null, fill: (txn) => decommission(txn, name) };
    const status = await carryOut("az decommission", () => [stepOf(edit, rows)], options);
    if (status !== EXIT.fine || dryRun) return status;
    return settled("az decommission", options, (world) => {
      if (world.global.icSbIndexes.zoneByName.has(name))
        return `${name} has registered again: its controller runs`;
      return dependentsOf(world, name).leftOver ? "a zone still has routes that it has learned" : LET_GO;
    });
  });
}

const FORCE = "--force does it all the same";
const LET_GO = well("All others have let go.");

/** Seconds that a controller has to show that it runs: a pass of a large zone takes some. */
const PATIENCE = 10;

/** Why a zone's controller may still run, which would write again what is taken away; null: it doesn't. */
async function whatMayRun(
  name: string,
  clients: Clients,
  places: Places,
  timeout: number,
): Promise<string | null> {
  try {
    const echoes = await askForEchoes(
      clients.openGlobal(places),
      Math.min(1000 * PATIENCE, timeoutMs(timeout)),
    );
    return typeof echoes.get(name) === "number" ? "its controller runs: stop it first" : null;
  } catch (error) {
    if (error instanceof SchemaError)
      return "these databases are too old to tell whether its controller runs: see that it is stopped";
    if (error instanceof OvsdbError) return `nobody could ask whether its controller runs: ${error.message}`;
    throw error;
  }
}

export function renameZone(name: string, next: string, options: AzOptions): Promise<number> {
  return withClients(options, async (clients, places) => {
    const { timeout } = options;
    if (next === "") throw new CommandError("a zone without a name takes no part: it needs one");
    const [rows, global] = await Promise.all([
      openZone(clients, places, name, {}, timeout, next),
      openRows(clients, "icSb", places.icSb, { Availability_Zone: true }, timeout),
    ]);
    const [now] = [...rows.table("NB_Global")].map((row) => row.name);
    if (now !== name && now !== next)
      throw new CommandError(`the zone is neither called ${name} nor ${next}, but "${now}"`);
    const zones = global.table("Availability_Zone");
    const edit: Edit<"nb"> = { database: "nb", zone: name, fill: (txn) => rename(txn, next, zones) };
    const status = await carryOut("az rename", () => [stepOf(edit, rows)], options);
    if (name === next) return status;
    const world = await readWorld(options, process.env);
    for (const [zone, argv] of renamedBackends(world, name, next))
      show(
        2,
        `ovn-ic az rename: a load balancer of ${printable(zone)} calls it ${printable(name)}: ${pasted(argv)}\n`,
      );
    if (status !== EXIT.fine || options.dryRun === true) return status;
    return settled("az rename", options, ({ global: { icSbIndexes } }) =>
      icSbIndexes.zoneByName.has(next) && !icSbIndexes.zoneByName.has(name)
        ? well(`It is registered as ${next}.`)
        : `its row is still called ${name}: if its controller doesn't run, ovn-ic az adopt ${name} ${next} renames it`,
    );
  });
}

export function adoptZone(former: string, name: string, options: AzOptions): Promise<number> {
  return withClients(options, async (clients, places) => {
    const { force = false, dryRun = false, timeout } = options;
    if (former === name)
      throw new CommandError("that is one name: ovn-ic az list has those that are registered");
    const rows = await openRows(clients, "icSb", places.icSb, everythingIn("icSb"), timeout);
    const isThere = rows.table("Availability_Zone").index(["name"]).get(former) !== undefined;
    // Another zone may live under that name.
    const refusal = isThere && !force ? await whatMayRun(former, clients, places, timeout) : null;
    if (refusal !== null && !dryRun) throw new CommandError(`${former}: ${refusal}. ${FORCE}`);
    if (refusal !== null) show(2, `ovn-ic az adopt: ${printable(former)}: ${refusal}. ${FORCE}\n`);
    const edit: Edit<"icSb"> = { database: "icSb", zone: null, fill: (txn) => adopt(txn, former, name) };
    return carryOut("az adopt", () => [stepOf(edit, rows)], options);
  });
}
