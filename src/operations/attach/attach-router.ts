import { GATEWAY_LOAD_TABLES, MAX_GATEWAY_PRIORITY } from "#core/model/gateways/gateways";
import { PreconditionError } from "#core/model/tables/database-edit";
import { parsePrefix } from "#core/net/prefix";
import { is, requireArguments } from "#core/util/arguments";
import type { ChangeOptions, ChangeSession } from "../pipeline/index.ts";
import { applyChange, CHANGE_OPTIONS, SESSION } from "../pipeline/index.ts";
import { requireName, resolveAttachmentContext, toLocalNames } from "./attachment-context.ts";
import { planTransitRouterAttach } from "./plan-transit-router.ts";
import { planSwitchAttach } from "./plan-transit-switch.ts";
import type { AttachRouterSpec, RouterChangeResult } from "./router-spec.ts";
import { ATTACH_SPEC } from "./router-spec.ts";
import { isTransitRouter } from "./transit-router-ports.ts";

/**
 * Attaches a router to a transit switch or transit router, or updates its attachment, like `ovn-icctl attach`.
 * Reserves the addresses in IC-NB, and creates the ports and their gateway chassis in the zone's NB.
 *
 * @throws ChangeError if the plan is refused or cannot be committed
 * @throws ProblemError if a name is unknown, a setting is invalid or the zone cannot be read
 * @example const { status } = await attachRouter(session, { zone: "az1", router: "lr1", transit: "ts1" });
 */
export async function attachRouter(
  session: ChangeSession,
  spec: AttachRouterSpec,
  options: ChangeOptions = {},
): Promise<RouterChangeResult> {
  requireArguments(arguments, { session: SESSION, spec: is.required(ATTACH_SPEC), options: CHANGE_OPTIONS });
  requireValidSettings(spec);
  return session.live.runOperation(async () => {
    const context = await resolveAttachmentContext(session, spec);
    // The load of the gateways is shared by all routing domains.
    session.live.addTables(session.deployment().getConfigIndex(context.zone), GATEWAY_LOAD_TABLES);
    const plan = isTransitRouter(context, spec.transit) ? planTransitRouterAttach : planSwitchAttach;
    const scopes = [{ zone: context.zone, router: context.router, transit: spec.transit }];
    const result = await applyChange(
      session,
      async () => ({
        ...(await plan(context, spec.transit, toLocalNames(context, spec))),
        scopes,
        refusesClosedPaths: true,
      }),
      options,
    );
    return { ...result, zone: context.zone, router: context.router };
  });
}

/** Checks for an IP address with a prefix length, such as `169.254.100.1/24`. */
export function isPortAddress(text: string): boolean {
  return text.includes("/") && parsePrefix(text) !== null;
}

/** Checks for a MAC address, such as `0a:00:00:00:00:01`. */
export function isMacAddress(text: string): boolean {
  return /^([0-9a-f]{2}:){5}[0-9a-f]{2}$/i.test(text);
}

function requireValidSettings({
  addresses = [],
  mac,
  gateways = [],
  switchPort,
  learnTags,
}: AttachRouterSpec): void {
  if (switchPort !== undefined) requireName("switch port", switchPort);
  for (const { chassis, priority } of gateways) {
    requireName("gateway", chassis);
    if (!Number.isInteger(priority) || priority < 0 || priority > MAX_GATEWAY_PRIORITY)
      throw new PreconditionError(
        `invalid priority ${priority} of gateway ${chassis}: expected an integer from 0 to ${MAX_GATEWAY_PRIORITY}`,
        { code: "invalid-argument" },
      );
  }
  const invalid = addresses.find((address) => !isPortAddress(address));
  if (invalid !== undefined)
    throw new PreconditionError(
      `invalid address "${invalid}": expected an IP address with a prefix length, e.g. 169.254.100.1/24`,
      { code: "invalid-argument" },
    );
  const invalidTag = learnTags?.find((tag) => tag.includes(","));
  if (invalidTag !== undefined)
    throw new PreconditionError(`invalid tag "${invalidTag}": a learned tag must not contain a comma`, {
      code: "invalid-argument",
    });
  if (mac !== undefined && !isMacAddress(mac))
    throw new PreconditionError(`invalid MAC address "${mac}": expected e.g. 0a:00:00:00:00:01`, {
      code: "invalid-argument",
    });
}
