import { Command } from "commander";
import { suggestGateways } from "#core/deployment/gateways";
import { findTransitSwitchOfRouterPort } from "#core/deployment/transit-ports";
import type { ZoneView } from "#core/model/index";
import { listRouterPorts } from "#core/model/index";
import type { Manifest, ZoneManifest, ZoneRequest } from "#core/operations/manifest/index";
import {
  getManifestName,
  listDesiredAttachments,
  planChassisGroupPrune,
  planIcApply,
  planIcPrune,
  planZoneApply,
} from "#core/operations/manifest/index";
import type { ChangeRequest, ChangeSession } from "#core/operations/pipeline/index";
import { createUnknownNameError } from "#core/util/known-names";
import { findClosestMatch } from "#core/util/nearest";
import type { Problem } from "#core/util/problem";
import type { WriteOptions } from "../shared/change/options.ts";
import { addWriteOptions } from "../shared/change/options.ts";
import { runChange } from "../shared/change/run-change.ts";
import { withChangeSession } from "../shared/change/with-session.ts";
import { EXIT_STATUS, runSubcommand } from "../shared/output.ts";
import {
  findAttachmentErrors,
  findDrainWarnings,
  findIcErrors,
  findObsoleteObjects,
  findUnmanagedOptions,
  requireKnownReferences,
} from "./validate.ts";

interface ApplyOptions extends WriteOptions {
  readonly prune?: boolean;
  readonly check?: boolean;
}

export function applyCommand(): Command {
  const command = new Command("apply")
    .argument("<MANIFEST>", "Manifest in YAML or JSON, or - for standard input")
    .option("--prune", "Delete previously applied objects that are no longer in the manifest")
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
  return withChangeSession(options, async (session) => {
    let hasObsoleteObjects = false;
    const build = () => {
      const request = buildRequest(session, manifest, options);
      hasObsoleteObjects = request.hasObsoleteObjects;
      return request;
    };
    const status = await runChange("apply", session, build, runOptions);
    return options.check === true && hasObsoleteObjects ? EXIT_STATUS.findings : status;
  });
}

function buildRequest(
  session: ChangeSession,
  manifest: Manifest,
  options: ApplyOptions,
): ChangeRequest & { readonly hasObsoleteObjects: boolean } {
  const { prune = false, check = false } = options;
  const fleet = session.fleet();
  const specs = new Map(Object.entries(manifest.zones ?? {}));
  for (const zone of specs.keys()) requireReadableZone(session, zone);
  const errors = [findIcErrors(manifest, fleet)];
  const warnings: (Problem | Problem[])[] = [];
  const filterChanges: ZoneRequest[] = [];
  const portAdditions: ZoneRequest[] = [];
  // A zone that the manifest omits may still have keys and rows from an earlier version of the manifest.
  for (const { name: zone, view, rows } of fleet.zones.values()) {
    if (rows === null) continue;
    if (view === null) {
      warnings.push({
        zone,
        text: "cannot read the zone; settings previously applied from this manifest are left unchanged",
      });
      continue;
    }
    const spec = specs.get(zone) ?? {};
    requireKnownReferences(manifest, spec, zone, view);
    errors.push(findAttachmentErrors(spec, zone, view));
    if (specs.has(zone)) warnings.push((check ? findUnmanagedOptions : findDrainWarnings)(spec, zone, view));
    const defaultGateways = suggestGateways(view);
    const request = { zone, owner: getManifestName(manifest), spec, prune, defaultGateways };
    (addsAttachment(spec, view) ? portAdditions : filterChanges).push(request);
  }
  // Write the filters first, so that they are in effect before routes are learned through the new ports.
  const zones = [...filterChanges, ...portAdditions];
  const deletions = prune ? [...zones.map(planChassisGroupPrune), planIcPrune(manifest)] : [];
  const obsolete = prune ? [] : findObsoleteObjects(session, manifest, zones);
  return {
    edits: [planIcApply(manifest), ...zones.map(planZoneApply), ...deletions],
    errors: errors.flat(),
    warnings: [...warnings.flat(), ...obsolete],
    hasObsoleteObjects: obsolete.length > 0,
  };
}

/** @throws CommandError if the zone is unknown, or if its NB or SB cannot be read */
function requireReadableZone(session: ChangeSession, zone: string): void {
  const names = [...session.fleet().zones.keys()];
  const isKnown = names.includes(zone) || session.endpoints.zones.some(({ name }) => name === zone);
  if (!isKnown && findClosestMatch(zone, names) !== undefined)
    throw createUnknownNameError("zone", zone, names);
  for (const database of ["nb", "sb"] as const) session.openZone(database, zone);
}

/** Checks whether the manifest adds a port on a transit switch. */
function addsAttachment(spec: ZoneManifest, view: ZoneView): boolean {
  return listDesiredAttachments(spec).some(({ router, transitSwitch, spec: { router_port } }) => {
    const row = view.nb.Logical_Router.index("name").get(router);
    const ports = row === undefined ? [] : listRouterPorts(view, row);
    return !ports.some(
      (port) =>
        port.name === (router_port ?? port.name) &&
        findTransitSwitchOfRouterPort(view, port) === transitSwitch,
    );
  });
}
