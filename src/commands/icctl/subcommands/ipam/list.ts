import { Command } from "commander";
import { addQueryOptions } from "#commands/icctl/change/options";
import { withChangeSession } from "#commands/icctl/change/with-session";
import type { DeploymentOptions } from "#commands/icctl/databases/read-deployment";
import { fromOption } from "#commands/icctl/databases/read-deployment";
import { EXIT_STATUS, print, printJson, runSubcommand } from "#commands/shared/output";
import { resolveTransitName } from "#deployment/names/transit-names";
import { IPAM_TABLES, listAllocations } from "#operations/ipam/reservations";
import { listSubnetUsage } from "#operations/ipam/subnet-usage";
import type { ChangeSession } from "#operations/pipeline/index";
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
      const list = async (session: ChangeSession) =>
        name === undefined ? printSubnets(session, options) : printAllocations(session, name, options);
      await withChangeSession(options, list, { icTables: IPAM_TABLES, isReadOnly: true });
      return EXIT_STATUS.ok;
    }),
  );
}

function printSubnets(session: ChangeSession, { json }: IpamListOptions): void {
  const usage = listSubnetUsage(session);
  // A JSON number cannot represent the size of an IPv6 subnet exactly.
  const switches = usage.map((entry) => ({
    ...entry,
    subnets: entry.subnets.map((subnet) => ({ ...subnet, free: String(subnet.free) })),
  }));
  if (json === true) printJson("ipam list", { switches });
  else print(formatSubnetUsage(usage));
}

function printAllocations(session: ChangeSession, text: string, { json }: IpamListOptions): void {
  const transitSwitch = resolveTransitName(session.deployment(), text);
  const { networks, allocations } = listAllocations(session, transitSwitch);
  if (json === true) printJson("ipam list", { transitSwitch, networks, allocations });
  else print(formatAllocations(transitSwitch, networks, allocations));
}
