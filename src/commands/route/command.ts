// `ovn-ic route`: where routes come from, where they get to, and what stops them.

import { Command, InvalidArgumentError } from "commander";
import type { RouteExplanation, RouterSelector } from "#core/explain/index";
import { explainRoute } from "#core/explain/index";
import { parsePrefix } from "#core/net/prefix";
import { toPrintable } from "#core/util/printable";
import { selectPalette } from "../shared/colours.ts";
import type { FleetOptions } from "../shared/databases/read-fleet.ts";
import { addFleetOptions } from "../shared/databases/read-fleet.ts";
import { readFleetForPrefix } from "../shared/databases/read-prefix.ts";
import { CommandError } from "../shared/index.ts";
import type { FailOnSeverity } from "../shared/output.ts";
import {
  EXIT_STATUS,
  failOnOption,
  meetsFailThreshold,
  print,
  printJson,
  runSubcommand,
} from "../shared/output.ts";
import { formatRouteExplanation } from "./format.ts";
import { routeListCommand } from "./list.ts";

interface ExplainOptions extends FleetOptions {
  readonly source?: RouterSelector;
  readonly to?: RouterSelector;
  readonly verbose?: boolean;
  readonly json?: boolean;
  readonly failOn: FailOnSeverity;
}

export function routeCommand(): Command {
  const explain = new Command("explain")
    .description("why a route is, or is not, where it is expected")
    .argument("<PREFIX|IP>", "of an address, the longest prefix that covers it")
    .option("--source <ZONE[/ROUTER]>", "only as this zone, or this router of it, has it", parseZoneRouter)
    .option("--to <ZONE[/ROUTER]>", "only as it gets to this zone, or this router of it", parseZoneRouter)
    .option("-v, --verbose", "each rule on a line of its own")
    .option("--json", "print JSON")
    .addOption(failOnOption());
  return new Command("route")
    .addCommand(
      addFleetOptions(explain).action((text: string, options: ExplainOptions) =>
        runSubcommand("route explain", () => runRouteExplain(text, options)),
      ),
    )
    .addCommand(routeListCommand());
}

/** Names of zones can have slashes, as those of routers can: the first one divides. */
function parseZoneRouter(text: string): RouterSelector {
  const slash = text.indexOf("/");
  const location =
    slash < 0 ? { zone: text, router: null } : { zone: text.slice(0, slash), router: text.slice(slash + 1) };
  if (location.zone === "" || location.router === "")
    throw new InvalidArgumentError("It must be ZONE or ZONE/ROUTER.");
  return location;
}

async function runRouteExplain(text: string, options: ExplainOptions): Promise<number> {
  const { fleet, knownPrefixes } = await readFleetForPrefix(text, options);
  const { source = null, to = null } = options;
  for (const location of [source, to])
    if (location !== null && !fleet.zones.has(location.zone) && fleet.isAvailable("icSb"))
      throw new CommandError(
        `there is no zone ${toPrintable(location.zone)}: there are ${toPrintable([...fleet.zones.keys()].join(", ") || "none")}`,
      );
  const found: RouteExplanation = explainRoute(fleet, { text, from: source, to }, knownPrefixes);
  // Rows may say what is no prefix, and then it is explained why that goes nowhere.
  if (found.paths.length === 0 && parsePrefix(text) === null)
    throw new CommandError(`${toPrintable(text)} is neither a prefix nor an address`);
  if (options.json === true) printJson("route explain", found);
  else {
    const palette = await selectPalette(process.stdout, process.env);
    print(formatRouteExplanation(found, options.verbose === true, palette));
  }
  if (found.verdict === "unknown") return EXIT_STATUS.unknown;
  const isWrong = found.verdict === "rejected" || found.verdict === "not-found";
  return isWrong && meetsFailThreshold("error", options.failOn) ? EXIT_STATUS.findings : EXIT_STATUS.ok;
}
