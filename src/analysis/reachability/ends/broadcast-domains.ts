/** Finds the switches that are connected to each other at layer 2 across zones. */

import type { ZoneView } from "#core/model/index";
import { memoizeByIdentity } from "#core/model/index";
import { findPortSwitch, listSwitchPorts } from "#core/model/workloads/switch-ports";
import { TRANSIT_SWITCH_KEY } from "#core/schema/keys/index";
import type { LogicalSwitch } from "#core/schema/nb";
import type { DomainState } from "./domains.ts";

/** A logical switch with its zone. */
export interface ZoneSwitch {
  readonly zone: string;
  readonly view: ZoneView;
  readonly ls: LogicalSwitch;
}

/**
 * Lists the broadcast domains that extend a transit switch to VMs. A broadcast domain follows the configured links,
 * whether or not they work.
 */
export const listBroadcastDomains = memoizeByIdentity(
  ({ deployment, domain }: DomainState): ZoneSwitch[][] => {
    const listCopies = (name: string | undefined): ZoneSwitch[] =>
      [...deployment.loadedZones.values()].flatMap(({ name: zone, view }) =>
        name === undefined
          ? []
          : view.nbIndexes.switchByTransitSwitch.find(name).map((ls) => ({ zone, view, ls })),
      );
    const found: Map<LogicalSwitch, ZoneSwitch>[] = [];
    for (const copies of domain.transitSwitches.map(listCopies)) {
      const isStretched = copies.some(({ view, ls }) =>
        listSwitchPorts(view, ls).some(({ type }) => type === "switch" || type === ""),
      );
      if (!isStretched || found.some((known) => copies.some(({ ls }) => known.has(ls)))) continue;
      const switches = new Map(copies.map((copy) => [copy.ls, copy]));
      // Iteration over a Map also visits the entries that are added meanwhile.
      for (const zoneSwitch of switches.values())
        for (const next of [
          ...listPeerSwitches(zoneSwitch),
          ...listCopies(TRANSIT_SWITCH_KEY.get(zoneSwitch.ls)),
        ])
          switches.set(next.ls, next);
      found.push(switches);
    }
    return found.map((switches) => [...switches.values()]);
  },
);

function listPeerSwitches({ zone, view, ls }: ZoneSwitch): ZoneSwitch[] {
  return listSwitchPorts(view, ls).flatMap((port) => {
    const peer = view.nbIndexes.switchPortByName.get(port.peer);
    const other = peer && findPortSwitch(view, peer);
    return other === undefined ? [] : { zone, view, ls: other };
  });
}
