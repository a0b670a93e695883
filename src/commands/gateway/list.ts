import { Command } from "commander";
import type { GatewayList } from "#core/analysis/status/gateways";
import { findGatewaySeverity, listGateways } from "#core/analysis/status/gateways";
import { TRACE_TABLES } from "#core/analysis/trace/index";
import { describeUnreachable, isDatabaseDump } from "#core/deployment/state/database-dump";
import { listUnavailableDatabases } from "#core/deployment/state/fleet-state";
import { requireKnownNames } from "#core/util/known-names";
import { toPrintable } from "#core/util/printable";
import { selectPalette } from "../shared/colours.ts";
import type { FleetOptions } from "../shared/databases/read-fleet.ts";
import { addFleetOptions, readFleet } from "../shared/databases/read-fleet.ts";
import { addScopeOptions } from "../shared/databases/scope-options.ts";
import { reportUnreadableZones } from "../shared/databases/unreadable-zones.ts";
import { writeEscaped } from "../shared/index.ts";
import { collectNames } from "../shared/names.ts";
import type { FailOnSeverity } from "../shared/output.ts";
import {
  EXIT_STATUS,
  failOnOption,
  meetsFailThreshold,
  print,
  printJson,
  runSubcommand,
} from "../shared/output.ts";
import { formatGatewayList } from "./list-format.ts";

interface GatewayListOptions extends FleetOptions {
  readonly zone?: readonly string[];
  readonly verbose?: boolean;
  readonly json?: boolean;
  readonly failOn: FailOnSeverity;
}

/** Creates the `gateway list` command. */
export function gatewayListCommand(): Command {
  const command = new Command("list")
    .description("List the gateways, their transit ports and whether the ports can fail over")
    .option("--zone <ZONES>", "Only these zones; repeatable, comma-separated", collectNames)
    .option("-v, --verbose", "List every transit port, even if there are many")
    .option("--json", "Print JSON")
    .addOption(failOnOption());
  return addFleetOptions(addScopeOptions(command)).action((options: GatewayListOptions) =>
    runSubcommand("gateway list", () => runGatewayList(options)),
  );
}

async function runGatewayList(options: GatewayListOptions): Promise<number> {
  const fleet = await readFleet({ ...options, liveness: "passive" }, process.env, TRACE_TABLES);
  if (fleet.isAvailable("icSb")) requireKnownNames("zone", options.zone, fleet.zones.keys());
  const isSelected = (zone: string | null) => options.zone?.some((name) => name === zone) ?? true;
  const all = listGateways(fleet);
  const list: GatewayList = {
    gateways: all.gateways.filter(({ zone }) => isSelected(zone)),
    ports: all.ports.filter(({ zone }) => isSelected(zone)),
    faults: all.faults.filter(({ zone }) => isSelected(zone)),
  };
  const unavailable = listUnavailableDatabases(fleet).filter(({ zone }) => zone === null || isSelected(zone));
  if (options.json === true) printJson("gateway list", { ...list, unavailable });
  else print(formatGatewayList(list, unavailable, await selectPalette(process.stdout, process.env), options));

  const unreachable = [fleet.dumps.icNb, fleet.dumps.icSb].flatMap((dump) =>
    isDatabaseDump(dump) ? [] : dump,
  );
  for (const dump of unreachable)
    writeEscaped(2, `ovn-icctl gateway list: ${toPrintable(describeUnreachable(dump))}\n`);
  const severity = findGatewaySeverity(list);
  const status =
    unreachable.length > 0
      ? EXIT_STATUS.unknown
      : severity !== null && meetsFailThreshold(severity, options.failOn)
        ? EXIT_STATUS.findings
        : EXIT_STATUS.ok;
  const zones = fleet.dumps.zones.filter(({ name }) => name === null || isSelected(name));
  return reportUnreadableZones("gateway list", { zones }, status);
}
