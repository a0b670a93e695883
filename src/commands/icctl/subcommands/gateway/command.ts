import { Command } from "commander";
import type { WriteOptions } from "#commands/icctl/change/options";
import { addWriteOptions } from "#commands/icctl/change/options";
import { runInSession } from "#commands/icctl/change/run-change";
import { runSubcommand } from "#commands/shared/output";
import { drainGateway, undrainGateway } from "#operations/gateway/drain";
import { gatewayListCommand } from "./list.ts";
import { pingCommand } from "./ping.ts";

export function gatewayCommand(): Command {
  const drain = new Command("drain").description("Move all transit ports off a gateway");
  const undrain = new Command("undrain").description("Restore the priorities of a drained gateway");
  for (const command of [drain, undrain])
    addWriteOptions(command.argument("<GATEWAY>", "Chassis name or hostname of the gateway"));
  drain.action((name: string, options: WriteOptions) =>
    runSubcommand("gateway drain", () =>
      runInSession("gateway drain", options, (session, run) => drainGateway(session, name, run)),
    ),
  );
  undrain.action((name: string, options: WriteOptions) =>
    runSubcommand("gateway undrain", () =>
      runInSession("gateway undrain", options, (session, run) => undrainGateway(session, name, run), {
        isIcOptional: true,
      }),
    ),
  );
  return new Command("gateway")
    .addCommand(gatewayListCommand())
    .addCommand(drain)
    .addCommand(undrain)
    .addCommand(pingCommand());
}
