/**
 * IC0212: a zone has lost its end of a transit switch, with the ports of its routers. So it goes where
 * somebody deletes the logical switch, or a controller works with other interconnection databases.
 */

import type { Finding, Fix, LoadedZone } from "../diagnostics/check.ts";
import { syncOnceFix, uniqueNameOrUuid } from "../diagnostics/fixes.ts";
import type { ZoneView } from "../model/index.ts";
import { findTransitSwitchOfPort, icPortRef, nbGlobalRef } from "../model/index.ts";
import { hostKey, hostKeys } from "../net/port-addresses.ts";
import type { PortBinding } from "../schema/ic-sb.ts";
import { hasGatewayChassis } from "./northd-progress.ts";

/** Whether a transit switch is there for all, and not in this zone. */
export function isTransitSwitchMissingLocally(
  { icNbIndexes, nbIndexes }: ZoneView,
  transitSwitch: string,
): boolean {
  return (
    icNbIndexes.transitSwitchByName.has(transitSwitch) && !nbIndexes.switchByTransitSwitch.has(transitSwitch)
  );
}

export function* findLostTransitSwitches({ name: zone, view }: LoadedZone): Generator<Finding> {
  if (view.zone === null) return;
  for (const port of view.icSbIndexes.portByZone.find(view.zone)) {
    const { transit_switch: transitSwitch, logical_port: name } = port;
    if (!isTransitSwitchMissingLocally(view, transitSwitch)) continue;
    yield {
      zone,
      text: `zone ${zone} has lost transit switch ${transitSwitch}, on which it had port ${name}: somebody has deleted it, or its controller works with other interconnection databases`,
      rows: [icPortRef(port)],
      fix: [syncOnceFix(zone), ...reattachFixes(zone, view, port)],
    };
  }
}

/** The router has kept its own port, which can be used again. */
function reattachFixes(
  zone: string,
  view: ZoneView,
  { address, transit_switch: to, external_ids: ids }: PortBinding,
): Fix[] {
  const router = view.nb.Logical_Router.get(ids.get("router-id") ?? "");
  if (router === undefined) return [];
  const own = hostKeys([address]);
  const left = router.ports
    .flatMap((uuid) => view.nb.Logical_Router_Port.get(uuid) ?? [])
    .find(({ mac }) => own.includes(hostKey(mac) ?? ""));
  const options = left === undefined ? [] : ["--router-port", left.name];
  const record = uniqueNameOrUuid(router, view.nb.Logical_Router);
  return [{ zone, argv: ["ovn-ic", "attach", "--yes", ...options, record, to] }];
}

/** A zone that takes part, and has nothing on any transit switch: mostly a port was deleted. */
export function* findUnattachedZone({ name: zone, row, view }: LoadedZone): Generator<Finding> {
  const { nb, nbIndexes, icNb, icSbIndexes } = view;
  const [first] = [...icNb.Transit_Switch].filter(({ name }) => nbIndexes.switchByTransitSwitch.has(name));
  if (row === undefined || first === undefined || icSbIndexes.portByZone.has(row._uuid)) return;
  if (
    nbIndexes.switchPortByType
      .find("router")
      .some((port) => findTransitSwitchOfPort(view, port) !== undefined)
  )
    return;
  // The router's side stays when the switch's is deleted.
  const left = [...nb.Logical_Router_Port].find(
    (port) =>
      hasGatewayChassis(port) && port.peer === null && !nbIndexes.switchPortByRouterPort.has(port.name),
  );
  const router = left && nbIndexes.routerByPort.get(left._uuid);
  // A zone that has asked for none is in order.
  if (left === undefined || router === undefined) return;
  const record = uniqueNameOrUuid(router, nb.Logical_Router);
  const argv = ["ovn-ic", "attach", "--yes", "--router-port", left.name, record, first.name];
  yield {
    zone,
    text: `zone ${zone} has no port on any transit switch, and port ${left.name} of router ${router.name} leads nowhere`,
    rows: [nbGlobalRef(view)],
    fix: [{ zone, argv, condition: "it led there" }],
  };
}
