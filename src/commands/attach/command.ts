// `ovn-ic attach` and `removeAttachment`: a router's place on a transit switch, by one command in place of ten.

import { Command, InvalidArgumentError } from "commander";
import type { DatabaseEdit, GatewayPriority } from "#core/admin/index";
import { removeAttachment } from "#core/admin/index";
import { parsePrefix } from "#core/net/prefix";
import { parsePrefixList } from "#core/net/prefix-list";
import { confirmAndApply, createEditStep } from "../shared/admin/confirm-and-apply.ts";
import { settled } from "../shared/admin/convergence.ts";
import { addWriteOptions } from "../shared/admin/options.ts";
import { addEndpointOptions } from "../shared/databases/endpoints.ts";
import { EXIT_STATUS, runSubcommand } from "../shared/output.ts";
import { buildReservationEdit } from "./addresses.ts";
import type { Options } from "../shared/admin/attachment.ts";
import { withRouter } from "../shared/admin/attachment.ts";
import { howRoutesFare } from "./route-propagation.ts";
import { isTransitRouter, planTransitRouterAttach, planTransitRouterDetach } from "./transit-router.ts";
import { planSwitchAttach } from "./transit-switch.ts";

export function attachCommand(): Command {
  const command = new Command("attach")
    .description("give a router its place on a transit switch: ports, address, gateways, filters")
    .argument("<[ZONE/]ROUTER>", "or, on a transit router, a switch")
    .argument("<TS>", "the transit switch, or a transit router (OVN 26.03)")
    .option(
      "--address <CIDRS>",
      "the port's addresses (default: the next free ones, or those that it has)",
      addresses,
    )
    .option("--mac <MAC>", "its Ethernet address (default: one that follows from the address)", mac)
    .option(
      "--gateway <CHASSIS[:PRIORITY]>",
      "where its packets leave the zone; may be repeated (default: all interconnection gateways)",
      gateways,
    )
    .option(
      "--advertise <PREFIXES>",
      "advertise these routes only over this switch; `all` takes the filter away",
      prefixes,
    )
    .option(
      "--learn <PREFIXES>",
      "learn these routes only over this switch; `all` takes the filter away",
      prefixes,
    )
    .option("--tag <TAG>", "mark the routes that it advertises (ic-route-tag); `none` takes it away")
    .option("--router-port <NAME>", "default: lrp-ROUTER-TS")
    .option("--switch-port <NAME>", "default: lsp-TS-ROUTER")
    .option("--no-routes", "leave the zone's ic-route-adv and ic-route-learn alone")
    .option("--wait", "until controllers have done their part; then say what has become of its routes");
  return addEndpointOptions(addWriteOptions(command)).action((router: string, ts: string, options: Options) =>
    runSubcommand("attach", () => attachRouter(router, ts, options)),
  );
}

export function detachCommand(): Command {
  const command = new Command("detach")
    .description("take a router's ports away from a transit switch, and nothing else")
    .argument("<[ZONE/]ROUTER>", "or a switch, of a transit router")
    .argument("<TS>", "the transit switch, or a transit router")
    .option("--router-port <NAME>", "of a transit router, if it is not the one that attach chooses");
  return addEndpointOptions(addWriteOptions(command)).action((router: string, ts: string, options: Options) =>
    runSubcommand("detach", () => detachRouter(router, ts, options)),
  );
}

// Commander takes a parsed null for nothing that was parsed: what goes without saying is empty here.

function addresses(text: string): string[] {
  if (text === "auto") return [];
  const all = text.split(",");
  const wrong = all.find((one) => !one.includes("/") || parsePrefix(one) === null);
  if (wrong !== undefined)
    throw new InvalidArgumentError(`${wrong} is no address with a length, as 169.254.100.1/24 is.`);
  return all;
}

function mac(text: string): string {
  if (text === "auto") return "";
  if (!/^([0-9a-f]{2}:){5}[0-9a-f]{2}$/i.test(text))
    throw new InvalidArgumentError("it is no Ethernet address, as 0a:00:00:00:00:01 is.");
  return text;
}

function prefixes(text: string): string {
  if (text === "all") return "";
  const { invalid, exists } = parsePrefixList(text);
  if (invalid.length > 0 || !exists)
    throw new InvalidArgumentError("it is no list of prefixes, as 10.0.0.0/8,fd00::/8 is.");
  return text;
}

const HIGHEST_PRIORITY = 32767;

function gateways(text: string, before: readonly GatewayPriority[] = []): GatewayPriority[] {
  if (text === "auto") return [...before];
  const [, chassis = "", number] = /^(.+?)(?::(\d+))?$/.exec(text) ?? [];
  // The first one is the best, as far as nothing else is said.
  const priority = number === undefined ? Math.max(1, 20 - before.length) : Number(number);
  if (chassis === "" || priority > HIGHEST_PRIORITY)
    throw new InvalidArgumentError(`it is CHASSIS or CHASSIS:PRIORITY, up to ${HIGHEST_PRIORITY}.`);
  return [...before, { chassis, priority }];
}

function attachRouter(place: string, ts: string, options: Options): Promise<number> {
  return withRouter(place, options, async (opened) => {
    const { zone, router } = opened;
    const isRouter = isTransitRouter(opened, ts);
    const steps = () => (isRouter ? planTransitRouterAttach : planSwitchAttach)(opened, ts, options);
    const status = await confirmAndApply("attach", steps, options);
    if (status !== EXIT_STATUS.ok || options.dryRun === true || options.wait !== true) return status;
    return settled("attach", options, (world) => howRoutesFare(world, { zone, router }, ts));
  });
}

function detachRouter(place: string, ts: string, options: Options): Promise<number> {
  return withRouter(place, options, async (opened) => {
    const { zone, router, nb, icNb } = opened;
    if (isTransitRouter(opened, ts))
      return confirmAndApply("detach", () => planTransitRouterDetach(opened, ts, options), options);
    const away: DatabaseEdit<"nb"> = {
      database: "nb",
      zone,
      fill: (txn) => removeAttachment(txn, router, ts),
    };
    const steps = () => [
      createEditStep(away, nb),
      createEditStep(buildReservationEdit(opened, ts, []), icNb),
    ];
    return confirmAndApply("detach", steps, options);
  });
}
