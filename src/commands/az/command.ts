import { Command } from "commander";
import type { WriteOptions } from "../shared/change/options.ts";
import { addQueryOptions, addWriteOptions } from "../shared/change/options.ts";
import { runSubcommand } from "../shared/output.ts";
import { adoptZone, decommissionZone, drainZone, renameZone, undrainZone } from "./lifecycle.ts";
import { checkSafeToRemove, printZones } from "./queries.ts";

export function azCommand(): Command {
  const zoneCommand = (name: string, description: string) =>
    new Command(name).description(description).argument("<ZONE>", "Zone name");
  const list = new Command("list").description("List the zones with their gateway, port and route counts");
  const safe = zoneCommand("safe-to-remove", "Check whether other zones depend on a zone; exit 2 if they do");
  const drain = zoneCommand("drain", "Withdraw a zone's routes from all other zones");
  const undrain = zoneCommand("undrain", "Advertise a drained zone's routes again");
  const decommission = zoneCommand("decommission", "Delete a zone from the IC databases");
  const rename = zoneCommand("rename", "Rename a zone").argument("<NAME>", "New name");
  const adopt = new Command("adopt")
    .description("Move the IC-SB rows of a zone's former name to its current name")
    .argument("<FORMER>", "Name registered in IC-SB")
    .argument("<ZONE>", "Current name of the zone");

  addQueryOptions(list).action((options: WriteOptions) =>
    runSubcommand("az list", () => printZones(options)),
  );
  addQueryOptions(safe).action((zone: string, options: WriteOptions) =>
    runSubcommand("az safe-to-remove", () => checkSafeToRemove(zone, options)),
  );
  addWriteOptions(drain).action((zone: string, options: WriteOptions) =>
    runSubcommand("az drain", () => drainZone(zone, options)),
  );
  addWriteOptions(undrain).action((zone: string, options: WriteOptions) =>
    runSubcommand("az undrain", () => undrainZone(zone, options)),
  );
  addWriteOptions(decommission).action((zone: string, options: WriteOptions) =>
    runSubcommand("az decommission", () => decommissionZone(zone, options)),
  );
  addWriteOptions(rename).action((zone: string, name: string, options: WriteOptions) =>
    runSubcommand("az rename", () => renameZone(zone, name, options)),
  );
  addWriteOptions(adopt).action((former: string, zone: string, options: WriteOptions) =>
    runSubcommand("az adopt", () => adoptZone(former, zone, options)),
  );

  const az = new Command("az");
  for (const command of [list, safe, drain, undrain, decommission, rename, adopt]) az.addCommand(command);
  return az;
}
