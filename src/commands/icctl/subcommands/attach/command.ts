import { Command } from "commander";
import { addWriteOptions } from "#commands/icctl/change/options";
import { parseRouterArgument } from "#commands/icctl/change/router-argument";
import { runOperation } from "#commands/icctl/change/run-change";
import { withChangeSession } from "#commands/icctl/change/with-session";
import { EXIT_STATUS, runSubcommand } from "#commands/shared/output";
import { resolveTransitName } from "#deployment/names/transit-names";
import { attachRouter } from "#operations/attach/attach-router";
import type { AttachOptions } from "./options.ts";
import {
  parseAddresses,
  parseAggregateList,
  parseGateway,
  parseMac,
  parseRouteFilter,
  parseTagList,
  toAttachSettings,
} from "./options.ts";
import { reportRoutePropagation } from "./route-propagation.ts";

export function attachCommand(): Command {
  const command = new Command("attach")
    .argument("<[ZONE/]ROUTER>", "Logical router, or a logical switch if TS is a transit router")
    .argument("<TS>", "Transit switch, or transit router (OVN 26.03)")
    .option(
      "--address <CIDRS>",
      "Port addresses; repeatable (default: keep the existing addresses, or use the next free ones)",
      parseAddresses,
    )
    .option("--mac <MAC>", "Port MAC address (default: derived from the IP address)", parseMac)
    .option(
      "--gateway <CHASSIS[:PRIORITY]>",
      "Gateway chassis; repeatable (default: all of the zone's IC gateways)",
      parseGateway,
    )
    .option(
      "--advertise <PREFIXES>",
      "Advertise only these prefixes on this switch; repeatable; `all` removes the filter",
      parseRouteFilter,
    )
    .option(
      "--learn <PREFIXES>",
      "Learn only these prefixes from this switch; repeatable; `all` removes the filter",
      parseRouteFilter,
    )
    .option(
      "--aggregate <PREFIXES>",
      "Advertise these aggregates instead of their more specific routes; repeatable; `none` removes them",
      parseAggregateList,
    )
    .option("--tag <TAG>", "Tag for advertised routes (ic-route-tag); `none` removes it")
    .option(
      "--learn-tags <TAGS>",
      "Learn only the routes with these tags; repeatable; `all` removes the rule",
      parseTagList,
    )
    .option("--router-port <NAME>", "Router port name (default: lrp-ROUTER-TS; ic-ROUTER-TS for Neutron)")
    .option("--switch-port <NAME>", "Switch port name (default: lsp-TS-ZONE-ROUTER)")
    .option("--no-routes", "Do not enable ic-route-adv and ic-route-learn for a zone's first attachment")
    .option("--wait", "Also wait until the routes are usable, and report how each one propagated");
  return addWriteOptions(command).action((router: string, ts: string, options: AttachOptions) =>
    runSubcommand("attach", () => runAttach(router, ts, options)),
  );
}

function runAttach(target: string, ts: string, options: AttachOptions): Promise<number> {
  return withChangeSession(
    options,
    async (session, ctlTargets) => {
      const transit = resolveTransitName(session.deployment(), ts);
      const spec = { ...parseRouterArgument(session, target), transit, ...toAttachSettings(options) };
      const { result, exitStatus } = await runOperation("attach", { ...options, ctlTargets }, (run) =>
        attachRouter(session, spec, run),
      );
      if (exitStatus !== EXIT_STATUS.ok || options.dryRun === true || options.wait !== true)
        return exitStatus;
      return reportRoutePropagation(session, { zone: result.zone, router: result.router }, transit, options);
    },
    { domains: { switches: [ts], routers: [target] } },
  );
}
