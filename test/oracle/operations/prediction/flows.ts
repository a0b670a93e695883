/** Lists the flows of a layout, and decides whether a plan has reported the loss of one. */
import type { PathSet } from "#analysis/paths/paths";
import { analyzeReachability } from "#analysis/reachability/index";
import { indexLoadBalancers } from "#analysis/trace/index";
import { listGatewayPorts } from "#core/model/index";
import { hasBehavior } from "#core/model/releases/releases";
import type { Problem } from "#core/util/problem";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import type { EditPlan } from "#operations/index";
import type { PacketHeader } from "#test/harness/packets/frames";
import type { FlowOutcome, PacketFlow, PacketHost } from "#test/harness/packets/packet-oracle";
import type { Dice } from "../../analysis/assertions/tenants.ts";
import { getFamily } from "../../analysis/assertions/tenants.ts";
import { containsPath, isNamedByPaths, mentionsPrefixOf } from "../change/named-by-impact.ts";
import type { Layout } from "./layout.ts";
import { SERVICE_PORT } from "./layout.ts";

/** Lists the flows from each VM to all addresses of the layout, and from each uplink to the addresses of its router. */
export function listFlows(dice: Dice, { routers }: Layout): PacketFlow[] {
  const vips = routers.flatMap((router) => router.vips);
  const connect = ({ name: from, addresses }: PacketHost, targets: readonly string[]) =>
    [...new Set(targets)]
      .filter((to) => !addresses.includes(to) && addresses.some((own) => getFamily(own) === getFamily(to)))
      .map((to): PacketFlow => {
        const protocol = vips.includes(to) || dice.chance(0.15) ? "tcp" : "icmp";
        return { from, to, protocol, port: SERVICE_PORT };
      });
  const ownTargets = routers.map((router) => [
    ...router.vms.flatMap(({ addresses }) => addresses),
    ...router.floatingIps,
    ...router.vips,
  ]);
  const allTargets = [...ownTargets.flat(), ...routers.flatMap(({ outside }) => outside?.addresses ?? [])];
  return routers.flatMap(({ vms, outside }, i) => [
    ...vms.flatMap((vm) => connect(vm, allTargets)),
    ...(outside === null ? [] : connect(outside, ownTargets[i] ?? [])),
  ]);
}

/** Describes what a working flow must keep: its server, and the source address that the server sees. */
export function describeOutcome({ works, failedAt, request }: FlowOutcome): string {
  return works ? `reaches ${request?.host} from ${request?.source}` : `fails at ${failedAt}`;
}

/** The way in which a plan reports a loss. */
export type LossReport = "path" | "warning" | "route" | "nat" | `refusal ${string}`;

/**
 * Returns how a plan has reported the loss of a flow, or null if it has not. Layouts use the same addresses, so only
 * the entries about the layout's own routers count.
 *
 * @param outcomes the outcomes before and after the change
 * @param isShared whether the change applies to all layouts, so that an error may be about another one
 */
export function findLossReport(
  plan: EditPlan,
  layout: Layout,
  outcomes: readonly [FlowOutcome, FlowOutcome],
  isShared: boolean,
): LossReport | null {
  const [{ sent, request }, after] = outcomes;
  const { routerNames } = layout;
  const paths = plan.paths.map((entry) => ({ ...entry, sets: selectOwnSets(layout, entry.sets) }));
  if (isNamedByPaths(paths, sent)) return "path";
  const addresses = [sent.source, sent.destination, request?.source ?? ""];
  for (const { kind, effect, routers, items } of plan.impact) {
    if (!routers.some((name) => routerNames.includes(name))) continue;
    const isRemovedRoute = kind.endsWith("-route") && effect === "removed";
    if (isRemovedRoute && items.some((item) => addresses.some((address) => mentionsPrefixOf(item, address))))
      return "route";
    // An item has the form "snat EXTERNAL for LOGICAL".
    const translated = [sent.destination, request?.source, after.request?.source];
    if (kind === "nat" && items.some((item) => translated.includes(item.split(" ")[1]))) return "nat";
  }
  // A drain is not refused for the loss of a router's own traffic. Its warning has no code.
  const isWarned = plan.warnings.some(
    ({ text }) => text.includes("lose its own traffic") && routerNames.some((name) => text.includes(name)),
  );
  if (isWarned) return "warning";
  // An error without a waiver is a precondition of the command, and does not predict a loss.
  const refusal = plan.errors.find(
    ({ waiver, text }) =>
      waiver !== undefined && (!isShared || routerNames.some((name) => text.includes(name))),
  );
  return refusal === undefined ? null : `refusal ${getRefusalCause(refusal)}`;
}

/**
 * Checks whether a flow has both working and broken ECMP branches in each state. Any change can then move it to another
 * branch, because ovn-northd and ovn-controller may renumber the branches.
 */
export function dependsOnHash(
  states: readonly DeploymentState[],
  layout: Layout,
  sent: PacketHeader,
): boolean {
  return states.every((state) => {
    const groups = analyzeReachability(state).groups.filter(({ verdict }) => verdict === "partly-broken");
    const sets = selectOwnSets(layout, groups);
    return containsPath(sets, sent);
  });
}

/**
 * Checks whether a flow leads to a VIP whose router has several gateway ports in each state, in a release that can move
 * the VIP between them with any change (IC0624).
 */
export function dependsOnRecompute(
  states: readonly DeploymentState[],
  { routerNames }: Layout,
  { destination }: PacketHeader,
): boolean {
  const hasMovingVip = ({ view }: LoadedZone) =>
    hasBehavior(view, "load-balancer-port-varies") &&
    [...view.nb.Logical_Router].some(
      (router) =>
        routerNames.includes(router.name) &&
        listGatewayPorts(view, router).length > 1 &&
        indexLoadBalancers(view, router).vips.has(destination),
    );
  return states.every(({ loadedZones }) => [...loadedZones.values()].some(hasMovingVip));
}

function selectOwnSets({ routerNames }: Layout, sets: readonly PathSet[]): PathSet[] {
  return sets.filter(({ sources }) => sources.some(({ router }) => routerNames.includes(router ?? "")));
}

/** Returns the code of an error's check, or else the kind of its waiver. */
export function getRefusalCause({ code, waiver }: Problem): string {
  return code ?? waiver?.split(/[=:]/)[0] ?? "precondition";
}
