// `ovn-ic attach`: attaches a router to a transit switch or transit router.

import { Command } from "commander";
import { withRouter } from "../shared/admin/attachment.ts";
import { confirmAndApply } from "../shared/admin/confirm-and-apply.ts";
import { waitForConvergence } from "../shared/admin/convergence.ts";
import { addWriteOptions } from "../shared/admin/options.ts";
import { isTransitRouter } from "../shared/admin/transit-router-ports.ts";
import { addEndpointOptions } from "../shared/databases/endpoints.ts";
import { EXIT_STATUS, runSubcommand } from "../shared/output.ts";
import type { AttachOptions } from "./options.ts";
import { parseAddresses, parseGateway, parseMac, parseRouteFilter } from "./options.ts";
import { checkRoutePropagation } from "./route-propagation.ts";
import { planTransitRouterAttach } from "./transit-router.ts";
import { planSwitchAttach } from "./transit-switch.ts";

export function attachCommand(): Command {
  const command = new Command("attach")
    .argument("<[ZONE/]ROUTER>", "or, on a transit router, a switch")
    .argument("<TS>", "the transit switch, or a transit router (OVN 26.03)")
    .option(
      "--address <CIDRS>",
      "the port's addresses (default: the next free ones, or those that it has)",
      parseAddresses,
    )
    .option("--mac <MAC>", "its Ethernet address (default: one that follows from the address)", parseMac)
    .option(
      "--gateway <CHASSIS[:PRIORITY]>",
      "where its packets leave the zone; may be repeated (default: all interconnection gateways)",
      parseGateway,
    )
    .option(
      "--advertise <PREFIXES>",
      "advertise these routes only over this switch; `all` takes the filter away",
      parseRouteFilter,
    )
    .option(
      "--learn <PREFIXES>",
      "learn these routes only over this switch; `all` takes the filter away",
      parseRouteFilter,
    )
    .option("--tag <TAG>", "mark the routes that it advertises (ic-route-tag); `none` takes it away")
    .option("--router-port <NAME>", "default: lrp-ROUTER-TS")
    .option("--switch-port <NAME>", "default: lsp-TS-ROUTER")
    .option("--no-routes", "leave the zone's ic-route-adv and ic-route-learn alone")
    .option("--wait", "until controllers have done their part; then say what has become of its routes");
  return addEndpointOptions(addWriteOptions(command)).action(
    (router: string, ts: string, options: AttachOptions) =>
      runSubcommand("attach", () => attachRouter(router, ts, options)),
  );
}

function attachRouter(target: string, ts: string, options: AttachOptions): Promise<number> {
  return withRouter(target, options, async (context) => {
    const { zone, router } = context;
    const isRouter = isTransitRouter(context, ts);
    const steps = () => (isRouter ? planTransitRouterAttach : planSwitchAttach)(context, ts, options);
    const status = await confirmAndApply("attach", steps, options);
    if (status !== EXIT_STATUS.ok || options.dryRun === true || options.wait !== true) return status;
    return waitForConvergence("attach", options, (fleet) =>
      checkRoutePropagation(fleet, { zone, router }, ts),
    );
  });
}
