// The read-only `az` subcommands.

import { isDrained } from "#core/model/index";
import type { FleetState } from "#core/state/fleet-state";
import { toPrintable } from "#core/util/printable";
import type { QueryOptions } from "../shared/change/options.ts";
import { selectPalette } from "../shared/colours.ts";
import { readFleet } from "../shared/databases/read-fleet.ts";
import { reportUnreadableZones } from "../shared/databases/unreadable-zones.ts";
import { formatTextTable } from "../shared/format/table.ts";
import { CommandError } from "../shared/index.ts";
import { requireKnownNames } from "../shared/names.ts";
import { EXIT_STATUS, print, printJson } from "../shared/output.ts";
import { describeDependents, findZoneDependents } from "./dependents.ts";

/** @throws CommandError if IC-SB is unavailable */
async function readZones(options: QueryOptions): Promise<FleetState> {
  const fleet = await readFleet(options, process.env);
  if (!fleet.isAvailable("icSb"))
    throw new CommandError("cannot read OVN_IC_Southbound\nhint: ovn-icctl status");
  return fleet;
}

export async function listZones(options: QueryOptions): Promise<number> {
  const { ic, zones, dumps } = await readZones(options);
  const listed = [...zones.values()].map(({ name, row, view }) => {
    const count = (index: { readonly count: (uuid: string) => number }) =>
      row === undefined ? 0 : index.count(row._uuid);
    return {
      name,
      registered: row !== undefined,
      gateways:
        row === undefined
          ? 0
          : [...ic.icSb.Gateway].filter((candidate) => candidate.availability_zone === row._uuid).length,
      ports:
        row === undefined
          ? 0
          : [...ic.icSb.Port_Binding].filter((candidate) => candidate.availability_zone === row._uuid).length,
      routes: count(ic.icSbIndexes.routeByZone),
      drained: view === null ? null : isDrained(view.options),
    };
  });
  if (options.json === true) printJson("az list", { zones: listed });
  else if (listed.length === 0) print("No zones found.\n\nNext: ovn-icctl doctor --join ZONE\n");
  else {
    const rows = listed.map(({ name, registered, gateways, ports, routes, drained }) => [
      name,
      String(gateways),
      String(ports),
      String(routes),
      registered ? (drained === true ? "drained" : "") : "not registered",
    ]);
    print(formatTextTable(["ZONE", "GATEWAYS", "PORTS", "ROUTES", ""], rows));
  }
  return reportUnreadableZones("az list", dumps, EXIT_STATUS.ok);
}

export async function checkSafeToRemove(name: string, options: QueryOptions): Promise<number> {
  const fleet = await readZones(options);
  requireKnownNames("zone", [name], fleet.zones.keys());
  const dependents = findZoneDependents(fleet, name);
  const reasons = describeDependents(dependents, name);
  const { unknown } = dependents;
  const isRegistered = fleet.ic.icSbIndexes.zoneByName.has(name);
  if (options.json === true)
    printJson("az safe-to-remove", { zone: name, safe: reasons.length === 0, reasons, unknown });
  else {
    const known = unknown.length === 0 ? "" : ` (not checked: ${unknown.join(", ")})`;
    const nothing = isRegistered
      ? `Nothing depends on ${name}`
      : `Zone ${name} is not registered, and nothing depends on it`;
    const verdict = reasons.length === 0 ? `${nothing}${known}.` : `${name} is still in use:`;
    const palette = await selectPalette(process.stdout, process.env);
    const style =
      reasons.length > 0 ? palette.failed : unknown.length > 0 ? palette.warning : palette.healthy;
    print(`${palette.wrap(style(toPrintable(verdict)))}\n`);
    for (const reason of reasons) print(`  ${palette.wrap(toPrintable(reason), 2)}\n`);
  }
  // Exit with a nonzero status if some zones could not be read, so that a script does not remove the zone
  // based on incomplete data.
  const status = unknown.length === 0 ? EXIT_STATUS.ok : EXIT_STATUS.unknown;
  return reportUnreadableZones(
    "az safe-to-remove",
    fleet.dumps,
    reasons.length > 0 ? EXIT_STATUS.findings : status,
  );
}
