import { uniqueNameOrUuid } from "#core/diagnostics/fixes";
import type { ZoneCheck } from "#core/doctor/framework/check";
import { findTransitSwitchOfPort, hasGatewayChassis, nbGlobalRef } from "#core/model/index";

/** Reports a zone that has no port on a transit switch. The usual cause is that the port was deleted. */
export const zoneWithoutPort: ZoneCheck = {
  code: "IC0414",
  name: "zone-without-port",
  severity: "warning",
  title: "a registered zone has no router attached to a transit switch",
  *findIn({ name: zone, row, view }) {
    const { nb, nbIndexes, icNb, icSbIndexes } = view;
    const [first] = [...icNb.Transit_Switch].filter(({ name }) => nbIndexes.switchByTransitSwitch.has(name));
    if (row === undefined || first === undefined || icSbIndexes.portByZone.has(row._uuid)) return;
    if (
      nbIndexes.switchPortByType
        .find("router")
        .some((port) => findTransitSwitchOfPort(view, port) !== undefined)
    )
      return;
    // Look for a leftover router port. When a switch port is deleted, the connected router port remains.
    const left = [...nb.Logical_Router_Port].find(
      (port) =>
        hasGatewayChassis(port) && port.peer === null && !nbIndexes.switchPortByRouterPort.has(port.name),
    );
    const router = left && nbIndexes.routerByPort.get(left._uuid);
    // Without a leftover router port, the zone may simply not be attached yet.
    if (left === undefined || router === undefined) return;
    const record = uniqueNameOrUuid(router, nb.Logical_Router);
    const argv = ["ovn-icctl", "attach", "--yes", "--router-port", left.name, record, first.name];
    yield {
      zone,
      text: `zone ${zone} has no port on any transit switch, and port ${left.name} of router ${router.name} is not connected`,
      rows: [nbGlobalRef(view)],
      fix: [{ zone, argv, condition: "the router should be attached to this transit switch" }],
    };
  },
};
