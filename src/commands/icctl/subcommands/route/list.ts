import { Command, InvalidArgumentError, Option } from "commander";
import type { RouteState } from "#analysis/explain/index";
import { listRoutes, ROUTE_STATES } from "#analysis/explain/index";
import type { DeploymentOptions } from "#commands/icctl/databases/read-deployment";
import { addDeploymentOptions, readSelected } from "#commands/icctl/databases/read-deployment";
import { addScopeOptions } from "#commands/icctl/databases/scope-options";
import { listUnreadableZoneDatabases } from "#commands/icctl/databases/unreadable-zones";
import { describePeers, describeUnavailableIc } from "#commands/icctl/format/coverage";
import { parsePrefixArgument } from "#commands/icctl/format/prefix-argument";
import { formatTruncatedNames } from "#commands/icctl/format/route-explanation";
import { formatFollowUp } from "#commands/icctl/format/selection";
import { selectPalette } from "#commands/shared/colors";
import { writeEscaped } from "#commands/shared/index";
import { collectNames, zoneOption } from "#commands/shared/names";
import type { FailOnSeverity } from "#commands/shared/output";
import {
  EXIT_STATUS,
  failOnOption,
  meetsFailThreshold,
  print,
  printJson,
  runSubcommand,
} from "#commands/shared/output";
import type { Prefix } from "#core/net/prefix";
import { splitCommandError } from "#core/util/command-errors";
import { groupByKeys } from "#core/util/group-by";
import { requireKnownNames } from "#core/util/known-names";
import { toPrintable } from "#core/util/printable";
import { findRoutingDomain } from "#deployment/domains/routing-domains";
import { createNameAnnotator } from "#deployment/names/neutron-names";
import { listPeerZones, listUnavailableDatabases } from "#deployment/state/deployment-state";
import { formatRouteList, sortRoutes } from "./list-format.ts";

interface RouteListOptions extends DeploymentOptions {
  readonly state?: readonly RouteState[];
  readonly zone?: readonly string[];
  readonly origin?: readonly string[];
  readonly prefix?: readonly Prefix[];
  readonly verbose?: boolean;
  readonly json?: boolean;
  readonly failOn: FailOnSeverity;
}

const ORIGINS = ["static", "connected", "loadbalancer", "connected-dynamic"];

function choiceListOption(flags: string, description: string, choices: readonly string[]): Option {
  return new Option(flags, `${description}; repeatable, comma-separated`)
    .choices(choices)
    .argParser((text, previous?: string[]) => {
      const names = collectNames(text, previous);
      if (names.every((name) => choices.includes(name))) return names;
      throw new InvalidArgumentError(`Allowed choices are ${choices.join(", ")}.`);
    });
}

export function routeListCommand(): Command {
  const command = new Command("list")
    .description("List the routes of all zones, including filtered routes")
    .addOption(choiceListOption("--state <STATES>", "Only routes in these states", ROUTE_STATES))
    .addOption(zoneOption("Only these zones"))
    .addOption(choiceListOption("--origin <ORIGINS>", "Only routes of these origins", ORIGINS))
    .option(
      "--prefix <PREFIXES>",
      "Only routes within these prefixes; repeatable, comma-separated",
      (text: string, previous: readonly Prefix[] = []) => [
        ...previous,
        ...text.split(",").map(parsePrefixArgument),
      ],
    )
    .option("-v, --verbose", "List every route, even if there are many transit switches")
    .option("--json", "Print JSON")
    .addOption(failOnOption());
  return addDeploymentOptions(addScopeOptions(command)).action((options: RouteListOptions) =>
    runSubcommand("route list", () => runRouteList(options)),
  );
}

async function runRouteList(options: RouteListOptions): Promise<number> {
  const { state, zone, origin, json } = options;
  const deployment = await readSelected({ ...options, liveness: "identify" });
  if (deployment.isAvailable("icSb")) requireKnownNames("zone", zone, deployment.zones.keys());
  const is = (wanted: readonly string[] | undefined, value: string | null) =>
    wanted === undefined || (value !== null && wanted.includes(value));
  const matching = listRoutes(deployment).filter(
    (route) => is(state, route.state) && is(zone, route.zone) && is(origin, route.origin),
  );
  const routes = sortRoutes(matching, options.prefix);
  const firstFiltered = routes.find((route) => route.state === "filtered");
  const unavailable = listUnavailableDatabases(deployment);
  if (json === true) printJson("route list", { routes, unavailable });
  else {
    const palette = await selectPalette(process.stdout, process.env);
    const getDomainName = (name: string) =>
      findRoutingDomain(deployment, { kind: "transit-switch", name })?.transitSwitches[0] ?? name;
    const gap = describeUnavailableIc(unavailable);
    if (gap !== null && routes.length === 0) print(`Routes unknown: ${gap}.\n`);
    else
      print(
        formatRouteList(routes, palette, options.verbose, getDomainName, createNameAnnotator(deployment)),
      );
    for (const line of describePeers(listPeerZones(deployment))) print(`\n${line}\n`);
    // Suggest `route explain` only if the user selected routes by state, because filtered routes are normal
    // in a healthy deployment.
    if (firstFiltered !== undefined && state !== undefined) {
      const next = formatFollowUp(["route", "explain", firstFiltered.prefix], options);
      print(`\n${palette.heading(`Next: ${next}`)}\n`);
    }
  }
  for (const [reason, databases] of groupByKeys(unavailable, (database) => [
    splitCommandError(database.reason).error,
  ])) {
    const zoneNames = [...new Set(databases.map(({ zone }) => zone ?? "IC databases"))];
    writeEscaped(2, `ovn-icctl route list: ${formatTruncatedNames(zoneNames)}: ${toPrintable(reason)}\n`);
  }
  if (!deployment.hasIc) return EXIT_STATUS.unknown;
  // A filtered route has only "note" severity, because most routes are filtered on purpose.
  return firstFiltered !== undefined && meetsFailThreshold("note", options.failOn)
    ? EXIT_STATUS.findings
    : listUnreadableZoneDatabases(deployment.dumps).length > 0
      ? EXIT_STATUS.unknown
      : EXIT_STATUS.ok;
}
