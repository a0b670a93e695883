// `ovn-ic az`: the life of a zone. Each step can be tried first, and run again if it was cut off.

import { Command } from "commander";
import { addQueryOptions, addWriteOptions } from "../shared/admin/options.ts";
import { addEndpointOptions } from "../shared/databases/endpoints.ts";
import { runSubcommand } from "../shared/output.ts";
import type { AzOptions } from "./lifecycle.ts";
import { adoptZone, decommissionZone, drainZone, renameZone } from "./lifecycle.ts";
import { checkSafeToRemove, listZones } from "./queries.ts";

export function azCommand(): Command {
  const asking = (command: Command) => addEndpointOptions(addQueryOptions(command));
  const writing = (command: Command) => addEndpointOptions(addWriteOptions(command));
  const list = new Command("list").description(
    "the zones, and what each has in the interconnection databases",
  );
  const safe = new Command("safe-to-remove")
    .description("whether anything depends on a zone; status 2 if so")
    .argument("<ZONE>");
  const drain = new Command("drain")
    .description("withdraw a zone's routes, and wait until the others have let go of them")
    .argument("<ZONE>")
    .option("--undo", "advertise them again, as before");
  const decommission = new Command("decommission")
    .description("remove all that a zone has in the interconnection databases")
    .argument("<ZONE>")
    .option("--force", "though its controller runs, or others depend on it");
  const rename = new Command("rename")
    .description("give a zone another name")
    .argument("<ZONE>")
    .argument("<NAME>");
  const adopt = new Command("adopt")
    .description("give a zone what is registered under a name that it had before")
    .argument("<FORMER>", "the name that the row has")
    .argument("<ZONE>", "the name that the zone has now")
    .option("--force", "though a controller may run under the former name");
  return new Command("az")
    .addCommand(
      asking(list).action((options: AzOptions) => runSubcommand("az list", () => listZones(options))),
    )
    .addCommand(
      asking(safe).action((zone: string, options: AzOptions) =>
        runSubcommand("az safe-to-remove", () => checkSafeToRemove(zone, options)),
      ),
    )
    .addCommand(
      writing(drain).action((zone: string, options: AzOptions) =>
        runSubcommand("az drain", () => drainZone(zone, options)),
      ),
    )
    .addCommand(
      writing(decommission).action((zone: string, options: AzOptions) =>
        runSubcommand("az decommission", () => decommissionZone(zone, options)),
      ),
    )
    .addCommand(
      writing(rename).action((zone: string, name: string, options: AzOptions) =>
        runSubcommand("az rename", () => renameZone(zone, name, options)),
      ),
    )
    .addCommand(
      writing(adopt).action((former: string, zone: string, options: AzOptions) =>
        runSubcommand("az adopt", () => adoptZone(former, zone, options)),
      ),
    );
}
