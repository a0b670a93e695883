import { Command } from "commander";
import { listUsedZones } from "#analysis/status/tenant-states";
import { hasDrainedGateways, listZones, ZONE_LIST_TABLES } from "#analysis/status/zones";
import type { DeploymentOptions } from "#commands/icctl/databases/read-deployment";
import { addDeploymentOptions, getSelectedNeed, openSource } from "#commands/icctl/databases/read-deployment";
import { addScopeOptions } from "#commands/icctl/databases/scope-options";
import { reportUnreadableDatabases, selectZoneDumps } from "#commands/icctl/databases/unreadable-zones";
import { selectPalette } from "#commands/shared/colors";
import { zoneOption } from "#commands/shared/names";
import { EXIT_STATUS, print, printJson, runSubcommand } from "#commands/shared/output";
import { requireKnownNames } from "#core/util/known-names";
import { EVERYTHING, needInterconnection, readDeployment, readDumps } from "#deployment/reader/index";
import { listSelectedDomains } from "#deployment/scope/select-domains";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { listUnavailableDatabases } from "#deployment/state/deployment-state";
import { formatZoneList } from "./list-format.ts";

interface ZoneListOptions extends DeploymentOptions {
  readonly zone?: readonly string[];
  readonly json?: boolean;
}

/** Creates the command `az list`. */
export function zoneListCommand(): Command {
  const command = new Command("list")
    .description("List the zones with their controller, release, gateways and drain")
    .addOption(zoneOption("Only these zones"))
    .option("--json", "Print JSON");
  return addDeploymentOptions(addScopeOptions(command)).action((options: ZoneListOptions) =>
    runSubcommand("az list", () => runZoneList(options)),
  );
}

/** Reads the routers and switches only if a selection or a drained gateway requires them. */
async function readZones(options: ZoneListOptions): Promise<DeploymentState> {
  const source = await openSource({ ...options, liveness: "identify" });
  const selected = getSelectedNeed(options);
  if (selected !== null) return readDeployment(source, selected);
  const dumps = await readDumps(source, { tables: ZONE_LIST_TABLES });
  const zones = await readDeployment({ dumps }, EVERYTHING);
  return hasDrainedGateways(zones)
    ? readDeployment({ ...source, before: dumps }, needInterconnection())
    : zones;
}

async function runZoneList(options: ZoneListOptions): Promise<number> {
  const deployment = await readZones(options);
  if (deployment.isAvailable("icSb")) requireKnownNames("zone", options.zone, deployment.zones.keys());
  const { scope } = deployment;
  const used = scope && listSelectedDomains(deployment, scope.selector).flatMap(listUsedZones);
  const isSelected = (zone: string) => [options.zone, used].every((names) => names?.includes(zone) ?? true);
  const zones = listZones(deployment).filter(({ name }) => isSelected(name));
  const unavailable = listUnavailableDatabases(deployment).filter(
    ({ zone }) => zone === null || isSelected(zone),
  );
  if (options.json === true) printJson("az list", { zones, unavailable });
  else print(formatZoneList(zones, unavailable, await selectPalette(process.stdout, process.env)));
  return reportUnreadableDatabases(
    "az list",
    selectZoneDumps(deployment.dumps, options.zone),
    EXIT_STATUS.ok,
  );
}
