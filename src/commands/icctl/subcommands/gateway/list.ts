import { Command } from "commander";
import type { GatewayList } from "#analysis/status/gateways";
import { findGatewaySeverity, listGateways } from "#analysis/status/gateways";
import { listObservedFaults } from "#analysis/trace/index";
import type { DeploymentOptions } from "#commands/icctl/databases/read-deployment";
import { addDeploymentOptions, readSelected } from "#commands/icctl/databases/read-deployment";
import { addScopeOptions } from "#commands/icctl/databases/scope-options";
import { reportUnreadableDatabases } from "#commands/icctl/databases/unreadable-zones";
import { selectPalette } from "#commands/shared/colors";
import { zoneOption } from "#commands/shared/names";
import type { FailOnSeverity } from "#commands/shared/output";
import {
  decideExitStatus,
  failOnOption,
  printJson,
  printVerdict,
  runSubcommand,
} from "#commands/shared/output";
import { requireKnownNames } from "#core/util/known-names";
import { hasRecordedFailure } from "#deployment/gateways/tunnel-observations";
import { needInterconnection } from "#deployment/reader/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { listUnavailableDatabases } from "#deployment/state/deployment-state";
import { formatGatewayList } from "./list-format.ts";

interface GatewayListOptions extends DeploymentOptions {
  readonly zone?: readonly string[];
  readonly verbose?: boolean;
  readonly json?: boolean;
  readonly failOn: FailOnSeverity;
}

export function gatewayListCommand(): Command {
  const command = new Command("list")
    .description("List the gateways, their transit ports and whether the ports can fail over")
    .addOption(zoneOption("Only these zones"))
    .option("-v, --verbose", "List every transit port, even if there are many")
    .option("--json", "Print JSON")
    .addOption(failOnOption());
  return addDeploymentOptions(addScopeOptions(command)).action((options: GatewayListOptions) =>
    runSubcommand("gateway list", () => runGatewayList(options)),
  );
}

/** Reads the selected tenants. A standby of their ports can have a fault that only the other tenants show. */
async function readWithStandbyFaults(options: GatewayListOptions): Promise<DeploymentState> {
  const selected = await readSelected(options);
  if (selected.scope === null || !hasRecordedFailure(selected)) return selected;
  const whole = await readSelected(options, needInterconnection(), selected.dumps);
  return selected.withObservedFaults(listObservedFaults(whole));
}

async function runGatewayList(options: GatewayListOptions): Promise<number> {
  const deployment = await readWithStandbyFaults(options);
  if (deployment.isAvailable("icSb")) requireKnownNames("zone", options.zone, deployment.zones.keys());
  const isSelected = (zone: string | null) => options.zone?.some((name) => name === zone) ?? true;
  const all = listGateways(deployment);
  const list: GatewayList = {
    gateways: all.gateways.filter(({ zone }) => isSelected(zone)),
    ports: all.ports.filter(({ zone }) => isSelected(zone)),
    faults: all.faults.filter(({ zone }) => isSelected(zone)),
  };
  const unavailable = listUnavailableDatabases(deployment).filter(
    ({ zone }) => zone === null || isSelected(zone),
  );
  if (options.json === true) printJson("gateway list", { ...list, unavailable });
  else
    printVerdict(
      formatGatewayList(list, unavailable, await selectPalette(process.stdout, process.env), options),
    );

  const severity = findGatewaySeverity(list);
  const status = decideExitStatus(severity === null ? [] : [severity], false, options.failOn);
  const zones = deployment.dumps.zones.filter(({ name }) => name === null || isSelected(name));
  return reportUnreadableDatabases("gateway list", { ...deployment.dumps, zones }, status);
}
