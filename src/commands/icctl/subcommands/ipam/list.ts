import { Command } from "commander";
import { addQueryOptions } from "#commands/icctl/change/options";
import { withChangeSession } from "#commands/icctl/change/with-session";
import type { DeploymentOptions } from "#commands/icctl/databases/read-deployment";
import { fromOption, readSelected } from "#commands/icctl/databases/read-deployment";
import { describeUnavailableIc } from "#commands/icctl/format/coverage";
import { CommandError } from "#commands/shared/index";
import { EXIT_STATUS, print, printJson, runSubcommand } from "#commands/shared/output";
import { resolveTransitName } from "#deployment/names/transit-names";
import { EVERYTHING } from "#deployment/reader/index";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { listUnavailableDatabases } from "#deployment/state/deployment-state";
import { IPAM_TABLES, listSwitchAllocations } from "#operations/ipam/reservations";
import { listSubnetUsage } from "#operations/ipam/subnet-usage";
import { formatAllocations, formatSubnetUsage } from "./list-format.ts";

interface IpamListOptions extends DeploymentOptions {
  readonly json?: boolean;
}

/** Creates the command `ipam list`. */
export function ipamListCommand(): Command {
  const command = new Command("list")
    .description("List the subnets of all switches, or the addresses in use on one switch")
    .argument("[TS]", "Transit switch whose addresses and owners are listed")
    .addOption(fromOption());
  return addQueryOptions(command).action((name: string | undefined, options: IpamListOptions) =>
    runSubcommand("ipam list", async () => {
      await withIcDatabases(options, (deployment) =>
        name === undefined ? printSubnets(deployment, options) : printAllocations(deployment, name, options),
      );
      return EXIT_STATUS.ok;
    }),
  );
}

/** @throws ProblemError if an IC database cannot be read, because its addresses would appear to be free */
async function withIcDatabases(
  options: IpamListOptions,
  work: (deployment: DeploymentState) => void,
): Promise<void> {
  if (options.from === undefined)
    return withChangeSession(options, async (session) => work(session.deployment()), {
      icTables: IPAM_TABLES,
      isReadOnly: true,
    });
  const deployment = await readSelected(options, EVERYTHING);
  const gap = describeUnavailableIc(listUnavailableDatabases(deployment));
  if (gap !== null)
    throw new CommandError(`cannot list the addresses: ${gap}`, {
      hints: ["pass a snapshot or files that contain both IC-NB and IC-SB"],
    });
  work(deployment);
}

function printSubnets({ rows }: DeploymentState, { json }: IpamListOptions): void {
  const usage = listSubnetUsage(rows);
  // A JSON number cannot represent the size of an IPv6 subnet exactly.
  const switches = usage.map((entry) => ({
    ...entry,
    subnets: entry.subnets.map((subnet) => ({ ...subnet, free: String(subnet.free) })),
  }));
  if (json === true) printJson("ipam list", { switches });
  else print(formatSubnetUsage(usage));
}

function printAllocations(deployment: DeploymentState, text: string, { json }: IpamListOptions): void {
  const transitSwitch = resolveTransitName(deployment, text);
  const { networks, allocations } = listSwitchAllocations(deployment.rows, transitSwitch);
  if (json === true) printJson("ipam list", { transitSwitch, networks, allocations });
  else print(formatAllocations(transitSwitch, networks, allocations));
}
