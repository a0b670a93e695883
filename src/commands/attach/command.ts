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
    .argument("<[ZONE/]ROUTER>", "Logical router, or a logical switch if TS is a transit router")
    .argument("<TS>", "Transit switch, or transit router (OVN 26.03)")
    .option(
      "--address <CIDRS>",
      "Port addresses (default: the current or the next free ones)",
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
      "Advertise only these prefixes on this switch; `all` removes the filter",
      parseRouteFilter,
    )
    .option(
      "--learn <PREFIXES>",
      "Learn only these prefixes from this switch; `all` removes the filter",
      parseRouteFilter,
    )
    .option("--tag <TAG>", "Tag for advertised routes (ic-route-tag); `none` removes it")
    .option("--router-port <NAME>", "Router port name (default: lrp-ROUTER-TS)")
    .option("--switch-port <NAME>", "Switch port name (default: lsp-TS-ROUTER)")
    .option("--no-routes", "Do not enable ic-route-adv and ic-route-learn in the zone")
    .option("--wait", "Wait for the controllers, then report how the routes propagated");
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
