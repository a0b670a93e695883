import { summarizeBrokenPaths } from "#analysis/doctor/assessment/broken-paths";
import { defineCheck } from "#analysis/doctor/model/check";
import { explainRouteFix, setOptionFix, ZONE_OPTION_CONDITION } from "#analysis/fixes/fixes";
import type { PathGroup } from "#analysis/paths/paths";
import { isLocalPath, listEndZones } from "#analysis/paths/paths";
import { sortPathSets } from "#analysis/paths/summary";
import { lacksRoute, mayWork } from "#analysis/paths/total-loss";
import { listTracedPaths } from "#analysis/reachability/index";
import { createCutOffId, createFaultId, isFaultOfKind } from "#core/model/diagnostics/faults";
import { listNatPorts } from "#core/model/gateways/gateway-ports";
import type { ZoneView } from "#core/model/index";
import {
  isDrained,
  isLearnedRoute,
  listLoadBalancers,
  listRouterPorts,
  nbGlobalRef,
  networkKey,
} from "#core/model/index";
import { isOnPortNetwork } from "#core/model/routing/next-hops";
import { parsePrefix } from "#core/net/prefix";
import { listVipPrefixes } from "#core/net/vips";
import { ADVERTISE_OPTION, LEARN_OPTION } from "#core/schema/keys/index";
import type { LogicalRouterPort } from "#core/schema/nb";
import { resolveRegisteredPort } from "#deployment/ports/resolved-ports";
import { isLoaded } from "#deployment/state/deployment-state";

export const zoneCutOff = defineCheck({
  code: "IC0656",
  name: "zone-cut-off",
  subject: "interconnection",
  severity: "error",
  title: "an attached zone learns no routes, and none of its paths works",
  inChange: {
    // A deployment passes through this state while it is built. Write commands compare the paths instead.
    validation: "skip",
    needsPaths: true,
  },
  needsAllDomains: true,
  *findIn(zone, _planned, deployment) {
    const { name, view } = zone;
    // Test the rows before the paths. This check runs on all routing domains, so `monitor` would otherwise
    // trace all of them at once.
    if (isDrained(view) || [...view.nb.Logical_Router_Static_Route].some(isLearnedRoute)) return;
    const { portByZone, portBySwitch, routeBySwitch } = view.icSbIndexes;
    const switches = [...new Set(portByZone.find(view.zone).map((port) => port.transit_switch))];
    const [offered] = switches
      .flatMap((transit) => routeBySwitch.find(transit))
      .flatMap((route) => (view.isOwnRow(route) ? [] : networkKey(route.ip_prefix)))
      .sort();
    if (offered === undefined) return;
    const isTranslated = switches
      .flatMap((transit) => portBySwitch.find(transit))
      .map((binding) => resolveRegisteredPort(deployment, binding))
      .some(
        ({ zone: owner, routerPort }) => isLoaded(owner) && routerPort && hasNatOrVip(owner.view, routerPort),
      );
    if (isTranslated) return;
    const paths = listTracedPaths(deployment).filter(
      (group) => !isLocalPath(group) && listEndZones(group).includes(name),
    );
    // A broken path has a finding of its own.
    const unrouted = sortPathSets(
      paths.filter((group) => group.verdict !== "blocked" && lacksRoute(group, "not-connected")),
    );
    if (unrouted.length === 0 || !paths.every(isLost)) return;
    const global = nbGlobalRef(view);
    const enable = [ADVERTISE_OPTION, LEARN_OPTION]
      .filter((option) => !option.get(view))
      .map((option) => setOptionFix(zone, global, option.name, "true"))
      .map((fix) => ({ ...fix, condition: ZONE_OPTION_CONDITION }));
    yield {
      zone: name,
      text: `zone ${name} is cut off: it learns none of the other zones' routes, such as ${offered}`,
      rows: [global],
      key: [],
      faults: [
        createCutOffId(name),
        createFaultId("advertising-off", name, `${global.uuid} ${ADVERTISE_OPTION.name}`),
        createFaultId("learning-off", name, `${global.uuid} ${LEARN_OPTION.name}`),
      ],
      paths: summarizeBrokenPaths(unrouted, {
        isTotalLoss: true,
        trace: unrouted[0]?.causes[0]?.trace ?? [],
      }),
      fix: enable.length > 0 ? enable : [explainRouteFix(offered)],
    };
  },
});

/**
 * Checks whether a group of paths counts as lost. A blocked path counts, because it does not show that the
 * zone works. A path that waits for a controller or for ovn-northd does not count.
 */
function isLost(group: PathGroup): boolean {
  const isWaiting = group.causes.some(({ causedBy }) => causedBy?.some((id) => isFaultOfKind(id, "behind")));
  return !mayWork(group) && !isWaiting;
}

/** Checks whether a transit port translates addresses, so that zones can use it without any exchanged route. */
function hasNatOrVip(view: ZoneView, port: LogicalRouterPort): boolean {
  const router = view.nbIndexes.routerByPort.get(port._uuid);
  if (router === undefined) return false;
  const ports = listRouterPorts(view, router);
  const rules = view.nb.NAT.follow(router.nat);
  if (rules.some((rule) => listNatPorts(router, ports, rule).includes(port))) return true;
  return listLoadBalancers(view, router)
    .flatMap(listVipPrefixes)
    .flatMap((text) => parsePrefix(text) ?? [])
    .some((address) => isOnPortNetwork(port, address));
}
