import { Command } from "commander";
import { addQueryOptions, addWriteOptions } from "../shared/admin/options.ts";
import { addEndpointOptions } from "../shared/databases/endpoints.ts";
import { runSubcommand } from "../shared/output.ts";
import type { AzOptions } from "./lifecycle.ts";
import { adoptZone, decommissionZone, drainZone, renameZone } from "./lifecycle.ts";
import { checkSafeToRemove, listZones } from "./queries.ts";

export function azCommand(): Command {
  const query = (command: Command) => addEndpointOptions(addQueryOptions(command));
  const write = (command: Command) => addEndpointOptions(addWriteOptions(command));
  const zoneCommand = (name: string, description: string) =>
    new Command(name).description(description).argument("<ZONE>", "Zone name");
  const list = new Command("list").description("List the zones with their gateway, port and route counts");
  const safe = zoneCommand("safe-to-remove", "Check whether other zones depend on a zone; exit 2 if they do");
  const drain = zoneCommand("drain", "Withdraw a zone's routes from all other zones");
  const undrain = zoneCommand("undrain", "Advertise a drained zone's routes again");
  const decommission = zoneCommand("decommission", "Delete a zone from the IC databases").option(
    "--force",
    "Proceed even if its controller is running or other zones depend on it",
  );
  const rename = zoneCommand("rename", "Rename a zone").argument("<NAME>", "New name");
  const adopt = new Command("adopt")
    .description("Move the IC-SB rows of a zone's former name to its current name")
    .argument("<FORMER>", "Name registered in IC-SB")
    .argument("<ZONE>", "Current name of the zone")
    .option("--force", "Proceed even if a controller may be running under the former name");

  query(list).action((options: AzOptions) => runSubcommand("az list", () => listZones(options)));
  query(safe).action((zone: string, options: AzOptions) =>
    runSubcommand("az safe-to-remove", () => checkSafeToRemove(zone, options)),
  );
  write(drain).action((zone: string, options: AzOptions) =>
    runSubcommand("az drain", () => drainZone(zone, options)),
  );
  write(undrain).action((zone: string, options: AzOptions) =>
    runSubcommand("az undrain", () => drainZone(zone, options, true)),
  );
  write(decommission).action((zone: string, options: AzOptions) =>
    runSubcommand("az decommission", () => decommissionZone(zone, options)),
  );
  write(rename).action((zone: string, name: string, options: AzOptions) =>
    runSubcommand("az rename", () => renameZone(zone, name, options)),
  );
  write(adopt).action((former: string, zone: string, options: AzOptions) =>
    runSubcommand("az adopt", () => adoptZone(former, zone, options)),
  );

  const az = new Command("az");
  for (const command of [list, safe, drain, undrain, decommission, rename, adopt]) az.addCommand(command);
  return az;
}
