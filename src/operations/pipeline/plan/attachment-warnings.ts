/** Warns about the side effects of the transit ports, addresses and gateways that a change writes. */

import { listObservedTunnels } from "#analysis/trace/index";
import { findActiveGateway, resolvePortGateways } from "#core/model/gateways/gateways";
import type { ZoneView } from "#core/model/index";
import { isNeutronRouter, joinKey, listRouterPorts } from "#core/model/index";
import { findTransitSwitchOfRouterPort } from "#core/model/transit/transit-ports";
import type { LogicalRouter, LogicalRouterPort } from "#core/schema/nb";
import type { Problem } from "#core/util/problem";
import { summarizeNames } from "#core/util/summarize-names";
import { findCurrentRecords } from "#deployment/gateways/tunnel-observations";
import type { DeploymentState } from "#deployment/state/deployment-state";
import { findAddressWarnings } from "./address-changes.ts";

/** @param edited the state after the edits, before the controllers react */
export function findAttachmentWarnings(before: DeploymentState, edited: DeploymentState): Problem[] {
  return [
    ...findAddressWarnings(before, edited),
    ...findNeutronWarnings(before, edited),
    ...findFirstStandbyWarnings(before, edited),
  ];
}

/** Warns about the tunnels that are down, and that a transit switch starts to use. */
export function findDownTunnelWarnings(before: DeploymentState, after: DeploymentState): Problem[] {
  if (findCurrentRecords(after).size === 0) return [];
  const used = new Map(
    listObservedTunnels(before).map(({ gateways, transits }) => [joinKey(...gateways), transits]),
  );
  return listObservedTunnels(after).flatMap(({ gateways, transits, state }) => {
    const known = used.get(joinKey(...gateways));
    if (state !== "down" || transits.every((name) => known?.includes(name))) return [];
    return {
      zone: null,
      text: `the change uses the tunnel between gateways ${gateways.join(" and ")}, which is down`,
    };
  });
}

/**
 * Warns about the active transit ports that get their first standby gateway. ovn-controller holds a port with several
 * gateways only while one of its BFD sessions is up, and starts BFD only for such ports (observed in 23.03.1 and 26.03.1).
 */
function findFirstStandbyWarnings(before: DeploymentState, edited: DeploymentState): Problem[] {
  const hasStandby = (view: ZoneView, port: LogicalRouterPort) =>
    resolvePortGateways(view, port).candidates.filter(({ canClaim }) => canClaim).length > 1;
  return [...before.loadedZones.values()].flatMap(({ name: zone, view }) => {
    const newView = edited.loadedZones.get(zone)?.view;
    if (newView === undefined) return [];
    const ports = [...view.nb.Logical_Router_Port].filter((port) => {
      const newPort = newView.nb.Logical_Router_Port.get(port._uuid);
      if (newPort === undefined || findTransitSwitchOfRouterPort(view, port) === undefined) return false;
      return (
        hasStandby(newView, newPort) && !hasStandby(view, port) && findActiveGateway(view, port) !== undefined
      );
    });
    return summarizeNames("port", ports.map(({ name }) => name).sort()).map((names) => ({
      zone,
      text: `the first standby gateway can interrupt the traffic of ${names} until a BFD session of the active gateway is up, usually within 2 seconds`,
    }));
  });
}

/** Warns about the ports of Neutron routers that are newly attached to a transit switch. */
function* findNeutronWarnings(before: DeploymentState, edited: DeploymentState): Generator<Problem> {
  // A change can rename a zone, so zones are matched by their position in the configuration.
  const oldViews = new Map(
    [...before.loadedZones].map(([name, { view }]) => [before.getConfigIndex(name), view]),
  );
  for (const { name: zone, view } of edited.loadedZones.values()) {
    const oldView = oldViews.get(edited.getConfigIndex(zone));
    if (oldView === undefined) continue;
    for (const router of [...view.nb.Logical_Router].filter(isNeutronRouter))
      for (const port of listRouterPorts(view, router)) {
        const transitSwitch = findTransitSwitchOfRouterPort(view, port);
        if (transitSwitch === undefined) continue;
        const old = oldView.nbIndexes.routerPortByName.get(port.name);
        if (old === undefined || findTransitSwitchOfRouterPort(oldView, old) !== transitSwitch)
          yield createNeutronWarning(zone, router, port);
      }
  }
}

function createNeutronWarning(zone: string, router: LogicalRouter, port: LogicalRouterPort): Problem {
  const effect = port.name.startsWith("lrp-")
    ? `deletes port ${port.name} and the learned routes`
    : `aborts at port ${port.name}`;
  return {
    zone,
    text: `router ${router.name} is managed by Neutron; in repair mode, an old neutron-ovn-db-sync-util ${effect}`,
    hints: ["do not use repair mode with Neutron 21; Neutron 29 is not affected"],
  };
}
