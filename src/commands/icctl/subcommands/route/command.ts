import { existsSync } from "node:fs";
import { Command, InvalidArgumentError } from "commander";
import { explainRouteInTenants } from "#analysis/explain/index";
import type { DeploymentOptions } from "#commands/icctl/databases/read-deployment";
import { addDeploymentOptions } from "#commands/icctl/databases/read-deployment";
import { readDeploymentForPrefix } from "#commands/icctl/databases/read-prefix";
import { addScopeOptions, toDomainSelector } from "#commands/icctl/databases/scope-options";
import { reportUnreadableZones } from "#commands/icctl/databases/unreadable-zones";
import { describePeers } from "#commands/icctl/format/coverage";
import { selectPalette } from "#commands/shared/colors";
import { CommandError } from "#commands/shared/index";
import type { FailOnSeverity } from "#commands/shared/output";
import {
  EXIT_STATUS,
  failOnOption,
  meetsFailThreshold,
  print,
  printJson,
  printVerdict,
  runSubcommand,
} from "#commands/shared/output";
import { parsePrefix } from "#core/net/prefix";
import { toPrintable } from "#core/util/printable";
import { createNameAnnotator } from "#deployment/names/neutron-names";
import type { RouterSelector } from "#deployment/names/router-selector";
import { requireRouterSelector } from "#deployment/names/router-selector";
import { listPeerZones } from "#deployment/state/deployment-state";
import { formatRouteMatches } from "./format.ts";
import { routeListCommand } from "./list.ts";

interface ExplainOptions extends DeploymentOptions {
  readonly source?: RouterSelector;
  readonly to?: RouterSelector;
  readonly verbose?: boolean;
  readonly json?: boolean;
  readonly failOn: FailOnSeverity;
}

export function routeCommand(): Command {
  const explain = new Command("explain")
    .description("Explain why a route is or is not advertised and learned")
    .argument("<PREFIX|IP>", "Prefix, or an address to look up by longest prefix match in each tenant")
    .option("--source <ZONE[/ROUTER]>", "Only routes from this zone or router", parseZoneRouter)
    .option("--to <ZONE[/ROUTER]>", "Only routes to this zone or router", parseZoneRouter)
    .option("-v, --verbose", "Show every rule evaluation")
    .option("--json", "Print JSON")
    .addOption(failOnOption());
  return new Command("route")
    .addCommand(
      addDeploymentOptions(addScopeOptions(explain)).action((text: string, options: ExplainOptions) =>
        runSubcommand("route explain", () => runRouteExplain(text, options)),
      ),
    )
    .addCommand(routeListCommand());
}

/** Parses ZONE or ZONE/ROUTER, splitting at the first slash. */
function parseZoneRouter(text: string): RouterSelector {
  const slash = text.indexOf("/");
  const location =
    slash < 0 ? { zone: text, router: null } : { zone: text.slice(0, slash), router: text.slice(slash + 1) };
  if (location.zone === "" || location.router === "")
    throw new InvalidArgumentError("Expected ZONE or ZONE/ROUTER.");
  return location;
}

async function runRouteExplain(text: string, options: ExplainOptions): Promise<number> {
  // Next to --to, --from is easily mistaken for the option that takes ZONE[/ROUTER].
  const zone = options.from?.find((path) => /^[\w-]+(\/[\w-]+)?$/.test(path) && !existsSync(path));
  if (zone !== undefined)
    throw new CommandError(`--from ${zone}: no such file or directory`, {
      hints: [`to select the routes from a zone or router, use --source ${zone}`],
    });
  const query = { text, from: options.source ?? null, to: options.to ?? null };
  const { deployment, ctlTargets, knownPrefixes } = await readDeploymentForPrefix(query, {
    ...options,
    liveness: "passive",
  });
  const source = options.source ? requireRouterSelector(deployment, options.source) : null;
  const to = options.to ? requireRouterSelector(deployment, options.to) : null;
  const isScoped = toDomainSelector(options) !== null;
  const matches = explainRouteInTenants(deployment, { text, from: source, to }, knownPrefixes, isScoped);
  const [found, ...otherMatches] = matches;
  // A database row can contain an invalid prefix, and the user may ask about that prefix. Therefore, reject
  // an invalid prefix only if it does not appear in any row.
  if (found.paths.length === 0 && parsePrefix(text) === null)
    throw new CommandError(`${toPrintable(text)} is not a valid prefix or IP address`);
  if (options.json === true)
    printJson("route explain", { ...found, ...(otherMatches.length > 0 && { otherMatches }) });
  else {
    const palette = await selectPalette(process.stdout, process.env);
    printVerdict(
      formatRouteMatches(
        matches,
        options.verbose === true,
        palette,
        createNameAnnotator(deployment),
        options,
        ctlTargets,
      ),
    );
    for (const line of describePeers(listPeerZones(deployment))) print(`\n${palette.wrap(line)}\n`);
  }
  const isWrong = found.verdict === "rejected" || found.verdict === "not-found";
  const hasFindings =
    (isWrong && meetsFailThreshold("error", options.failOn)) ||
    (matches.some(({ failedComponents }) => failedComponents.length > 0) &&
      meetsFailThreshold("warning", options.failOn));
  const status = hasFindings ? EXIT_STATUS.findings : EXIT_STATUS.ok;
  return reportUnreadableZones(
    "route explain",
    deployment.dumps,
    found.verdict === "unknown" ? EXIT_STATUS.unknown : status,
  );
}
