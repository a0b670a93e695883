import { Command } from "commander";
import type { WriteOptions } from "#commands/icctl/change/options";
import { addQueryOptions, addWriteOptions } from "#commands/icctl/change/options";
import { runInSession } from "#commands/icctl/change/run-change";
import { runSubcommand } from "#commands/shared/output";
import { adoptZone, decommissionZone, drainZone, renameZone, undrainZone } from "#operations/zone/lifecycle";
import { zoneListCommand } from "./list.ts";
import { checkSafeToRemove } from "./safe-to-remove.ts";

export function azCommand(): Command {
  const zoneCommand = (name: string, description: string) =>
    new Command(name).description(description).argument("<ZONE>", "Zone name");
  const change = (...args: Parameters<typeof runInSession>) =>
    runSubcommand(args[0], () => runInSession(...args));
  const safe = zoneCommand("safe-to-remove", "Check whether other zones depend on a zone; exit 2 if they do");
  const drain = zoneCommand("drain", "Withdraw a zone's routes from all other zones");
  const undrain = zoneCommand("undrain", "Advertise a drained zone's routes again");
  const decommission = zoneCommand("decommission", "Delete a zone from the IC databases");
  const rename = zoneCommand("rename", "Rename a zone").argument("<NAME>", "New name");
  const adopt = new Command("adopt")
    .description("Move the IC-SB rows of a zone's former name to its current name")
    .argument("<FORMER>", "Name registered in IC-SB")
    .argument("<ZONE>", "Current name of the zone");

  addQueryOptions(safe.option("-v, --verbose", "Show every dependency, even if there are many")).action(
    (zone: string, options: WriteOptions) =>
      runSubcommand("az safe-to-remove", () => checkSafeToRemove(zone, options)),
  );
  addWriteOptions(drain).action((zone: string, options: WriteOptions) =>
    change("az drain", options, (session, run) => drainZone(session, zone, run)),
  );
  addWriteOptions(undrain).action((zone: string, options: WriteOptions) =>
    change("az undrain", options, (session, run) => undrainZone(session, zone, run)),
  );
  addWriteOptions(decommission).action((zone: string, options: WriteOptions) =>
    change("az decommission", options, (session, run) => decommissionZone(session, zone, run)),
  );
  addWriteOptions(rename).action((zone: string, name: string, options: WriteOptions) =>
    change("az rename", options, (session, run) => renameZone(session, zone, name, run)),
  );
  addWriteOptions(adopt).action((former: string, zone: string, options: WriteOptions) =>
    change("az adopt", options, (session, run) => adoptZone(session, former, zone, run)),
  );

  const az = new Command("az");
  for (const command of [zoneListCommand(), drain, undrain, safe, decommission, rename, adopt])
    az.addCommand(command);
  return az;
}
