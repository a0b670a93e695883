import { Command } from "commander";
import type { Manifest, ZoneManifest } from "#core/admin/manifest/index";
import {
  listDesiredAttachments,
  planChassisGroupPrune,
  planIcApply,
  planIcPrune,
  planZoneApply,
} from "#core/admin/manifest/index";
import type { ChangeRequest } from "#core/change/index";
import type { WriteOptions } from "../shared/change/options.ts";
import { addWriteOptions } from "../shared/change/options.ts";
import { runChange } from "../shared/change/run-change.ts";
import type { ChangeSession, OpenDatabase } from "../shared/change/session.ts";
import { withChangeSession } from "../shared/change/session.ts";
import { runSubcommand } from "../shared/output.ts";

interface ApplyOptions extends WriteOptions {
  readonly prune?: boolean;
  readonly check?: boolean;
}

export function applyCommand(): Command {
  const command = new Command("apply")
    .argument("<FILE>", "Manifest in YAML or JSON, or - for standard input")
    .option("--prune", "Delete objects that an earlier manifest created and this one omits")
    .option("--check", "Like --dry-run, but print nothing if the databases match the manifest");
  return addWriteOptions(command).action((file: string, options: ApplyOptions) =>
    runSubcommand("apply", async () => {
      const { readManifest } = await import("./read-manifest.ts");
      return runApply(readManifest(file), options);
    }),
  );
}

function runApply(manifest: Manifest, options: ApplyOptions): Promise<number> {
  const runOptions =
    options.check === true ? { ...options, dryRun: true, omit: "unchanged" as const } : options;
  return withChangeSession(options, (session) =>
    runChange("apply", session, () => buildRequest(session, manifest, options.prune === true), runOptions),
  );
}

function buildRequest(session: ChangeSession, manifest: Manifest, prune: boolean): ChangeRequest {
  const switches = new Set([
    ...[...session.icNb.table("Transit_Switch")].map(({ name }) => name),
    ...Object.keys(manifest.transit_switches ?? {}),
  ]);
  const zones = Object.entries(manifest.zones ?? {})
    .map(([name, zone]) => ({
      zone,
      edit: planZoneApply(name, zone, switches, prune),
      joins: addsPorts(zone, session.openZone("nb", name)),
    }))
    // Apply filter-only changes first, so that they are in effect before new ports bring in routes.
    .sort((a, b) => Number(a.joins) - Number(b.joins));
  const pruning = [
    ...zones.map(({ edit, zone }) => planChassisGroupPrune(edit, zone)),
    planIcPrune(manifest),
  ];
  return { edits: [planIcApply(manifest), ...zones.map(({ edit }) => edit), ...(prune ? pruning : [])] };
}

/** Reports whether the manifest adds a router port to the zone. */
function addsPorts(zone: ZoneManifest | null, rows: OpenDatabase<"nb">): boolean {
  const ports = rows.table("Logical_Router_Port");
  const names = new Set([...ports].map(({ name }) => name));
  return listDesiredAttachments(zone).some(
    ({ router, transitSwitch, spec }) => !names.has(spec.router_port ?? `lrp-${router}-${transitSwitch}`),
  );
}
