import type { ZoneCheck } from "#core/analysis/doctor/framework/check";
import { listDisconnectedGatewayPorts } from "#core/analysis/doctor/shared/disconnected-ports";
import { icNbctlFix, uniqueNameOrUuid } from "#core/analysis/fixes/fixes";
import type { LoadedZone } from "#core/deployment/state/fleet-state";
import { listInterconnectionPorts } from "#core/deployment/transit-ports";
import type { ZoneView } from "#core/model/index";
import { listDeclaredSubnets, networkKey, routerPortRef } from "#core/model/index";
import { formatPrefix } from "#core/net/prefix";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import type { Fix } from "#core/util/problem";

/** Reports the router ports that remain after a transit switch or its switch port was deleted. */
export const zoneWithoutPort: ZoneCheck = {
  code: "IC0414",
  name: "zone-without-port",
  severity: "error",
  title: "a router has lost its connection to a transit switch",
  *findIn(zone, _planned, { zones }) {
    const { name, row, view } = zone;
    const ports = listDisconnectedGatewayPorts(view);
    if (row === undefined || ports.length === 0) return;
    const isAttached = (router: LogicalRouter) => listInterconnectionPorts(view, router).length > 0;
    const isZoneAttached = [...view.nb.Logical_Router].some(isAttached);
    const peerNetworks = [...zones.values()]
      .flatMap((peer) =>
        peer.view === null || peer.name === name ? [] : listDisconnectedGatewayPorts(peer.view),
      )
      .flatMap(({ networks }) => networks);
    for (const port of ports) {
      const router = view.nbIndexes.routerByPort.get(port._uuid);
      const transitSwitch = findSwitchWithSubnet(view, port);
      const hasPeer = transitSwitch !== undefined || sharesSubnet(port, peerNetworks);
      // A port without a peer in its subnet may be unrelated to the interconnection.
      if (router === undefined || (isZoneAttached && !hasPeer)) continue;
      const isCutOff = !isAttached(router);
      yield {
        zone: name,
        severity: isCutOff ? "error" : "warning",
        text:
          `port ${port.name} of router ${router.name} is not connected to a switch` +
          (isCutOff ? ", so the router cannot reach other zones" : ""),
        rows: [routerPortRef(port)],
        fix: reattachFixes(zone, router, port, transitSwitch),
      };
    }
  },
};

function sharesSubnet(port: LogicalRouterPort, networks: readonly string[]): boolean {
  return port.networks.some((own) => networks.some((other) => networkKey(own) === networkKey(other)));
}

/** Returns the transit switch that has a port in the same subnet as `port`. */
function findSwitchWithSubnet({ icSb, icNbIndexes }: ZoneView, port: LogicalRouterPort): string | undefined {
  return [...icSb.Port_Binding].find(
    ({ address, transit_switch: name }) =>
      icNbIndexes.transitSwitchByName.has(name) && sharesSubnet(port, address.split(" ").slice(1)),
  )?.transit_switch;
}

/**
 * Builds the commands that reattach a port to `knownSwitch`. If no switch is known, the commands use an
 * unused transit switch, which may have to be created first. An unused switch is not suggested if it is
 * intended for another subnet.
 */
function reattachFixes(
  { name: zone, view }: LoadedZone,
  router: LogicalRouter,
  port: LogicalRouterPort,
  knownSwitch: string | undefined,
): Fix[] {
  const unused = [...view.icNb.Transit_Switch].filter((transitSwitch) => {
    if (view.icSbIndexes.portBySwitch.has(transitSwitch.name)) return false;
    const subnets = listDeclaredSubnets(transitSwitch).map(formatPrefix);
    return subnets.length === 0 || sharesSubnet(port, subnets);
  });
  const target = knownSwitch ?? (unused.length === 1 ? unused[0]?.name : undefined);
  const record = uniqueNameOrUuid(router, view.nb.Logical_Router);
  const argv = ["ovn-icctl", "attach", "--yes", "--router-port", port.name, record, target ?? "SWITCH"];
  const attach = { zone, argv, condition: "the router should be attached to this transit switch" };
  if (target !== undefined) return [attach];
  const placeholders = ["SWITCH"];
  const create = icNbctlFix("--may-exist", "ts-add", "SWITCH");
  return [
    { ...create, placeholders, condition: "the transit switch was deleted by mistake" },
    { ...attach, placeholders },
  ];
}
