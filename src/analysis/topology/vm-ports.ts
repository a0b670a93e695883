/** Finds VM ports by name. A topology omits them, because they outnumber all of its elements. */

import type { ZoneView } from "#core/model/index";
import { getNeutronPortName } from "#core/model/index";
import {
  findPeerRouterPort,
  findPortSwitch,
  listPortAddresses,
  listSwitchPorts,
} from "#core/model/workloads/switch-ports";
import { parseAddress } from "#core/net/prefix";
import type { LogicalSwitch, LogicalSwitchPort } from "#core/schema/nb";
import { getOrCreate } from "#core/util/maps";
import type { DeploymentState } from "#deployment/state/deployment-state";
import type { VmPort, VmPortMatches } from "./model.ts";
import { rankNames } from "./name-match.ts";

/** The number of ports that one search returns. */
const MAX_VM_PORTS = 100;

/** The types of the ports that are behind a network's router: VMs, virtual IPs and bare-metal hosts. */
const VM_PORT_TYPES = new Set(["", "virtual", "external"]);

interface RankedPort {
  readonly zone: string;
  readonly view: ZoneView;
  readonly port: LogicalSwitchPort;
  readonly rank: number;
}

/** Finds the VM ports whose name in NB or in Neutron contains `text`, best first. It reads each port once. */
export function findVmPorts(deployment: DeploymentState, text: string): VmPortMatches {
  const query = text.toLowerCase();
  const matches: RankedPort[] = [];
  for (const { name: zone, view } of deployment.withOptionalIc().loadedZones.values())
    for (const port of view.nb.Logical_Switch_Port) {
      if (!VM_PORT_TYPES.has(port.type)) continue;
      const rank = rankNames(query, [port.name, getNeutronPortName(port) ?? ""], zone);
      if (rank !== null) matches.push({ zone, view, port, rank });
    }
  // A natural order would take too long if all ports of a large deployment match.
  matches.sort(
    (a, b) => a.rank - b.rank || Number(a.port.name > b.port.name) - Number(a.port.name < b.port.name),
  );
  const routerPorts = new Map<LogicalSwitch, string[]>();
  const vms = matches.slice(0, MAX_VM_PORTS).map(({ zone, view, port }): VmPort => {
    const ls = findPortSwitch(view, port);
    const neutronName = getNeutronPortName(port);
    return {
      name: port.name,
      ...(neutronName && { neutronName }),
      zone,
      switch: ls?.name ?? null,
      addresses: listPortAddresses(port).filter((key) => parseAddress(key) !== null),
      routerPorts: ls === undefined ? [] : getOrCreate(routerPorts, ls, () => listRouterPortNames(view, ls)),
    };
  });
  return { vms, omitted: matches.length - vms.length };
}

function listRouterPortNames(view: ZoneView, ls: LogicalSwitch): string[] {
  return listSwitchPorts(view, ls).flatMap((port) => findPeerRouterPort(view, port)?.name ?? []);
}
