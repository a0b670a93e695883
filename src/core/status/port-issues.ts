/** Detects transit switch ports that are registered but cannot forward traffic. */

import { uniqueNameOrUuid } from "../diagnostics/fixes.ts";
import type { RowRef, ZoneView } from "../model/index.ts";
import { icPortRef, routerPortRef, routerRef, switchPortRef } from "../model/index.ts";
import { hostKey, hostKeys } from "../net/port-addresses.ts";
import type { PortBinding } from "../schema/ic-sb.ts";
import type { FleetState } from "../state/fleet-state.ts";

export interface PortIssue {
  readonly text: string;
  readonly subject: RowRef;
  /** The argv of a suggested fix. */
  readonly fix?: readonly string[];
}

/** Finds the first transit port whose switch port, router port or router is disabled. */
export function findDisabledPortIssue({ nb }: ZoneView, ports: readonly PortBinding[]): PortIssue | null {
  const isOff = ({ enabled }: { readonly enabled: boolean | null }) => enabled === false;
  const switchPorts = [...nb.Logical_Switch_Port].filter(isOff);
  const routerPorts = [...nb.Logical_Router_Port].filter(isOff);
  const off = (text: string, subject: RowRef, fix: readonly string[]): PortIssue => ({
    text: `${text} is disabled`,
    subject,
    fix: ["ovn-nbctl", ...fix],
  });
  for (const { logical_port: name, transit_switch: on, address, external_ids: ids } of ports) {
    const port = switchPorts.find((one) => one.name === name);
    if (port !== undefined)
      return off(`port ${name} on ${on}`, switchPortRef(port), ["lsp-set-enabled", name, "enabled"]);
    const behind = `behind ${name} on ${on}`;
    const macs = hostKeys([address]);
    const routerPort = routerPorts.find(({ mac }) => macs.includes(hostKey(mac) ?? ""));
    if (routerPort !== undefined) {
      const command = ["lrp-set-enabled", routerPort.name, "enabled"];
      return off(`router port ${routerPort.name} ${behind}`, routerPortRef(routerPort), command);
    }
    const router = nb.Logical_Router.get(ids.get("router-id") ?? "");
    if (router === undefined || !isOff(router)) continue;
    const command = ["set", "Logical_Router", uniqueNameOrUuid(router, nb.Logical_Router), "enabled=true"];
    return off(`router ${router.name} ${behind}`, routerRef(router), command);
  }
  return null;
}

/** Finds a port that shares an address with another port on the same transit switch. */
export function findDuplicateAddressIssue(
  { ic }: FleetState,
  ports: readonly PortBinding[],
): PortIssue | null {
  const { icSb, icSbIndexes } = ic;
  for (const port of ports)
    for (const address of hostKeys([port.address])) {
      const other = icSbIndexes.portByAddress
        .find(address)
        .find((one) => one._uuid !== port._uuid && one.transit_switch === port.transit_switch);
      if (other === undefined) continue;
      const zone = icSb.Availability_Zone.get(other.availability_zone)?.name ?? "?";
      const text = `port ${port.logical_port} on ${port.transit_switch} has the same address ${address} as port ${other.logical_port} of zone ${zone}`;
      return { text, subject: icPortRef(port) };
    }
  return null;
}
