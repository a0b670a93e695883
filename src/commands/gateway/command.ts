import { Command } from "commander";
import type { WriteOptions } from "../shared/change/options.ts";
import { addWriteOptions } from "../shared/change/options.ts";
import { runSubcommand } from "../shared/output.ts";
import { drainGateway, undrainGateway } from "./drain.ts";
import { gatewayListCommand } from "./list.ts";
import { pingCommand } from "./ping/command.ts";

export function gatewayCommand(): Command {
  const drain = new Command("drain").description("Move all transit ports off a gateway");
  const undrain = new Command("undrain").description("Restore the priorities of a drained gateway");
  for (const command of [drain, undrain])
    addWriteOptions(command.argument("<GATEWAY>", "Chassis name or hostname of the gateway"));
  drain.action((name: string, options: WriteOptions) =>
    runSubcommand("gateway drain", () => drainGateway(name, options)),
  );
  undrain.action((name: string, options: WriteOptions) =>
    runSubcommand("gateway undrain", () => undrainGateway(name, options)),
  );
  return new Command("gateway")
    .addCommand(gatewayListCommand())
    .addCommand(drain)
    .addCommand(undrain)
    .addCommand(pingCommand());
}
