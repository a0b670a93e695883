/** Decides whether ovn-northd installs a router policy, and lists the next hops of a policy. */

import { isLinkLocalNexthop, parseNexthop } from "../../net/prefix.ts";
import type { LogicalRouter, LogicalRouterPolicy, LogicalRouterPort } from "../../schema/nb.ts";
import { listRouterPorts } from "../gateways/gateway-ports.ts";
import { inferNorthdVersion, versionHasBehavior } from "../releases/releases.ts";
import type { ZoneView } from "../zone/zone-view.ts";
import type { NexthopColumns } from "./next-hops.ts";
import { getPortNetworks, selectUsablePort } from "./next-hops.ts";
import { getPolicyVerdict, mayOverrideRoutes, usesPolicyNexthops } from "./policy-actions.ts";

/** Why ovn-northd skips a policy. */
export interface PolicySkip {
  readonly reason: "nexthop-column" | "priority-zero" | "output-port" | "nexthops";
  /** A clause that can follow "because". */
  readonly text: string;
}

/** The conditions under which `findPolicySkip` evaluates a policy. */
interface PolicyConditions {
  /** The version of ovn-northd. Default: the zone's. */
  readonly version?: string;
  /** The address family of the next hop that the route lookup has selected. Default: either. */
  readonly family?: 4 | 6 | undefined;
}

/**
 * Returns the reason why ovn-northd generates no flow for a policy, so that the next policy applies. Returns null if it
 * installs the policy. ovn-controller can still reject the match; see `explainUninstalledMatch`.
 */
export function findPolicySkip(
  view: ZoneView,
  router: LogicalRouter,
  policy: LogicalRouterPolicy,
  { version = inferNorthdVersion(view), family }: PolicyConditions = {},
): PolicySkip | null {
  const byColumn = findColumnSkip(policy, version);
  if (byColumn !== null) return byColumn;
  if (usesPolicyNexthops(policy)) return findNexthopSkip(view, router, policy, version);
  if (getPolicyVerdict(policy) !== "redirect" || !versionHasBehavior(version, "redirect-policies"))
    return null;
  const port = findRedirectPort(view, router, policy);
  if (port === undefined)
    return { reason: "output-port", text: "its output_port is not a port of the router" };
  const hasSource = getPortNetworks(port).some(
    (network) =>
      network.family === (family ?? network.family) && (network.family === 4 || !isLinkLocalNexthop(network)),
  );
  if (hasSource) return null;
  const address = family === undefined ? "address" : `IPv${family} address`;
  return { reason: "output-port", text: `port ${port.name} has no ${address} that is not link-local` };
}

function findColumnSkip(policy: LogicalRouterPolicy, version: string): PolicySkip | null {
  if (Number(policy.priority) === 0 && versionHasBehavior(version, "skips-policy-priority-zero"))
    return { reason: "priority-zero", text: "its priority is 0" };
  const behavior = usesPolicyNexthops(policy)
    ? "skips-reroute-with-nexthop"
    : "skips-any-policy-with-nexthop";
  return policy.nexthop && versionHasBehavior(version, behavior)
    ? { reason: "nexthop-column", text: "it uses the deprecated column nexthop" }
    : null;
}

function findNexthopSkip(
  view: ZoneView,
  router: LogicalRouter,
  policy: LogicalRouterPolicy,
  version: string,
): PolicySkip | null {
  const hops = toHops(view, policy);
  const skip = (text: string) => ({ reason: "nexthops", text }) as const;
  if (listPolicyNexthops(policy).length === 0) return skip("it has no next hop");
  if (hops.length === 0) return skip("it has an output_port and several next hops");
  if (new Set(hops.flatMap(({ nexthop }) => parseNexthop(nexthop)?.family ?? [])).size > 1)
    return skip("its next hops have different address families");
  if (hasForeignOutputPort(router, policy))
    return versionHasBehavior(version, "output-port-on-own-router")
      ? { reason: "output-port", text: "its output_port is not a port of the router" }
      : null;
  const ports = listRouterPorts(view, router);
  const unusable = hops.filter((hop) => selectUsablePort(ports, hop) === undefined);
  const isSkipped = versionHasBehavior(version, "reroute-needs-all-nexthops")
    ? unusable.length > 0
    : unusable.length === hops.length;
  return isSkipped ? skip(`no port of the router leads to its next hop ${unusable[0]?.nexthop}`) : null;
}

/** Checks whether the `output_port` of a policy belongs to another router. */
export function hasForeignOutputPort(
  router: LogicalRouter,
  { output_port: port }: LogicalRouterPolicy,
): boolean {
  return port != null && !router.ports.includes(port);
}

/** Finds the port of a router through which a policy with the action `redirect` sends packets. */
export function findRedirectPort(
  { nb }: ZoneView,
  router: LogicalRouter,
  policy: LogicalRouterPolicy,
): LogicalRouterPort | undefined {
  const isUsable = getPolicyVerdict(policy) === "redirect" && !hasForeignOutputPort(router, policy);
  return isUsable ? nb.Logical_Router_Port.follow(policy.output_port) : undefined;
}

/** Lists the ports through which the policies of a router can send packets to the next hop of any route. */
export function listRedirectPorts(view: ZoneView, router: LogicalRouter): LogicalRouterPort[] {
  return view.nb.Logical_Router_Policy.follow(router.policies).flatMap(
    (policy) => findRedirectPort(view, router, policy) ?? [],
  );
}

/** Checks whether a policy can override a router's routes. */
export function hasReroutePolicy(view: ZoneView, router: LogicalRouter): boolean {
  return view.nb.Logical_Router_Policy.follow(router.policies).some(
    (policy) => mayOverrideRoutes(policy) && findPolicySkip(view, router, policy) === null,
  );
}

/** Returns a policy's next hops. `nexthops` takes precedence over the deprecated `nexthop` (ovn-nb(5)). */
export function listPolicyNexthops({ nexthop, nexthops }: LogicalRouterPolicy): readonly string[] {
  return nexthops.length > 0 || !nexthop ? nexthops : [nexthop];
}

/** Lists the next hops of a reroute policy as those of routes. The list is empty if the release skips its columns. */
export function listPolicyHops(view: ZoneView, policy: LogicalRouterPolicy): NexthopColumns[] {
  const isUsed = usesPolicyNexthops(policy) && findColumnSkip(policy, inferNorthdVersion(view)) === null;
  return isUsed ? toHops(view, policy) : [];
}

function toHops({ nb }: ZoneView, policy: LogicalRouterPolicy): NexthopColumns[] {
  const port = nb.Logical_Router_Port.follow(policy.output_port)?.name ?? null;
  const hops = listPolicyNexthops(policy).map((nexthop) => ({ nexthop, output_port: port }));
  return port !== null && hops.length > 1 ? [] : hops;
}
