import { defineCheck } from "#analysis/doctor/model/check";
import { nbctlFix } from "#analysis/fixes/fixes";
import { setColumn } from "#analysis/fixes/nb-writes";
import { lookupRoutes } from "#analysis/routing/route-lookup";
import { isUnconditionalNat } from "#analysis/routing/translated-destinations";
import { createFaultId } from "#core/model/diagnostics/faults";
import type { TransitPort, ZoneView } from "#core/model/index";
import {
  isDrained,
  listAttachedTransitSwitches,
  listNatPorts,
  listRouterPorts,
  listTransitPorts,
  resolveTransitPort,
  routerRef,
} from "#core/model/index";
import { getPortNetworks, selectOutputPort } from "#core/model/routing/next-hops";
import { listPolicyHops, listRedirectPorts } from "#core/model/routing/policies";
import { translatesOnlySource, translatesSource } from "#core/model/tables/enumerations";
import type { Address } from "#core/net/prefix";
import { formatAddress, parseAddress } from "#core/net/prefix";
import { ROUTE_TABLE_OPTION } from "#core/schema/keys/index";
import type { LogicalRouterPort, NAT } from "#core/schema/nb";
import type { Fix } from "#core/util/problem";
import { listInterconnectionPorts } from "#deployment/ports/resolved-ports";
import type { DeploymentState } from "#deployment/state/deployment-state";

/** A router port that belongs to another zone and is on the same transit switch. */
interface Peer extends TransitPort {
  readonly view: ZoneView;
}

export const snatAddressUnroutable = defineCheck({
  code: "IC0627",
  name: "snat-address-unroutable",
  subject: "tenant",
  severity: "warning",
  title: "other zones have no route back to a router's SNAT address",
  requires: ["icSb"],
  // Other zones may rely on the untranslated addresses, even if they have a route back.
  inChange: {
    *find({ diff }) {
      for (const { kind, zone, router, name, transitSwitch, uuid = "" } of diff.added.values()) {
        if (kind !== "nat" || transitSwitch === undefined) continue;
        yield {
          zone,
          severity: "error",
          text: `router ${router} would apply NAT rule ${name} to traffic between zones on ${transitSwitch}`,
          rows: [{ database: "nb", table: "NAT", uuid, name }],
          hints: [
            "give the router's external port a gateway chassis, and set it as the gateway_port of the NAT rule",
          ],
        };
      }
    },
  },
  *findIn({ name: zone, view }, _planned, deployment) {
    if (isDrained(view)) return;
    for (const router of view.nb.Logical_Router) {
      const rules = view.nb.NAT.follow(router.nat).filter(
        (rule) => translatesSource(rule.type) && isUnconditionalNat(rule),
      );
      if (rules.length === 0) continue;
      const ports = listRouterPorts(view, router);
      for (const transitSwitch of listAttachedTransitSwitches(view, router._uuid))
        for (const own of listTransitPorts(view, router, transitSwitch)) {
          const peers = listPeers(deployment, own);
          if (peers === null || peers.length === 0) continue;
          const isRouted = (address: Address) => peers.some((peer) => mayRouteToTransit(peer, address));
          for (const rule of rules) {
            const external = parseAddress(rule.external_ip);
            if (external === null || !listNatPorts(router, ports, rule).includes(own.routerPort)) continue;
            if (isRouted(external)) continue;
            yield {
              zone,
              text:
                `router ${router.name} translates ${rule.logical_ip} to ${rule.external_ip} on ${transitSwitch}, ` +
                "but no other zone routes that address back: replies are lost",
              rows: [
                { database: "nb", table: "NAT", uuid: rule._uuid, name: rule.external_ip },
                routerRef(router),
              ],
              // Some releases also translate the replies to other zones. One rule must raise one alert.
              faults: [
                createFaultId("no-route", zone, rule._uuid),
                createFaultId("reply-mismatch", zone, rule._uuid),
              ],
              fix: useTransitAddressFixes(zone, rule, own.routerPort, external),
            };
          }
        }
    }
  },
});

/**
 * Returns the other zones' ports on a transit switch. Returns null if the routes are unknown for any of these
 * ports.
 */
function listPeers(
  { ic, loadedZones }: DeploymentState,
  { binding, transitSwitch }: TransitPort,
): Peer[] | null {
  const peers: Peer[] = [];
  for (const port of ic.icSbIndexes.portBySwitch.find(transitSwitch)) {
    if (port.availability_zone === binding.availability_zone) continue;
    const view = loadedZones.get(ic.icSb.Availability_Zone.follow(port.availability_zone)?.name)?.view;
    if (view === undefined) return null;
    const peer = resolveTransitPort(view, port);
    if (peer !== undefined) peers.push({ ...peer, view });
  }
  return peers;
}

/** Returns whether a route or a policy can send a packet from any of the peer's ports to a transit port. */
function mayRouteToTransit({ view, router, routerPort }: Peer, destination: Address): boolean {
  const transitPorts = listInterconnectionPorts(view, router);
  const isRerouted = view.nb.Logical_Router_Policy.follow(router.policies)
    .flatMap((policy) => listPolicyHops(view, policy))
    .some((hop) => selectOutputPort([routerPort], hop) !== undefined);
  if (isRerouted || listRedirectPorts(view, router).includes(routerPort)) return true;
  return listRouterPorts(view, router).some((inport) => {
    const source = getPortNetworks(inport).find(({ family }) => family === destination.family) ?? destination;
    const packet = { source, destination, service: null, isReply: true };
    return lookupRoutes(view, router, packet, ROUTE_TABLE_OPTION.get(inport) ?? "").some(
      ({ port }) => port !== null && transitPorts.includes(port),
    );
  });
}

function useTransitAddressFixes(
  zone: string,
  rule: NAT,
  port: LogicalRouterPort,
  { family }: Address,
): Fix[] {
  const address = getPortNetworks(port).find((network) => network.family === family);
  if (!translatesOnlySource(rule.type) || address === undefined) return [];
  const write = setColumn("NAT", rule._uuid, "external_ip", formatAddress(address));
  return [{ ...nbctlFix(zone, [write]), condition: "the rule is meant only for traffic to other zones" }];
}
