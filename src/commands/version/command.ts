import { Command } from "commander";
import { print, printJson } from "../shared/output.ts";
import { COMPATIBLE_OVN_VERSION, formatOvnIcVersion } from "../shared/version.ts";

export function versionCommand(): Command {
  return new Command("version").option("--json", "Print JSON").action(({ json }: { json?: boolean }) => {
    if (json === true) printJson("version", { tools: __OVN_IC_TOOLS_VERSION__, ovn: COMPATIBLE_OVN_VERSION });
    else print(formatOvnIcVersion("ovn-icctl"));
  });
}
