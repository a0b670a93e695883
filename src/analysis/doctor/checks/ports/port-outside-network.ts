import {
  buildAddressFix,
  buildNetworkWrites,
  findCommonNetwork,
  listOtherPorts,
  suggestFreeAddress,
} from "#analysis/doctor/facts/ports/transit-addresses";
import { defineCheck } from "#analysis/doctor/model/check";
import { reportDiagnostics } from "#analysis/doctor/reporting/report-diagnostics";
import { addCondition, attachFix, nbctlFix } from "#analysis/fixes/fixes";
import { nbCommand } from "#analysis/fixes/nb-writes";
import type { Diagnostic } from "#core/model/index";
import { networkKey, routerPortRef } from "#core/model/index";
import { findTransitSwitchOfRouterPort } from "#core/model/transit/transit-ports";
import { hostKey } from "#core/net/port-addresses";
import { formatPrefix } from "#core/net/prefix";
import type { Fix } from "#core/util/problem";
import { findIntendedSwitch } from "#deployment/domains/former-switches";
import type { DeploymentState, LoadedZone } from "#deployment/state/deployment-state";
import { isLoaded } from "#deployment/state/deployment-state";

export const portOutsideNetwork = defineCheck({
  code: "IC0410",
  name: "port-outside-network",
  subject: "interconnection",
  severity: "error",
  confirmedBy: "broken",
  title: "a router port is not in the same subnet as the other zones' ports",
  findIn: reportDiagnostics({
    reasons: ["nexthop-not-on-network"],
    // Report one finding per port instead of one per route, because a single port can affect thousands of
    // routes.
    getKey: ({ subject, decidedBy = subject }, { view }) => [
      decidedBy,
      ...(view.nb.Logical_Router_Port.get(decidedBy.uuid)?.networks ?? []),
    ],
    getFamily: getNexthopFamily,
    formatMessage: (fact, diagnostic, zone) => {
      const intended = findSwitchOfSubnet(diagnostic, zone);
      return intended === undefined
        ? fact
        : `${fact}; port ${diagnostic.decidedBy?.name} is on the wrong switch: its subnet belongs to ${intended}`;
    },
    fix: (diagnostic, zone) => suggestMove(diagnostic, zone) ?? suggestAddress(diagnostic, zone),
    reassign: reassignToAdvertiser,
  }),
});

/**
 * Attributes a rejected route to the port that advertises it, or returns null to leave it with the learning
 * zone. A port outside the common subnet also makes every other zone reject the routes of its router.
 */
function reassignToAdvertiser(
  diagnostic: Diagnostic,
  learner: LoadedZone,
  { zones }: DeploymentState,
): [Diagnostic, LoadedZone] | null {
  const route = learner.view.icSb.Route.get(diagnostic.subject.uuid);
  if (route === undefined || findSwitchOfSubnet(diagnostic, learner) !== undefined) return null;
  const owner = [...zones.values()].find(({ row }) => row?._uuid === route.availability_zone);
  if (!isLoaded(owner)) return null;
  const { view } = owner;
  const port = view.nbIndexes.routerPortByAddress
    .find(hostKey(route.nexthop))
    .find((candidate) => findTransitSwitchOfRouterPort(view, candidate) === route.transit_switch);
  if (port === undefined) return null;
  if (findIntendedSwitch(view, port) === undefined && suggestAddress(diagnostic, learner).length > 0)
    return null;
  return [{ ...diagnostic, decidedBy: routerPortRef(port) }, owner];
}

function getNexthopFamily({ subject }: Diagnostic, { view }: LoadedZone): 4 | 6 {
  return view.icSb.Route.get(subject.uuid)?.nexthop.includes(":") ? 6 : 4;
}

function findSwitchOfSubnet({ decidedBy }: Diagnostic, { view }: LoadedZone): string | undefined {
  const port = view.nb.Logical_Router_Port.get(decidedBy?.uuid);
  return port && findIntendedSwitch(view, port);
}

/** Moves a misplaced port. A new address would connect it to the tenant of its current switch. */
function suggestMove(diagnostic: Diagnostic, zone: LoadedZone): Fix[] | null {
  const { nb, nbIndexes } = zone.view;
  const intended = findSwitchOfSubnet(diagnostic, zone);
  const port = nb.Logical_Router_Port.get(diagnostic.decidedBy?.uuid);
  const router = port && nbIndexes.routerByPort.get(port._uuid);
  if (intended === undefined || port === undefined || router === undefined) return null;
  const unplug = nbIndexes.switchPortByRouterPort
    .find(port.name)
    .map(({ name }) => nbCommand("lsp-del", [name]));
  return [nbctlFix(zone.name, unplug), attachFix(zone, router, port, intended)].map((fix) =>
    addCondition(fix, `router ${router.name} belongs on ${intended}`),
  );
}

function suggestAddress(diagnostic: Diagnostic, zone: LoadedZone): Fix[] {
  const { name, view } = zone;
  const port = diagnostic.decidedBy?.name ?? "";
  const [switchPort] = view.nbIndexes.switchPortByRouterPort.find(port);
  const binding = view.icSbIndexes.portByName.get(switchPort?.name);
  const family = getNexthopFamily(diagnostic, zone);
  const network = binding && findCommonNetwork(view, binding.transit_switch, family);
  if (binding === undefined || network === undefined)
    return [buildAddressFix(name, buildNetworkWrites(port, "ADDRESS"))];
  const own = view.nbIndexes.routerPortByName.get(port)?.networks ?? [];
  // This port may already be in the same subnet as most ports on the transit switch. In that case, another
  // zone's port has the wrong address.
  if (own.some((ownNetwork) => networkKey(ownNetwork) === networkKey(formatPrefix(network)))) return [];
  // Keep the existing address if another port is in the same subnet, because traffic may still depend on
  // this address.
  const shared = listOtherPorts(view, binding.transit_switch, binding.logical_port)
    .flatMap(({ address }) => address.split(" ").slice(1))
    .map((otherNetwork) => networkKey(otherNetwork));
  const unused = own.filter(
    (ownNetwork) => ownNetwork.includes(":") === (family === 6) && !shared.includes(networkKey(ownNetwork)),
  );
  const address = suggestFreeAddress(view, binding, network) ?? "ADDRESS";
  return [
    buildAddressFix(name, buildNetworkWrites(port, address, unused.length === 1 ? unused[0] : undefined)),
  ];
}
