import { Command } from "commander";
import type { WriteOptions } from "#commands/icctl/change/options";
import { addQueryOptions, addWriteOptions, planSourceOption } from "#commands/icctl/change/options";
import { runInSession, runOperation } from "#commands/icctl/change/run-change";
import { withChangeSession } from "#commands/icctl/change/with-session";
import type { CtlTargets } from "#commands/icctl/databases/ctl-target";
import { EXIT_STATUS, print, printJson, runSubcommand } from "#commands/shared/output";
import { resolveTransitName } from "#deployment/names/transit-names";
import { IPAM_TABLES, releaseAddresses, reserveAddresses } from "#operations/ipam/reservations";
import type { ChangeOptions, ChangeSession } from "#operations/pipeline/index";
import { ipamListCommand } from "./list.ts";

interface IpamOptions extends WriteOptions {
  readonly owner?: string;
}

export function ipamCommand(): Command {
  const next = new Command("next")
    .description("Reserve the next free address in each subnet and print it with a MAC")
    .argument("<TS>", "Transit switch")
    .option("--owner <OWNER>", "Owner of the reservation; the same owner always gets the same addresses")
    .option("--dry-run", "Print the addresses without reserving them, and exit 2")
    .addOption(planSourceOption());
  const free = new Command("free")
    .description("Release a reservation")
    .argument("<TS>", "Transit switch")
    .argument("<ADDRESS|OWNER>", "Reserved address, or its owner");
  return new Command("ipam")
    .addCommand(
      addQueryOptions(next).action((name: string, options: IpamOptions) =>
        runSubcommand("ipam next", () => runNext(name, options)),
      ),
    )
    .addCommand(ipamListCommand())
    .addCommand(
      addWriteOptions(free).action((name: string, what: string, options: IpamOptions) =>
        runSubcommand("ipam free", () => runFree(name, what, options)),
      ),
    );
}

async function runNext(ts: string, options: IpamOptions): Promise<number> {
  const reserve = async (session: ChangeSession, ctlTargets: CtlTargets) => {
    const transitSwitch = resolveTransitName(session.deployment(), ts);
    const { result } = await runOperation(
      "ipam next",
      { ...options, ctlTargets, yes: true, omit: "all" },
      (run) => reserveAddresses(session, { transitSwitch, owner: options.owner }, run),
    );
    return { ...result, transitSwitch };
  };
  const { transitSwitch, addresses, mac } = await withChangeSession(options, reserve, {
    icTables: IPAM_TABLES,
  });
  if (options.json === true) printJson("ipam next", { transitSwitch, addresses, mac });
  else print(`${[mac, ...addresses].join(" ")}\n`);
  return options.dryRun === true ? EXIT_STATUS.findings : EXIT_STATUS.ok;
}

async function runFree(ts: string, addressOrOwner: string, options: IpamOptions): Promise<number> {
  const release = (session: ChangeSession, run: ChangeOptions) => {
    const transitSwitch = resolveTransitName(session.deployment(), ts);
    return releaseAddresses(session, { transitSwitch, addressOrOwner }, run);
  };
  return runInSession("ipam free", options, release, { icTables: IPAM_TABLES });
}
