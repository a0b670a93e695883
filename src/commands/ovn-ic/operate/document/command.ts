// `ovn-ic export` and `ovn-ic apply`: an interconnection as a file, under version control for example.

import { Command } from "commander";
import type { Interconnection, ZoneDocument } from "../../../../core/operate/document/index.ts";
import {
  attachmentsOf,
  documentOf,
  globalEdit,
  globalPruning,
  groupPruning,
  routerLeftOn,
  zoneEdit,
} from "../../../../core/operate/document/index.ts";
import { CommandError, show } from "../../../cli/index.ts";
import { withClients } from "../../insight/clients.ts";
import { EXIT, print, run } from "../../insight/output.ts";
import type { PlaceOptions } from "../../insight/places.ts";
import { addPlaceOptions } from "../../insight/places.ts";
import type { WorldOptions } from "../../insight/world.ts";
import { addWorldOptions, readWorld } from "../../insight/world.ts";
import type { CarryOutOptions, Step } from "../carry-out.ts";
import { carryOut, stepOf } from "../carry-out.ts";
import type { Rows } from "../databases.ts";
import { ATTACHMENT_NEEDS, everythingIn, openRows, USER_NEEDS, userOf } from "../databases.ts";
import { addWritingOptions } from "../options.ts";
import { openZone } from "../zone.ts";

interface ApplyOptions extends PlaceOptions, CarryOutOptions {
  readonly prune?: boolean;
  readonly check?: boolean;
}

export function exportCommand(): Command {
  const command = new Command("export")
    .description("print the interconnection as a file that `ovn-ic apply` takes")
    .option("--json", "JSON instead of YAML");
  return addWorldOptions(command).action((options: WorldOptions & { readonly json?: boolean }) =>
    run("export", () => printDocument(options)),
  );
}

export function applyCommand(): Command {
  const command = new Command("apply")
    .description("bring the interconnection in line with a file")
    .argument("<FILE>", "YAML or JSON; -: standard input")
    .option("--prune", "remove what an earlier file had made, and this one doesn't name")
    .option("--check", "for cron: tell what is not as in the file, with status 2, and nothing if all is");
  return addPlaceOptions(addWritingOptions(command)).action((file: string, options: ApplyOptions) =>
    run("apply", async () => {
      const { readInterconnection } = await import("./read.ts");
      return apply(readInterconnection(file), options);
    }),
  );
}

async function printDocument(options: WorldOptions & { readonly json?: boolean }): Promise<number> {
  const world = await readWorld(options, process.env);
  // `apply --prune` would take what is missing for what isn't wanted.
  if (!world.isKnown("icNb")) throw new CommandError("OVN_IC_Northbound can't be read: see ovn-ic status");
  const document = documentOf(world);
  if (options.json === true) print(`${JSON.stringify(document, null, 2)}\n`);
  else {
    const { toYaml } = await import("./write.ts");
    print(toYaml(document));
  }
  const unread = [...world.zones.values()].filter(({ view }) => view === null).map(({ name }) => name);
  if (unread.length > 0)
    show(2, `ovn-ic export: without ${unread.join(", ")}, whose databases were not read\n`);
  return unread.length === 0 ? EXIT.fine : EXIT.unknown;
}

async function apply(file: Interconnection, options: ApplyOptions): Promise<number> {
  const { prune = false, check = false, timeout } = options;
  return withClients(options, async (clients, places) => {
    const icNb = await openRows(clients, "icNb", places.icNb, everythingIn("icNb"), timeout);
    const zones = Object.entries(file.zones ?? {});
    const switches = new Set([
      ...[...icNb.table("Transit_Switch")].map(({ name }) => name),
      ...Object.keys(file.transit_switches ?? {}),
    ]);
    const steps: Step[] = [stepOf(globalEdit(file), icNb)];
    const edits = zones.map(async ([name, zone]) => {
      const rows = await openZone(clients, places, name, ATTACHMENT_NEEDS, timeout);
      const edit = zoneEdit(name, zone, switches, prune);
      return { name, zone, rows, edit, joins: bringsPorts(zone, rows) };
    });
    // What only filters is in force before anything new can bring routes.
    const ordered = (await Promise.all(edits)).sort((a, b) => Number(a.joins) - Number(b.joins));
    for (const { edit, rows } of ordered) steps.push(stepOf(edit, rows));
    if (prune) {
      for (const { edit, zone, rows } of ordered) steps.push(stepOf(groupPruning(edit, zone), rows));
      const icSb = await openRows(clients, "icSb", places.icSb, USER_NEEDS, timeout);
      const described = new Set(zones.map(([name]) => name));
      const userOn = (transit: string): string | null => {
        const other = userOf(icSb, transit, described);
        if (other !== null) return `zone ${other} has ports on it, which isn't either`;
        for (const { name, zone, rows } of ordered) {
          const router = routerLeftOn(rows.replica.transaction(), zone, transit);
          if (router !== null) return `router ${router} of ${name} stays on it: see ovn-ic detach`;
        }
        return null;
      };
      steps.push(stepOf(globalPruning(file, userOn), icNb));
    }
    return await carryOut("apply", () => steps, {
      ...options,
      dryRun: check || options.dryRun === true,
      quiet: check,
    });
  });
}

/** Whether a router gets a place on a switch on which it has none. */
function bringsPorts(zone: ZoneDocument | null, rows: Rows<"nb">): boolean {
  const ports = rows.table("Logical_Router_Port");
  const names = new Set([...ports].map(({ name }) => name));
  return attachmentsOf(zone).some(
    ({ router, transitSwitch, wish }) => !names.has(wish.router_port ?? `lrp-${router}-${transitSwitch}`),
  );
}
