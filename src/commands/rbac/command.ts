import { Command, InvalidArgumentError } from "commander";
import type { QueryOptions, WriteOptions } from "../shared/change/options.ts";
import { addConfirmOptions, addQueryOptions } from "../shared/change/options.ts";
import { runSubcommand } from "../shared/output.ts";
import { disableRbac } from "./disable.ts";
import type { EnableOptions } from "./enable.ts";
import { enableRbac } from "./enable.ts";
import { parseListener } from "./probe-listener.ts";
import { printExtendedSchema } from "./schema.ts";
import { showRbacStatus } from "./status.ts";

/** Creates the `rbac` subcommand. */
export function rbacCommand(): Command {
  const enable = new Command("enable")
    .description("Restrict each zone to its own rows, or repair the configuration")
    .requiredOption("--ic-nb-listen <TARGET>", "Restricted listener of IC-NB, as pssl:PORT[:IP]", parseTarget)
    .requiredOption("--ic-sb-listen <TARGET>", "Restricted listener of IC-SB, as pssl:PORT[:IP]", parseTarget)
    .requiredOption("--schema-dir <DIR>", "Existing directory in which to write the schemas for ovn-ctl")
    .option("--force", "Restrict a listener even if it exists and is unrestricted");
  const status = new Command("status").description("Show which listeners and zones are restricted");
  const disable = new Command("disable")
    .description("Remove the restricted listeners and restore the stock schemas")
    .option("--force", "Remove the listeners even if zones use them");
  const schema = new Command("schema")
    .description("Print a stock schema with the RBAC tables added, for an upgrade")
    .argument("<FILE>", "IC-NB or IC-SB schema of an OVN release");

  addConfirmOptions(enable).action((options: EnableOptions) =>
    runSubcommand("rbac enable", () => enableRbac(options)),
  );
  addQueryOptions(status).action((options: QueryOptions) =>
    runSubcommand("rbac status", () => showRbacStatus(options)),
  );
  addConfirmOptions(disable).action((options: WriteOptions) =>
    runSubcommand("rbac disable", () => disableRbac(options)),
  );
  schema.action((file: string) => runSubcommand("rbac schema", () => printExtendedSchema(file)));
  return new Command("rbac").addCommand(enable).addCommand(status).addCommand(disable).addCommand(schema);
}

function parseTarget(target: string): string {
  const listener = parseListener(target);
  if (listener?.method === "pssl" && listener.port !== 0) return target;
  throw new InvalidArgumentError(
    "Expected pssl:PORT[:IP], because zones are identified by their certificates.",
  );
}
