import { Command } from "commander";
import type { Manifest, ZoneManifest } from "#core/admin/manifest/index";
import {
  findRemainingRouter,
  listDesiredAttachments,
  planChassisGroupPrune,
  planIcApply,
  planIcPrune,
  planZoneApply,
} from "#core/admin/manifest/index";
import type { ConfirmAndApplyOptions, EditStep } from "../shared/admin/confirm-and-apply.ts";
import { confirmAndApply, createEditStep } from "../shared/admin/confirm-and-apply.ts";
import type { OpenDatabase } from "../shared/admin/open-database.ts";
import {
  ATTACHED_ZONE_TABLES,
  ATTACHMENT_TABLES,
  findAttachedZone,
  openDatabase,
  selectAllTables,
} from "../shared/admin/open-database.ts";
import { openZoneNb } from "../shared/admin/open-zone.ts";
import { addWriteOptions } from "../shared/admin/options.ts";
import { withClients } from "../shared/databases/client-pool.ts";
import type { EndpointOptions } from "../shared/databases/endpoints.ts";
import { addEndpointOptions } from "../shared/databases/endpoints.ts";
import { runSubcommand } from "../shared/output.ts";

interface ApplyOptions extends EndpointOptions, ConfirmAndApplyOptions {
  readonly prune?: boolean;
  readonly check?: boolean;
}

export function applyCommand(): Command {
  const command = new Command("apply")
    .argument("<FILE>", "Manifest in YAML or JSON, or - for standard input")
    .option("--prune", "Delete objects that an earlier manifest created and this one omits")
    .option("--check", "Like --dry-run, but print nothing if the databases match the manifest");
  return addEndpointOptions(addWriteOptions(command)).action((file: string, options: ApplyOptions) =>
    runSubcommand("apply", async () => {
      const { readManifest } = await import("./read-manifest.ts");
      return runApply(readManifest(file), options);
    }),
  );
}

async function runApply(file: Manifest, options: ApplyOptions): Promise<number> {
  const { prune = false, check = false, timeout } = options;
  return withClients(options, async (clients, endpoints) => {
    const icNb = await openDatabase(clients, "icNb", endpoints.icNb, selectAllTables("icNb"), timeout);
    const zones = Object.entries(file.zones ?? {});
    const switches = new Set([
      ...[...icNb.table("Transit_Switch")].map(({ name }) => name),
      ...Object.keys(file.transit_switches ?? {}),
    ]);
    const steps: EditStep[] = [createEditStep(planIcApply(file), icNb)];
    const edits = zones.map(async ([name, zone]) => {
      const rows = await openZoneNb(clients, endpoints, name, ATTACHMENT_TABLES, timeout);
      const edit = planZoneApply(name, zone, switches, prune);
      return { name, zone, rows, edit, joins: addsPorts(zone, rows) };
    });
    // Apply the edits that add no router ports first, so that route filter changes take effect before new
    // ports start to exchange routes.
    const ordered = (await Promise.all(edits)).sort((a, b) => Number(a.joins) - Number(b.joins));
    for (const { edit, rows } of ordered) steps.push(createEditStep(edit, rows));
    if (prune) {
      for (const { edit, zone, rows } of ordered)
        steps.push(createEditStep(planChassisGroupPrune(edit, zone), rows));
      const icSb = await openDatabase(clients, "icSb", endpoints.icSb, ATTACHED_ZONE_TABLES, timeout);
      const described = new Set(zones.map(([name]) => name));
      const describeUsage = (transit: string): string | null => {
        const other = findAttachedZone(icSb, transit, described);
        if (other !== null) return `zone ${other} has ports on it and is not in the manifest`;
        for (const { name, zone, rows } of ordered) {
          const router = findRemainingRouter(rows.replica.transaction(), zone, transit);
          if (router !== null)
            return `router ${router} of zone ${name} is still attached; run ovn-icctl detach first`;
        }
        return null;
      };
      steps.push(createEditStep(planIcPrune(file, describeUsage), icNb));
    }
    return await confirmAndApply("apply", () => steps, {
      ...options,
      dryRun: check || options.dryRun === true,
      quiet: check,
    });
  });
}

/** Reports whether the manifest adds a router port to the zone. */
function addsPorts(zone: ZoneManifest | null, rows: OpenDatabase<"nb">): boolean {
  const ports = rows.table("Logical_Router_Port");
  const names = new Set([...ports].map(({ name }) => name));
  return listDesiredAttachments(zone).some(
    ({ router, transitSwitch, spec }) => !names.has(spec.router_port ?? `lrp-${router}-${transitSwitch}`),
  );
}
